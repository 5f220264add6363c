import assert from 'node:assert/strict'
import { programFile } from '@shardnet/node/config'
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { TestContext } from 'node:test'
import { LoadResult } from '@shardnet/load-generator'
import { API_VERSION } from '@shardnet/operator/api'
import type { LocalPlace } from '@shardnet/operator/local'
import { localPlace } from '../src/place.ts'

const MAIN = programFile('cli/src/main.ts')

/** What a command came to. */
export interface Outcome {
  readonly code: number | null
  readonly output: string
  readonly errors: string
}

/** A command that runs. */
export interface Running {
  readonly child: ChildProcess
  readonly ended: Promise<Outcome>
  /** Resolves when standard output or standard error holds that text. */
  readonly says: (text: RegExp) => Promise<void>
}

/** A home of its own for the testnets of one test; whatever is left at its end is taken down. */
export class Workplace {
  readonly home: string

  private constructor(home: string) {
    this.home = home
  }

  static async create(context: TestContext): Promise<Workplace> {
    const place = new Workplace(await mkdtemp(join(tmpdir(), 'shardnet-cli-')))
    context.after(async () => {
      if (existsSync(join(place.home, 'testnets'))) await place.run(['down', '--all'])
      await rm(place.home, { recursive: true, force: true })
    })
    return place
  }

  /** Where its commands keep their testnets. */
  get local(): LocalPlace {
    return { ...localPlace(), home: join(this.home, 'testnets') }
  }

  /** Writes the manifest of a Testnet, by default to `NAME.json`. */
  writeTestnet(name: string, spec: object, file = `${name}.json`): void {
    const document = { apiVersion: API_VERSION, kind: 'Testnet', metadata: { name }, spec }
    writeFileSync(join(this.home, file), JSON.stringify(document))
  }

  /** The result of the load that had this folder as its `--out`. */
  resultIn(folder: string): LoadResult {
    return LoadResult.parse(
      JSON.parse(readFileSync(join(this.home, folder, 'result.json'), 'utf8')),
    )
  }

  /** Starts a command, with that standard input. */
  start(words: readonly string[], input: string | Uint8Array = ''): Running {
    const env = { ...process.env, SHARDNET_HOME: join(this.home, 'testnets'), INIT_CWD: this.home }
    const child = spawn(process.execPath, [MAIN, ...words], { env })
    child.stdin.end(input)
    let output = ''
    let errors = ''
    child.stdout.setEncoding('utf8').on('data', (text: string) => (output += text))
    child.stderr.setEncoding('utf8').on('data', (text: string) => (errors += text))
    const ended = once(child, 'close').then(([code]: (number | null)[]) => ({
      code: code ?? null,
      output,
      errors,
    }))
    const says = (text: RegExp) => {
      const { promise, resolve } = Promise.withResolvers<void>()
      const check = (): void => {
        if (text.test(output) || text.test(errors)) resolve()
      }
      for (const stream of [child.stdout, child.stderr]) stream.on('data', check)
      check()
      const early = ended.then((outcome) => {
        throw new Error(`ended without saying ${text}: ${JSON.stringify(outcome)}`)
      })
      return Promise.race([promise, early])
    }
    return { child, ended, says }
  }

  /** Runs a command to its end. */
  run(words: readonly string[]): Promise<Outcome> {
    return this.start(words).ended
  }
}

/**
 * Runs a short load. On a busy machine its first commit can come after its end, which rightly
 * decides nothing: only then is it repeated, four times as long.
 */
export async function runMeasured(
  seconds: number,
  run: (seconds: number) => Promise<Outcome>,
): Promise<Outcome> {
  const first = await run(seconds)
  const isTooShort = first.code === 3 && first.output.includes('Nothing was measured')
  return isTooShort ? run(4 * seconds) : first
}

/** The exit code, a space, and all that a command printed. */
export function textOf({ code, output, errors }: Outcome): string {
  return `${code} ${output}${errors}`
}

/** Runs a command, matches its `textOf`, and returns that text. */
export async function expect(place: Workplace, line: string, expected: RegExp): Promise<string> {
  const text = textOf(await place.run(line.split(' ')))
  assert.match(text, expected, `${line}: ${text}`)
  return text
}
