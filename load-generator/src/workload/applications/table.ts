import { crossShardField } from '../profiles/fields.ts'

/**
 * The built-in applications, by the name of their profile. `load` imports one on first use, since
 * it may need Ethereum's libraries. `chainsMin` is 1 for those that also run on any EVM chain.
 */
export const applications = {
  token: {
    summary: 'transfers of a token within and between the Ethereum chains',
    fields: { crossShard: crossShardField },
    chainsMin: 1,
    load: async () => (await import('./token.ts')).token,
  },
} as const
