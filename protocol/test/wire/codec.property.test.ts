import type { Arbitrary } from 'fast-check'
import { NETWORK, seeded } from '../ledger/support/world.ts'
import { arbitraries } from './support/arbitraries.ts'
import { testCodec } from './support/codec-laws.ts'
import { type Codec, createCodecs, type FormatName } from './support/codecs.ts'

const codecs = createCodecs({ networkId: NETWORK, ownerKey: seeded('owner') })

// The keys of the table are the names of its type; a codec is only ever given what it made itself.
for (const name of Object.keys(codecs) as FormatName[])
  testCodec(name, codecs[name] as Codec<unknown>, arbitraries[name] as Arbitrary<unknown>)
