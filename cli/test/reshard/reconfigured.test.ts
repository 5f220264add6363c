import { test } from 'node:test'
import { until } from '@shardnet/node/until'
import { mustHaveLedger, mustPassAudit, mustReach, startScale, upWithLedger } from './steps.ts'

test(
  'a testnet whose validators have moved says where they sit, and is resharded',
  { timeout: 600_000 },
  async (context) => {
    const testnet = await upWithLedger(context, { reconfiguration: { every: '3s' } })
    const described =
      /^0 .*\nConfiguration \d+; committees change every 3s\..*with\s+probability.*\nVALIDATOR +SEAT +CONFIG +STATE /s
    const moved = /\n1\/\d +0\/\d +\d+ +ready/
    // In each draw, two validators change places with a probability of one half.
    await until('a validator that has moved', () => testnet.expect('status --verbose', described), {
      holds: (text) => moved.test(text),
      withinMs: Infinity,
      signal: context.signal,
    })
    await mustReach(testnet, startScale(testnet, '1'), 2)
    await mustHaveLedger(testnet)
    await mustPassAudit(testnet, 2)
  },
)
