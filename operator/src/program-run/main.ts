/**
 * The program of a load generator's pod for a Testnet with `spec.program`. All pods send their
 * share of the load through the validators' agents. The first also carries out the run around it
 * (`program-run.ts`), and prints its outcome for the hub.
 */
import { BOOK_FOLDER, WORKLOAD_FOLDER } from '@shardnet/load-generator/pod'
import { type PodRun, runLoadPod, sendChainLoad } from '@shardnet/load-generator/run-pod'
import { LoadError } from '@shardnet/load-generator'
import { needsFunder } from '@shardnet/load-generator/schema'
import { parseJson, parseWithSchema } from '@shardnet/node/config'
import { must } from '@shardnet/protocol/primitives'
import { readFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { connectAgents } from '../agent/agent-client.ts'
import { PROGRAM_KEY_FILE, PROGRAM_LOAD_VARIABLE, ProgramLoad } from '../plan/loads/program-load.ts'
import { errorMessage } from '../common/error-message.ts'
import { encodeProgramOutcome } from '../plan/loads/program-outcome.ts'
import { callPatiently, forwardRpcs, PodNodes } from './pod-nodes.ts'
import { describeEndpoints, runProgram } from './program-run.ts'

function throwUnreachable(error: unknown): never {
  throw new LoadError('unreachable', `No answer from ${errorMessage(error)}.`)
}

async function loadProgram(run: PodRun): Promise<string | null> {
  const text = process.env[PROGRAM_LOAD_VARIABLE] ?? ''
  const load = parseWithSchema('program', ProgramLoad, parseJson(PROGRAM_LOAD_VARIABLE, text))
  const { program, partitions } = load
  const { chain } = program
  const { signal, onProgress } = run.host
  const key = readFileSync(PROGRAM_KEY_FILE, 'utf8').trim()
  const agents = await connectAgents({ ...load, key, bookFolder: BOOK_FOLDER })
  const first = must(agents[0], 'a program has validators')
  const given = await callPatiently(() => first.call('inputs'), signal).catch(throwUnreachable)
  const supplied = {
    funder: needsFunder(chain) ? given.funder : undefined,
    file: chain.profile === 'signed' ? given.signed : undefined,
    driverFile: join(WORKLOAD_FOLDER, basename(chain.kind)),
  }
  if (run.team.share.index > 0) {
    const endpoints = describeEndpoints(await forwardRpcs(agents), [...agents.keys()])
    await sendChainLoad(run, chain, { ...supplied, ...endpoints })
    return null
  }
  const options = { partitions, folder: tmpdir(), signal }
  const nodes = await PodNodes.connect(agents, options).catch(throwUnreachable)
  const { figures, findings } = await runProgram({
    name: run.pod.testnet,
    program: { ...program, upgrades: nodes.selectOpenUpgrades(program.upgrades ?? []) },
    nodes,
    supplied,
    signal,
    phase: (words) => void process.stdout.write(`${words}\n`),
    async measure(inputs, onElapsed) {
      const watched: typeof onProgress = (progress) => {
        onElapsed(progress.elapsedMs)
        onProgress?.(progress)
      }
      const host = { ...run.host, onProgress: watched }
      return must(await sendChainLoad({ ...run, host }, chain, inputs), 'the first has the figures')
    },
  })
  return encodeProgramOutcome(figures, findings)
}

await runLoadPod(loadProgram)
