import { createContext, runInContext } from 'node:vm'
import type { Chart } from '../src/report/chart.ts'

/**
 * What the scripts of a page drew: how often each canvas method was called, and every text that was
 * written.
 */
export interface Drawing {
  readonly calls: Map<string, number>
  readonly texts: string[]
  /** Elements by id, with their key handlers. */
  readonly elements: Map<string, FakeElement>
}

/** The data of a report's charts, in their order. */
export function chartsOf(page: string): Chart[] {
  const entities: Record<string, string> = { quot: '"', lt: '<', gt: '>', amp: '&', '#39': "'" }
  return [...page.matchAll(/data-chart="([^"]+)"/g)].map(([, text = '']) =>
    JSON.parse(text.replaceAll(/&([#\w]+);/g, (_, name: string) => entities[name] ?? '')),
  )
}

/**
 * Runs the scripts of a report with just enough of a browser for the real uPlot: elements that
 * remember, a canvas that counts. Not a browser: layout and looks are checked in a real one.
 */
export function runPage(page: string): Drawing {
  const drawing: Drawing = { calls: new Map(), texts: [], elements: new Map() }
  const scripts = [...page.matchAll(/<script>([^]*?)<\/script>/g)].map((match) => match[1] ?? '')
  for (const chart of chartsOf(page)) {
    const element = new FakeElement(drawing)
    element.dataset.chart = JSON.stringify(chart)
    drawing.elements.set(chart.id, element)
  }
  const document = {
    getElementById: () => new FakeElement(drawing),
    querySelectorAll: () => drawing.elements.values(),
    createElement: () => new FakeElement(drawing),
    documentElement: new FakeElement(drawing),
    body: new FakeElement(drawing),
    addEventListener: () => undefined,
  }
  const media = {
    matches: false,
    addEventListener: () => undefined,
    removeEventListener: () => undefined,
  }
  const tasks: (() => void)[] = []
  const page_ = {
    document,
    navigator: { language: 'en-US' },
    devicePixelRatio: 1,
    matchMedia: () => media,
    getComputedStyle: () => ({ getPropertyValue: () => '#123456' }),
    addEventListener: () => undefined,
    removeEventListener: () => undefined,
    dispatchEvent: () => undefined,
    CustomEvent: Event,
    HTMLElement: FakeElement,
    queueMicrotask: (task: () => void) => void tasks.push(task),
    Path2D: function path() {
      return countingCanvas(drawing)
    },
  }
  const world = createContext({ ...page_, window: page_ })
  for (const script of scripts) runInContext(script, world)
  for (let task = tasks.shift(); task !== undefined; task = tasks.shift()) task()
  return drawing
}

class FakeElement {
  textContent = ''
  readonly dataset = { chart: '' }
  style: Record<string, unknown> = {}
  readonly #handlers = new Map<string, (event: unknown) => void>()
  clientWidth = 960
  clientHeight = 240
  width = 0
  height = 0
  readonly children: FakeElement[] = []
  parentElement: FakeElement | null = null
  readonly classList = {
    add: () => undefined,
    remove: () => undefined,
    contains: () => false,
    toggle: () => undefined,
  }
  nodeValue = ''
  readonly #drawing: Drawing

  constructor(drawing: Drawing) {
    this.#drawing = drawing
  }

  getContext(): unknown {
    return countingCanvas(this.#drawing)
  }

  appendChild(child: FakeElement): FakeElement {
    child.parentElement = this
    this.children.push(child)
    return child
  }

  insertBefore(child: FakeElement): FakeElement {
    return this.appendChild(child)
  }

  getBoundingClientRect(): object {
    return { left: 0, top: 0, width: this.clientWidth, height: this.clientHeight }
  }

  get childNodes(): readonly FakeElement[] {
    return this.children
  }

  /** Without a child it stands in for its own text node. */
  get firstChild(): FakeElement {
    return this.children[0] ?? this
  }

  addEventListener(kind: string, handler: (event: unknown) => void): void {
    this.#handlers.set(kind, handler)
  }

  removeEventListener(kind: string): void {
    this.#handlers.delete(kind)
  }

  dispatch(kind: string, event: unknown): void {
    this.#handlers.get(kind)?.(event)
  }

  setAttribute(name: string, value: string): void {
    this.style[name] = value
  }

  remove(): void {
    this.parentElement = null
  }
}

function countingCanvas(drawing: Drawing): unknown {
  return new Proxy<Record<string, unknown>>(
    {},
    {
      get(target, name) {
        if (name in target) return target[String(name)]
        return (...words: readonly unknown[]) => {
          drawing.calls.set(String(name), (drawing.calls.get(String(name)) ?? 0) + 1)
          if (name === 'fillText') drawing.texts.push(String(words[0]))
          if (name === 'measureText') return { width: 10 }
          return undefined
        }
      },
    },
  )
}
