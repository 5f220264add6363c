import type { V1Volume, V1VolumeProjection } from '@kubernetes/client-node'
import type { Wire } from '../api/schema/wire.ts'
import type { NetworkPlan } from '../plan/network/network-plan.ts'
import { DRAFT_KEY, GENESIS_KEY, genesisParts } from './genesis-config-map.ts'
import { genesisName } from './names.ts'

/** Readable by the group of our images' user. */
export const READ_BY_GROUP = 0o440

/** The parts of a genesis as one folder. During a ceremony it has the draft instead. */
export function genesisVolume(
  network: NetworkPlan,
  options: { readonly optional?: true } = {},
): Wire<V1Volume> {
  const draft = network.keys === undefined ? [] : [{ key: DRAFT_KEY, path: 'draft' }]
  const sources = Array.from(
    { length: genesisParts(network) },
    (_, part): Wire<V1VolumeProjection> => ({
      configMap: {
        name: genesisName(network, part),
        ...(draft.length > 0 ? { optional: true } : options),
        items: [{ key: GENESIS_KEY, path: `genesis-${part}` }, ...draft],
      },
    }),
  )
  return { name: 'genesis', projected: { defaultMode: READ_BY_GROUP, sources } }
}
