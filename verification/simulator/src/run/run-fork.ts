import { runForkWorld, type ForkResult } from '../adversary/fork-world.ts'
import type { Violation } from '../checkers/verdict.ts'
import { runSeedJob } from './seed-job.ts'

/** The outcome of a fork seed, with its verdict. */
export interface ForkRun extends ForkResult {
  readonly kind: 'fork'
  /** Null when it broke as it has to. */
  readonly violation: Violation | null
}

/** Runs and describes the world of a fork seed; `isTraced` also prints its trace. */
export async function runFork(
  seed: number,
  isTraced: boolean,
  log: (line: string) => void,
): Promise<ForkRun> {
  const stops: string[] = []
  const result = runForkWorld(seed, (line) => {
    if (isTraced) log(line)
    if (line.includes(' stops: ')) stops.push(line)
  })
  const violation = (await runSeedJob({ first: seed, count: 1 })).failure?.violation ?? null
  log(forkText(result, stops))
  log(
    violation === null
      ? `seed ${seed} is clean: the fork was caught`
      : `seed ${seed} breaks ${violation.invariant}: ${violation.message}`,
  )
  return { kind: 'fork', ...result, violation }
}

function forkText(result: ForkResult, stops: readonly string[]): string {
  const { seed, size, byzantineCount, isForkSeen, halted, honest, guilty, isHonestAccused } = result
  const names = guilty.map((validator) => `0/${validator}`).join(', ')
  return [
    `seed ${seed} stands for a world with too many Byzantine validators: ${byzantineCount} of ${size} validators are twins, one more than the protocol bears, so it has to fork`,
    isForkSeen
      ? '  it forked: two blocks were final at one height'
      : '  it did not fork: no two blocks were final at one height',
    `  ${halted} of ${honest} honest validators stopped themselves`,
    ...stops.map((line) => `    ${line}`),
    `  proven guilty by certificates: ${names || 'nobody'}; honest ones among them: ${isHonestAccused ? 'yes' : 'none'}`,
  ].join('\n')
}
