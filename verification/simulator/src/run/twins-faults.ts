import { drawTwinsPlan, type TwinsPlan } from '../twins/twins-plan.ts'

/**
 * Names of what a scenario can be without: `--without` takes them. Rounds keep their numbers
 * whichever of them are left out.
 */
export function twinsFaultsOf({ rounds, restartRate, batchRate }: TwinsPlan): string[] {
  const hasLosses = rounds.some(({ dropRate }) => dropRate > 0)
  return [
    ...rounds.map((_, at) => nameOfRound(at)),
    ...(hasLosses ? ['losses'] : []),
    ...(restartRate > 0 ? ['restarts'] : []),
    ...(batchRate > 0 ? ['batches'] : []),
  ]
}

/** The scenario of an index, short of some faults. */
export function twinsPlanWithout(index: number, without: readonly string[]): TwinsPlan {
  const plan = drawTwinsPlan(index)
  const isOut = (name: string) => without.includes(name)
  const rounds = plan.rounds.filter((_, at) => !isOut(nameOfRound(at)))
  return {
    ...plan,
    rounds: isOut('losses') ? rounds.map((round) => ({ ...round, dropRate: 0 })) : rounds,
    restartRate: isOut('restarts') ? 0 : plan.restartRate,
    batchRate: isOut('batches') ? 0 : plan.batchRate,
  }
}

function nameOfRound(at: number): string {
  return `round ${at + 1}`
}
