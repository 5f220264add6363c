import type { TestnetStatus } from '@shardnet/operator/local'

/** Minimum duration of a ceremony's wait before it is printed. */
const WORTH_TELLING_MS = 1_500

/** Takes the statuses of a testnet that starts, and tells of its ceremony and of each long wait. */
export function tellCeremony(
  say: (text: string) => void,
  now = () => performance.now(),
): (status: Pick<TestnetStatus, 'ceremony'>) => void {
  let wait: { readonly message: string; readonly tellAtMs: number } | null = null
  let told: string | null = null
  return ({ ceremony: message }) => {
    if (message === undefined) return
    const nowMs = now()
    if (wait === null)
      say('Genesis ceremony: the validators generate their keys and draw their committee seats')
    if (wait?.message !== message) wait = { message, tellAtMs: nowMs + WORTH_TELLING_MS }
    if (nowMs < wait.tellAtMs || message === told) return
    told = message
    say(message)
  }
}
