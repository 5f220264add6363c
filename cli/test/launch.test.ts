import assert from 'node:assert/strict'
import { spawn, spawnSync, type ChildProcess } from 'node:child_process'
import { once } from 'node:events'
import { globSync, utimesSync } from 'node:fs'
import { cp, mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, test } from 'node:test'

/** A project of two packages, one of them a tool, with programs that say what reached them. */
const lock = {
  packages: { '': {}, 'node_modules/a': { version: '1.0.0' }, 'node_modules/tool': { dev: true } },
}
const sayWords = "console.log('ran', process.argv.slice(2).join(' '))\n"
const obey = `
if (process.argv.includes('proxy')) console.log(process.env.NO_PROXY, process.env.no_proxy)
if (process.argv.includes('fail')) process.exitCode = 2
if (process.argv.includes('wait')) {
  const timer = setTimeout(() => {}, 20_000)
  for (const signal of ['SIGINT', 'SIGTERM'])
    process.on(signal, () => { console.log('got', signal); process.exitCode = 7; clearTimeout(timer) })
  console.log('ready')
}
`

/**
 * Installs what it is asked for into node_modules, and notes the call; two at once would be a
 * failure.
 */
const npmStandIn = `
const fs = require('fs')
const words = process.argv.slice(2)
fs.writeFileSync('busy', '', { flag: 'wx' })
fs.appendFileSync('npm-calls', words.filter((word) => !/^--(no-audit|no-fund|loglevel)/.test(word)).join(' ') + '\\n')
if (fs.existsSync('npm-fails')) { console.error('npm error: no network'); process.exit(1) }
const lock = JSON.parse(fs.readFileSync('package-lock.json'))
if (words.includes('--omit=dev')) delete lock.packages['node_modules/tool']
setTimeout(() => {
  fs.mkdirSync('node_modules', { recursive: true })
  fs.writeFileSync('node_modules/.package-lock.json', JSON.stringify(lock))
  fs.unlinkSync('busy')
}, 200)
`

let project = ''

beforeEach(async () => {
  project = await mkdtemp(join(tmpdir(), 'shardnet-launch-'))
  for (const folder of ['cli/src', 'tools', 'npm'])
    await mkdir(join(project, folder), { recursive: true })
  for (const file of globSync('*.cjs', {
    cwd: join(import.meta.dirname, '..'),
  }))
    await cp(join(import.meta.dirname, '..', file), join(project, 'cli', file))
  await writeFile(join(project, 'cli/src/main.ts'), sayWords + obey)
  await writeFile(join(project, 'tools/test.ts'), sayWords)
  await writeFile(join(project, 'npm/npm-cli.js'), npmStandIn)
  await writeLock(lock)
})
afterEach(() => rm(project, { recursive: true, force: true }))

describe('installing', () => {
  test('the first start installs the run-time packages and prints one line; the second installs nothing', async () => {
    const first = await launch(['start', '--seed', '7'])
    assert.deepEqual(first, {
      code: 0,
      output: 'ran start --seed 7\n',
      errors: 'Installing the run-time packages (once)…\n',
    })
    assert.equal((await launch(['start'])).errors, '')
    assert.deepEqual(await npmCalls(), ['ci --omit=dev'])
  })

  test('the test command installs the development packages in addition', async () => {
    await launch(['start'])
    assert.equal((await launch(['test', 'x'])).output, 'ran x\n')
    assert.deepEqual(await npmCalls(), ['ci --omit=dev', 'install --no-save --include=dev'])
  })

  test('a changed package-lock.json is installed without emptying node_modules or losing development packages', async () => {
    await launch(['test'])
    await writeLock({ packages: { ...lock.packages, 'node_modules/a': { version: '1.0.1' } } })
    await launch(['start'])
    assert.deepEqual(await npmCalls(), ['ci --include=dev', 'install --no-save --include=dev'])
  })

  test('of several launchers one installs and the others wait for it', async () => {
    const results = await Promise.all([launch(['up']), launch(['ls']), launch(['status'])])
    assert.deepEqual(
      results.map(({ output }) => output),
      ['ran up\n', 'ran ls\n', 'ran status\n'],
    )
    assert.equal((await npmCalls()).length, 1)
  })

  test('the lock of a launcher that was killed is taken over', async () => {
    const { pid } = spawnSync(process.execPath, ['-e', ''])
    await mkdir(join(project, '.cache'))
    await writeFile(join(project, '.cache/install.lock'), String(pid))
    assert.equal((await launch(['start'])).code, 0)
  })

  test('when npm fails, the launcher prints its output and exits with 3', async () => {
    await writeFile(join(project, 'npm-fails'), '')
    const { code, output, errors } = await launch(['start'])
    assert.deepEqual({ code, output }, { code: 3, output: '' })
    assert.match(errors, /no network\nnpm ci .* failed, see above/)
  })
})

describe('running', () => {
  test('the launcher exits with the exit code of the program', async () => {
    assert.equal((await launch(['start', 'fail'])).code, 2)
  })

  test('the plugin of kubectl adds --cluster, where no flag takes it for its value', async () => {
    for (const [typed, run] of [
      ['status demo', 'status demo --cluster'],
      ['fault clear --name', 'fault clear --cluster --name'],
      ['fault --help', 'fault --help'],
    ] as const) {
      const { output } = await resultOf(start(typed.split(' '), {}, 'kubectl-shardnet.cjs'))
      assert.equal(output, `ran ${run}\n`)
    }
  })

  test('requests to this machine bypass a configured proxy', async () => {
    const here = 'localhost,127.0.0.1,[::1]'
    const unproxied = async (typed: string) => {
      const { output } = await launch(['start', 'proxy'], { NO_PROXY: typed, no_proxy: typed })
      return output.split('\n')[1]
    }
    assert.equal(await unproxied(''), `${here} ${here}`)
    assert.equal(await unproxied('a.org'), `a.org,${here} a.org,${here}`)
    assert.equal(await unproxied('*'), '* *')
  })

  for (const signal of ['SIGINT', 'SIGTERM'] as const) {
    test(`${signal} reaches the program once, and the launcher waits for it to exit`, async () => {
      const child = start(['start', 'wait'])
      const result = resultOf(child)
      child.stdout?.on('data', (text: string) => text.includes('ready') && child.kill(signal))
      assert.equal((await result).output, `ran start wait\nready\ngot ${signal}\n`)
      assert.equal((await result).code, 7)
    })
  }

  for (const signal of ['SIGTERM', 'SIGKILL'] as const) {
    const skip = process.platform !== 'linux'
    test(`${signal} to npm ends the program behind its shell`, { skip }, async () => {
      await launch(['start'])
      const scripts = { start: `"${process.execPath}" cli/launch.cjs start` }
      await writeFile(join(project, 'package.json'), JSON.stringify({ scripts }))
      const npm = spawn('npm', ['start', '--', 'wait'], { cwd: project })
      npm.stdout.on('data', (text) => String(text).includes('ready') && npm.kill(signal))
      assert.match((await resultOf(npm)).output, /ready\ngot SIGTERM\n$/)
    })
  }

  test('an older Node gets one sentence, and nothing is installed or run', async () => {
    const pretend = join(project, 'old.cjs')
    await writeFile(
      pretend,
      "Object.defineProperty(process.versions, 'node', { value: '24.23.0' })",
    )
    for (const file of ['launch.cjs', 'installed.cjs']) {
      const old = await resultOf(start(['start'], { NODE_OPTIONS: `--require=${pretend}` }, file))
      assert.match(old.errors, /^Please install Node 26 or newer from .* is 24\.23\.0\.\n$/)
      assert.deepEqual([old.code, old.output], [3, ''])
    }
    await assert.rejects(npmCalls(), { code: 'ENOENT' })
  })
})

/**
 * Bundles cli/src/main.ts as the real bundler does, and notes the call. Each bundle prints its name
 * and the source.
 */
const bundlerStandIn = `
import { hash } from 'node:crypto'
import fs from 'node:fs'
const folder = process.argv[2]
const source = fs.readFileSync(folder + '/../../cli/src/main.ts', 'utf8')
const { ctimeMs, ino, size } = fs.statSync(folder + '/../../cli/src/main.ts')
for (const name of ['main', 'inspect'])
  fs.writeFileSync(folder + '/cli/src/' + name + '.js', 'console.log("' + name + ' ' + source + '")')
const texts = { '--help': source, 'up --help': 'up ' + source, 'completion zsh': 'zsh' }
fs.writeFileSync(folder + '/texts.json', JSON.stringify(texts))
const known = { hash: hash('sha256', source), stamp: [ctimeMs, ino, size].join(' ') }
for (const list of ['/inputs.json', '/inspection.json'])
  fs.writeFileSync(folder + list, JSON.stringify({ 'cli/src/main.ts': known }))
fs.appendFileSync(folder + '/calls', source + ' ')
`

describe('bundles', () => {
  const say = async (line: string) => (await launch(line.split(' ').filter(Boolean))).output.trim()
  beforeEach(async () => {
    for (const folder of ['tools/programs', '.cache/programs/cli/src'])
      await mkdir(join(project, folder), { recursive: true })
    await writeFile(join(project, 'tools/programs/main.ts'), bundlerStandIn)
    await writeFile(join(project, 'cli/src/main.ts'), 'old')
  })

  test('help, completion and a local inspection take their shortcuts, and nothing else', async () => {
    for (const [line, output] of Object.entries({
      '': 'old',
      'help up': 'up old',
      'completion zsh': 'zsh',
      'completion zsh --help': 'main old',
      'up --cluster --help': 'main old',
      'status demo': 'inspect old',
      'status demo --cluster': 'main old',
      'status demo --help': 'main old',
    }))
      assert.equal(await say(line), output, line)
  })

  test('an edit that keeps size and mtime is bundled anew, and a touched source is not', async () => {
    const source = join(project, 'cli/src/main.ts')
    utimesSync(source, 1, 1)
    assert.equal(await say('ls'), 'inspect old')
    await writeFile(source, 'new')
    utimesSync(source, 1, 1)
    assert.equal(await say('--help'), 'new')
    utimesSync(source, 2, 2)
    assert.equal(await say('ls'), 'inspect new')
    assert.equal(await readFile(join(project, '.cache/programs/calls'), 'utf8'), 'old new ')
  })
})

interface Result {
  readonly code: number | null
  readonly output: string
  readonly errors: string
}

function launch(words: readonly string[], environment = {}): Promise<Result> {
  return resultOf(start(words, environment))
}

function start(words: readonly string[], environment = {}, file = 'launch.cjs'): ChildProcess {
  const env = {
    ...process.env,
    npm_execpath: join(project, 'npm/npm-cli.js'),
    ...environment,
  }
  const child = spawn(process.execPath, [join(project, 'cli', file), ...words], {
    env,
    stdio: ['ignore', 'pipe', 'pipe'],
  })
  child.stdout.setEncoding('utf8')
  child.stderr.setEncoding('utf8')
  return child
}

async function resultOf(child: ChildProcess): Promise<Result> {
  let output = ''
  let errors = ''
  child.stdout?.on('data', (text: string) => (output += text))
  child.stderr?.on('data', (text: string) => (errors += text))
  await once(child, 'close')
  return { code: child.exitCode, output, errors }
}

function writeLock(content: object): Promise<void> {
  return writeFile(join(project, 'package-lock.json'), JSON.stringify(content))
}

async function npmCalls(): Promise<readonly string[]> {
  const text = await readFile(join(project, 'npm-calls'), 'utf8')
  return text
    .trim()
    .split('\n')
    .map((line) => line.replace(/ --include=optional.*/, ''))
}
