import { type Ledger, writeAccountProof, writeCellProof } from '@shardnet/protocol/ledger'
import { SEATS_PER_PAGE_MAX } from '@shardnet/client/rpc'
import type { Genesis } from '@shardnet/client/genesis'
import { writeCertifiedHeader } from '@shardnet/protocol/wire'
import type { CertifiedHeaders } from '../chain/certified-headers.ts'
import { canonicalText } from '../common/canonical-text.ts'
import type { Lookups } from './validator-api.ts'

/** The answers for light clients. None waits, reads the disk or keeps anything. */
export function proofLookups(genesis: Genesis, ledger: Ledger, headers: CertifiedHeaders) {
  return {
    shardnet_getGenesis: ({ fromShard }) => genesisPageOf(genesis, fromShard),
    shardnet_getProof: ({ kind, key, earlierRoots = [] }) => {
      const proof =
        kind === 'account'
          ? canonicalText(ledger.proveAccount(key), writeAccountProof)
          : canonicalText(ledger.proveCell(key), writeCellProof)
      if (proof === null) return null
      const root = ledger.roots.state
      const certified = headers.showingState([...earlierRoots, root])
      return { root, proof, commit: canonicalText(certified, writeCertifiedHeader) }
    },
    shardnet_getNewestHeader: () => ({
      commit: canonicalText(headers.newest, writeCertifiedHeader),
    }),
  } satisfies Partial<Lookups>
}

/** The answer to `shardnet_getGenesis`: the genesis with the committees from `fromShard` on. */
export function genesisPageOf(genesis: Genesis, fromShard: number) {
  const shardsPerPage = Math.floor(SEATS_PER_PAGE_MAX / genesis.validatorsPerShard)
  const first = Math.min(fromShard, genesis.shards - 1)
  const page = genesis.committees.slice(first, first + shardsPerPage)
  const committees = page.map(({ shard, members }) => ({
    shard,
    members: members.map(({ blsKey, peerKey }) => ({ blsKey, peerKey })),
  }))
  return { ...genesis, committees }
}
