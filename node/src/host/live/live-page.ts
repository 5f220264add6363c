import { readFileSync } from 'node:fs'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { CachedValue } from '../common/cached-value.ts'
import type { LiveReading } from './live-reading.ts'
import { liveView } from './live-view.ts'

interface Asset {
  readonly file: URL
  readonly type: string
}

/** Addresses inside the page are relative, so that it also works behind a proxy's path. */
const assets: ReadonlyMap<string, Asset> = new Map([
  ['/', asset('page.html', 'text/html')],
  ['/live/page.css', asset('page.css', 'text/css')],
  ['/live/page.js', asset('page.js', 'text/javascript')],
  ['/live/words.js', asset('words.js', 'text/javascript')],
  ['/live/icon.svg', asset('icon.svg', 'image/svg+xml')],
])

/** The paths of the page, its parts and its data. */
export const LIVE_PATHS: readonly string[] = [...assets.keys(), '/live/data.json']

const HEADERS = {
  'cache-control': 'no-store',
  'content-security-policy':
    "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
  'referrer-policy': 'no-referrer',
  'x-content-type-options': 'nosniff',
} as const

/**
 * A page with the state of a testnet, and the data behind it. It reads, and never changes anything.
 */
export class LivePage {
  readonly #files = new Map<string, Uint8Array>()
  readonly #data: CachedValue<Uint8Array>

  /** @param nowMs monotonic milliseconds. */
  constructor(read: () => LiveReading, nowMs?: () => number) {
    this.#data = new CachedValue(() => Buffer.from(JSON.stringify(liveView(read()))), nowMs)
  }

  /** Answers GET and HEAD of one of `LIVE_PATHS`. */
  serve(path: string, request: IncomingMessage, response: ServerResponse): void {
    const part = assets.get(path)
    const bytes = part === undefined ? this.#data.get() : this.#fileOf(path, part)
    response.writeHead(200, {
      ...HEADERS,
      'content-type': part?.type ?? 'application/json',
      'content-length': bytes.length,
    })
    response.end(request.method === 'HEAD' ? undefined : bytes)
  }

  /** Read at the first request: a validator whose page nobody opens starts without. */
  #fileOf(path: string, { file }: Asset): Uint8Array {
    const known = this.#files.get(path)
    if (known !== undefined) return known
    const bytes = readFileSync(file)
    this.#files.set(path, bytes)
    return bytes
  }
}

function asset(name: string, type: string): Asset {
  return { file: new URL(`./${name}`, import.meta.url), type: `${type}; charset=utf-8` }
}
