import { test } from 'node:test'
import { until } from '@shardnet/node/until'
import { mustHaveLedger, mustPassAudit, startScale, upWithLedger } from './steps.ts'

test(
  'a testnet whose validators have moved says where they sit, and is resharded',
  { timeout: 600_000 },
  async (context) => {
    const testnet = await upWithLedger(context, { reconfiguration: { every: '3s' } })
    const described =
      /^0 .*\nConfiguration \d+; committees change every 3s\..*with probability.* ID +SEAT +CONFIG +STATE /s
    const moved = / 1\/\d +0\/\d +\d+ +ready/
    // In each draw, two validators change places with a probability of one half.
    await until('a validator that has moved', () => testnet.expect('status', described), {
      holds: (text) => moved.test(text),
      withinMs: Infinity,
      signal: context.signal,
    })
    await testnet.expect(startScale(testnet, '1'), /^0 .*generation 2,/s)
    await mustHaveLedger(testnet)
    await mustPassAudit(testnet, 2)
  },
)
