import { ChainSpec, ENDPOINTS_MAX, findChainKind } from '@shardnet/load-generator/schema'
import { z } from 'zod'
import { NAME_LENGTH_MAX, patternTextSchema } from './schema/field.ts'
import type { Rule } from './schema/rule.ts'

const URL_FORM = 'an HTTP URL without user or query; one with a token belongs in endpointsFrom'

const fromSecret = () =>
  z.strictObject({
    secretKeyRef: z
      .strictObject({
        name: patternTextSchema(
          /^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$/,
          253,
          'the name of a Secret',
        ).describe('Name of the Secret.'),
        key: patternTextSchema(/^[-._a-zA-Z0-9]+$/, 253, 'a key of a Secret').describe(
          'Key in the Secret.',
        ),
      })
      .describe('A key of a Secret in the namespace of the LoadTest.'),
  })

/** Schema of `spec.chain` of a `LoadTest`. */
export const LoadChain = ChainSpec.extend({
  chainId: ChainSpec.shape.chainId
    .unwrap()
    .describe('The id that the endpoints must report; with a driver, any name.'),
  spendMax: ChainSpec.shape.spendMax.describe(
    'EVM, required: the maximum amount that the funder may spend.',
  ),
  endpoints: z
    .array(patternTextSchema(/^(https?|tcp):\/\/[^@? ]+$/, 300, URL_FORM))
    .min(1)
    .max(ENDPOINTS_MAX)
    .optional()
    .describe('URLs of the JSON-RPC of nodes.'),
  endpointsFrom: fromSecret()
    .optional()
    .describe(
      'More URLs, such as those with a token, and headers as "Name: value"; one on each line.',
    ),
  funder: fromSecret().optional().describe('EVM: the private key of the account that pays.'),
})

/** The error text for a missing `spec.testnet`. */
export const TARGET_EXPECTED = 'a name of a Testnet, unless chain describes another chain'

/** The default name of a chain in metrics, such as `evm-31337`. It is a valid Testnet name. */
export function defaultChainName({ kind, chainId }: z.infer<typeof LoadChain>): string {
  const name = `${findChainKind(kind).name}-${chainId}`.toLowerCase().replaceAll(/[^a-z0-9]+/g, '-')
  return name.slice(0, NAME_LENGTH_MAX).replace(/-$/, '')
}

const COMETBFT = { kind: 'cometbft', chainId: 'demo', endpoints: ['http://node:26657'] }
const FUNDER = { secretKeyRef: { name: 'funder', key: 'key' } }
const at = ['spec', 'chain']
const withChain = (chain: object, more = {}) => ({ spec: { chain, ...more } })

/** The CEL rules for a LoadTest's `spec.chain`. The generators check the rest before they pay. */
export const chainRules: readonly Rule[] = [
  {
    at: ['spec'],
    cel: 'has(self.testnet) || has(self.chain)',
    message: TARGET_EXPECTED,
    field: '.testnet',
    reason: 'FieldValueRequired',
    broken: { spec: {} },
  },
  {
    at,
    cel: 'has(self.endpoints) || has(self.endpointsFrom)',
    message: 'URLs of nodes, here or in endpointsFrom',
    field: '.endpoints',
    reason: 'FieldValueRequired',
    broken: withChain({ kind: 'cometbft', chainId: 'demo' }),
  },
  {
    at,
    cel: "self.kind != 'evm' || has(self.funder)",
    message: 'the Secret with the key of an account that pays for the load',
    field: '.funder',
    reason: 'FieldValueRequired',
    broken: withChain({ ...COMETBFT, kind: 'evm', spendMax: '1ether' }),
  },
  {
    at,
    cel: "self.kind != 'evm' || has(self.spendMax)",
    message: 'the maximum amount that the funder may spend, such as 10ether',
    field: '.spendMax',
    reason: 'FieldValueRequired',
    broken: withChain({ ...COMETBFT, kind: 'evm', funder: FUNDER }),
  },
  {
    at: ['spec'],
    cel: "!has(self.chain) || self.chain.kind in ['evm', 'cometbft'] || has(self.workloadConfigMap)",
    message: 'the ConfigMap that has the driver of chain.kind',
    field: '.workloadConfigMap',
    reason: 'FieldValueRequired',
    isClusterOnly: true,
    broken: withChain({ ...COMETBFT, kind: 'driver.js' }),
  },
  {
    at: [...at, 'profile'],
    cel: "self != 'signed'",
    message: 'another profile: only the command line takes a file of signed transactions',
    broken: withChain({ ...COMETBFT, profile: 'signed' }),
  },
  {
    at: ['spec'],
    cel: '!has(self.chain) || size(self.faults) == 0',
    message: 'no faults with chain: faults can be injected only into shardnet validators',
    field: '.faults',
    reason: 'FieldValueForbidden',
    broken: withChain(COMETBFT, { faults: [{ action: 'kill', selector: { all: true } }] }),
  },
  {
    at: ['spec'],
    cel: "!has(self.chain) || self.workload.profile == 'payments'",
    message: 'no workload profile with chain: set chain.profile instead',
    field: '.workload.profile',
    broken: withChain(COMETBFT, { workload: { profile: 'blob' } }),
  },
]
