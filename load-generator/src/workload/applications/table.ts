import { crossShardField } from '../api/fields.ts'

/**
 * The built-in applications, by the name of their profile. `load` imports one on first use, since
 * it may need Ethereum's libraries. Each also runs on one chain, and so on any EVM chain.
 */
export const applications = {
  token: {
    summary: 'transfers of a token within and between the Ethereum chains',
    fields: { crossShard: crossShardField },
    load: async () => (await import('./token.ts')).token,
  },
  kitties: {
    summary: 'collectibles that breed, are sold at auction and move between chains',
    fields: { crossShard: crossShardField },
    load: async () => (await import('./kitties.ts')).kitties,
  },
  jackpot: {
    summary: 'bids from all chains for one pot with a timer',
    fields: { crossShard: crossShardField },
    load: async () => (await import('./jackpot.ts')).jackpot,
  },
  poker: {
    summary: 'hands of poker with commit, reveal and timeouts',
    fields: {},
    load: async () => (await import('./poker.ts')).poker,
  },
  market: {
    summary: 'queries that race for a budget of differential privacy',
    fields: {},
    load: async () => (await import('./market.ts')).market,
  },
  access: {
    summary: 'grants, revocations and logged reads',
    fields: {},
    load: async () => (await import('./access.ts')).access,
  },
  map: {
    summary: 'tiles that update their neighbours on other chains',
    fields: { crossShard: crossShardField },
    load: async () => (await import('./map.ts')).map,
  },
} as const

/** The name of a built-in application. */
export type ApplicationName = keyof typeof applications

/** Whether a text names a built-in application. */
export function isApplicationName(name: string | undefined): name is ApplicationName {
  return Object.hasOwn(applications, name ?? '')
}
