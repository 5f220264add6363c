import { resultLines } from '@shardnet/load-generator/pod'
import { parseJson, parseWith } from '@shardnet/node/config'
import { checkMounted } from './check-mounted.ts'
import { SafetyPod } from './safety-pod.ts'

/*
 * The program of the safety check after a LoadTest or a resharding. It prints its outcome for
 * people and for the operator, and exits with 0 whatever it found: another exit code says that it
 * could not run.
 */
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
