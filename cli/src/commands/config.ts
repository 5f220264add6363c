import type { Command } from 'commander'
import { withLoadFlags, withNameFlag, withSetFlag, withTestnetFlags } from '../arguments/command.ts'
import { type ExitCode, exitCode } from '../process/exit-code.ts'
import { type DocumentFlags, readDocuments } from '../arguments/flags.ts'

/**
 * Declares `shardnet config print`, which prints the effective documents with every default written
 * out and explained.
 */
export function addConfigCommand(program: Command, end: (code: ExitCode) => void): void {
  const config = program.command('config').description('inspect configurations')
  const print = config
    .command('print')
    .argument(
      '[FILE]',
      'YAML file with a Testnet, a LoadTest or Faults (default: the testnet that `start` runs)',
    )
    .description(
      'print the effective Testnet and LoadTest, with all defaults and a comment on each field',
    )
  withSetFlag(withNameFlag(withLoadFlags(withTestnetFlags(print))))
    .option('--cluster', 'also explain the fields of pods and Services')
    .action(async (file: string | undefined, flags: DocumentFlags) => {
      const { renderCommentedYaml } = await import('../view/explained-yaml.ts')
      process.stdout.write(
        readDocuments(file, flags)
          .map((each) => renderCommentedYaml(each, flags.cluster))
          .join('---\n'),
      )
      end(exitCode.passed)
    })
}
