import { type Command, Help } from 'commander'

/** The commands of the first help screen, by heading. All others are only named below them. */
const GROUPS: Readonly<Record<string, readonly string[]>> = {
  'Run a testnet:': ['start', 'up', 'status', 'scale', 'logs', 'ls', 'down'],
  'Load and measure it:': ['load', 'sweep', 'report', 'profile'],
  'Break and check it:': ['fault', 'check', 'dump'],
  'Use it:': ['send', 'balance', 'transaction', 'verify', 'open'],
  'Set up:': ['doctor', 'config'],
}

/**
 * Example arguments for each command's help. The examples under the empty name are on the first
 * help screen.
 */
export const EXAMPLES: Readonly<Record<string, readonly string[]>> = {
  '': ['start', 'up --detach', 'fault kill 0/1 --for 30s'],
  start: [
    '--shards 4 --rate 1000 --duration 1m',
    '--simulate --shards 16',
    '--set genesis.keys=Distributed --set workload.deals=20%',
  ],
  up: ['--detach --shards 3', 'testnet.yaml'],
  status: ['--verbose', '--json -', 'demo --cluster'],
  scale: ['4', '2 --validators 7'],
  logs: ['0/1 --follow', '--lines 100'],
  down: ['--check', '--all'],
  load: ['--rate 200 --duration 1m --slo p99=2s', '--search'],
  sweep: ['--vary shards=1,2,4 --simulate', '--vary protocol.blockIntervalMs=10,100 --repeat 3'],
  report: ['show', 'diff before after'],
  fault: ['kill 0/1 --for 30s', 'delay --shard 1 --latency 100ms --for 1m'],
  'fault kill': ['0/1 --for 30s', '--role proposer'],
  'fault pause': ['0/1 0/2 --for 10s', '--role minority --for 1m'],
  'fault partition': ['1/0 --for 20s', '--shard 1 --for 20s'],
  'fault delay': ['0/1 --latency 100ms --for 1m', '--all --latency 50ms --jitter 20ms --for 1m'],
  'fault loss': ['0/1 --share 5% --for 1m', '--shard 1 --share 1% --for 1m'],
  'fault bandwidth': ['0/1 --bytes-per-second 64Ki --for 1m'],
  check: ['local', './evidence'],
  send: ['--from 0/1 --to 1/1 --amount 10', 'put --cell note --value hello'],
  balance: ['0/0 1/0', '--key-file my.key'],
  transaction: ['ID', 'ID --target http://127.0.0.1:7400'],
  verify: ['account 0/0', 'transaction ID'],
  config: ['print --shards 4', 'print testnet.yaml'],
  open: ['demo --cluster'],
}

/**
 * The groups of options that a command's help folds into one line, unless their flag is given too.
 */
const FOLDED = [
  {
    heading: /^Kubernetes/,
    flag: 'cluster',
    line: 'For the options of Kubernetes, add: --cluster --help',
  },
  {
    heading: /^Options for/,
    flag: 'chain',
    line: 'For Ethereum transactions and other chains, add: --chain evm --help',
  },
  {
    heading: /^Cost/,
    flag: 'pricePerHour',
    line: 'To price a load, add: --price-per-hour USD [--budget USD]',
  },
]

const FIELDS = '\nFor the fields that --set takes, see: shardnet config print'

/** Groups the commands of the program's help, and adds the examples to each help. */
export function arrangeHelp(program: Command, all: readonly Command[]): void {
  const grouped = Object.entries(GROUPS).flatMap(([heading, names]) =>
    program.commands
      .filter((command) => names.includes(command.name()))
      .map((command) => command.helpGroup(heading)),
  )
  const others = program.commands.filter((command) => !grouped.includes(command))
  program
    .configureHelp({ visibleCommands: () => grouped, subcommandTerm: (each) => each.name() })
    .addHelpText('after', `\nMore commands: ${others.map((each) => each.name()).join(', ')}`)
  for (const command of [program, ...all]) {
    const path = commandPath(command)
    if (command !== program) foldOptions(command)
    if (command.options.some(({ long }) => long === '--set')) command.addHelpText('after', FIELDS)
    const lines = EXAMPLES[path.join(' ')]?.map((rest) => ['  $ shardnet', ...path, rest].join(' '))
    if (lines !== undefined) command.addHelpText('after', `\nExamples:\n${lines.join('\n')}`)
  }
  program.addHelpText(
    'after',
    '\nEach command has its own --help. SHARDNET_HOME sets the folder for testnets.',
  )
}

function foldOptions(command: Command): void {
  const own = FOLDED.filter(
    ({ heading, flag }) =>
      command.options.some((option) => option.attributeName() === flag) &&
      command.options.some(({ helpGroupHeading = '' }) => heading.test(helpGroupHeading)),
  )
  if (own.length === 0) return
  const listFolded = () => own.filter(({ flag }) => command.getOptionValue(flag) === undefined)
  const isShown = ({ helpGroupHeading = '' }) =>
    !listFolded().some(({ heading }) => heading.test(helpGroupHeading))
  command
    .configureHelp({ visibleOptions: () => new Help().visibleOptions(command).filter(isShown) })
    .addHelpText('after', () =>
      listFolded()
        .map(({ line }) => `\n${line}`)
        .join(''),
    )
}

/** The words that name a command, such as `fault` and `kill`. */
export function commandPath(command: Command): readonly string[] {
  return command.parent === null ? [] : [...commandPath(command.parent), command.name()]
}
