/**
 * The program of the safety check's Job, which the hub runs after a LoadTest and after a resharding
 * (`hub/loads/safety-jobs.ts`). Its configuration and the paths of its mounts are in
 * `safety-pod.ts`. `check-mounted.ts` loads each generation's genesis and addresses from those
 * mounts, and has the audit copy and check the files of the running validators, with tokens that
 * can only read their data.
 *
 * It prints the outcome for people, and again in the form of `safety-outcome.ts` for the hub, which
 * reads the pod's log. It exits with 0 whatever it found: another exit code says that it could not
 * run.
 */
import { resultLines } from '@shardnet/load-generator/pod'
import { parseJson, parseWith } from '@shardnet/node/config'
import { checkMounted } from './check-mounted.ts'
import { SafetyPod } from './safety-pod.ts'

const VARIABLE = 'SHARDNET_SAFETY'

// The first process of a container gets no default handler.
process.once('SIGTERM', () => process.exit(143))
try {
  const pod = parseWith(VARIABLE, SafetyPod, parseJson(VARIABLE, process.env[VARIABLE] ?? ''))
  const safety = await checkMounted(pod)
  const lines = [
    `safety check: ${safety.kind}${safety.reason === undefined ? '' : `: ${safety.reason}`}`,
    ...safety.facts.map(({ name, value }) => `  ${name}: ${value}`),
    ...safety.findings.map((finding) => `  ${JSON.stringify(finding)}`),
    ...resultLines(JSON.stringify(safety)),
  ]
  process.stdout.write(`${lines.join('\n')}\n`)
} catch (error) {
  process.stderr.write(`${String(error)}\n`)
  process.exitCode = 1
}
