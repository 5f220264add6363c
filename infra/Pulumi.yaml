name: shardnet
description: Kubernetes clusters on several clouds, shardnet on each, one testnet over all.
runtime:
  name: nodejs
  options:
    # Node runs TypeScript itself; Pulumi's own loader is for an older language.
    typescript: false
main: guard.mjs
