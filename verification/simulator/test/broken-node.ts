import type { Mutant } from '../src/mutants/mutant.ts'
import { mutateOnLoad } from '../src/mutants/mutate-source.ts'

// Imported by a program that exit-code.test.ts starts, and by each of its threads: their node has
// these bugs.
mutateOnLoad(JSON.parse(process.env['SHARDNET_EDITS'] ?? '{}') as Mutant['edits'])
