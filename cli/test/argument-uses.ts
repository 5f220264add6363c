import { createCliProgram } from '../src/program.ts'
import { listSubcommands } from '../src/run-program.ts'

/** The kinds of argument that have several spellings, and one parser each. */
export const KINDS = ['TESTNET', 'VALIDATOR', 'ACCOUNT', 'URL', 'REPORT', 'FILE'] as const
export type Kind = (typeof KINDS)[number]

/**
 * Every argument and flag with a value, such as `logs --name`, with the words of its placeholder.
 */
export function declaredUses() {
  return listSubcommands(createCliProgram(() => undefined)).flatMap((command) => {
    const group = command.parent?.parent === null ? '' : `${command.parent?.name()} `
    const use = (name: string, placeholder: string, isJson = false) => ({
      name: `${group}${command.name()} ${name}`,
      words: [...(placeholder.replace(/REPORTS_[AB]/, 'REPORT').match(/\w+/g) ?? [])],
      isJson,
    })
    return [
      ...command.registeredArguments.map((each) => use(each.name(), each.name())),
      ...command.options.map(({ long = '', flags, presetArg }) =>
        use(long, /[<[].*/.exec(flags)?.[0] ?? '', long === '--json' && presetArg === '-'),
      ),
    ]
  })
}

/**
 * A command line with `%` for a spelling, and what its exit code, a space and its output match only
 * if the spelling was understood. For what is read, the file that it spells.
 */
export type Use = readonly [line: string, expected: RegExp, file?: string]

const STOPPED = /^3 shardnet: Testnet one does not run/
const ONLY_RATE = /^2 shardnet: --rate: /
const ONLY_SHARDS = /^2 shardnet: --shards: /
const MISSPELT = /^2 .*spec.shrads/s
const BAD_PAYEE = /^2 .*:3: column 2 \(to\): expected an address/s
const SNAPSHOT = /^0 Snapshot of shard 0/
const HAS_LOG = /^2 .*has a log/s
const HITS_0_2 = /^0 .*"shards": \[\s*0\s*\].*"validators": \[\s*2\s*\]/s
const EXPORT = 'snapshot export 0/2 /dev/null'
const CHECK = 'snapshot verify 0/2 --genesis $HASH'
const EVM = 'load --chain evm --out out --target 127.0.0.1:1'
const CLUSTER = '--cluster --kubeconfig config'
const ID = '0'.repeat(64)

const FAULTS = {
  kill: '',
  pause: '',
  partition: '',
  delay: ' --latency 1ms',
  loss: ' --share 1%',
  bandwidth: ' --bytes-per-second 64Ki',
}

function forFaults(flag: string, rest: string, expected: RegExp): Record<string, Use> {
  return Object.fromEntries(
    Object.entries(FAULTS).map(([action, own]) => [
      `fault ${action} ${flag}`,
      [
        `fault ${action} ${flag === 'VALIDATOR' ? '%' : `${flag} %`} --at 1h --for 1s${own}${rest}`,
        expected,
      ],
    ]),
  )
}

/** `command %` and `command --name %`. */
function inBothPlaces(command: string, argument: string, rest: string, expected: RegExp) {
  return {
    [`${command} ${argument}`]: [`${command} %${rest}`, expected],
    [`${command} --name`]: [`${command} --name %${rest}`, expected],
  } as const
}

/**
 * How each use of each kind is tried. TESTNET spells the stopped testnet `one`; VALIDATOR its
 * validator 0/2, ACCOUNT its account 0/3 and URL a validator, while it runs. `$HASH` is its network
 * id, `$ID` a transaction, and `run` a report.
 */
export const USES: Readonly<Record<Kind, Readonly<Record<string, Use>>>> = {
  TESTNET: {
    'start --name': ['start --name % --rate 0', ONLY_RATE],
    'config print --name': ['config print --name %', /^0 .*\n {2}name: one\b/s],
    ...inBothPlaces('up', 'FILE|TESTNET', ' --shards 0', ONLY_SHARDS),
    ...inBothPlaces('load', 'FILE|TESTNET', '', STOPPED),
    ...inBothPlaces('status', 'TESTNET', '', /^0 Testnet one: Stopped/),
    ...inBothPlaces('logs', 'TESTNET', '', /^0 .*Z {2}0\/3 /s),
    ...inBothPlaces('dump', 'TESTNET', ' --out /dev/null', /^2 .*for the dump of one,/),
    ...inBothPlaces('down', 'TESTNET', '', /^0 Testnet one is down/),
    ...inBothPlaces('check', 'TESTNET|DIR', '', STOPPED),
    'scale --name': ['scale 2 --name %', STOPPED],
    ...forFaults('--name', ' --all', STOPPED),
    'fault apply --name': ['fault apply fault.json --name %', STOPPED],
    'fault ls --name': ['fault ls --name %', STOPPED],
    'fault clear --name': ['fault clear --name %', STOPPED],
    'validator replace --name': ['validator replace 0/2 --name %', STOPPED],
    'profile --name': ['profile --name %', STOPPED],
    'send --name': ['send --name %', STOPPED],
    'balance --name': ['balance --name %', STOPPED],
    'transaction --name': [`transaction ${ID} --name %`, STOPPED],
    'verify account --name': ['verify account 0/0 --name %', STOPPED],
    'verify cell --name': [`verify cell ${ID} --name %`, STOPPED],
    'verify transaction --name': [`verify transaction ${ID} --name %`, STOPPED],
    'verify randomness --name': ['verify randomness --name %', STOPPED],
    'snapshot export --name': [`${EXPORT} --name %`, SNAPSHOT],
    'snapshot verify --name': [`${CHECK} --name %`, SNAPSHOT],
    'snapshot import --name': ['snapshot import state 0/2 --name %', HAS_LOG],
    'open TESTNET': [`open % --name two ${CLUSTER}`, /^2 .*got one and two/],
    'open --name': [`open two --name % ${CLUSTER}`, /^2 .*got two and one/],
  },
  VALIDATOR: {
    'snapshot export VALIDATOR': ['snapshot export % /dev/null', SNAPSHOT],
    'snapshot verify FILE|VALIDATOR': ['snapshot verify % --genesis $HASH', SNAPSHOT],
    'snapshot import VALIDATOR': ['snapshot import state %', HAS_LOG],
    'validator replace VALIDATOR': ['validator replace %', /^2 .*one-g1-shard-0-2 cannot .*dealer/],
    'profile VALIDATOR': ['profile % --for 1ms', /^0 .*one-g1-(shard-0-2|dense)\.cpuprofile/s],
    'logs VALIDATOR': ['logs % --lines 1', /^0 \S+ {2}0\/2 [^\n]*\n$/],
    ...forFaults('--validator', ' --json', HITS_0_2),
    ...forFaults('VALIDATOR', ' --json', HITS_0_2),
  },
  ACCOUNT: {
    'balance ACCOUNT': ['balance %', /^0 .*\n0\/3 /],
    'verify account ACCOUNT': ['verify account % --max-age 1h', /^0 Account 0\/3, /],
    'verify cell --from': ['verify cell note --from % --max-age 1h', /^0 Cell .*: "kept"/],
    'send --from': ['send get --cell note --from %', /^0 .*read "kept"/s],
    'send --to': ['send --to % --json', /^0 .*"payee": "$ADDRESS"/s],
    'send --payer': ['send deal --payer %=1 --payer 0/3=1 --payee 0/1=2', /^2 .*each payer once/],
    'send --payee': [
      'send deal --payer 0/1=1 --payer 0/2=1 --payee %=2 --json',
      /^0 .*"$ADDRESS"/s,
    ],
  },
  URL: {
    'send --target': ['send --target %', /^0 .*: OK/s],
    'balance --target': ['balance 0/9 --target %', /^0 .*\n0\/9 .* 5000\b/],
    'transaction --target': ['transaction $ID --target %', /^0 .*: OK/],
    'verify account --target': ['verify account 0/9 --genesis $HASH --target %', /^0 .* 5000\n/],
    'verify cell --target': [`verify cell ${ID} --genesis $HASH --target %`, /^0 Cell /],
    'verify transaction --target': ['verify transaction $ID --genesis $HASH --target %', /^0 /],
    'verify randomness --target': [
      'verify randomness --genesis $HASH --target %',
      /^1 .*generates no randomness/,
    ],
    'load --target': [
      'load --out out --profile blob --target %',
      /^2 .*blobBytesMax: expected at most 100/s,
    ],
  },
  REPORT: {
    'report show REPORT': ['report show %', /^0 .*Transactions/s, 'run/result.json'],
    'report diff REPORTS_A': [
      'report diff % run',
      /^3 .*on both sides.*Compared: 1 and 1 runs/s,
      'run/result.json',
    ],
    'report diff REPORTS_B': [
      'report diff run %',
      /^3 .*on both sides.*Compared: 1 and 1 runs/s,
      'run/result.json',
    ],
    'report rm REPORT': ['report rm %', /^0 Removed /],
  },
  FILE: {
    'start FILE': ['start %', MISSPELT, 'bad.yaml'],
    'sweep FILE': ['sweep --vary shards=1 %', MISSPELT, 'bad.yaml'],
    'config print FILE': ['config print %', MISSPELT, 'bad.yaml'],
    'up FILE|TESTNET': ['up %', MISSPELT, 'bad.yaml'],
    'load FILE|TESTNET': ['load %', MISSPELT, 'bad.yaml'],
    'fault apply FILE': ['fault apply %', MISSPELT, 'bad.yaml'],
    'start --replay': ['start --replay %', BAD_PAYEE, 'bad.csv'],
    'sweep --replay': ['sweep --vary shards=1 --replay %', BAD_PAYEE, 'bad.csv'],
    'config print --replay': ['config print --replay %', BAD_PAYEE, 'bad.csv'],
    'load --replay': ['load --replay %', BAD_PAYEE, 'bad.csv'],
    'load --key-file': [`${EVM} --key-file %`, /^3 .*does not answer/, 'key'],
    'load --target-file': [`${EVM} --target-file %`, /^2 .*nor port at position 2/s, 'key'],
    'load --file': [`${EVM} --profile signed --file %`, /^2 .*invalid entry in line 1/, 'key'],
    'up --snapshot': ['up --snapshot % --genesis $HASH --shards 0', ONLY_SHARDS, 'state'],
    'snapshot export FILE': ['snapshot export 0/2 %', /^0 .*Written to/s],
    'snapshot export --genesis-file': [`${EXPORT} --genesis-file %`, SNAPSHOT, 'genesis'],
    'snapshot verify FILE|VALIDATOR': ['snapshot verify % --genesis $HASH', SNAPSHOT, 'state'],
    'snapshot verify --genesis-file': [`${CHECK} --genesis-file %`, SNAPSHOT, 'genesis'],
    'snapshot import FILE': ['snapshot import % 0/2', HAS_LOG, 'state'],
    'balance --key-file': ['balance --key-file %', /^0 .*\n– .* [1-9]\d+\n/, 'key'],
    'send --file': ['send deal --file %', /^2 .*shrads|^2 .*apiVersion/s, 'bad.yaml'],
    'send --key-file': ['send get --cell note --key-file %', /^0 .*read "kept"/s, 'key'],
  },
}
