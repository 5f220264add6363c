import * as pulumi from '@pulumi/pulumi'
import { Command } from '@pulumi/command/local/index.js'
import { NAMESPACE } from './platform.ts'
import { findShippedPath } from './shipped-path.ts'

/**
 * Never fails, because `destroy` has to work after the end and from any address. Pulumi shows a
 * command's output only while it runs, so the reason also goes into a file.
 */
const SAVE = `file=$(mktemp)
trap 'rm -f "$file"' EXIT
printf %s "$HUB_KUBECONFIG" > "$file"
if said=$(node "$COMMAND" report fetch --cluster --kubeconfig "$file" --namespace ${NAMESPACE} --out "$FOLDER" 2>&1); then
  rm -f "$FOLDER/NOT-SAVED.txt"
  printf '%s\\n' "$said"
else
  mkdir -p "$FOLDER"
  printf '%s\\nNot all reports could be saved to %s, and the deletion goes on.\\n' "$said" "$FOLDER" | tee "$FOLDER/NOT-SAVED.txt"
fi
exit 0`

/**
 * Creates a resource whose deletion runs `shardnet report fetch`. It depends on what holds the
 * results, and so is deleted first. The state has the script, because `destroy` runs no program.
 */
export function saveReportsOnDeletion(
  name: string,
  source: { readonly kubeconfig: pulumi.Input<string>; readonly folder: string | undefined },
  options: pulumi.CustomResourceOptions,
): void {
  const environment = {
    HUB_KUBECONFIG: pulumi.secret(source.kubeconfig),
    COMMAND: findShippedPath('cli/launch.cjs'),
    FOLDER: source.folder ?? `reports/${pulumi.getStack()}`,
  }
  new Command(`${name}-reports`, { delete: SAVE, environment }, options)
}
