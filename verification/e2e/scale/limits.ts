import type { ScaleRow } from './scale-text.ts'

const MEBIBYTE = 2 ** 20
/**
 * What the operator promises of itself. How long pods take is the cluster's doing, and no promise
 * of ours.
 */
const LIMITS = { steadyWrites: 0, residentBytes: 256 * MEBIBYTE, planSeconds: 1 } as const

/** What a scale run showed that is above a limit, in words. Pure. */
export function missedLimits({ operator, planSeconds }: ScaleRow): readonly string[] {
  const { steadyWrites, residentBytesMax, readySeconds } = operator
  const said: readonly (readonly [boolean, string])[] = [
    [readySeconds === null, 'the Testnet did not become ready'],
    [
      steadyWrites > LIMITS.steadyWrites,
      `half a minute of steady state had ${steadyWrites} writes, the limit is 0`,
    ],
    [
      residentBytesMax > LIMITS.residentBytes,
      `an operator took ${mebibytes(residentBytesMax)}, the limit is ${mebibytes(LIMITS.residentBytes)}`,
    ],
    [
      planSeconds > LIMITS.planSeconds,
      `the plan took ${planSeconds.toFixed(1)} s, the limit is ${LIMITS.planSeconds} s`,
    ],
  ]
  return said.flatMap(([isMissed, words]) => (isMissed ? [words] : []))
}

function mebibytes(bytes: number): string {
  return `${(bytes / MEBIBYTE).toFixed(0)} MiB`
}
