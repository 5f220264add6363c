import { spawnSync } from 'node:child_process'
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

/** The files of the proof; each needs only those before it. */
const MODULES = ['Rules', 'Reader', 'Member', 'Network', 'Safety', 'Theorems', 'Forks', 'Progress']

/** The proof, or the comparison with it, does not hold. */
export class ProofError extends Error {
  override readonly name = 'ProofError'
}

function sourceOf(module: string): string {
  return readFileSync(join(import.meta.dirname, `${module}.v`), 'utf8')
}

/**
 * The names of what a file of Coq claims.
 * @throws ProofError when it assumes something instead of proving it.
 */
export function theoremsOf(source: string): readonly string[] {
  const [word] = /\b(?:Admitted|Abort|Axioms?|Parameters?|Conjectures?)\b/.exec(source) ?? []
  if (word !== undefined) throw new ProofError(`the proof must not use ${word}`)
  const claim = /\b(?:Theorem|Lemma|Corollary|Proposition|Property|Fact|Remark|Example)\s+([\w']+)/g
  return [...source.matchAll(claim)].map(([, name = '']) => name)
}

/** The names of the rules, in the order of their type in Rules.v. */
export function provedRules(): readonly string[] {
  const [type = ''] = /^Inductive rule :=.*?\n\n/ms.exec(sourceOf('Rules')) ?? []
  return [...type.matchAll(/^\| (\w+)/gm)].map(([, name = '']) => name)
}

/** A file of the proof with one condition of a rule left out. */
export interface Weakening {
  readonly rule: string
  readonly module: string
  readonly source: string
}

/** One for each place at which the model applies a rule. */
export function weakenings(): readonly Weakening[] {
  const use = new RegExp(`\\b(obey on|obey|if on) (${provedRules().join('|')})\\b`, 'g')
  return ['Rules', 'Network'].flatMap((module) => {
    const text = sourceOf(module)
    return [...text.matchAll(use)].map(({ 0: all, 1: form, 2: rule = '', index }) => {
      const without = form === 'if on' ? 'if false' : '(fun _ : bool => true)'
      const source = text.slice(0, index) + without + text.slice(index + all.length)
      return { rule, module, source }
    })
  })
}

/** A temporary copy of the proof in which Coq and OCaml work. */
export class Workspace implements Disposable {
  readonly #folder = mkdtempSync(join(tmpdir(), 'shardnet-proof-'))

  constructor(from = import.meta.dirname) {
    for (const name of readdirSync(from))
      if (/\.(?:v|vo|ml)$/.test(name)) cpSync(join(from, name), join(this.#folder, name))
  }

  [Symbol.dispose](): void {
    rmSync(this.#folder, { recursive: true, force: true })
  }

  /**
   * Checks every file, and returns the number of theorems and lemmas.
   * @throws ProofError when a proof fails, is admitted, or rests on an axiom.
   */
  check(): number {
    const files = readdirSync(this.#folder).filter((name) => name.endsWith('.v'))
    const stray = files.find((name) => !MODULES.includes(name.slice(0, -2)))
    if (stray !== undefined) throw new ProofError(`${stray} is missing in MODULES of coq.ts`)
    const names = MODULES.flatMap((module) =>
      theoremsOf(sourceOf(module)).map((name) => `@${module}.${name}`),
    )
    for (const module of MODULES) this.#compile(module)
    const assumptions = this.#compile(
      'Assumptions',
      `From Shardnet Require ${MODULES.join(' ')}.
       (* The main theorem takes no hypothesis but the two on the committee's size. *)
       Definition main p n f faulty (a : 3 * f + 1 <= n) (b : length faulty <= f)
         s t x y toS toT finalX finalY sameHeight : x = y :=
         Theorems.a_shard_never_forks p n f faulty a b s t x y toS toT finalX finalY sameHeight.
       Definition everything := (${names.join(', ')}).
       Print Assumptions everything.`,
    )
    if (assumptions.trim() !== 'Closed under the global context')
      throw new ProofError(`the proof assumes something:\n${assumptions}`)
    return names.length
  }

  /**
   * After `check`: the first theorem or lemma that fails with this change.
   * @throws ProofError when none does, or when the change does not even define a model.
   */
  firstFailure({ rule, module, source }: Weakening): string {
    using copy = new Workspace(this.#folder)
    for (const next of MODULES.slice(MODULES.indexOf(module))) {
      const text = next === module ? source : sourceOf(next)
      try {
        copy.#compile(next, text)
      } catch (error) {
        const line = Number(/, line (\d+),.*\nError/.exec(String(error))?.[1] ?? 0)
        const before = text.split('\n').slice(0, line).join('\n')
        const last = [...before.matchAll(/^ *(?:(?:Theorem|Lemma) (\w+)|Definition)/gm)].at(-1)
        if (last?.[1] === undefined) throw error
        return last[1]
      }
    }
    throw new ProofError(`the proof still holds without ${rule} in ${module}.v`)
  }

  /** After `check`: what the extracted reader prints for an input (read_logs.ml). */
  read(input: string): string {
    this.#run(['ocamlopt', '-w', '-a', 'reader.mli', 'reader.ml', 'read_logs.ml', '-o', 'read'])
    return this.#run([join(this.#folder, 'read')], input)
  }

  #compile(module: string, source?: string): string {
    if (source !== undefined) writeFileSync(join(this.#folder, `${module}.v`), source)
    return this.#run(['coqc', '-q', '-Q', '.', 'Shardnet', `${module}.v`])
  }

  #run([program, ...words]: readonly [string, ...string[]], input = ''): string {
    const options = { cwd: this.#folder, input, encoding: 'utf8', maxBuffer: 2 ** 28 } as const
    const { status, stdout, stderr, error } = spawnSync(program, words, options)
    if (status !== 0) throw new ProofError(`${program} failed:\n${stderr || error?.message}`)
    return stdout
  }
}
