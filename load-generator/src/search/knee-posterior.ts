/**
 * The Bayesian posterior of the knee: a probability for each cell of a logarithmic grid of rates.
 * In probabilistic bisection each trial moves probability to one side, as far as it can be trusted,
 * so that a wrong answer costs more trials and does not spoil the result.
 *
 * M. Horstein, "Sequential transmission using noiseless feedback", IEEE Trans. Inf. Theory 9, 1963;
 * R. Waeber, P. I. Frazier, S. G. Henderson, "Bisection search with noisy responses", SIAM J.
 * Control Optim. 51(3), 2013.
 */
export interface KneePosterior {
  readonly rateMin: number
  readonly rateMax: number
  /** Logarithmic weights, one per cell; their maximum is 0. */
  readonly weights: readonly number[]
}

/** Cells per factor of e: each is half a percent wide. */
const CELLS_PER_UNIT = 200

/** The prior: uniform in the logarithm of the rate, between the two bounds. */
export function uniformPrior(rateMin: number, rateMax: number): KneePosterior {
  const cells = Math.max(2, Math.ceil(Math.log(rateMax / rateMin) * CELLS_PER_UNIT))
  return { rateMin, rateMax, weights: Array.from({ length: cells }, () => 0) }
}

/**
 * The Bayesian update after one trial. `trust`, from 0.5 to 1, is the probability that it is right.
 */
export function learned(
  posterior: KneePosterior,
  rate: number,
  isMet: boolean,
  trust: number,
): KneePosterior {
  const at = cellOf(posterior, rate)
  const right = Math.log(trust)
  const wrong = Math.log(1 - trust)
  const weights = posterior.weights.map((weight, cell) => {
    const isAbove = cell + 0.5 > at
    return weight + (isAbove === isMet ? right : wrong)
  })
  const most = weights.reduce((max, weight) => Math.max(max, weight), Number.NEGATIVE_INFINITY)
  return { ...posterior, weights: weights.map((weight) => weight - most) }
}

/** The rate that the knee lies below with a probability. */
export function quantileRate(posterior: KneePosterior, probability: number): number {
  const masses = posterior.weights.map((weight) => Math.exp(weight))
  const total = masses.reduce((sum, mass) => sum + mass, 0)
  let below = 0
  for (const [cell, mass] of masses.entries()) {
    if (below + mass >= probability * total) {
      const part = mass > 0 ? (probability * total - below) / mass : 0
      return rateOf(posterior, cell + part)
    }
    below += mass
  }
  return posterior.rateMax
}

function cellOf({ rateMin, rateMax, weights }: KneePosterior, rate: number): number {
  const share = Math.log(rate / rateMin) / Math.log(rateMax / rateMin)
  return Math.max(0, Math.min(weights.length, share * weights.length))
}

function rateOf({ rateMin, rateMax, weights }: KneePosterior, cell: number): number {
  return rateMin * (rateMax / rateMin) ** (cell / weights.length)
}
