import { type Flame, partsOf } from './flames.ts'

/** Something that a transaction waits for, with its mean duration. */
export interface Wait {
  readonly name: string
  readonly milliseconds: number
}

const WIDTH = 1_200
const MARGIN = 10
const ROW = 17
const CHARACTER = 6.7
/** Narrower and deeper boxes are left out, so that the file stays small. */
const WIDTH_MIN = 1.5
const DEPTH_MAX = 14
const WAIT_COLOUR = 'hsl(210,70%,80%)'

interface Box {
  readonly text: string
  readonly x: number
  readonly row: number
  readonly width: number
  readonly colour: string
}

/** An SVG: what waits as blue bars, and below them what works as a flame graph, root on top. */
export function pictureOf(title: string, waits: readonly Wait[], work: Flame): string {
  const longestMs = Math.max(...waits.map(({ milliseconds }) => milliseconds))
  const waiting = waits.map(({ name, milliseconds }, index) => {
    const [row, width] = [2 + index, (milliseconds / longestMs) * (WIDTH / 2)]
    const bar = boxText({ text: '', x: 0, row, width, colour: WAIT_COLOUR })
    return bar + lineText(`${name}: ${milliseconds.toFixed(1)} ms`, width + 4, row)
  })
  const row = waits.length + 4
  const boxes = boxesOf(work, { x: 0, row, depth: 0, scale: WIDTH / work.microseconds, hue: 20 })
  const height = (Math.max(...boxes.map((box) => box.row)) + 1) * ROW + 2 * MARGIN
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="${-MARGIN} ${-MARGIN} ${WIDTH + 2 * MARGIN} ${height}" font-family="monospace" font-size="11">`,
    `<rect x="${-MARGIN}" y="${-MARGIN}" width="100%" height="100%" fill="white"/>`,
    lineText(title, 0, 0),
    lineText('Waits: mean duration, by the clock', 0, 1),
    ...waiting,
    lineText('Works: µs of processor time for each committed transaction', 0, row - 1),
    ...boxes.map(boxText),
    '</svg>\n',
  ].join('\n')
}

interface Place extends Pick<Box, 'x' | 'row'> {
  readonly depth: number
  /** Width of a microsecond. */
  readonly scale: number
  readonly hue: number
}

function boxesOf(flame: Flame, place: Place): readonly Box[] {
  const { row, depth, scale, hue } = place
  const width = flame.microseconds * scale
  if (width < WIDTH_MIN || depth > DEPTH_MAX) return []
  const text = `${flame.name} ${flame.microseconds.toFixed(1)}`
  const boxes = [{ text, x: place.x, row, width, colour: `hsl(${hue},85%,72%)` }]
  let { x } = place
  for (const [index, part] of partsOf(flame).entries()) {
    // Threads and areas differ in colour from their neighbours; functions have that of their area.
    const own = depth < 2 ? (hue + 23 * (index + 1)) % 60 : hue
    boxes.push(...boxesOf(part, { x, row: row + 1, depth: depth + 1, scale, hue: own }))
    x += part.microseconds * scale
  }
  return boxes
}

function boxText({ text, x, row, width, colour }: Box): string {
  const shown = text.slice(0, Math.max(0, Math.floor((width - 3) / CHARACTER)))
  const place = `x="${x.toFixed(1)}" y="${row * ROW}" width="${width.toFixed(1)}" height="${ROW}"`
  const box = `<rect ${place} fill="${colour}" stroke="white"><title>${escaped(text)}</title></rect>`
  return shown.length < 3 ? box : box + lineText(shown, x + 2, row)
}

function lineText(text: string, x: number, row: number): string {
  return `<text x="${x.toFixed(1)}" y="${row * ROW + 12}" pointer-events="none">${escaped(text)}</text>`
}

function escaped(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;')
}
