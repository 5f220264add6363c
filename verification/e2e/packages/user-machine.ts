/**
 * Imitates a user who has Node, npm and the files of the two npm packages, and no clone. A test
 * inside the clone would not notice a file or a dependency that a package lacks. So this user has a
 * temporary home with a space in its path, a short `PATH`, and none of the test's `SHARDNET_`
 * variables. `packed-files.ts` packs the sources, or takes the release that `SHARDNET_RELEASE`
 * names. The tests of `suites/packages` type their commands here.
 */

import assert from 'node:assert/strict'
import { existsSync, mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync } from 'node:fs'
import { homedir, tmpdir } from 'node:os'
import { join } from 'node:path'
import { type Captured, capture } from '../cluster/process/capture.ts'
import { type PackedFiles, packedFilesIn, packedFolder } from './packed-files.ts'

/** What the clone's launcher and npm put into the environment of a test, and a user has not. */
const NOT_A_USERS =
  /^(?:npm_(?!config_registry)|SHARDNET_|XDG_|INIT_CWD|NODE_(?:COMPILE|TEST)|KUBECONFIG)/

export class UserMachine {
  readonly home: string
  readonly folder: string
  /** Where `npm install --global` puts things. */
  readonly prefix: string
  readonly files: PackedFiles
  readonly environment: NodeJS.ProcessEnv

  private constructor(home: string, files: PackedFiles) {
    this.home = home
    this.folder = join(home, 'work')
    this.prefix = join(home, 'global')
    this.files = files
    this.environment = {
      ...Object.fromEntries(
        Object.entries(process.env).filter(([name]) => !NOT_A_USERS.test(name)),
      ),
      HOME: home,
      PATH: [join(this.prefix, 'bin'), join(home, 'bin'), '/usr/bin', '/bin'].join(':'),
      // The registry and the cache stay those of this machine.
      npm_config_userconfig: process.env['npm_config_userconfig'] ?? join(homedir(), '.npmrc'),
      npm_config_cache: process.env['npm_config_cache'] ?? join(homedir(), '.npm'),
      npm_config_prefer_offline: 'true',
      npm_config_prefix: this.prefix,
    }
  }

  static async create(): Promise<UserMachine> {
    const home = realpathSync(mkdtempSync(join(tmpdir(), 'shardnet user-')))
    const machine = new UserMachine(home, packedFilesIn(await packedFolder(join(home, 'files'))))
    for (const folder of [machine.folder, join(home, 'bin')]) mkdirSync(folder)
    machine.provide('node', process.execPath)
    for (const name of ['npm', 'npx'])
      machine.provide(name, (await capture('which', [name])).text.trim())
    return machine
  }

  /** Puts a program on the user's PATH. */
  provide(name: string, program: string): void {
    rmSync(join(this.home, 'bin', name), { force: true })
    symlinkSync(realpathSync(program), join(this.home, 'bin', name))
  }

  /** Types a line into a shell; the text has both outputs. */
  run(line: string, cwd = this.folder): Promise<Captured> {
    return capture('sh', ['-c', `exec 2>&1; ${line}`], { cwd, env: this.environment })
  }

  /** Types a line that has to succeed, and returns what it printed. */
  async must(line: string, cwd = this.folder): Promise<string> {
    const { code, text } = await this.run(line, cwd)
    assert.equal(code, 0, `${line}\n${text}`)
    return text
  }

  /** Names, sizes and times of all below a folder: equal as long as nothing writes there. */
  contentsOf(folder: string): Promise<string> {
    return this.must(`find . -printf '%p %s %T@\\n' | sort`, folder)
  }

  /** Takes the user's testnets down with that command, and removes the home. */
  async remove(shardnet: string): Promise<void> {
    if (existsSync(join(this.home, '.shardnet'))) await this.run(`${shardnet} down --all`)
    rmSync(this.home, { recursive: true })
  }

  /**
   * Runs a load that has to pass. On a busy machine a short one may commit nothing in its time,
   * which rightly does not pass: only then is it repeated for longer.
   */
  async mustMeasure(line: string): Promise<string> {
    const { code, text } = await this.run(`${line} --rate 10 --duration 6s`)
    if (
      code !== 0 &&
      /(?:Nothing|No rate) was measured|^Committed +0\.0\/s|no\s+progress/m.test(text)
    )
      return this.must(`${line} --rate 10 --duration 60s`)
    assert.equal(code, 0, `${line}\n${text}`)
    return text
  }
}
