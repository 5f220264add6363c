import assert from 'node:assert/strict'
import { readdirSync } from 'node:fs'
import { test } from 'node:test'
import { buildSuggestedCommands } from '@shardnet/operator/local'
import { Command } from 'commander'
import type { AddCommand } from '../../src/arguments/command.ts'
import { runHere } from '../run-here.ts'
import { sourcesIn } from './sources.ts'

const folder = new URL('../../src/commands/', import.meta.url)
const modules = await Promise.all(
  readdirSync(folder).map((file): Promise<object> => import(new URL(file, folder).href)),
)
const adders = modules
  .flatMap((module) => Object.entries(module))
  .flatMap(([name, add]) => (name.startsWith('add') ? [add as AddCommand] : []))

/** Parses a line with the real commands, runs nothing, and returns the testnet that it names. */
function testnetOf(line: string): unknown {
  const program = new Command('shardnet')
  for (const add of adders) add(program, () => undefined)
  let name: unknown = null
  const disarm = (command: Command): void => {
    command.exitOverride().action(() => {
      const isFirst = /^TESTNET\b/.test(command.registeredArguments[0]?.name() ?? '')
      name = isFirst ? command.args[0] : command.opts()['name']
    })
    command.commands.forEach(disarm)
  }
  program.commands.forEach(disarm)
  assert.match(line, /^npx shardnet /)
  program.exitOverride().parse(line.split(' ').slice(2), { from: 'user' })
  return name
}

const sources = sourcesIn('cli/src', 'operator/src/local').filter(
  ({ path }) => path !== 'operator/src/local/state/advice.ts',
)

function found(pattern: RegExp): string[] {
  return sources.flatMap(({ path, code }) =>
    [...code.matchAll(pattern)].map(([text]) => `${path}: ${text.trim()}`),
  )
}

test('every advised command is accepted as it is printed, and names its testnet', () => {
  const { scale, clearFault, ...others } = buildSuggestedCommands('mine')
  for (const line of [scale(3, 4), clearFault('f1'), ...Object.values(others)])
    assert.equal(testnetOf(line), 'mine', line)
})

test('messages get every command for a local testnet from buildSuggestedCommands', () => {
  const commands =
    /(?<!kubectl )shardnet (?:up|down|status|logs|scale|fault|send|balance|transaction|verify|load)\b.*/g
  // These act on a cluster, have the name in a file, or are the title of a page.
  const isLocal = (line: string) => !/load (?:--cluster|FILE|report<)/.test(line)
  assert.deepEqual(found(commands).filter(isLocal), [])
})

test('no message assumes a clone, or that npx is how the command was started', () => {
  const all = sourcesIn(
    ...['cli', 'operator', 'node', 'load-generator', 'audit'].map((at) => `${at}/src`),
  )
  const lines = all.flatMap(({ path, code }) =>
    (code.match(/\bnpx\b|\bnpm (?:start|run|test|ci)\b|\b(?:this|the) clone\b/g) ?? []).map(
      (text) => `${path}: ${text}`,
    ),
  )
  // Both ask first how shardnet was installed.
  assert.deepEqual(lines, [
    'cli/src/backends/machine-checks.ts: npm start',
    'operator/src/local/state/advice.ts: npx',
  ])
})

test('every message that suggests a command which deletes a ledger says so', () => {
  const losing =
    /.*(?:--remove-data|\$\{[^}]*removeData|--set reshard=Recreate|with its data|remove its folder).*/g
  const lines = found(losing)
  assert.ok(lines.length >= 3)
  const isPlain =
    /To remove it: \$\{removeData|--set reshard=Recreate discards|\.option\('--remove-data/
  assert.deepEqual(
    lines.filter((line) => !isPlain.test(line)),
    [],
  )
})

test('bad input points to the help of the command that got it', async (context) => {
  for (const [line, help] of [
    ['fault kill --fast', 'fault kill --help'],
    ['fault nothing', 'fault --help'],
    ['nothing', '--help'],
  ] as const) {
    const { errors } = await runHere(context, line.split(' '))
    assert.ok(errors.endsWith(`\nSee: npx shardnet ${help}\n`), errors)
    assert.equal((await runHere(context, help.split(' '))).code, 0)
  }
})

test('an unknown testnet points to --cluster, if the command takes it', async (context) => {
  const readErrors = async (command: string) =>
    (await runHere(context, [command, 'nowhere'])).errors
  for (const command of ['status', 'logs'])
    assert.match(await readErrors(command), /no testnet named nowhere.*add --cluster/s)
  assert.doesNotMatch(await readErrors('down'), /--cluster/)
})
