/**
 * Lets tests run commands of the documentation as they stand in the pages, and so notice when a
 * page drifts from the program. This file reads a `console` block as commands with their answers,
 * and can write new answers into it. Figures and times differ from run to run, so `formOf` lets a
 * test compare answers without them. `commands.ts` lists the commands of a whole page or of a
 * chart's notes, without answers.
 */

import assert from 'node:assert/strict'
import { E2eError } from '../cluster/e2e-error.ts'

/** What a user types, from the root of a clone, and is answered. */
export interface Typed {
  readonly command: string
  readonly answer: string
}

/** The first console block below a heading of a page, with the place where it stands. */
interface Block {
  readonly from: number
  readonly to: number
  readonly typed: readonly Typed[]
}

const BEGIN = '```console\n'
const END = '```\n'
/** A line of a console block that stands for any number of lines. */
const OMISSION = '…'

/** What a page shows below a heading: each command with its answer. */
export function typedIn(page: string, heading: string): readonly Typed[] {
  return blockBelow(page, heading).typed
}

/** What a page shows in the first console block of each section, in order. */
export function allTypedIn(page: string): readonly Typed[] {
  return page
    .split(/^## /m)
    .filter((section) => section.includes(BEGIN))
    .flatMap((section) => typedIn(page, section.slice(0, section.indexOf('\n'))))
}

/** The page with other answers there. */
export function withTyped(page: string, heading: string, typed: readonly Typed[]): string {
  const { from, to } = blockBelow(page, heading)
  const text = typed.map(({ command, answer }) => `$ ${command}\n${answer.trimEnd()}\n`).join('\n')
  return `${page.slice(0, from)}${text}${page.slice(to)}`
}

/** @throws {E2eError} where there is none. */
function blockBelow(page: string, heading: string): Block {
  const at = page.indexOf(`\n## ${heading}\n`)
  const begin = at === -1 ? -1 : page.indexOf(BEGIN, at)
  if (begin === -1) throw new E2eError(`the page has no console block below "${heading}"`)
  const from = begin + BEGIN.length
  const to = page.indexOf(END, from)
  return { from, to, typed: typedInBlock(page.slice(from, to)) }
}

/** Each command with its answer, from the text inside a console block. */
export function typedInBlock(block: string): readonly Typed[] {
  return block
    .split(/^\$ /m)
    .slice(1)
    .map((text) => {
      const [command = '', ...lines] = text.split('\n')
      return { command, answer: lines.join('\n').trimEnd() }
    })
}

/** The caveats of a load that depend on the machine’s speed or cores. */
const CAVEAT =
  '(?:may not be steady|not steady|generator fell behind|too many in flight|busy machine|dense mode|with a (?:gap|stall) of [\\d.]+ s)'
const CAVEATS = new RegExp(`, ${CAVEAT}|${CAVEAT},?`, 'g')

/**
 * Normalises a command's output: keeps lines and words, and drops numbers, times, column widths and
 * the caveats that a slow machine causes.
 */
export function formOf(answer: string): string {
  const formOfLine = (line: string): string =>
    line
      .replaceAll(CAVEATS, '')
      .split(/\s+/)
      .filter((word) => word !== '' && !/^[0-9<]/.test(word))
      .map((word) => word.replaceAll(/[0-9]+/g, '#'))
      .join(' ')
  return answer.trim().split('\n').map(formOfLine).join('\n')
}

/** Each command with the form of its answer: equal for two runs that went alike. */
export function formsOf(steps: readonly Typed[]): readonly string[] {
  return steps.map(({ command, answer }) => `$ ${command}\n${formOf(answer)}`)
}

/** Asserts that the output has the lines that a page shows, in their order, apart from figures. */
export function assertShows(output: string, { command, answer }: Typed): void {
  const lines = formOf(output).split('\n')
  let next = 0
  for (const shown of answer.split('\n').filter((line) => line !== OMISSION)) {
    next = lines.indexOf(formOf(shown), next) + 1
    assert.ok(next > 0, `${command} does not print\n${shown}\nbut\n${output}`)
  }
}
