import type { ProfileModule, Replay } from '../src/workload/api/profile.ts'
import { readReplay } from '../src/workload/replay/read-replay.ts'

/** Two transfers between two accounts, which fit every testnet. */
export function exampleReplay(): Replay {
  const timed = { transfersMax: 2, forMs: 0 }
  const request = { files: ['two.csv'], seed: 1, transfersMax: 2, timed }
  return readReplay(request, () => [Buffer.from('from,to\na,b\nb,a\n')])
}

/** A user's profile of one transfer, which fits every testnet. */
export const EXAMPLE_MODULE: ProfileModule = {
  file: 'one.js',
  text: "export default () => () => ({ kind: 'transfer', from: [0, 0], to: [0, 1], amount: 1 })",
  isApplication: false,
  sha256: '',
  arrivals: { process: 'constant', schedule: [] },
}
