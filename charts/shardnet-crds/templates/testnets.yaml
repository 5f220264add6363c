apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: testnets.shardnet.dev
  labels:
    app.kubernetes.io/name: shardnet
    app.kubernetes.io/component: crds
  annotations:
    helm.sh/resource-policy: keep
spec:
  group: shardnet.dev
  scope: Namespaced
  names:
    kind: Testnet
    listKind: TestnetList
    plural: testnets
    singular: testnet
    categories:
      - shardnet
    shortNames:
      - tn
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - name: Shards
          type: integer
          jsonPath: .spec.shards
        - name: Validators
          type: integer
          jsonPath: .status.validators
        - name: Ready
          type: string
          jsonPath: .status.ready
        - name: Status
          type: string
          jsonPath: .status.state
        - name: TPS
          type: integer
          jsonPath: .status.committedPerSecond
        - name: P99
          type: string
          jsonPath: .status.p99
        - name: Height
          type: integer
          jsonPath: .status.height
        - name: Cost/h
          type: string
          jsonPath: .status.costPerHour
        - name: Observed
          type: date
          jsonPath: .status.observedTime
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
        - name: Generation
          type: integer
          jsonPath: .status.generation
          priority: 1
        - name: Survives
          type: string
          jsonPath: .status.survives
          priority: 1
        - name: Image
          type: string
          jsonPath: .status.image
          priority: 1
        - name: Network
          type: string
          jsonPath: .status.networkId
          priority: 1
        - name: Message
          type: string
          jsonPath: .status.message
          priority: 1
      subresources:
        status: {}
        scale:
          specReplicasPath: .spec.shards
          statusReplicasPath: .status.shards
          labelSelectorPath: .status.selector
      schema:
        openAPIV3Schema:
          type: object
          description: A sharded BFT network of validators, which the operator creates and maintains.
          properties:
            apiVersion:
              type: string
              description: API group and version.
            kind:
              type: string
              description: Kind of the object.
            metadata:
              type: object
              properties:
                name:
                  type: string
                  maxLength: 32
                  pattern: ^[a-z]([-a-z0-9]*[a-z0-9])?$
            spec:
              type: object
              description: Desired state of the testnet.
              default:
                shards: 2
                validatorsPerShard: 4
                protocol:
                  idleBlockIntervalMs: 1000
                  blockIntervalMs: 10
                  batchBytesMax: 524288
                  batchAgeMs: 50
                  payloadBytesMax: 65536
                  epochBlocks: 10800
                genesis:
                  seed: shardnet
                  accountsPerShard: 10000
                  balance: "1000000"
                  keys: Dealer
                placement:
                  spread: Shards
                  clusters: []
                reshard: Live
                resources: {}
                storage:
                  size: 10Gi
                  retention: Delete
                paused: false
              x-kubernetes-validations:
                - rule: self.shards == oldSelf.shards || self.reshard != 'Never'
                  message: "this change needs a new network, and spec.reshard is Never: set it to Live to keep the ledger, or to Recreate
                    to discard it"
                  fieldPath: .shards
                  reason: FieldValueForbidden
                - rule: self.validatorsPerShard == oldSelf.validatorsPerShard || self.reshard != 'Never'
                  message: "this change needs a new network, and spec.reshard is Never: set it to Live to keep the ledger, or to Recreate
                    to discard it"
                  fieldPath: .validatorsPerShard
                  reason: FieldValueForbidden
                - rule: self.protocol == oldSelf.protocol || self.reshard != 'Never'
                  message: "this change needs a new network, and spec.reshard is Never: set it to Live to keep the ledger, or to Recreate
                    to discard it"
                  fieldPath: .protocol
                  reason: FieldValueForbidden
                - rule: (self.placement == oldSelf.placement && self.placement.clusters.map(each, each.name) ==
                    oldSelf.placement.clusters.map(each, each.name)) || self.reshard != 'Never'
                  message: "this change needs a new network, and spec.reshard is Never: set it to Live to keep the ledger, or to Recreate
                    to discard it"
                  fieldPath: .placement
                  reason: FieldValueForbidden
                - rule: self.shards == oldSelf.shards || self.reshard != 'Live' || (self.protocol.epochBlocks > 0 &&
                    oldSelf.protocol.epochBlocks > 0)
                  message: "the ledger cannot be kept from or to protocol.epochBlocks 0: set spec.reshard to Recreate to discard it"
                  fieldPath: .shards
                  reason: FieldValueForbidden
                - rule: self.validatorsPerShard == oldSelf.validatorsPerShard || self.reshard != 'Live' || (self.protocol.epochBlocks > 0
                    && oldSelf.protocol.epochBlocks > 0)
                  message: "the ledger cannot be kept from or to protocol.epochBlocks 0: set spec.reshard to Recreate to discard it"
                  fieldPath: .validatorsPerShard
                  reason: FieldValueForbidden
                - rule: self.protocol == oldSelf.protocol || self.reshard != 'Live' || (self.protocol.epochBlocks > 0 &&
                    oldSelf.protocol.epochBlocks > 0)
                  message: "the ledger cannot be kept from or to protocol.epochBlocks 0: set spec.reshard to Recreate to discard it"
                  fieldPath: .protocol
                  reason: FieldValueForbidden
                - rule: (self.placement == oldSelf.placement && self.placement.clusters.map(each, each.name) ==
                    oldSelf.placement.clusters.map(each, each.name)) || self.reshard != 'Live' ||
                    (self.protocol.epochBlocks > 0 && oldSelf.protocol.epochBlocks > 0)
                  message: "the ledger cannot be kept from or to protocol.epochBlocks 0: set spec.reshard to Recreate to discard it"
                  fieldPath: .placement
                  reason: FieldValueForbidden
                - rule: self.validatorsPerShard <= 16 || !has(self.protocol.certificates) || self.protocol.certificates == 'bls'
                  message: bls with more than 16 validators a shard
                  fieldPath: .protocol.certificates
                - rule: "!has(self.protocol.reconfiguration) || size(self.placement.clusters) <= 1"
                  message: "at most one cluster with reconfiguration: all validators share one disruption budget"
                  fieldPath: .placement.clusters
                - rule: self.genesis.keys == 'Dealer' || self.protocol.epochBlocks > 0
                  message: "above 0 with genesis.keys Distributed: keys are replaced at the end of an epoch"
                  fieldPath: .protocol.epochBlocks
                - rule: self.genesis.keys == 'Dealer' || !has(self.protocol.routing) || self.protocol.routing == 'direct'
                  message: "direct with genesis.keys Distributed: routing tables do not follow drawn seats"
                  fieldPath: .protocol.routing
                - rule: self.genesis.keys == 'Dealer' || size(self.placement.clusters) == 0
                  message: "no clusters with genesis.keys Distributed: the operator holds the ceremony in its own cluster"
                  fieldPath: .placement.clusters
                - rule: self.genesis.keys == 'Dealer' || self.shards * self.validatorsPerShard <= 2048
                  message: shards x validatorsPerShard may be 2048 at most with genesis.keys Distributed
                  fieldPath: .shards
                - rule: "!has(self.program) || has(self.program.image)"
                  message: the image in which the scripts run, which a cluster needs
                  fieldPath: .program.image
                - rule: "!has(self.program) || !has(self.program.twins)"
                  message: "no twins in a cluster: they run on one machine, with `shardnet start`"
                  fieldPath: .program.twins
                - rule: "!has(self.program) || self.program.ports.step < 1 || ([self.program.ports.rpc] + self.program.ports.peers).all(a,
                    a + self.program.ports.step * (self.validatorsPerShard - 1) <= 65535 && ([self.program.ports.rpc] +
                    self.program.ports.peers).exists_one(b, b >= a && b - a <= self.program.ports.step *
                    (self.validatorsPerShard - 1) && (b - a) % self.program.ports.step == 0))"
                  message: ports that differ for all validators, up to 65535
                  fieldPath: .program.ports
                - rule: "!has(self.program) || self.shards == 1"
                  message: 1 with program
                  fieldPath: .shards
                - rule: "!has(self.program) || self.validatorsPerShard <= 128"
                  message: at most 128 with program
                  fieldPath: .validatorsPerShard
                - rule: "!has(self.program) || self.genesis.keys == 'Dealer' && !has(self.genesis.evm)"
                  message: no keys or evm with program, whose setup makes the genesis
                  fieldPath: .genesis
                - rule: "!has(self.program) || !has(self.protocol.reconfiguration)"
                  message: none with program, which has a protocol of its own
                  fieldPath: .protocol.reconfiguration
                - rule: "!has(self.program) || !has(self.idleAfter)"
                  message: "none with program, not all of whose transactions are seen: set ttl"
                  fieldPath: .idleAfter
                - rule: has(self.program) == has(oldSelf.program)
                  message: "a testnet cannot gain or lose its program: create one with another name"
                  fieldPath: .program
                  reason: FieldValueForbidden
                - rule: "!has(self.program) || !has(oldSelf.program) || self.reshard == 'Recreate' || self.validatorsPerShard ==
                    oldSelf.validatorsPerShard"
                  message: "this change needs a new network, and a program cannot be resharded: set spec.reshard to Recreate to discard
                    its data"
                  fieldPath: .validatorsPerShard
                  reason: FieldValueForbidden
                - rule: "!has(self.program) || !has(oldSelf.program) || self.reshard == 'Recreate' || self.protocol == oldSelf.protocol"
                  message: "this change needs a new network, and a program cannot be resharded: set spec.reshard to Recreate to discard
                    its data"
                  fieldPath: .protocol
                  reason: FieldValueForbidden
                - rule: "!has(self.program) || !has(oldSelf.program) || self.reshard == 'Recreate' || self.placement == oldSelf.placement
                    && self.placement.clusters.map(each, each.name) == oldSelf.placement.clusters.map(each, each.name)"
                  message: "this change needs a new network, and a program cannot be resharded: set spec.reshard to Recreate to discard
                    its data"
                  fieldPath: .placement
                  reason: FieldValueForbidden
                - rule: "!has(self.program) || !has(oldSelf.program) || self.reshard == 'Recreate' || self.program.setup ==
                    oldSelf.program.setup"
                  message: "this change needs a new network, and a program cannot be resharded: set spec.reshard to Recreate to discard
                    its data"
                  fieldPath: .program.setup
                  reason: FieldValueForbidden
                - rule: "!has(self.program) || !has(oldSelf.program) || self.reshard == 'Recreate' || self.program.ports ==
                    oldSelf.program.ports"
                  message: "this change needs a new network, and a program cannot be resharded: set spec.reshard to Recreate to discard
                    its data"
                  fieldPath: .program.ports
                  reason: FieldValueForbidden
                - rule: "!has(self.program) || !has(oldSelf.program) || self.reshard == 'Recreate' || (has(self.program.tolerates) &&
                    self.program.tolerates == 'minority') == (has(oldSelf.program.tolerates) &&
                    oldSelf.program.tolerates == 'minority')"
                  message: "this change needs a new network, and a program cannot be resharded: set spec.reshard to Recreate to discard
                    its data"
                  fieldPath: .program.tolerates
                  reason: FieldValueForbidden
                - rule: (oldSelf.hasValue() && (self.reshard != 'Recreate' || self.shards == oldSelf.value().shards)) || (self.shards < 1
                    || self.genesis.accountsPerShard < 1 || int(self.genesis.balance) <= 9007199254740991 / (self.shards
                    * self.genesis.accountsPerShard)) || !self.genesis.balance.matches('^[0-9]+$')
                  optionalOldSelf: true
                  message: shards x accountsPerShard x balance may be 9007199254740991 at most
                  fieldPath: .genesis.balance
                - rule: has(self.simulation) || self.shards * self.validatorsPerShard <= 65536
                  message: shards x validatorsPerShard may be 65536 at most, except in a simulation
                  fieldPath: .shards
                - rule: self.validatorsPerShard >= 4 || has(self.program) && has(self.program.tolerates) && self.program.tolerates ==
                    'minority'
                  message: at least 4, or 3 with program.tolerates set to minority
                  fieldPath: .validatorsPerShard
                - rule: "!has(self.simulation)"
                  message: "no simulation in a cluster: it runs with `shardnet start --simulate`"
                  fieldPath: .simulation
              properties:
                shards:
                  type: integer
                  description: Number of shards.
                  default: 2
                  minimum: 1
                  maximum: 1024
                  format: int32
                validatorsPerShard:
                  type: integer
                  description: "Validators in the committee of each shard; 3 only with program.tolerates: minority."
                  default: 4
                  minimum: 3
                  maximum: 512
                  format: int32
                protocol:
                  type: object
                  description: Parameters of the protocol; part of the genesis.
                  default:
                    idleBlockIntervalMs: 1000
                    blockIntervalMs: 10
                    batchBytesMax: 524288
                    batchAgeMs: 50
                    payloadBytesMax: 65536
                    epochBlocks: 10800
                  x-kubernetes-validations:
                    - rule: "!has(self.reconfiguration) || self.epochBlocks > 0"
                      message: "above 0 with reconfiguration: a committee changes at the end of an epoch"
                      fieldPath: .epochBlocks
                    - rule: "!has(self.reconfiguration) || !has(self.routing) || self.routing == 'direct'"
                      message: "direct with reconfiguration: routing tables do not follow validators that move"
                      fieldPath: .routing
                    - rule: "(has(self.viewTimeoutMs) ? self.viewTimeoutMs : 600000) > self.idleBlockIntervalMs + 6 *
                        (has(self.networkDelayMs) ? self.networkDelayMs : 100)"
                      message: above idleBlockIntervalMs + 6 x networkDelayMs
                      fieldPath: .viewTimeoutMs
                    - rule: self.batchBytesMax >= self.payloadBytesMax + 768
                      message: at least payloadBytesMax + 768, the largest transaction
                      fieldPath: .batchBytesMax
                  properties:
                    viewTimeoutMs:
                      type: integer
                      description: A view that made no progress for this long is skipped. By default idleBlockIntervalMs + 10 x
                        networkDelayMs, and at least 2000.
                      minimum: 100
                      maximum: 600000
                      format: int32
                    idleBlockIntervalMs:
                      type: integer
                      description: A shard without work makes one empty block in this time; while nobody waits for a block it may sleep
                        longer, 9 s in all with the defaults.
                      default: 1000
                      minimum: 10
                      maximum: 300000
                      format: int32
                    blockIntervalMs:
                      type: integer
                      description: Minimum time between proposals; validators lengthen it according to the cost of their blocks.
                      default: 10
                      minimum: 0
                      maximum: 60000
                      format: int32
                    batchBytesMax:
                      type: integer
                      description: A batch of transactions is sent when it reaches this size, at the latest.
                      default: 524288
                      minimum: 1024
                      maximum: 1048576
                      format: int32
                    batchAgeMs:
                      type: integer
                      description: A batch is sent when it reaches this age, at the latest. At light load, of up to 200 to 650 kB a second, a
                        shard needs no batches, and this has no effect.
                      default: 50
                      minimum: 1
                      maximum: 10000
                      format: int32
                    payloadBytesMax:
                      type: integer
                      description: Maximum payload of one transaction in bytes.
                      default: 65536
                      minimum: 0
                      maximum: 65536
                      format: int32
                    outboxWindow:
                      type: integer
                      description: Maximum number of unacknowledged messages from one shard to another. By default 245760 / (shards - 1), and
                        at least 16384.
                      minimum: 16
                      maximum: 1048576
                      format: int32
                    networkDelayMs:
                      type: integer
                      description: Assumed longest delay of a message while the network is healthy. By default the longest round trip of
                        placement.regions, and at least 100.
                      minimum: 1
                      maximum: 60000
                      format: int32
                    epochBlocks:
                      type: integer
                      description: An epoch closes after this many blocks; 0 is one epoch for ever, without pruning.
                      default: 10800
                      minimum: 0
                      maximum: 1000000
                      format: int32
                    epochBytes:
                      type: integer
                      description: "An epoch closes earlier when its blocks have ordered this many bytes. By default it is chosen at genesis:
                        512 MiB, or less to fit storage.size."
                      minimum: 65536
                      maximum: 1099511627776
                      format: int64
                    routing:
                      type: string
                      description: "How bundles reach another shard: direct (when left out), or xor, passed on from shard to shard."
                      enum:
                        - direct
                        - xor
                    certificates:
                      type: string
                      description: "How votes are signed: ed25519, where a certificate lists them, or bls, where it has their aggregate. By
                        default ed25519 up to 16 validators a shard, which is its limit, and bls above."
                      enum:
                        - ed25519
                        - bls
                    reconfiguration:
                      type: object
                      description: "An experiment, off by default: moves a few validators of each committee to other shards, drawn by
                        distributed randomness. The testnet then tolerates f faulty validators in all, not in each
                        shard."
                      required:
                        - every
                      properties:
                        every:
                          type: string
                          description: Time between two reconfigurations, from 1s to 24h; they also happen without load.
                          maxLength: 32
                          x-kubernetes-validations:
                            - rule: self.matches("^([0-9]{1,6}(ms|s|m|h))+$")
                              message: a duration such as "500ms", "30s", "5m" or "1h30m"; two days are "48h"
                            - rule: (duration(self) >= duration('1s') && duration(self) <= duration('24h')) || !self.matches('^([0-9]+(ms|s|m|h))+$')
                              message: a duration from 1s to 24h
                genesis:
                  type: object
                  description: State at height 0; it cannot change later.
                  default:
                    seed: shardnet
                    accountsPerShard: 10000
                    balance: "1000000"
                    keys: Dealer
                  x-kubernetes-validations:
                    - rule: "has(self.evm) ? has(oldSelf.evm) && self.evm == oldSelf.evm : !has(oldSelf.evm)"
                      message: "the genesis of an existing testnet cannot change: delete the testnet, or create one with another name"
                      fieldPath: .evm
                      reason: FieldValueForbidden
                  properties:
                    seed:
                      type: string
                      description: Public seed of the accounts; it never changes. Validators’ keys do not come from it.
                      default: shardnet
                      maxLength: 64
                      x-kubernetes-validations:
                        - rule: self.matches("^[\\x20-\\x7e]+$")
                          message: text of 1 to 64 printable ASCII characters
                        - rule: self == oldSelf
                          message: "the genesis of an existing testnet cannot change: delete the testnet, or create one with another name"
                          reason: FieldValueForbidden
                    accountsPerShard:
                      type: integer
                      description: Funded accounts of each shard of the first generation.
                      default: 10000
                      minimum: 1
                      maximum: 1000000
                      format: int32
                      x-kubernetes-validations:
                        - rule: self == oldSelf
                          message: "the genesis of an existing testnet cannot change: delete the testnet, or create one with another name"
                          reason: FieldValueForbidden
                    balance:
                      type: string
                      description: Initial balance of each funded account.
                      default: "1000000"
                      maxLength: 16
                      x-kubernetes-validations:
                        - rule: self.matches("^[1-9][0-9]*$")
                          message: a positive whole number as text, such as "1000000"
                        - rule: self == oldSelf
                          message: "the genesis of an existing testnet cannot change: delete the testnet, or create one with another name"
                          reason: FieldValueForbidden
                    keys:
                      type: string
                      description: Dealer derives all validators’ keys from one secret. With Distributed each validator makes its own, a
                        ceremony draws the seats, and a lost key is replaced in its seat.
                      default: Dealer
                      enum:
                        - Dealer
                        - Distributed
                      x-kubernetes-validations:
                        - rule: self == oldSelf
                          message: "the genesis of an existing testnet cannot change: delete the testnet, or create one with another name"
                          reason: FieldValueForbidden
                    evm:
                      type: object
                      description: Ethereum chains for Solidity contracts, served at /evm/0, /evm/1, … of the testnet’s URL. None by default;
                        {} gives four.
                      properties:
                        chains:
                          type: integer
                          description: Number of chains, a power of two. A shard beyond this number holds no chain.
                          default: 4
                          minimum: 1
                          maximum: 32
                          format: int32
                          x-kubernetes-validations:
                            - rule: self in [1, 2, 4, 8, 16, 32]
                              message: a power of two, so that the chains spread evenly over the shards
                        chainId:
                          type: integer
                          description: Id of chain 0; chain i has this id plus i. By default each new ledger gets ids of its own, since tools
                            cache by them.
                          minimum: 1
                          maximum: 4503599627370496
                          format: int64
                        gasLimit:
                          type: integer
                          description: Gas of one block of a shard, for all its chains together.
                          default: 20000000
                          minimum: 5000000
                          maximum: 1000000000
                          format: int32
                        cellsMax:
                          type: integer
                          description: Number of cells (accounts, storage slots, 128 bytes of code) that fill a chain.
                          default: 262144
                          minimum: 1024
                          maximum: 1048576
                          format: int32
                        alloc:
                          type: object
                          description: Accounts with which every chain starts, by address, in geth’s format and up to 256 KiB. By default ten
                            accounts of the public test mnemonic have a billion ether each.
                          maxProperties: 4200
                          additionalProperties:
                            type: object
                            properties:
                              balance:
                                description: "Wei, below 2^120: decimal, or hexadecimal after 0x."
                                maxLength: 78
                                x-kubernetes-int-or-string: true
                              nonce:
                                description: "Nonce: decimal, or hexadecimal after 0x."
                                maxLength: 78
                                x-kubernetes-int-or-string: true
                              code:
                                type: string
                                description: Deployed code, in hexadecimal digits.
                                maxLength: 262144
                              storage:
                                type: object
                                description: Values by slot, each of up to 64 hexadecimal digits.
                                maxProperties: 4200
                                additionalProperties:
                                  type: string
                                  maxLength: 66
                placement:
                  type: object
                  description: Where the validators run.
                  default:
                    spread: Shards
                    clusters: []
                  x-kubernetes-validations:
                    - rule: "!has(self.regions) && !has(self.roundTrips)"
                      message: "no regions or roundTrips in a cluster: only a local testnet emulates them; use placement.clusters for real
                        regions"
                      fieldPath: .regions
                  properties:
                    spread:
                      type: string
                      description: Shards keeps each shard in one cluster or region. Validators places at most f validators of a shard in each
                        cluster, or its validators in the regions in turn.
                      default: Shards
                      enum:
                        - Shards
                        - Validators
                    clusters:
                      type: array
                      description: Member clusters; none means the cluster (or machine) that runs the operator.
                      default: []
                      maxItems: 64
                      x-kubernetes-list-type: map
                      x-kubernetes-list-map-keys:
                        - name
                      items:
                        type: object
                        required:
                          - name
                        properties:
                          name:
                            type: string
                            description: Name of a Cluster object.
                            maxLength: 32
                            x-kubernetes-validations:
                              - rule: self.matches("^[a-z]([-a-z0-9]*[a-z0-9])?$")
                                message: a name of at most 32 small letters, digits and dashes that starts with a letter
                          weight:
                            type: integer
                            description: Relative share of the validators placed in this cluster.
                            default: 1
                            minimum: 1
                            maximum: 100
                            format: int32
                    regions:
                      type: array
                      description: "Regions to emulate, such as aws-us-east-1: each frame is delayed by half of the round trip between two of
                        them. Only for a local testnet, and not with clusters."
                      maxItems: 32
                      items:
                        type: string
                        maxLength: 64
                        x-kubernetes-validations:
                          - rule: self.matches("^[A-Za-z0-9][-_.A-Za-z0-9]*$")
                            message: a short name of a region, such as "aws-us-east-1"
                    roundTrips:
                      type: string
                      description: Round trips between the regions, as CSV with the header a,b,roundTripMs, as a matrix or as cloudping’s
                        JSON; by default the bundled table of cloud regions.
                      maxLength: 500000
                reshard:
                  type: string
                  description: The way to apply a change of shards, validatorsPerShard, protocol or placement. Live hands the ledger to a
                    new network after a short pause, Recreate begins an empty network, and Never refuses the change.
                  default: Live
                  enum:
                    - Live
                    - Recreate
                    - Never
                image:
                  type: string
                  description: Container image of validators, RPC node and load generators; by default the operator’s when the ledger
                    began. A digest alone (sha256:…) is pulled from the repository of each cluster’s operator. Ignored
                    for a local testnet.
                  minLength: 1
                  maxLength: 512
                resources:
                  type: object
                  description: CPU and memory of each pod. Pods without requests are evicted first under memory pressure.
                  default: {}
                  x-kubernetes-validations:
                    - rule: (!has(self.requests) || !has(self.limits) || !has(self.requests.cpu) || !has(self.limits.cpu) ||
                        quantity(string(self.requests.cpu)).compareTo(quantity(string(self.limits.cpu))) <= 0) ||
                        !isQuantity(string(self.requests.cpu)) || !isQuantity(string(self.limits.cpu))
                      messageExpression: "'at most the limit of ' + string(self.limits.cpu)"
                      fieldPath: .requests.cpu
                    - rule: (!has(self.requests) || !has(self.limits) || !has(self.requests.memory) || !has(self.limits.memory) ||
                        quantity(string(self.requests.memory)).compareTo(quantity(string(self.limits.memory))) <= 0) ||
                        !isQuantity(string(self.requests.memory)) || !isQuantity(string(self.limits.memory))
                      messageExpression: "'at most the limit of ' + string(self.limits.memory)"
                      fieldPath: .requests.memory
                  properties:
                    requests:
                      type: object
                      description: Resources reserved for each pod.
                      properties:
                        cpu:
                          description: CPU in cores, such as "500m".
                          maxLength: 20
                          x-kubernetes-int-or-string: true
                          x-kubernetes-validations:
                            - rule: string(self).matches("^[0-9]+(\\.[0-9]+)?(m|k|M|G|T|Ki|Mi|Gi|Ti)?$")
                              message: a quantity such as "500m", "512Mi" or "10Gi"
                        memory:
                          description: Memory in bytes, such as "512Mi".
                          maxLength: 20
                          x-kubernetes-int-or-string: true
                          x-kubernetes-validations:
                            - rule: string(self).matches("^[0-9]+(\\.[0-9]+)?(m|k|M|G|T|Ki|Mi|Gi|Ti)?$")
                              message: a quantity such as "500m", "512Mi" or "10Gi"
                    limits:
                      type: object
                      description: Maximum resources that each pod may use.
                      properties:
                        cpu:
                          description: CPU in cores, such as "500m".
                          maxLength: 20
                          x-kubernetes-int-or-string: true
                          x-kubernetes-validations:
                            - rule: string(self).matches("^[0-9]+(\\.[0-9]+)?(m|k|M|G|T|Ki|Mi|Gi|Ti)?$")
                              message: a quantity such as "500m", "512Mi" or "10Gi"
                        memory:
                          description: Memory in bytes, such as "512Mi".
                          maxLength: 20
                          x-kubernetes-int-or-string: true
                          x-kubernetes-validations:
                            - rule: string(self).matches("^[0-9]+(\\.[0-9]+)?(m|k|M|G|T|Ki|Mi|Gi|Ti)?$")
                              message: a quantity such as "500m", "512Mi" or "10Gi"
                priorityClassName:
                  type: string
                  description: PriorityClass of the pods.
                  maxLength: 253
                  x-kubernetes-validations:
                    - rule: self.matches("^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$")
                      message: the name of a PriorityClass
                imagePullSecrets:
                  type: array
                  description: Secrets for the registry of the image, in the namespace of the pods.
                  maxItems: 16
                  items:
                    type: object
                    required:
                      - name
                    properties:
                      name:
                        type: string
                        description: Name of the Secret.
                        maxLength: 253
                        x-kubernetes-validations:
                          - rule: self.matches("^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$")
                            message: the name of a Secret
                nodeSelector:
                  type: object
                  description: Labels that a node must have to run the pods.
                  maxProperties: 32
                  additionalProperties:
                    type: string
                    maxLength: 63
                    x-kubernetes-validations:
                      - rule: self.matches("^([A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?)?$")
                        message: a value of at most 63 letters, digits, dashes, dots and underscores
                  x-kubernetes-validations:
                    - rule: self.all(key, key.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$"))
                      message: a key such as "disk" or "topology.kubernetes.io/zone"
                tolerations:
                  type: array
                  description: Node taints that the pods tolerate.
                  maxItems: 16
                  items:
                    type: object
                    x-kubernetes-validations:
                      - rule: has(self.key) || (has(self.operator) && self.operator == 'Exists')
                        message: a key, or operator Exists for all taints
                        fieldPath: .key
                        reason: FieldValueRequired
                    properties:
                      key:
                        type: string
                        description: Key of the taint; all taints when left out, with Exists.
                        maxLength: 317
                        x-kubernetes-validations:
                          - rule: self.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$")
                            message: a key such as "disk" or "topology.kubernetes.io/zone"
                      operator:
                        type: string
                        description: Exists matches any value; the default is Equal.
                        enum:
                          - Exists
                          - Equal
                      value:
                        type: string
                        description: Value of the taint, with Equal.
                        maxLength: 63
                        x-kubernetes-validations:
                          - rule: self.matches("^([A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?)?$")
                            message: a value of at most 63 letters, digits, dashes, dots and underscores
                      effect:
                        type: string
                        description: Effect of the taint; any when left out.
                        enum:
                          - NoSchedule
                          - PreferNoSchedule
                          - NoExecute
                      tolerationSeconds:
                        type: integer
                        description: Seconds until a NoExecute taint evicts the pod; by default never.
                        minimum: 0
                        maximum: 2147483647
                        format: int32
                affinity:
                  type: object
                  description: Node affinity, pod affinity and pod anti-affinity of the pods.
                  properties:
                    nodeAffinity:
                      type: object
                      description: Nodes on which the pods are scheduled.
                      properties:
                        requiredDuringSchedulingIgnoredDuringExecution:
                          type: object
                          description: Requirements that must be met to schedule the pod.
                          required:
                            - nodeSelectorTerms
                          properties:
                            nodeSelectorTerms:
                              type: array
                              description: Node selector terms; at least one must match.
                              minItems: 1
                              maxItems: 16
                              items:
                                type: object
                                properties:
                                  matchExpressions:
                                    type: array
                                    description: Requirements on node labels; all must be met.
                                    maxItems: 16
                                    items:
                                      type: object
                                      required:
                                        - key
                                        - operator
                                      properties:
                                        key:
                                          type: string
                                          description: Label key that the requirement applies to.
                                          maxLength: 317
                                          x-kubernetes-validations:
                                            - rule: self.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$")
                                              message: a key such as "disk" or "topology.kubernetes.io/zone"
                                        operator:
                                          type: string
                                          description: Relation of the label to the values.
                                          enum:
                                            - In
                                            - NotIn
                                            - Exists
                                            - DoesNotExist
                                            - Gt
                                            - Lt
                                        values:
                                          type: array
                                          description: Values; none with Exists and DoesNotExist, one with Gt and Lt.
                                          maxItems: 16
                                          items:
                                            type: string
                                            maxLength: 63
                                  matchFields:
                                    type: array
                                    description: Requirements on node fields; only metadata.name is supported.
                                    maxItems: 16
                                    items:
                                      type: object
                                      required:
                                        - key
                                        - operator
                                      properties:
                                        key:
                                          type: string
                                          description: Label key that the requirement applies to.
                                          maxLength: 317
                                          x-kubernetes-validations:
                                            - rule: self.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$")
                                              message: a key such as "disk" or "topology.kubernetes.io/zone"
                                        operator:
                                          type: string
                                          description: Relation of the label to the values.
                                          enum:
                                            - In
                                            - NotIn
                                            - Exists
                                            - DoesNotExist
                                            - Gt
                                            - Lt
                                        values:
                                          type: array
                                          description: Values; none with Exists and DoesNotExist, one with Gt and Lt.
                                          maxItems: 16
                                          items:
                                            type: string
                                            maxLength: 63
                        preferredDuringSchedulingIgnoredDuringExecution:
                          type: array
                          description: Preferences that the scheduler tries to meet.
                          maxItems: 16
                          items:
                            type: object
                            required:
                              - weight
                              - preference
                            properties:
                              weight:
                                type: integer
                                description: Weight relative to other preferences.
                                minimum: 1
                                maximum: 100
                                format: int32
                              preference:
                                type: object
                                description: The preferred term.
                                properties:
                                  matchExpressions:
                                    type: array
                                    description: Requirements on node labels; all must be met.
                                    maxItems: 16
                                    items:
                                      type: object
                                      required:
                                        - key
                                        - operator
                                      properties:
                                        key:
                                          type: string
                                          description: Label key that the requirement applies to.
                                          maxLength: 317
                                          x-kubernetes-validations:
                                            - rule: self.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$")
                                              message: a key such as "disk" or "topology.kubernetes.io/zone"
                                        operator:
                                          type: string
                                          description: Relation of the label to the values.
                                          enum:
                                            - In
                                            - NotIn
                                            - Exists
                                            - DoesNotExist
                                            - Gt
                                            - Lt
                                        values:
                                          type: array
                                          description: Values; none with Exists and DoesNotExist, one with Gt and Lt.
                                          maxItems: 16
                                          items:
                                            type: string
                                            maxLength: 63
                                  matchFields:
                                    type: array
                                    description: Requirements on node fields; only metadata.name is supported.
                                    maxItems: 16
                                    items:
                                      type: object
                                      required:
                                        - key
                                        - operator
                                      properties:
                                        key:
                                          type: string
                                          description: Label key that the requirement applies to.
                                          maxLength: 317
                                          x-kubernetes-validations:
                                            - rule: self.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$")
                                              message: a key such as "disk" or "topology.kubernetes.io/zone"
                                        operator:
                                          type: string
                                          description: Relation of the label to the values.
                                          enum:
                                            - In
                                            - NotIn
                                            - Exists
                                            - DoesNotExist
                                            - Gt
                                            - Lt
                                        values:
                                          type: array
                                          description: Values; none with Exists and DoesNotExist, one with Gt and Lt.
                                          maxItems: 16
                                          items:
                                            type: string
                                            maxLength: 63
                    podAffinity:
                      type: object
                      description: Pods with which these pods are co-located.
                      properties:
                        requiredDuringSchedulingIgnoredDuringExecution:
                          type: array
                          description: Requirements that must be met to schedule the pod.
                          maxItems: 16
                          items:
                            type: object
                            required:
                              - topologyKey
                            properties:
                              topologyKey:
                                type: string
                                description: Node label that defines a topology domain, such as a zone.
                                maxLength: 317
                                x-kubernetes-validations:
                                  - rule: self.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$")
                                    message: a key such as "disk" or "topology.kubernetes.io/zone"
                              labelSelector:
                                type: object
                                description: Selects the pods that the term refers to.
                                properties:
                                  matchLabels:
                                    type: object
                                    description: Labels that must have exactly these values.
                                    maxProperties: 32
                                    additionalProperties:
                                      type: string
                                      maxLength: 63
                                      x-kubernetes-validations:
                                        - rule: self.matches("^([A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?)?$")
                                          message: a value of at most 63 letters, digits, dashes, dots and underscores
                                    x-kubernetes-validations:
                                      - rule: self.all(key, key.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$"))
                                        message: a key such as "disk" or "topology.kubernetes.io/zone"
                                  matchExpressions:
                                    type: array
                                    description: Label requirements; all must be met.
                                    maxItems: 16
                                    items:
                                      type: object
                                      required:
                                        - key
                                        - operator
                                      properties:
                                        key:
                                          type: string
                                          description: Label key that the requirement applies to.
                                          maxLength: 317
                                          x-kubernetes-validations:
                                            - rule: self.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$")
                                              message: a key such as "disk" or "topology.kubernetes.io/zone"
                                        operator:
                                          type: string
                                          description: Relation of the label to the values.
                                          enum:
                                            - In
                                            - NotIn
                                            - Exists
                                            - DoesNotExist
                                        values:
                                          type: array
                                          description: Values; none with Exists and DoesNotExist, one with Gt and Lt.
                                          maxItems: 16
                                          items:
                                            type: string
                                            maxLength: 63
                              matchLabelKeys:
                                type: array
                                description: Labels whose values must equal those of the new pod.
                                maxItems: 16
                                items:
                                  type: string
                                  maxLength: 317
                                  x-kubernetes-validations:
                                    - rule: self.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$")
                                      message: a key such as "disk" or "topology.kubernetes.io/zone"
                              mismatchLabelKeys:
                                type: array
                                description: Labels whose values must differ from those of the new pod.
                                maxItems: 16
                                items:
                                  type: string
                                  maxLength: 317
                                  x-kubernetes-validations:
                                    - rule: self.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$")
                                      message: a key such as "disk" or "topology.kubernetes.io/zone"
                              namespaces:
                                type: array
                                description: Namespaces of those pods; by default that of the new pod.
                                maxItems: 16
                                items:
                                  type: string
                                  maxLength: 63
                              namespaceSelector:
                                type: object
                                description: Selects the namespaces of those pods by label.
                                properties:
                                  matchLabels:
                                    type: object
                                    description: Labels that must have exactly these values.
                                    maxProperties: 32
                                    additionalProperties:
                                      type: string
                                      maxLength: 63
                                      x-kubernetes-validations:
                                        - rule: self.matches("^([A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?)?$")
                                          message: a value of at most 63 letters, digits, dashes, dots and underscores
                                    x-kubernetes-validations:
                                      - rule: self.all(key, key.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$"))
                                        message: a key such as "disk" or "topology.kubernetes.io/zone"
                                  matchExpressions:
                                    type: array
                                    description: Label requirements; all must be met.
                                    maxItems: 16
                                    items:
                                      type: object
                                      required:
                                        - key
                                        - operator
                                      properties:
                                        key:
                                          type: string
                                          description: Label key that the requirement applies to.
                                          maxLength: 317
                                          x-kubernetes-validations:
                                            - rule: self.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$")
                                              message: a key such as "disk" or "topology.kubernetes.io/zone"
                                        operator:
                                          type: string
                                          description: Relation of the label to the values.
                                          enum:
                                            - In
                                            - NotIn
                                            - Exists
                                            - DoesNotExist
                                        values:
                                          type: array
                                          description: Values; none with Exists and DoesNotExist, one with Gt and Lt.
                                          maxItems: 16
                                          items:
                                            type: string
                                            maxLength: 63
                        preferredDuringSchedulingIgnoredDuringExecution:
                          type: array
                          description: Preferences that the scheduler tries to meet.
                          maxItems: 16
                          items:
                            type: object
                            required:
                              - weight
                              - podAffinityTerm
                            properties:
                              weight:
                                type: integer
                                description: Weight relative to other preferences.
                                minimum: 1
                                maximum: 100
                                format: int32
                              podAffinityTerm:
                                type: object
                                description: The preferred term.
                                required:
                                  - topologyKey
                                properties:
                                  topologyKey:
                                    type: string
                                    description: Node label that defines a topology domain, such as a zone.
                                    maxLength: 317
                                    x-kubernetes-validations:
                                      - rule: self.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$")
                                        message: a key such as "disk" or "topology.kubernetes.io/zone"
                                  labelSelector:
                                    type: object
                                    description: Selects the pods that the term refers to.
                                    properties:
                                      matchLabels:
                                        type: object
                                        description: Labels that must have exactly these values.
                                        maxProperties: 32
                                        additionalProperties:
                                          type: string
                                          maxLength: 63
                                          x-kubernetes-validations:
                                            - rule: self.matches("^([A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?)?$")
                                              message: a value of at most 63 letters, digits, dashes, dots and underscores
                                        x-kubernetes-validations:
                                          - rule: self.all(key, key.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$"))
                                            message: a key such as "disk" or "topology.kubernetes.io/zone"
                                      matchExpressions:
                                        type: array
                                        description: Label requirements; all must be met.
                                        maxItems: 16
                                        items:
                                          type: object
                                          required:
                                            - key
                                            - operator
                                          properties:
                                            key:
                                              type: string
                                              description: Label key that the requirement applies to.
                                              maxLength: 317
                                              x-kubernetes-validations:
                                                - rule: self.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$")
                                                  message: a key such as "disk" or "topology.kubernetes.io/zone"
                                            operator:
                                              type: string
                                              description: Relation of the label to the values.
                                              enum:
                                                - In
                                                - NotIn
                                                - Exists
                                                - DoesNotExist
                                            values:
                                              type: array
                                              description: Values; none with Exists and DoesNotExist, one with Gt and Lt.
                                              maxItems: 16
                                              items:
                                                type: string
                                                maxLength: 63
                                  matchLabelKeys:
                                    type: array
                                    description: Labels whose values must equal those of the new pod.
                                    maxItems: 16
                                    items:
                                      type: string
                                      maxLength: 317
                                      x-kubernetes-validations:
                                        - rule: self.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$")
                                          message: a key such as "disk" or "topology.kubernetes.io/zone"
                                  mismatchLabelKeys:
                                    type: array
                                    description: Labels whose values must differ from those of the new pod.
                                    maxItems: 16
                                    items:
                                      type: string
                                      maxLength: 317
                                      x-kubernetes-validations:
                                        - rule: self.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$")
                                          message: a key such as "disk" or "topology.kubernetes.io/zone"
                                  namespaces:
                                    type: array
                                    description: Namespaces of those pods; by default that of the new pod.
                                    maxItems: 16
                                    items:
                                      type: string
                                      maxLength: 63
                                  namespaceSelector:
                                    type: object
                                    description: Selects the namespaces of those pods by label.
                                    properties:
                                      matchLabels:
                                        type: object
                                        description: Labels that must have exactly these values.
                                        maxProperties: 32
                                        additionalProperties:
                                          type: string
                                          maxLength: 63
                                          x-kubernetes-validations:
                                            - rule: self.matches("^([A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?)?$")
                                              message: a value of at most 63 letters, digits, dashes, dots and underscores
                                        x-kubernetes-validations:
                                          - rule: self.all(key, key.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$"))
                                            message: a key such as "disk" or "topology.kubernetes.io/zone"
                                      matchExpressions:
                                        type: array
                                        description: Label requirements; all must be met.
                                        maxItems: 16
                                        items:
                                          type: object
                                          required:
                                            - key
                                            - operator
                                          properties:
                                            key:
                                              type: string
                                              description: Label key that the requirement applies to.
                                              maxLength: 317
                                              x-kubernetes-validations:
                                                - rule: self.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$")
                                                  message: a key such as "disk" or "topology.kubernetes.io/zone"
                                            operator:
                                              type: string
                                              description: Relation of the label to the values.
                                              enum:
                                                - In
                                                - NotIn
                                                - Exists
                                                - DoesNotExist
                                            values:
                                              type: array
                                              description: Values; none with Exists and DoesNotExist, one with Gt and Lt.
                                              maxItems: 16
                                              items:
                                                type: string
                                                maxLength: 63
                    podAntiAffinity:
                      type: object
                      description: Pods with which these pods are not co-located.
                      properties:
                        requiredDuringSchedulingIgnoredDuringExecution:
                          type: array
                          description: Requirements that must be met to schedule the pod.
                          maxItems: 16
                          items:
                            type: object
                            required:
                              - topologyKey
                            properties:
                              topologyKey:
                                type: string
                                description: Node label that defines a topology domain, such as a zone.
                                maxLength: 317
                                x-kubernetes-validations:
                                  - rule: self.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$")
                                    message: a key such as "disk" or "topology.kubernetes.io/zone"
                              labelSelector:
                                type: object
                                description: Selects the pods that the term refers to.
                                properties:
                                  matchLabels:
                                    type: object
                                    description: Labels that must have exactly these values.
                                    maxProperties: 32
                                    additionalProperties:
                                      type: string
                                      maxLength: 63
                                      x-kubernetes-validations:
                                        - rule: self.matches("^([A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?)?$")
                                          message: a value of at most 63 letters, digits, dashes, dots and underscores
                                    x-kubernetes-validations:
                                      - rule: self.all(key, key.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$"))
                                        message: a key such as "disk" or "topology.kubernetes.io/zone"
                                  matchExpressions:
                                    type: array
                                    description: Label requirements; all must be met.
                                    maxItems: 16
                                    items:
                                      type: object
                                      required:
                                        - key
                                        - operator
                                      properties:
                                        key:
                                          type: string
                                          description: Label key that the requirement applies to.
                                          maxLength: 317
                                          x-kubernetes-validations:
                                            - rule: self.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$")
                                              message: a key such as "disk" or "topology.kubernetes.io/zone"
                                        operator:
                                          type: string
                                          description: Relation of the label to the values.
                                          enum:
                                            - In
                                            - NotIn
                                            - Exists
                                            - DoesNotExist
                                        values:
                                          type: array
                                          description: Values; none with Exists and DoesNotExist, one with Gt and Lt.
                                          maxItems: 16
                                          items:
                                            type: string
                                            maxLength: 63
                              matchLabelKeys:
                                type: array
                                description: Labels whose values must equal those of the new pod.
                                maxItems: 16
                                items:
                                  type: string
                                  maxLength: 317
                                  x-kubernetes-validations:
                                    - rule: self.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$")
                                      message: a key such as "disk" or "topology.kubernetes.io/zone"
                              mismatchLabelKeys:
                                type: array
                                description: Labels whose values must differ from those of the new pod.
                                maxItems: 16
                                items:
                                  type: string
                                  maxLength: 317
                                  x-kubernetes-validations:
                                    - rule: self.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$")
                                      message: a key such as "disk" or "topology.kubernetes.io/zone"
                              namespaces:
                                type: array
                                description: Namespaces of those pods; by default that of the new pod.
                                maxItems: 16
                                items:
                                  type: string
                                  maxLength: 63
                              namespaceSelector:
                                type: object
                                description: Selects the namespaces of those pods by label.
                                properties:
                                  matchLabels:
                                    type: object
                                    description: Labels that must have exactly these values.
                                    maxProperties: 32
                                    additionalProperties:
                                      type: string
                                      maxLength: 63
                                      x-kubernetes-validations:
                                        - rule: self.matches("^([A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?)?$")
                                          message: a value of at most 63 letters, digits, dashes, dots and underscores
                                    x-kubernetes-validations:
                                      - rule: self.all(key, key.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$"))
                                        message: a key such as "disk" or "topology.kubernetes.io/zone"
                                  matchExpressions:
                                    type: array
                                    description: Label requirements; all must be met.
                                    maxItems: 16
                                    items:
                                      type: object
                                      required:
                                        - key
                                        - operator
                                      properties:
                                        key:
                                          type: string
                                          description: Label key that the requirement applies to.
                                          maxLength: 317
                                          x-kubernetes-validations:
                                            - rule: self.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$")
                                              message: a key such as "disk" or "topology.kubernetes.io/zone"
                                        operator:
                                          type: string
                                          description: Relation of the label to the values.
                                          enum:
                                            - In
                                            - NotIn
                                            - Exists
                                            - DoesNotExist
                                        values:
                                          type: array
                                          description: Values; none with Exists and DoesNotExist, one with Gt and Lt.
                                          maxItems: 16
                                          items:
                                            type: string
                                            maxLength: 63
                        preferredDuringSchedulingIgnoredDuringExecution:
                          type: array
                          description: Preferences that the scheduler tries to meet.
                          maxItems: 16
                          items:
                            type: object
                            required:
                              - weight
                              - podAffinityTerm
                            properties:
                              weight:
                                type: integer
                                description: Weight relative to other preferences.
                                minimum: 1
                                maximum: 100
                                format: int32
                              podAffinityTerm:
                                type: object
                                description: The preferred term.
                                required:
                                  - topologyKey
                                properties:
                                  topologyKey:
                                    type: string
                                    description: Node label that defines a topology domain, such as a zone.
                                    maxLength: 317
                                    x-kubernetes-validations:
                                      - rule: self.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$")
                                        message: a key such as "disk" or "topology.kubernetes.io/zone"
                                  labelSelector:
                                    type: object
                                    description: Selects the pods that the term refers to.
                                    properties:
                                      matchLabels:
                                        type: object
                                        description: Labels that must have exactly these values.
                                        maxProperties: 32
                                        additionalProperties:
                                          type: string
                                          maxLength: 63
                                          x-kubernetes-validations:
                                            - rule: self.matches("^([A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?)?$")
                                              message: a value of at most 63 letters, digits, dashes, dots and underscores
                                        x-kubernetes-validations:
                                          - rule: self.all(key, key.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$"))
                                            message: a key such as "disk" or "topology.kubernetes.io/zone"
                                      matchExpressions:
                                        type: array
                                        description: Label requirements; all must be met.
                                        maxItems: 16
                                        items:
                                          type: object
                                          required:
                                            - key
                                            - operator
                                          properties:
                                            key:
                                              type: string
                                              description: Label key that the requirement applies to.
                                              maxLength: 317
                                              x-kubernetes-validations:
                                                - rule: self.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$")
                                                  message: a key such as "disk" or "topology.kubernetes.io/zone"
                                            operator:
                                              type: string
                                              description: Relation of the label to the values.
                                              enum:
                                                - In
                                                - NotIn
                                                - Exists
                                                - DoesNotExist
                                            values:
                                              type: array
                                              description: Values; none with Exists and DoesNotExist, one with Gt and Lt.
                                              maxItems: 16
                                              items:
                                                type: string
                                                maxLength: 63
                                  matchLabelKeys:
                                    type: array
                                    description: Labels whose values must equal those of the new pod.
                                    maxItems: 16
                                    items:
                                      type: string
                                      maxLength: 317
                                      x-kubernetes-validations:
                                        - rule: self.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$")
                                          message: a key such as "disk" or "topology.kubernetes.io/zone"
                                  mismatchLabelKeys:
                                    type: array
                                    description: Labels whose values must differ from those of the new pod.
                                    maxItems: 16
                                    items:
                                      type: string
                                      maxLength: 317
                                      x-kubernetes-validations:
                                        - rule: self.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$")
                                          message: a key such as "disk" or "topology.kubernetes.io/zone"
                                  namespaces:
                                    type: array
                                    description: Namespaces of those pods; by default that of the new pod.
                                    maxItems: 16
                                    items:
                                      type: string
                                      maxLength: 63
                                  namespaceSelector:
                                    type: object
                                    description: Selects the namespaces of those pods by label.
                                    properties:
                                      matchLabels:
                                        type: object
                                        description: Labels that must have exactly these values.
                                        maxProperties: 32
                                        additionalProperties:
                                          type: string
                                          maxLength: 63
                                          x-kubernetes-validations:
                                            - rule: self.matches("^([A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?)?$")
                                              message: a value of at most 63 letters, digits, dashes, dots and underscores
                                        x-kubernetes-validations:
                                          - rule: self.all(key, key.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$"))
                                            message: a key such as "disk" or "topology.kubernetes.io/zone"
                                      matchExpressions:
                                        type: array
                                        description: Label requirements; all must be met.
                                        maxItems: 16
                                        items:
                                          type: object
                                          required:
                                            - key
                                            - operator
                                          properties:
                                            key:
                                              type: string
                                              description: Label key that the requirement applies to.
                                              maxLength: 317
                                              x-kubernetes-validations:
                                                - rule: self.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$")
                                                  message: a key such as "disk" or "topology.kubernetes.io/zone"
                                            operator:
                                              type: string
                                              description: Relation of the label to the values.
                                              enum:
                                                - In
                                                - NotIn
                                                - Exists
                                                - DoesNotExist
                                            values:
                                              type: array
                                              description: Values; none with Exists and DoesNotExist, one with Gt and Lt.
                                              maxItems: 16
                                              items:
                                                type: string
                                                maxLength: 63
                podMetadata:
                  type: object
                  description: Labels and annotations of the pods, for other tools.
                  properties:
                    labels:
                      type: object
                      description: Labels in addition to those of the operator.
                      maxProperties: 32
                      additionalProperties:
                        type: string
                        maxLength: 63
                        x-kubernetes-validations:
                          - rule: self.matches("^([A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?)?$")
                            message: a value of at most 63 letters, digits, dashes, dots and underscores
                      x-kubernetes-validations:
                        - rule: self.all(key, key.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$"))
                          message: a key such as "disk" or "topology.kubernetes.io/zone"
                        - rule: '!["app.kubernetes.io/name","app.kubernetes.io/instance","app.kubernetes.io/managed-by","app.kubernetes.io/component","shardnet.dev/testnet","shardnet.dev/generation","shardnet.dev/shard","shardnet.dev/loadtest"].exists(name,
                            name in self)'
                          message: none of the operator's own labels (app.kubernetes.io/name, app.kubernetes.io/instance,
                            app.kubernetes.io/managed-by, app.kubernetes.io/component, shardnet.dev/testnet,
                            shardnet.dev/generation, shardnet.dev/shard, shardnet.dev/loadtest)
                          reason: FieldValueForbidden
                    annotations:
                      type: object
                      description: Annotations.
                      maxProperties: 32
                      additionalProperties:
                        type: string
                        maxLength: 16384
                      x-kubernetes-validations:
                        - rule: self.all(key, key.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$"))
                          message: a key such as "disk" or "topology.kubernetes.io/zone"
                corsOrigins:
                  type: array
                  description: Origins whose web pages may call the validators’ JSON-RPC; "*" for all. None by default. A local validator
                    takes a change when it starts again.
                  maxItems: 16
                  items:
                    type: string
                    maxLength: 280
                    x-kubernetes-validations:
                      - rule: self.matches("^([*]|https?:[/][/]([a-z0-9.-]+|\\[[0-9a-f:]+\\])(:[0-9]{1,5})?)$")
                        message: an origin in small letters without a path, such as "https://app.example.com", or "*"
                storage:
                  type: object
                  description: Disk of each validator.
                  default:
                    size: 10Gi
                    retention: Delete
                  x-kubernetes-validations:
                    - rule: "(has(self.className) ? self.className : '') == (has(oldSelf.className) ? oldSelf.className : '')"
                      message: "the storage class cannot change: create a testnet with another name"
                      fieldPath: .className
                      reason: FieldValueForbidden
                  properties:
                    size:
                      description: Volume size of each validator. A validator that is short of space refuses transactions.
                      default: 10Gi
                      maxLength: 20
                      x-kubernetes-int-or-string: true
                      x-kubernetes-validations:
                        - rule: string(self).matches("^[0-9]+(\\.[0-9]+)?(m|k|M|G|T|Ki|Mi|Gi|Ti)?$")
                          message: a quantity such as "500m", "512Mi" or "10Gi"
                        - rule: (quantity(string(self)).compareTo(quantity(string(oldSelf))) >= 0) || !isQuantity(string(self))
                          message: "at least the current size: disks can grow, but not shrink"
                          reason: FieldValueForbidden
                    className:
                      type: string
                      description: StorageClass of the volumes; by default that of the cluster.
                      maxLength: 253
                      x-kubernetes-validations:
                        - rule: self.matches("^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$")
                          message: the name of a StorageClass
                    retention:
                      type: string
                      description: Retain keeps the volumes, the root Secret and the genesis when the testnet ends, for a Testnet of the same
                        name to take over.
                      default: Delete
                      enum:
                        - Delete
                        - Retain
                program:
                  type: object
                  description: Runs another chain’s node in place of shardnet’s, by scripts. On one machine they run as the user, for
                    start and sweep. In a cluster they run in program.image, and need the chart value programs.
                  required:
                    - chain
                    - ports
                    - setup
                    - start
                  properties:
                    image:
                      type: string
                      description: "Required in a cluster, and ignored on one machine: the container image in which the scripts run, as user
                        65532 in its working directory. It needs /bin/sh."
                      minLength: 1
                      maxLength: 512
                    chain:
                      type: object
                      description: The RPC that the program speaks, and what the load sends.
                      required:
                        - kind
                      properties:
                        kind:
                          type: string
                          description: "The RPC that the endpoints speak: evm, cometbft, or the JavaScript file of a driver. In a cluster that is
                            a key of workloadConfigMap."
                          maxLength: 253
                          x-kubernetes-validations:
                            - rule: self.matches("^(evm|cometbft|.+\\.m?[jt]s)$")
                              message: evm, cometbft or the .js file of a driver
                        chainId:
                          type: string
                          description: The id that the endpoints must report; required unless they are a development chain on loopback.
                          minLength: 1
                          maxLength: 64
                        finality:
                          type: string
                          description: "EVM: the block tag up to which blocks count as committed; latest if left out."
                          enum:
                            - latest
                            - safe
                            - finalized
                        confirmations:
                          type: integer
                          description: "EVM, in place of finality: blocks that must be built on a block before it counts."
                          minimum: 1
                          maximum: 1000
                          format: int32
                        quorum:
                          type: integer
                          description: Number of endpoints that must report a block; f + 1 of 3f + 1 if left out.
                          minimum: 1
                          maximum: 128
                          format: int32
                        profile:
                          type: string
                          description: "The kind of transactions to send. EVM: transfer (if left out), erc20, call, signed, none, token, kitties,
                            jackpot, poker, market, access, map. CometBFT: kvstore (if left out), signed or none, which
                            only watches blocks. A driver: driver (if left out) or none."
                          enum:
                            - transfer
                            - erc20
                            - call
                            - signed
                            - none
                            - token
                            - kitties
                            - jackpot
                            - poker
                            - market
                            - access
                            - map
                            - kvstore
                            - driver
                        contract:
                          type: string
                          description: "For profile call: the address of the contract."
                          maxLength: 42
                          x-kubernetes-validations:
                            - rule: self.matches("^0x[0-9a-fA-F]{40}$")
                              message: "an address: 0x and 40 hexadecimal digits"
                        data:
                          type: string
                          description: "For profile call: the ABI-encoded input."
                          maxLength: 65536
                          x-kubernetes-validations:
                            - rule: self.matches("^0x([0-9a-fA-F]{2})*$")
                              message: 0x and pairs of hexadecimal digits
                        gas:
                          type: integer
                          description: "EVM: the gas limit of each transaction of the load; estimated if left out."
                          minimum: 21000
                          maximum: 2000000000
                          format: int32
                        accounts:
                          type: integer
                          description: Number of sender accounts; if left out, the transactions per block, from 10 to 2,000.
                          minimum: 1
                          maximum: 20000
                          format: int32
                        spendMax:
                          type: string
                          description: Maximum amount that the funder may spend; required unless the endpoints are a development chain on
                            loopback.
                          maxLength: 64
                          x-kubernetes-validations:
                            - rule: self.matches("^\\d+((\\.\\d{1,18})?ether|(\\.\\d{1,9})?gwei|wei)$")
                              message: an amount such as 10ether, 0.5ether, 30gwei or 100wei
                        feeCap:
                          type: string
                          description: Maximum fee per unit of gas; 32 times the base fee plus twice the tip if left out.
                          maxLength: 64
                          x-kubernetes-validations:
                            - rule: self.matches("^\\d+((\\.\\d{1,18})?ether|(\\.\\d{1,9})?gwei|wei)$")
                              message: an amount such as 10ether, 0.5ether, 30gwei or 100wei
                        tip:
                          type: string
                          description: Priority fee per unit of gas; the node’s suggestion if left out.
                          maxLength: 64
                          x-kubernetes-validations:
                            - rule: self.matches("^\\d+((\\.\\d{1,18})?ether|(\\.\\d{1,9})?gwei|wei)$")
                              message: an amount such as 10ether, 0.5ether, 30gwei or 100wei
                        extraFee:
                          type: string
                          description: Amount set aside for a transfer’s fees beside gas, such as a rollup’s for data; measured if left out.
                          maxLength: 64
                          x-kubernetes-validations:
                            - rule: self.matches("^\\d+((\\.\\d{1,18})?ether|(\\.\\d{1,9})?gwei|wei)$")
                              message: an amount such as 10ether, 0.5ether, 30gwei or 100wei
                    tolerates:
                      type: string
                      description: "The validators that may be away while it has to go on: less than a third, if left out, or any minority, as
                        in Raft."
                      enum:
                        - third
                        - minority
                    ports:
                      type: object
                      description: The TCP ports on 127.0.0.1 by which the validators and the load reach a validator.
                      required:
                        - rpc
                        - peers
                        - step
                      properties:
                        rpc:
                          type: integer
                          description: The port of validator 0 for the load.
                          minimum: 1024
                          maximum: 65535
                          format: int32
                        peers:
                          type: array
                          description: The ports on which it takes its peers.
                          minItems: 1
                          maxItems: 8
                          items:
                            type: integer
                            minimum: 1024
                            maximum: 65535
                            format: int32
                        step:
                          type: integer
                          description: Validator i has each of these ports plus i x step.
                          minimum: 1
                          maximum: 1000
                          format: int32
                    metrics:
                      type: object
                      description: "In a cluster: where the program serves its own metrics, for Prometheus."
                      required:
                        - port
                      properties:
                        port:
                          type: integer
                          description: The port of validator 0; validator i has it plus i x ports.step.
                          minimum: 1024
                          maximum: 65535
                          format: int32
                        path:
                          type: string
                          description: The path of the metrics; /metrics by default.
                          maxLength: 256
                          x-kubernetes-validations:
                            - rule: self.matches("^\\/[\\x21-\\x7e]*$")
                              message: a path such as /metrics
                    env:
                      type: object
                      description: Variables of all scripts.
                      additionalProperties:
                        type: string
                        maxLength: 4096
                    setup:
                      type: string
                      description: Runs once, in the folder of the manifest, and writes keys and genesis below $NET. It also gets VALIDATORS
                        and, for an EVM chain, the address FUNDER that the genesis has to fund.
                      minLength: 1
                      maxLength: 65536
                    start:
                      type: string
                      description: Runs one validator in the foreground. It also gets INDEX, and DIR, which is $NET/$INDEX.
                      minLength: 1
                      maxLength: 65536
                    check:
                      type: string
                      description: Runs like setup when the validators have recovered, with their URLs in ENDPOINTS. The run fails unless it
                        exits with 0 within five minutes.
                      minLength: 1
                      maxLength: 65536
                    catchUp:
                      type: string
                      description: Time in which all validators must have a first block, and must recover after the load; 60s by default.
                      maxLength: 32
                      x-kubernetes-validations:
                        - rule: self.matches("^([0-9]{1,6}(ms|s|m|h))+$")
                          message: a duration such as "500ms", "30s", "5m" or "1h30m"; two days are "48h"
                    upgrades:
                      type: array
                      description: Graceful restarts with other variables, such as the path of another release.
                      maxItems: 100
                      items:
                        type: object
                        required:
                          - validators
                          - env
                        properties:
                          validators:
                            type: array
                            description: Indexes of the validators that are started anew.
                            minItems: 1
                            maxItems: 128
                            items:
                              type: integer
                              minimum: 0
                              maximum: 127
                              format: int32
                          at:
                            type: string
                            description: Time from the start of the load.
                            maxLength: 32
                            x-kubernetes-validations:
                              - rule: self.matches("^([0-9]{1,6}(ms|s|m|h))+$")
                                message: a duration such as "500ms", "30s", "5m" or "1h30m"; two days are "48h"
                          atHeight:
                            type: integer
                            description: "In place of at: the block at which each of them halts, or ends by itself."
                            minimum: 1
                            maximum: 2000000000
                            format: int32
                          env:
                            type: object
                            description: Variables that they have from then on.
                            additionalProperties:
                              type: string
                              maxLength: 4096
                    twins:
                      type: array
                      description: Validators that run twice with the same keys. Half of the others reach one copy, and half the other.
                      minItems: 1
                      maxItems: 128
                      items:
                        type: integer
                        minimum: 0
                        maximum: 127
                        format: int32
                auxiliaryResources:
                  type: object
                  description: CPU and memory of the RPC node and of each safety check. By default they request what they need, and take
                    the limits in resources of their Testnet or LoadTest, with more memory if they need it.
                  x-kubernetes-validations:
                    - rule: (!has(self.requests) || !has(self.limits) || !has(self.requests.cpu) || !has(self.limits.cpu) ||
                        quantity(string(self.requests.cpu)).compareTo(quantity(string(self.limits.cpu))) <= 0) ||
                        !isQuantity(string(self.requests.cpu)) || !isQuantity(string(self.limits.cpu))
                      messageExpression: "'at most the limit of ' + string(self.limits.cpu)"
                      fieldPath: .requests.cpu
                    - rule: (!has(self.requests) || !has(self.limits) || !has(self.requests.memory) || !has(self.limits.memory) ||
                        quantity(string(self.requests.memory)).compareTo(quantity(string(self.limits.memory))) <= 0) ||
                        !isQuantity(string(self.requests.memory)) || !isQuantity(string(self.limits.memory))
                      messageExpression: "'at most the limit of ' + string(self.limits.memory)"
                      fieldPath: .requests.memory
                  properties:
                    requests:
                      type: object
                      description: Resources reserved for each pod.
                      properties:
                        cpu:
                          description: CPU in cores, such as "500m".
                          maxLength: 20
                          x-kubernetes-int-or-string: true
                          x-kubernetes-validations:
                            - rule: string(self).matches("^[0-9]+(\\.[0-9]+)?(m|k|M|G|T|Ki|Mi|Gi|Ti)?$")
                              message: a quantity such as "500m", "512Mi" or "10Gi"
                        memory:
                          description: Memory in bytes, such as "512Mi".
                          maxLength: 20
                          x-kubernetes-int-or-string: true
                          x-kubernetes-validations:
                            - rule: string(self).matches("^[0-9]+(\\.[0-9]+)?(m|k|M|G|T|Ki|Mi|Gi|Ti)?$")
                              message: a quantity such as "500m", "512Mi" or "10Gi"
                    limits:
                      type: object
                      description: Maximum resources that each pod may use.
                      properties:
                        cpu:
                          description: CPU in cores, such as "500m".
                          maxLength: 20
                          x-kubernetes-int-or-string: true
                          x-kubernetes-validations:
                            - rule: string(self).matches("^[0-9]+(\\.[0-9]+)?(m|k|M|G|T|Ki|Mi|Gi|Ti)?$")
                              message: a quantity such as "500m", "512Mi" or "10Gi"
                        memory:
                          description: Memory in bytes, such as "512Mi".
                          maxLength: 20
                          x-kubernetes-int-or-string: true
                          x-kubernetes-validations:
                            - rule: string(self).matches("^[0-9]+(\\.[0-9]+)?(m|k|M|G|T|Ki|Mi|Gi|Ti)?$")
                              message: a quantity such as "500m", "512Mi" or "10Gi"
                service:
                  type: object
                  description: Who may reach the testnet from outside of its cluster. The RPC of exposed validators is closed to all but
                    these ranges and the testnet’s own clusters. Ignored for a local testnet.
                  x-kubernetes-validations:
                    - rule: self.type == 'ClusterIP' || size(self.sourceRanges) > 0
                      message: the addresses that may reach the testnet, such as ["203.0.113.0/24"]
                      fieldPath: .sourceRanges
                  properties:
                    type:
                      type: string
                      description: Type of the Service that leads to the RPC node and its page.
                      default: ClusterIP
                      enum:
                        - ClusterIP
                        - NodePort
                        - LoadBalancer
                    sourceRanges:
                      type: array
                      description: Addresses that the NetworkPolicies and a load balancer admit. Whoever reaches an RPC can spend from the
                        funded accounts.
                      default: []
                      maxItems: 64
                      items:
                        type: string
                        maxLength: 18
                        x-kubernetes-validations:
                          - rule: self.matches("^((25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])[.]){3}(25[0-5]|2[0-4][0-9]|1[0-9]{2}|[1-9]?[0-9])([/](3[0-2]|[12]?[0-9]))?$")
                            message: an IPv4 address, or a range such as 203.0.113.0/24
                    annotations:
                      type: object
                      description: Annotations of the Service, such as those for a cloud’s load balancer.
                      maxProperties: 32
                      additionalProperties:
                        type: string
                        maxLength: 1024
                      x-kubernetes-validations:
                        - rule: self.all(key, key.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$"))
                          message: a key such as "disk" or "topology.kubernetes.io/zone"
                suspend:
                  type: boolean
                  description: While true, the testnet has no pods and keeps its volumes, its URL and its chain ids. A running resharding
                    ends first, and a deleted volume claim is replaced first.
                paused:
                  type: boolean
                  description: While true, the operator starts, stops and changes nothing. Deletion still works.
                  default: false
                ttl:
                  type: string
                  description: Age at which the network and its ledger are removed, even if in use.
                  maxLength: 32
                  x-kubernetes-validations:
                    - rule: self.matches("^([0-9]{1,6}(ms|s|m|h))+$")
                      message: a duration such as "500ms", "30s", "5m" or "1h30m"; two days are "48h"
                    - rule: (duration(self) > duration('0s')) || !self.matches('^([0-9]+(ms|s|m|h))+$')
                      message: a duration above zero
                idleAfter:
                  type: string
                  description: Time without a committed transaction after which the network and its ledger are removed. It does not run
                    during a resharding or while suspended.
                  maxLength: 32
                  x-kubernetes-validations:
                    - rule: self.matches("^([0-9]{1,6}(ms|s|m|h))+$")
                      message: a duration such as "500ms", "30s", "5m" or "1h30m"; two days are "48h"
                    - rule: (duration(self) > duration('0s')) || !self.matches('^([0-9]+(ms|s|m|h))+$')
                      message: a duration above zero
                simulation:
                  type: object
                  description: Machines, links and sampling of a run with --simulate. A real testnet refuses the field.
                  properties:
                    machine:
                      type: string
                      description: Machine of each validator. The default t3.micro always bursts, with 2 cores and 5000 Mbit/s; its baseline
                        has 0.2 and 64.
                      enum:
                        - t3.micro
                        - t3.micro-baseline
                    cores:
                      description: Cores of each validator, instead of the machine’s.
                      maxLength: 20
                      x-kubernetes-int-or-string: true
                      x-kubernetes-validations:
                        - rule: string(self).matches("^[0-9]+(\\.[0-9]+)?(m|k|M|G|T|Ki|Mi|Gi|Ti)?$")
                          message: a quantity such as "500m", "512Mi" or "10Gi"
                    sharedCores:
                      description: Cores of one machine that all validators share, instead of cores of their own.
                      maxLength: 20
                      x-kubernetes-int-or-string: true
                      x-kubernetes-validations:
                        - rule: string(self).matches("^[0-9]+(\\.[0-9]+)?(m|k|M|G|T|Ki|Mi|Gi|Ti)?$")
                          message: a quantity such as "500m", "512Mi" or "10Gi"
                    uplinkMbit:
                      type: integer
                      description: Mbit/s of each validator, instead of the machine’s.
                      minimum: 1
                      maximum: 100000
                      format: int32
                    delayMs:
                      type: integer
                      description: Mean one-way delay between validators; 0 by default. Not with placement.regions.
                      minimum: 0
                      maximum: 10000
                      format: int32
                    wholeShards:
                      type: integer
                      description: Shards that are simulated with all their validators; stand-ins replace the others. By default all, but two
                        in a search and above 2000 validators if the profile is payments and there are no faults.
                      minimum: 1
                      maximum: 1024
                      format: int32
                    warmUp:
                      type: string
                      description: Unmeasured beginning of the load, in whole seconds; by default as in a real load. Not in a search.
                      maxLength: 32
                      x-kubernetes-validations:
                        - rule: self.matches("^([0-9]{1,6}(ms|s|m|h))+$")
                          message: a duration such as "500ms", "30s", "5m" or "1h30m"; two days are "48h"
                    drain:
                      type: string
                      description: Longest wait for open transfers after the load; 60s by default. Not in a search.
                      maxLength: 32
                      x-kubernetes-validations:
                        - rule: self.matches("^([0-9]{1,6}(ms|s|m|h))+$")
                          message: a duration such as "500ms", "30s", "5m" or "1h30m"; two days are "48h"
                    places:
                      type: array
                      description: Cloud machines on which the run is priced. They change no simulated figure.
                      maxItems: 64
                      items:
                        type: object
                        required:
                          - cloud
                          - region
                          - machineType
                          - machines
                        properties:
                          cloud:
                            type: string
                            description: Cloud of the machines.
                            enum:
                              - aws
                              - gcp
                              - azure
                          region:
                            type: string
                            description: Region as that cloud names it, such as us-east-1.
                            maxLength: 64
                            x-kubernetes-validations:
                              - rule: self.matches("^[A-Za-z0-9][-_.A-Za-z0-9]*$")
                                message: a short name of a region, such as "aws-us-east-1"
                          machineType:
                            type: string
                            description: Machine type as that cloud names it.
                            maxLength: 64
                            x-kubernetes-validations:
                              - rule: self.matches("^[-\\w.]+$")
                                message: a machine type, such as "t3.micro"
                          machines:
                            type: integer
                            description: Number of machines.
                            minimum: 1
                            maximum: 1000000
                            format: int32
                          purchase:
                            type: string
                            description: Which price applies.
                            default: onDemand
                            enum:
                              - onDemand
                              - spot
                          diskGigabytes:
                            type: integer
                            description: Disk of each machine.
                            default: 8
                            minimum: 0
                            maximum: 100000
                            format: int32
            status:
              type: object
              description: Observed state, written only by the operator.
              properties:
                observedGeneration:
                  type: integer
                  description: The metadata.generation that this status describes.
                  minimum: 0
                  format: int64
                state:
                  type: string
                  description: "Summary for kubectl get: Available or Degraded while every shard commits, else Unavailable or Unknown,
                    with the reasons; or what is under way."
                  maxLength: 160
                message:
                  type: string
                  description: The state in sentences.
                  maxLength: 1024
                observedTime:
                  type: string
                  description: Oldest observedTime of the serving Shards that report. If it is 90 seconds old, an operator is down and
                    this status is stale.
                  format: date-time
                  maxLength: 40
                generation:
                  type: integer
                  description: Generation of the serving network; each resharding or recreation increments it.
                  minimum: 0
                  maximum: 2147483647
                  format: int32
                networkId:
                  type: string
                  description: Id of the serving network.
                  maxLength: 64
                endpoints:
                  type: object
                  description: In-cluster RPC addresses. Absent if another Service has the testnet’s name.
                  required:
                    - rpc
                  properties:
                    rpc:
                      type: string
                      description: URL of the testnet’s RPC node and its page; it never changes.
                      maxLength: 256
                    validators:
                      type: string
                      description: "URL template of one validator: replace {shard} and {validator} by those of its id. Absent if no validator
                        runs in this cluster."
                      maxLength: 256
                rpcVolume:
                  type: string
                  description: UID of the volume claim that has the RPC node’s history.
                  maxLength: 64
                rpcData:
                  type: object
                  description: The last mark that the RPC node reported of its data.
                  required:
                    - id
                    - count
                  properties:
                    id:
                      type: string
                      description: Random id, which an empty disk gets anew.
                      maxLength: 64
                    count:
                      type: integer
                      description: Rises at each start and each minute.
                      minimum: 0
                      maximum: 2147483647
                      format: int32
                chains:
                  type: array
                  description: The Ethereum chains; absent without spec.genesis.evm.
                  maxItems: 32
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - index
                  items:
                    type: object
                    required:
                      - index
                      - chainId
                      - shard
                    properties:
                      index:
                        type: integer
                        description: Its URL is endpoints.rpc plus /evm/INDEX.
                        minimum: 0
                        maximum: 31
                        format: int32
                      chainId:
                        type: integer
                        description: Its id, as eth_chainId returns it.
                        minimum: 0
                        format: int64
                      shard:
                        type: integer
                        description: The shard of the serving network that holds it.
                        minimum: 0
                        maximum: 1000000
                        format: int32
                image:
                  type: string
                  description: Image of the validators.
                  maxLength: 512
                shards:
                  type: integer
                  description: Number of shards of the serving network.
                  minimum: 0
                  maximum: 1000000
                  format: int32
                validators:
                  type: integer
                  description: Number of validators of the serving network.
                  minimum: 0
                  maximum: 1000000
                  format: int32
                readyValidators:
                  type: integer
                  description: Number of ready validators; absent while a cluster does not report.
                  minimum: 0
                  maximum: 1000000
                  format: int32
                ready:
                  type: string
                  description: Ready and desired validators, such as 8/8; ?/8 while a cluster does not report.
                  maxLength: 32
                selector:
                  type: string
                  description: Label selector of the validators’ pods, for the scale subresource.
                  maxLength: 256
                height:
                  type: integer
                  description: Lowest block height among the shards.
                  minimum: 0
                  format: int64
                committedPerSecond:
                  type: integer
                  description: Committed transactions per second, summed over the shards that report a rate.
                  minimum: 0
                  maximum: 1000000000
                  format: int32
                p99:
                  type: string
                  description: The p99 of the slowest Shard.
                  maxLength: 16
                costPerHour:
                  type: string
                  description: Hourly price of the clusters in use, in US dollars.
                  maxLength: 24
                lastCommitTime:
                  type: string
                  description: When the operator last observed an executed transaction.
                  format: date-time
                  maxLength: 40
                configuration:
                  type: integer
                  description: "With reconfiguration or distributed keys: the newest configuration that the operator has verified."
                  minimum: 0
                  format: int64
                resharding:
                  type: object
                  description: The resharding that is wanted or under way.
                  required:
                    - phase
                    - from
                    - to
                  properties:
                    phase:
                      type: string
                      description: In Standby the predecessor serves. From Starting on the resharding cannot be cancelled.
                      enum:
                        - Standby
                        - Draining
                        - Cancelling
                        - Starting
                    from:
                      type: object
                      description: The predecessor.
                      required:
                        - generation
                        - shards
                      properties:
                        generation:
                          type: integer
                          description: Its generation.
                          minimum: 1
                          maximum: 2147483647
                          format: int32
                        shards:
                          type: integer
                          description: Its number of shards.
                          minimum: 1
                          maximum: 1024
                          format: int32
                    to:
                      type: object
                      description: The successor.
                      required:
                        - generation
                        - shards
                      properties:
                        generation:
                          type: integer
                          description: Its generation.
                          minimum: 1
                          maximum: 2147483647
                          format: int32
                        shards:
                          type: integer
                          description: Its number of shards.
                          minimum: 1
                          maximum: 1024
                          format: int32
                lastResharding:
                  type: object
                  description: The resharding that began the serving network, as its validators report it.
                  required:
                    - from
                    - to
                    - accounts
                    - cells
                    - supply
                  properties:
                    from:
                      type: object
                      description: The predecessor.
                      required:
                        - generation
                        - shards
                      properties:
                        generation:
                          type: integer
                          description: Its generation.
                          minimum: 1
                          maximum: 2147483647
                          format: int32
                        shards:
                          type: integer
                          description: Its number of shards.
                          minimum: 1
                          maximum: 1024
                          format: int32
                    to:
                      type: object
                      description: The successor.
                      required:
                        - generation
                        - shards
                      properties:
                        generation:
                          type: integer
                          description: Its generation.
                          minimum: 1
                          maximum: 2147483647
                          format: int32
                        shards:
                          type: integer
                          description: Its number of shards.
                          minimum: 1
                          maximum: 1024
                          format: int32
                    pause:
                      type: string
                      description: Time from the block that stopped shard 0 until every new shard took transactions.
                      maxLength: 24
                    accounts:
                      type: integer
                      description: Inherited accounts.
                      minimum: 0
                      format: int64
                    cells:
                      type: integer
                      description: Inherited cells.
                      minimum: 0
                      format: int64
                    supply:
                      type: string
                      description: Sum of the inherited balances, in decimal digits.
                      maxLength: 32
                cutCheck:
                  type: object
                  description: The safety check that compares the first state of the serving network with the final state of its
                    predecessor.
                  required:
                    - generation
                    - result
                    - message
                  properties:
                    generation:
                      type: integer
                      description: The generation whose inherited state is checked.
                      minimum: 1
                      maximum: 2147483647
                      format: int32
                    result:
                      type: string
                      description: Result of the check. The predecessor is removed when it is Passed.
                      enum:
                        - Pending
                        - Passed
                        - Failed
                        - NotChecked
                    message:
                      type: string
                      description: The outcome of the comparison, or the reason why there is none.
                      maxLength: 1024
                ended:
                  type: string
                  description: Why the testnet was taken down.
                  maxLength: 256
                clusters:
                  type: array
                  description: Validators by cluster.
                  maxItems: 64
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - name
                  items:
                    type: object
                    required:
                      - name
                      - validators
                      - reachable
                    properties:
                      name:
                        type: string
                        description: Name of the Cluster; empty for the operator’s own.
                        maxLength: 63
                      validators:
                        type: integer
                        description: Validators placed in the cluster.
                        minimum: 0
                        maximum: 1000000
                        format: int32
                      readyValidators:
                        type: integer
                        description: Ready validators in the cluster; absent while it does not report.
                        minimum: 0
                        maximum: 1000000
                        format: int32
                      reachable:
                        type: boolean
                        description: Whether the operator reaches its API server.
                survives:
                  type: string
                  description: Whether every shard survives the loss of one machine, one zone, and one cluster, if all validators are up.
                  maxLength: 64
                brokenLinks:
                  type: array
                  description: The directions in which connections fail, each with an example.
                  maxItems: 8
                  x-kubernetes-list-type: atomic
                  items:
                    type: object
                    required:
                      - from
                      - to
                      - caller
                      - target
                      - address
                    properties:
                      from:
                        type: string
                        description: The calling Cluster; empty for the operator’s own.
                        maxLength: 63
                      to:
                        type: string
                        description: The Cluster that is called.
                        maxLength: 63
                      caller:
                        type: string
                        description: A pod that cannot connect.
                        maxLength: 63
                      target:
                        type: string
                        description: The running validator that it calls.
                        maxLength: 63
                      address:
                        type: string
                        description: The host:port that does not answer.
                        maxLength: 260
                byShard:
                  type: array
                  description: The shards of the serving network; absent while it is suspended or ends.
                  maxItems: 1024
                  x-kubernetes-list-type: atomic
                  items:
                    type: object
                    required:
                      - shard
                      - state
                    properties:
                      shard:
                        type: integer
                        description: Index of the shard.
                        minimum: 0
                        maximum: 1000000
                        format: int32
                      state:
                        type: string
                        description: Whether it commits, judged over all its clusters.
                        enum:
                          - committing
                          - starting
                          - paused
                          - noQuorum
                          - stalled
                          - unknown
                      clusters:
                        type: array
                        description: The first of the named Clusters that run it.
                        maxItems: 8
                        x-kubernetes-list-type: atomic
                        items:
                          type: string
                          maxLength: 63
                      readyValidators:
                        type: integer
                        description: Ready validators; absent while one of its clusters does not report.
                        minimum: 0
                        maximum: 1000000
                        format: int32
                      height:
                        type: integer
                        description: Highest reported block height.
                        minimum: 0
                        format: int64
                      committedPerSecond:
                        type: integer
                        description: Committed transactions per second.
                        minimum: 0
                        maximum: 1000000000
                        format: int32
                      lag:
                        type: integer
                        description: The largest lag among its Shards.
                        minimum: 0
                        format: int64
                conditions:
                  type: array
                  description: Latest observations of the state of the object.
                  maxItems: 8
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - type
                  items:
                    type: object
                    required:
                      - type
                      - status
                      - observedGeneration
                      - lastTransitionTime
                      - reason
                      - message
                    properties:
                      type:
                        type: string
                        description: Type of the condition, in CamelCase.
                        maxLength: 64
                        pattern: ^[A-Z][A-Za-z]*$
                      status:
                        type: string
                        description: "Status of the condition: True, False or Unknown."
                        enum:
                          - "True"
                          - "False"
                          - Unknown
                      observedGeneration:
                        type: integer
                        description: The metadata.generation that this status describes.
                        minimum: 0
                        format: int64
                      lastTransitionTime:
                        type: string
                        description: When `status` last changed.
                        format: date-time
                        maxLength: 40
                      reason:
                        type: string
                        description: Machine-readable cause of the status, in CamelCase.
                        maxLength: 128
                        pattern: ^[A-Z][A-Za-z]*$
                      message:
                        type: string
                        description: Human-readable cause, with the next step if there is one.
                        maxLength: 1024
