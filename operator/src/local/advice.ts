/**
 * The commands that messages advise for a testnet. Each names it, because without a name a command
 * may mean another one.
 */
export function commandsFor(name: string) {
  return {
    up: `npx shardnet up --name ${name} --detach`,
    status: `npx shardnet status ${name}`,
    logs: `npx shardnet logs ${name}`,
    load: `npx shardnet load --name ${name}`,
    down: `npx shardnet down ${name}`,
    check: `npx shardnet down ${name} --check`,
    checkRunning: `npx shardnet check ${name}`,
    removeData: `npx shardnet down ${name} --remove-data`,
    scale: (shards: number, validators: number) =>
      `npx shardnet scale ${shards} --validators ${validators} --name ${name}`,
  }
}
