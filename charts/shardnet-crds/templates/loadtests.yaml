apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: loadtests.shardnet.dev
  labels:
    app.kubernetes.io/name: shardnet
    app.kubernetes.io/component: crds
  annotations:
    helm.sh/resource-policy: keep
spec:
  group: shardnet.dev
  scope: Namespaced
  names:
    kind: LoadTest
    listKind: LoadTestList
    plural: loadtests
    singular: loadtest
    categories:
      - shardnet
    shortNames:
      - lt
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - name: Testnet
          type: string
          jsonPath: .spec.testnet
        - name: Target/s
          type: integer
          jsonPath: .status.rate
        - name: Committed/s
          type: integer
          jsonPath: .status.committedPerSecond
        - name: P50-Inside
          type: string
          jsonPath: .status.latency.inside.p50
        - name: P50-Across
          type: string
          jsonPath: .status.latency.across.p50
        - name: Status
          type: string
          jsonPath: .status.state
        - name: Verdict
          type: string
          jsonPath: .status.verdict
        - name: Caveats
          type: string
          jsonPath: .status.caveats
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
        - name: P50-Deal
          type: string
          jsonPath: .status.latency.deal.p50
          priority: 1
        - name: P99-Inside
          type: string
          jsonPath: .status.latency.inside.p99
          priority: 1
        - name: P99-Across
          type: string
          jsonPath: .status.latency.across.p99
          priority: 1
        - name: P99-Deal
          type: string
          jsonPath: .status.latency.deal.p99
          priority: 1
        - name: Highest/s
          type: integer
          jsonPath: .status.knee
          priority: 1
        - name: Generators
          type: integer
          jsonPath: .status.generators
          priority: 1
        - name: Result
          type: string
          jsonPath: .status.result
          priority: 1
        - name: Message
          type: string
          jsonPath: .status.conditions[?(@.type=="Succeeded")].message
          priority: 1
      selectableFields:
        - jsonPath: .spec.testnet
      subresources:
        status: {}
      schema:
        openAPIV3Schema:
          type: object
          description: One load test against a testnet, with its measurements and verdict.
          required:
            - spec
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
              description: The load and its pass criteria.
              x-kubernetes-validations:
                - rule: "!has(self.region)"
                  message: "no region in a cluster: only a local testnet emulates regions"
                  fieldPath: .region
                - rule: "!has(self.reshardings)"
                  message: "no reshardings in a cluster, where a load may not change its Testnet: use scale"
                  fieldPath: .reshardings
                - rule: "!has(self.search) || self.generators == 1"
                  message: "1 generator with search: one generator evaluates each trial before it begins the next one"
                  fieldPath: .generators
                - rule: self.workload.profile != 'signed' || self.generators == 1
                  message: "1 generator with the profile signed: each would send the whole file"
                  fieldPath: .generators
                - rule: "!has(self.search) || size(self.faults) == 0"
                  message: "no faults with search: its trials have no common start from which to time them"
                  fieldPath: .faults
                  reason: FieldValueForbidden
                - rule: has(self.testnet) || has(self.chain)
                  message: a name of a Testnet, unless chain describes another chain
                  fieldPath: .testnet
                  reason: FieldValueRequired
                - rule: "!has(self.chain) || self.chain.kind in ['evm', 'cometbft'] || has(self.workloadConfigMap)"
                  message: the ConfigMap that has the driver of chain.kind
                  fieldPath: .workloadConfigMap
                  reason: FieldValueRequired
                - rule: "!has(self.chain) || size(self.faults) == 0"
                  message: "no faults with chain: faults can be injected only into shardnet validators"
                  fieldPath: .faults
                  reason: FieldValueForbidden
                - rule: "!has(self.chain) || self.workload.profile == 'payments'"
                  message: "no workload profile with chain: set chain.profile instead"
                  fieldPath: .workload.profile
                - rule: self == oldSelf
                  message: "a LoadTest cannot change: create a new one"
                  reason: FieldValueForbidden
              properties:
                testnet:
                  type: string
                  description: Name of the target Testnet; required without chain. With chain, the name of that chain in metrics, by
                    default its kind and id. LoadTests of one name run in turn.
                  maxLength: 32
                  x-kubernetes-validations:
                    - rule: self.matches("^[a-z]([-a-z0-9]*[a-z0-9])?$")
                      message: a name of at most 32 small letters, digits and dashes that starts with a letter
                chain:
                  type: object
                  description: A running EVM or CometBFT chain to load in place of a Testnet. Of workload only the seed applies, and there
                    is no safety check. Needs the chart value otherChains.
                  required:
                    - kind
                    - chainId
                  x-kubernetes-validations:
                    - rule: has(self.endpoints) || has(self.endpointsFrom)
                      message: URLs of nodes, here or in endpointsFrom
                      fieldPath: .endpoints
                      reason: FieldValueRequired
                    - rule: self.kind != 'evm' || has(self.funder)
                      message: the Secret with the key of an account that pays for the load
                      fieldPath: .funder
                      reason: FieldValueRequired
                    - rule: self.kind != 'evm' || has(self.spendMax)
                      message: the maximum amount that the funder may spend, such as 10ether
                      fieldPath: .spendMax
                      reason: FieldValueRequired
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
                      description: The id that the endpoints must report; with a driver, any name.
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
                        jackpot, poker, market, access, map. CometBFT: kvstore (if left out), signed or none, which only
                        watches blocks. A driver: driver (if left out) or none."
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
                      x-kubernetes-validations:
                        - rule: self != 'signed'
                          message: "another profile: only the command line takes a file of signed transactions"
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
                      description: "EVM, required: the maximum amount that the funder may spend."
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
                    endpoints:
                      type: array
                      description: URLs of the JSON-RPC of nodes.
                      minItems: 1
                      maxItems: 128
                      items:
                        type: string
                        maxLength: 300
                        x-kubernetes-validations:
                          - rule: self.matches("^(https?|tcp):\\/\\/[^@? ]+$")
                            message: an HTTP URL without user or query; one with a token belongs in endpointsFrom
                    endpointsFrom:
                      type: object
                      description: 'More URLs, such as those with a token, and headers as "Name: value"; one on each line.'
                      required:
                        - secretKeyRef
                      properties:
                        secretKeyRef:
                          type: object
                          description: A key of a Secret in the namespace of the LoadTest.
                          required:
                            - name
                            - key
                          properties:
                            name:
                              type: string
                              description: Name of the Secret.
                              maxLength: 253
                              x-kubernetes-validations:
                                - rule: self.matches("^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$")
                                  message: the name of a Secret
                            key:
                              type: string
                              description: Key in the Secret.
                              maxLength: 253
                              x-kubernetes-validations:
                                - rule: self.matches("^[-._a-zA-Z0-9]+$")
                                  message: a key of a Secret
                    funder:
                      type: object
                      description: "EVM: the private key of the account that pays."
                      required:
                        - secretKeyRef
                      properties:
                        secretKeyRef:
                          type: object
                          description: A key of a Secret in the namespace of the LoadTest.
                          required:
                            - name
                            - key
                          properties:
                            name:
                              type: string
                              description: Name of the Secret.
                              maxLength: 253
                              x-kubernetes-validations:
                                - rule: self.matches("^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$")
                                  message: the name of a Secret
                            key:
                              type: string
                              description: Key in the Secret.
                              maxLength: 253
                              x-kubernetes-validations:
                                - rule: self.matches("^[-._a-zA-Z0-9]+$")
                                  message: a key of a Secret
                workload:
                  type: object
                  description: The mix of transactions to send.
                  default:
                    profile: payments
                    fee: 1
                    validityHeights: 4800
                    seed: 1
                  x-kubernetes-validations:
                    - rule: self.profile != 'replay' || (has(self.files) && size(self.files) > 0)
                      message: the name of a CSV file, with profile replay
                      fieldPath: .files
                      reason: FieldValueRequired
                    - rule: self.profile != 'module' || (has(self.file) && self.file != '')
                      message: the name of a JavaScript file, with profile module
                      fieldPath: .file
                      reason: FieldValueRequired
                  properties:
                    profile:
                      type: string
                      description: "The kind of transactions to send. payments: random transfers between the accounts of the genesis;
                        hot-account: a last-bidder game: one account is paid by most transactions; cells: put,
                        compareAndSet and get on cells of the payer’s shard; blob: transfers with a payload of any size
                        between two bounds; mix: other profiles by weights, phase after phase; replay: the recorded
                        transfers of CSV files; synthetic-ethereum: random transfers with a hot payer, a hot payee and
                        communities; not recorded data; module: what a JavaScript file of your own draws; ether:
                        transfers of ether on the Ethereum chains; erc20: transfers of a token on the Ethereum chains;
                        call: one call of a contract of your own; signed: a file of signed Ethereum transactions, to
                        chain 0; token: transfers of a token within and between the Ethereum chains; kitties:
                        collectibles that breed, are sold at auction and move between chains; jackpot: bids from all
                        chains for one pot with a timer; poker: hands of poker with commit, reveal and timeouts; market:
                        queries that race for a budget of differential privacy; access: grants, revocations and logged
                        reads; map: tiles that update their neighbours on other chains. A field of another profile is
                        refused."
                      default: payments
                      enum:
                        - payments
                        - hot-account
                        - cells
                        - blob
                        - mix
                        - replay
                        - synthetic-ethereum
                        - module
                        - ether
                        - erc20
                        - call
                        - signed
                        - token
                        - kitties
                        - jackpot
                        - poker
                        - market
                        - access
                        - map
                    crossShard:
                      type: string
                      description: Share of transfers whose payee lives in another shard. 30% if left out.
                      maxLength: 16
                      x-kubernetes-validations:
                        - rule: self.matches("^(100(\\.0+)?|\\d{1,2}(\\.\\d+)?)%$")
                          message: a percentage from 0% to 100%, such as 30%
                    deals:
                      type: string
                      description: "Share of transfers that are deals instead: two payers, in two shards where there are several, pay each
                        other. 0% if left out."
                      maxLength: 16
                      x-kubernetes-validations:
                        - rule: self.matches("^(100(\\.0+)?|\\d{1,2}(\\.\\d+)?)%$")
                          message: a percentage from 0% to 100%, such as 30%
                    accounts:
                      type: string
                      description: Distribution of the transactions over the accounts. uniform if left out.
                      enum:
                        - uniform
                        - zipf
                    payloadBytes:
                      type: integer
                      description: Opaque bytes in each transaction. 0 if left out.
                      minimum: 0
                      maximum: 65536
                      format: int32
                    hotShare:
                      type: string
                      description: Share of transactions that are bids to the one hot account. 80% if left out.
                      maxLength: 16
                      x-kubernetes-validations:
                        - rule: self.matches("^(100(\\.0+)?|\\d{1,2}(\\.\\d+)?)%$")
                          message: a percentage from 0% to 100%, such as 30%
                    cellsPerShard:
                      type: integer
                      description: Cells of each shard. 1000 if left out.
                      minimum: 1
                      maximum: 65536
                      format: int32
                    gets:
                      type: string
                      description: Share of transactions that read. 50% if left out.
                      maxLength: 16
                      x-kubernetes-validations:
                        - rule: self.matches("^(100(\\.0+)?|\\d{1,2}(\\.\\d+)?)%$")
                          message: a percentage from 0% to 100%, such as 30%
                    compareAndSets:
                      type: string
                      description: Share of the writes that are compareAndSet; the others are put. 50% if left out.
                      maxLength: 16
                      x-kubernetes-validations:
                        - rule: self.matches("^(100(\\.0+)?|\\d{1,2}(\\.\\d+)?)%$")
                          message: a percentage from 0% to 100%, such as 30%
                    blobBytesMin:
                      type: integer
                      description: Minimum payload of a transaction in bytes; sizes are uniformly distributed up to the maximum. 0 if left
                        out.
                      minimum: 0
                      maximum: 65536
                      format: int32
                    blobBytesMax:
                      type: integer
                      description: Maximum payload of a transaction in bytes; the genesis may allow less. 65536 if left out.
                      minimum: 0
                      maximum: 65536
                      format: int32
                    phases:
                      type: array
                      description: Weights of the profiles, phase after phase; the phases repeat after the last.
                      minItems: 1
                      maxItems: 1000
                      items:
                        type: object
                        required:
                          - for
                          - weights
                        properties:
                          for:
                            type: string
                            description: How long these weights hold.
                            minLength: 1
                            maxLength: 32
                            x-kubernetes-validations:
                              - rule: self.matches("^(\\d+h)?(\\d+m)?(\\d+s)?(\\d+ms)?$")
                                message: a duration such as 30s, 5m or 1h30m
                              - rule: (duration(self) > duration('0s') && duration(self) <= duration('720h')) || !self.matches('^([0-9]+(ms|s|m|h))+$')
                                message: a duration above zero and up to 30 days, such as 30s
                          weights:
                            type: object
                            description: Relative weight of each profile.
                            properties:
                              payments:
                                type: integer
                                description: Weight of payments.
                                minimum: 0
                                maximum: 1000
                                format: int32
                              hot-account:
                                type: integer
                                description: Weight of hot-account.
                                minimum: 0
                                maximum: 1000
                                format: int32
                              cells:
                                type: integer
                                description: Weight of cells.
                                minimum: 0
                                maximum: 1000
                                format: int32
                              blob:
                                type: integer
                                description: Weight of blob.
                                minimum: 0
                                maximum: 1000
                                format: int32
                    files:
                      type: array
                      description: CSV files of recorded transfers; relative to where the command is typed, or keys of `workloadConfigMap` if
                        that is set.
                      maxItems: 1000
                      items:
                        type: string
                        minLength: 1
                        maxLength: 1024
                    rows:
                      type: integer
                      description: Number of transfers to take from the files, those of trainOn included, or 0 for as many as the load needs.
                        0 if left out.
                      minimum: 0
                      maximum: 5000000
                      format: int32
                    accountPlacement:
                      type: string
                      description: "The policy that chooses the shard of each address: hash, first-contact, clpa or a .js file of your own. If
                        left out, the columns fromShard and toShard of a replay do, or else a hash, and no transfer is
                        held back for trainOn."
                      maxLength: 1024
                      x-kubernetes-validations:
                        - rule: self.matches("^(|hash|first-contact|clpa|.+\\.m?js)$")
                          message: hash, first-contact, clpa or a .js file
                    trainOn:
                      type: string
                      description: "The training data of accountPlacement: this share of the transfers, from the first on, which are then not
                        sent; or sent, for those that are. 50% if left out."
                      maxLength: 16
                      x-kubernetes-validations:
                        - rule: self.matches("^(sent|\\d{1,2}(\\.\\d+)?%)$")
                          message: a share below 100%, or sent
                    epoch:
                      type: integer
                      description: Number of transfers after which accountPlacement may move accounts, and for which a result has figures.
                        5000 if left out.
                      minimum: 10
                      maximum: 10000000
                      format: int32
                    options:
                      type: object
                      description: Texts that the file of the profile or of accountPlacement gets as `options`.
                      additionalProperties:
                        type: string
                        maxLength: 1024
                    hottestPayer:
                      type: string
                      description: Share of the transfers that the hottest payer sends. 12% if left out.
                      maxLength: 16
                      x-kubernetes-validations:
                        - rule: self.matches("^(100(\\.0+)?|\\d{1,2}(\\.\\d+)?)%$")
                          message: a percentage from 0% to 100%, such as 30%
                    hottestPayee:
                      type: string
                      description: Share of the transfers that the hottest payee receives. 11% if left out.
                      maxLength: 16
                      x-kubernetes-validations:
                        - rule: self.matches("^(100(\\.0+)?|\\d{1,2}(\\.\\d+)?)%$")
                          message: a percentage from 0% to 100%, such as 30%
                    communityShare:
                      type: string
                      description: Share of the other transfers that stay within the payer’s community, one of 100. 80% if left out.
                      maxLength: 16
                      x-kubernetes-validations:
                        - rule: self.matches("^(100(\\.0+)?|\\d{1,2}(\\.\\d+)?)%$")
                          message: a percentage from 0% to 100%, such as 30%
                    file:
                      type: string
                      description: JavaScript file of the profile module, or the transactions of signed as JSON lines with raw and sender;
                        relative to where the command is typed, or a key of `workloadConfigMap` if that is set.
                      maxLength: 1024
                    contract:
                      type: string
                      description: Address of the contract to call, on each chain that has code there.
                      maxLength: 42
                      x-kubernetes-validations:
                        - rule: self.matches("^0x[0-9a-fA-F]{40}$")
                          message: "an address: 0x and 40 hexadecimal digits"
                    data:
                      type: string
                      description: ABI-encoded input of the call. 0x if left out.
                      maxLength: 65536
                      x-kubernetes-validations:
                        - rule: self.matches("^0x([0-9a-fA-F]{2})*$")
                          message: 0x and pairs of hexadecimal digits
                    gas:
                      type: integer
                      description: Gas limit of each call, or 0 for an estimate. 0 if left out.
                      minimum: 0
                      maximum: 16777216
                      format: int32
                    fee:
                      type: integer
                      description: Fee of each transaction.
                      default: 1
                      minimum: 0
                      maximum: 1000000
                      format: int32
                    validityHeights:
                      type: integer
                      description: Number of blocks of its shard during which a transaction may execute.
                      default: 4800
                      minimum: 20
                      maximum: 36000
                      format: int32
                    seed:
                      type: integer
                      description: Seed of the workload. The same seed gives the same transactions.
                      default: 1
                      minimum: 0
                      format: int64
                arrivals:
                  type: object
                  description: Arrival process and rate schedule.
                  default:
                    mode: open
                    process: poisson
                  x-kubernetes-validations:
                    - rule: "!has(self.schedule) || size(self.schedule) > 0"
                      message: at least one phase
                      fieldPath: .schedule
                  properties:
                    mode:
                      type: string
                      description: "Open loop: transactions are sent on schedule, whatever the testnet does."
                      default: open
                      enum:
                        - open
                    process:
                      type: string
                      description: "Gaps between arrivals: exponentially distributed, or all the same. The column timeMs of a replay overrides
                        it."
                      default: poisson
                      enum:
                        - poisson
                        - constant
                    schedule:
                      type: array
                      description: Phases, one after the other; by default 500 a second for 30s.
                      maxItems: 1000
                      items:
                        type: object
                        required:
                          - rate
                          - for
                        x-kubernetes-validations:
                          - rule: "!has(self.steps) || has(self.to)"
                            message: steps only with `to`, the rate that they lead to
                            fieldPath: .steps
                          - rule: "!has(self.burst) || !has(self.to)"
                            message: no burst together with `to`
                            fieldPath: .burst
                        properties:
                          rate:
                            type: integer
                            description: Transactions per second, over all shards.
                            minimum: 1
                            maximum: 10000000
                            format: int32
                          for:
                            type: string
                            description: How long this phase lasts.
                            minLength: 1
                            maxLength: 32
                            x-kubernetes-validations:
                              - rule: self.matches("^(\\d+h)?(\\d+m)?(\\d+s)?(\\d+ms)?$")
                                message: a duration such as 30s, 5m or 1h30m
                              - rule: (duration(self) > duration('0s') && duration(self) <= duration('720h')) || !self.matches('^([0-9]+(ms|s|m|h))+$')
                                message: a duration above zero and up to 30 days, such as 30s
                          to:
                            type: integer
                            description: "A ramp: the rate goes evenly from `rate` to this one."
                            minimum: 1
                            maximum: 10000000
                            format: int32
                          steps:
                            type: integer
                            description: "With `to`: the number of equal steps that replace the linear ramp."
                            minimum: 2
                            maximum: 1000
                            format: int32
                          burst:
                            type: object
                            description: Bursts above `rate`; the first begins one interval after the phase.
                            required:
                              - rate
                              - every
                              - for
                            x-kubernetes-validations:
                              - rule: (duration(self.__for__) < duration(self.every)) || !self.__for__.matches('^([0-9]+(ms|s|m|h))+$') ||
                                  !self.every.matches('^([0-9]+(ms|s|m|h))+$')
                                message: less than `every`, after which the next burst begins
                                fieldPath: .for
                            properties:
                              rate:
                                type: integer
                                description: Transactions per second during a burst.
                                minimum: 1
                                maximum: 10000000
                                format: int32
                              every:
                                type: string
                                description: Time from the start of one burst to the start of the next.
                                minLength: 1
                                maxLength: 32
                                x-kubernetes-validations:
                                  - rule: self.matches("^(\\d+h)?(\\d+m)?(\\d+s)?(\\d+ms)?$")
                                    message: a duration such as 30s, 5m or 1h30m
                                  - rule: (duration(self) > duration('0s') && duration(self) <= duration('720h')) || !self.matches('^([0-9]+(ms|s|m|h))+$')
                                    message: a duration above zero and up to 30 days, such as 30s
                              for:
                                type: string
                                description: How long each burst lasts.
                                minLength: 1
                                maxLength: 32
                                x-kubernetes-validations:
                                  - rule: self.matches("^(\\d+h)?(\\d+m)?(\\d+s)?(\\d+ms)?$")
                                    message: a duration such as 30s, 5m or 1h30m
                                  - rule: (duration(self) > duration('0s') && duration(self) <= duration('720h')) || !self.matches('^([0-9]+(ms|s|m|h))+$')
                                    message: a duration above zero and up to 30 days, such as 30s
                entries:
                  type: integer
                  description: Validators of each shard that get new transactions, or all of a smaller shard; by default the larger of 4
                    and f + 1, and in a shard of more than 30 as few as carry the rate, from 10 to f + 1. Others take
                    over from one that fails. Ethereum transactions and chain do not use it.
                  minimum: 1
                  maximum: 512
                  format: int32
                criteria:
                  type: object
                  description: Pass criteria. Progress always counts, and so does the safety check unless it is turned off.
                  default:
                    lostMax: 0
                  properties:
                    committedPerSecondMin:
                      type: integer
                      description: Minimum committed transactions per second in the measured window.
                      minimum: 1
                      format: int64
                    p99Max:
                      type: string
                      description: Maximum 99th percentile of the latency, for each kind of transaction. It needs 299 of them in the measured
                        window.
                      minLength: 1
                      maxLength: 32
                      x-kubernetes-validations:
                        - rule: self.matches("^(\\d+h)?(\\d+m)?(\\d+s)?(\\d+ms)?$")
                          message: a duration such as 30s, 5m or 1h30m
                        - rule: (duration(self) > duration('0s') && duration(self) <= duration('720h')) || !self.matches('^([0-9]+(ms|s|m|h))+$')
                          message: a duration above zero and up to 30 days, such as 30s
                    blockGapMax:
                      type: string
                      description: Maximum time without a block in a shard while transactions wait; by default 30s or ten usual block
                        intervals, whichever is more.
                      minLength: 1
                      maxLength: 32
                      x-kubernetes-validations:
                        - rule: self.matches("^(\\d+h)?(\\d+m)?(\\d+s)?(\\d+ms)?$")
                          message: a duration such as 30s, 5m or 1h30m
                        - rule: (duration(self) > duration('0s') && duration(self) <= duration('720h')) || !self.matches('^([0-9]+(ms|s|m|h))+$')
                          message: a duration above zero and up to 30 days, such as 30s
                    lostMax:
                      type: integer
                      description: Maximum number of transactions that get no outcome before their timeout.
                      default: 0
                      minimum: 0
                      format: int64
                    failedMax:
                      type: string
                      description: Maximum share of transactions that fail, are refused or expire although neither the workload nor a fault
                        beyond a shard’s tolerance explains it; 0% if left out.
                      maxLength: 16
                      x-kubernetes-validations:
                        - rule: self.matches("^(100(\\.0+)?|\\d{1,2}(\\.\\d+)?)%$")
                          message: a percentage from 0% to 100%, such as 30%
                    steady:
                      type: boolean
                      description: Whether any drift of rate, backlog or latency keeps the run from passing; false if left out.
                safetyCheck:
                  type: boolean
                  description: After the load, the logs of the validators are checked, in a cluster by a Job. A finding fails the run, and
                    one that could not be checked is Undecided. With false the run can pass unchecked.
                  default: true
                search:
                  type: object
                  description: Searches for the highest rate instead of following arrivals. Needs one generator and no faults.
                  x-kubernetes-validations:
                    - rule: self.rateMin < self.rateMax
                      message: more than rateMin, the first rate
                      fieldPath: .rateMax
                    - rule: (!has(self.p50Max) || !has(self.p99Max) || duration(self.p50Max) <= duration(self.p99Max)) ||
                        !self.p50Max.matches('^([0-9]+(ms|s|m|h))+$') || !self.p99Max.matches('^([0-9]+(ms|s|m|h))+$')
                      message: "at most p99Max: the median cannot exceed the 99th percentile"
                      fieldPath: .p50Max
                  properties:
                    rateMin:
                      type: integer
                      description: Rate of the first trial.
                      default: 100
                      minimum: 1
                      maximum: 10000000
                      format: int32
                    rateMax:
                      type: integer
                      description: Highest rate of a trial.
                      default: 1000000
                      minimum: 1
                      maximum: 10000000
                      format: int32
                    trial:
                      type: string
                      description: How long full trials last; 8s at least. With slow blocks each has twenty block intervals.
                      default: 15s
                      minLength: 1
                      maxLength: 32
                      x-kubernetes-validations:
                        - rule: self.matches("^(\\d+h)?(\\d+m)?(\\d+s)?(\\d+ms)?$")
                          message: a duration such as 30s, 5m or 1h30m
                        - rule: (duration(self) >= duration('8000ms')) || !self.matches('^([0-9]+(ms|s|m|h))+$')
                          message: "at least 8s: a shorter trial cannot show a steady state"
                        - rule: (duration(self) > duration('0s') && duration(self) <= duration('720h')) || !self.matches('^([0-9]+(ms|s|m|h))+$')
                          message: a duration above zero and up to 30 days, such as 30s
                    p50Max:
                      type: string
                      description: Maximum median latency of each kind of transaction in a trial.
                      minLength: 1
                      maxLength: 32
                      x-kubernetes-validations:
                        - rule: self.matches("^(\\d+h)?(\\d+m)?(\\d+s)?(\\d+ms)?$")
                          message: a duration such as 30s, 5m or 1h30m
                        - rule: (duration(self) > duration('0s') && duration(self) <= duration('720h')) || !self.matches('^([0-9]+(ms|s|m|h))+$')
                          message: a duration above zero and up to 30 days, such as 30s
                    p99Max:
                      type: string
                      description: Maximum 99th percentile of each kind of transaction in a trial. If neither limit is given it is 2s, above 8
                        shards plus 100ms for each, or 20 times the longest round trip of emulated regions if that is
                        more.
                      minLength: 1
                      maxLength: 32
                      x-kubernetes-validations:
                        - rule: self.matches("^(\\d+h)?(\\d+m)?(\\d+s)?(\\d+ms)?$")
                          message: a duration such as 30s, 5m or 1h30m
                        - rule: (duration(self) > duration('0s') && duration(self) <= duration('720h')) || !self.matches('^([0-9]+(ms|s|m|h))+$')
                          message: a duration above zero and up to 30 days, such as 30s
                    overload:
                      type: boolean
                      description: Whether the search ends with an overload of ten times the rate that it found.
                      default: true
                generators:
                  type: integer
                  description: Number of load generator pods. They divide the accounts and the schedule. Kubernetes only.
                  default: 1
                  minimum: 1
                  maximum: 16
                  format: int32
                keepResults:
                  type: integer
                  description: Number of runs to keep among those that have this field and the same name or generateName. Older ones lose
                    their result and their LoadTest. By default all stay. Kubernetes only.
                  minimum: 1
                  maximum: 10000
                  format: int32
                workloadConfigMap:
                  type: string
                  description: ConfigMap whose keys are the files that `workload` names; without it, `shardnet load --cluster` sends local
                    files. Kubernetes only.
                  maxLength: 32
                  x-kubernetes-validations:
                    - rule: self.matches("^[a-z]([-a-z0-9]*[a-z0-9])?$")
                      message: a name of at most 32 small letters, digits and dashes that starts with a letter
                region:
                  type: string
                  description: "Emulated region of the load generator: one of the Testnet’s placement.regions, by default the first. Only
                    for a local testnet."
                  maxLength: 64
                  x-kubernetes-validations:
                    - rule: self.matches("^[A-Za-z0-9][-_.A-Za-z0-9]*$")
                      message: a short name of a region, such as "aws-us-east-1"
                faults:
                  type: array
                  description: Faults to inject during the load; their times count from its start.
                  default: []
                  maxItems: 100
                  items:
                    type: object
                    required:
                      - action
                    x-kubernetes-validations:
                      - rule: "!(self.action in ['kill', 'pause', 'partition']) || (has(self.selector.all) && self.selector.all) ||
                          has(self.selector.clusters) || has(self.selector.shards) || has(self.selector.validators) ||
                          has(self.selector.role)"
                        message: "a target (shards, validators, clusters or a role) or `all: true`"
                        fieldPath: .selector
                        reason: FieldValueRequired
                      - rule: self.action != 'delay' || has(self.latency)
                        message: a value, with action delay
                        fieldPath: .latency
                        reason: FieldValueRequired
                      - rule: self.action == 'delay' || !has(self.latency)
                        messageExpression: "'no latency with action ' + self.action"
                        fieldPath: .latency
                        reason: FieldValueForbidden
                      - rule: self.action != 'loss' || has(self.share)
                        message: a value, with action loss
                        fieldPath: .share
                        reason: FieldValueRequired
                      - rule: self.action == 'loss' || !has(self.share)
                        messageExpression: "'no share with action ' + self.action"
                        fieldPath: .share
                        reason: FieldValueForbidden
                      - rule: self.action != 'bandwidth' || has(self.bytesPerSecond)
                        message: a value, with action bandwidth
                        fieldPath: .bytesPerSecond
                        reason: FieldValueRequired
                      - rule: self.action == 'bandwidth' || !has(self.bytesPerSecond)
                        messageExpression: "'no bytesPerSecond with action ' + self.action"
                        fieldPath: .bytesPerSecond
                        reason: FieldValueForbidden
                      - rule: self.action == 'delay' || !has(self.jitter)
                        messageExpression: "'no jitter with action ' + self.action"
                        fieldPath: .jitter
                        reason: FieldValueForbidden
                      - rule: "!(self.action in ['kill', 'pause']) || !has(self.direction)"
                        messageExpression: "'no direction with action ' + self.action"
                        fieldPath: .direction
                        reason: FieldValueForbidden
                      - rule: self.action == 'kill' || has(self.__for__)
                        messageExpression: "'a duration: ' + self.action + ' is always undone'"
                        fieldPath: .for
                        reason: FieldValueRequired
                    properties:
                      action:
                        type: string
                        description: The fault to inject.
                        enum:
                          - kill
                          - pause
                          - partition
                          - delay
                          - loss
                          - bandwidth
                      selector:
                        type: object
                        description: Selects the affected validators.
                        default: {}
                        x-kubernetes-validations:
                          - rule: "!has(self.all) || !self.all || !(has(self.clusters) || has(self.shards) || has(self.validators) ||
                              has(self.role))"
                            message: "no `all` beside shards, validators, clusters or role: it selects every validator"
                            fieldPath: .all
                        properties:
                          all:
                            type: boolean
                            description: Selects every validator. A kill, pause or partition needs this or another field.
                          clusters:
                            type: array
                            description: Names of the clusters whose validators are selected; by default all.
                            minItems: 1
                            maxItems: 64
                            items:
                              type: string
                              maxLength: 32
                              x-kubernetes-validations:
                                - rule: self.matches("^[a-z]([-a-z0-9]*[a-z0-9])?$")
                                  message: a name of at most 32 small letters, digits and dashes that starts with a letter
                          shards:
                            type: array
                            description: Indexes of the selected shards; by default all. With reconfiguration or distributed keys it selects by
                              validator id and not by seat, except for role Proposer.
                            maxItems: 64
                            items:
                              type: integer
                              minimum: 0
                              maximum: 1023
                              format: int32
                          validators:
                            type: array
                            description: Indexes of the selected validators in each shard, by validator id; by default all.
                            maxItems: 64
                            items:
                              type: integer
                              minimum: 0
                              maximum: 511
                              format: int32
                          role:
                            type: string
                            description: Selects the current proposer, or f validators, of each selected shard; with reconfiguration or distributed
                              keys, f in all.
                            enum:
                              - Proposer
                              - FaultyMinority
                      at:
                        type: string
                        description: Delay until the fault is injected; by default none.
                        maxLength: 32
                        x-kubernetes-validations:
                          - rule: self.matches("^([0-9]{1,6}(ms|s|m|h))+$")
                            message: a duration such as "500ms", "30s", "5m" or "1h30m"; two days are "48h"
                          - rule: (duration(self) > duration('0s')) || !self.matches('^([0-9]+(ms|s|m|h))+$')
                            message: a duration above zero
                      for:
                        type: string
                        description: Duration of the fault. Optional for kill, where it keeps the validator down.
                        maxLength: 32
                        x-kubernetes-validations:
                          - rule: self.matches("^([0-9]{1,6}(ms|s|m|h))+$")
                            message: a duration such as "500ms", "30s", "5m" or "1h30m"; two days are "48h"
                          - rule: (duration(self) <= duration('24h')) || !self.matches('^([0-9]+(ms|s|m|h))+$')
                            message: a duration up to "24h"
                          - rule: (duration(self) > duration('0s')) || !self.matches('^([0-9]+(ms|s|m|h))+$')
                            message: a duration above zero
                      latency:
                        type: string
                        description: Delay added to each message (action delay).
                        maxLength: 32
                        x-kubernetes-validations:
                          - rule: self.matches("^([0-9]{1,6}(ms|s|m|h))+$")
                            message: a duration such as "500ms", "30s", "5m" or "1h30m"; two days are "48h"
                          - rule: (duration(self) <= duration('60s')) || !self.matches('^([0-9]+(ms|s|m|h))+$')
                            message: a duration up to "60s"
                          - rule: (duration(self) > duration('0s')) || !self.matches('^([0-9]+(ms|s|m|h))+$')
                            message: a duration above zero
                      jitter:
                        type: string
                        description: Maximum random extra delay per message; order is preserved (action delay).
                        maxLength: 32
                        x-kubernetes-validations:
                          - rule: self.matches("^([0-9]{1,6}(ms|s|m|h))+$")
                            message: a duration such as "500ms", "30s", "5m" or "1h30m"; two days are "48h"
                          - rule: (duration(self) <= duration('60s')) || !self.matches('^([0-9]+(ms|s|m|h))+$')
                            message: a duration up to "60s"
                          - rule: (duration(self) > duration('0s')) || !self.matches('^([0-9]+(ms|s|m|h))+$')
                            message: a duration above zero
                      share:
                        type: string
                        description: Percentage of messages that are dropped (action loss).
                        maxLength: 8
                        x-kubernetes-validations:
                          - rule: self.matches("^(100(\\.0+)?|[1-9]?[0-9](\\.[0-9]{1,4})?)%$")
                            message: a percentage from "0%" to "100%"
                          - rule: self.matches('[1-9]')
                            message: a share above zero
                      bytesPerSecond:
                        type: string
                        description: Limit of each link in bytes per second (action bandwidth).
                        maxLength: 20
                        x-kubernetes-validations:
                          - rule: self.matches("^[0-9]+(\\.[0-9]+)?(m|k|M|G|T|Ki|Mi|Gi|Ti)?$")
                            message: a quantity as text, such as "125000", "500k" or "1Mi"
                          - rule: (quantity(self).compareTo(quantity('1')) >= 0 && quantity(self).compareTo(quantity('10G')) <= 0) ||
                              !isQuantity(self)
                            message: a quantity from "1" to "10G"
                      direction:
                        type: string
                        description: Direction of the affected messages in a network fault; by default Both.
                        enum:
                          - Both
                          - Outbound
                          - Inbound
                reshardings:
                  type: array
                  description: Reshardings to make during the load, in their order. Only for a local testnet.
                  maxItems: 100
                  items:
                    type: object
                    required:
                      - at
                      - shards
                      - validatorsPerShard
                    properties:
                      at:
                        type: string
                        description: Time from the start of the load at which the resharding is asked for.
                        maxLength: 32
                        x-kubernetes-validations:
                          - rule: self.matches("^([0-9]{1,6}(ms|s|m|h))+$")
                            message: a duration such as "500ms", "30s", "5m" or "1h30m"; two days are "48h"
                      until:
                        type: string
                        description: Time at which it is expected to end; by default at. Faults from then on are for the new network, and are
                          put off by as long as that is late.
                        maxLength: 32
                        x-kubernetes-validations:
                          - rule: self.matches("^([0-9]{1,6}(ms|s|m|h))+$")
                            message: a duration such as "500ms", "30s", "5m" or "1h30m"; two days are "48h"
                      shards:
                        type: integer
                        description: Number of shards after it.
                        minimum: 1
                        maximum: 1024
                        format: int32
                      validatorsPerShard:
                        type: integer
                        description: Number of validators of each shard after it.
                        minimum: 4
                        maximum: 512
                        format: int32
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
                  description: "Summary for kubectl get: Waiting with the reason, Starting, Running with the progress, Checking safety, or
                    Ended."
                  maxLength: 160
                generators:
                  type: integer
                  description: Number of load generator pods.
                  minimum: 0
                  maximum: 1000
                  format: int32
                startTime:
                  type: string
                  description: When the load began.
                  format: date-time
                  maxLength: 40
                generatorAheadMs:
                  type: integer
                  description: By how much the first generator’s clock was ahead of the operator’s, if they differed.
                  format: int64
                loadEndTime:
                  type: string
                  description: When the result of the load was collected and began to wait for its verdict.
                  format: date-time
                  maxLength: 40
                completionTime:
                  type: string
                  description: When the load test ended.
                  format: date-time
                  maxLength: 40
                rate:
                  type: integer
                  description: Peak rate of the schedule in transactions per second; a search or a replay has none.
                  minimum: 0
                  maximum: 1000000000
                  format: int32
                committedPerSecond:
                  type: integer
                  description: Committed transactions per second in the measurement window; of the last stage after a resharding.
                  minimum: 0
                  maximum: 1000000000
                  format: int32
                knee:
                  type: integer
                  description: Highest rate that a search found, in transactions per second. It is a lower bound if the search ended at
                    rateMax or at the limit of the generator.
                  minimum: 0
                  maximum: 1000000000
                  format: int32
                latency:
                  type: object
                  description: Latency of committed transactions, for each kind of which any committed.
                  properties:
                    inside:
                      type: object
                      description: Transactions inside one shard, and all those of another chain.
                      properties:
                        p50:
                          type: string
                          description: Median latency.
                          maxLength: 16
                        p99:
                          type: string
                          description: 99th percentile; absent with too few transactions.
                          maxLength: 16
                    across:
                      type: object
                      description: Transfers across shards.
                      properties:
                        p50:
                          type: string
                          description: Median latency.
                          maxLength: 16
                        p99:
                          type: string
                          description: 99th percentile; absent with too few transactions.
                          maxLength: 16
                    deal:
                      type: object
                      description: Deals.
                      properties:
                        p50:
                          type: string
                          description: Median latency.
                          maxLength: 16
                        p99:
                          type: string
                          description: 99th percentile; absent with too few transactions.
                          maxLength: 16
                verdict:
                  type: string
                  description: Passed, Failed, Invalid, Undecided, Overloaded, NotSteady, ClockJumped, GeneratorLimited, Aborted or Error.
                  maxLength: 32
                caveats:
                  type: string
                  description: Why rate and latency should not be quoted, such as "not steady", and what was not checked.
                  maxLength: 256
                message:
                  type: string
                  description: Reasons for the verdict.
                  maxLength: 1024
                result:
                  type: string
                  description: ConfigMap with the result, for `shardnet report show --cluster`. It outlives the LoadTest.
                  maxLength: 64
                observations:
                  type: object
                  description: The operator’s observations of the testnet during the run. It moves into the result.
                  required:
                    - observer
                    - since
                    - seenUntil
                    - revision
                    - generation
                    - generationSince
                    - spec
                    - facts
                    - clusters
                    - events
                  properties:
                    observer:
                      type: string
                      description: Identifies the operator process that made the last observation.
                      maxLength: 64
                    since:
                      type: string
                      description: Time of the first observation.
                      format: date-time
                      maxLength: 40
                    seenUntil:
                      type: string
                      description: Time of the last observation.
                      format: date-time
                      maxLength: 40
                    podsSeenAt:
                      type: string
                      description: When the validators’ pods were last listed.
                      format: date-time
                      maxLength: 40
                    revision:
                      type: integer
                      description: The metadata.generation of the Testnet.
                      minimum: 0
                      format: int64
                    generation:
                      type: integer
                      description: Generation of the serving network.
                      minimum: 0
                      maximum: 2147483647
                      format: int32
                    generationSince:
                      type: string
                      description: When that network was first observed.
                      format: date-time
                      maxLength: 40
                    spec:
                      type: array
                      description: The fields of the Testnet’s spec.
                      maxItems: 32
                      x-kubernetes-list-type: atomic
                      items:
                        type: object
                        required:
                          - name
                          - value
                        properties:
                          name:
                            type: string
                            description: Field.
                            maxLength: 64
                          value:
                            type: string
                            description: Value.
                            maxLength: 1024
                    facts:
                      type: array
                      description: Facts about what ran in which cluster.
                      maxItems: 128
                      x-kubernetes-list-type: atomic
                      items:
                        type: object
                        required:
                          - name
                          - value
                          - since
                        properties:
                          name:
                            type: string
                            description: Name of the fact.
                            maxLength: 64
                          value:
                            type: string
                            description: The observed value.
                            maxLength: 1024
                          since:
                            type: string
                            description: When the value was first observed.
                            format: date-time
                            maxLength: 40
                    clusters:
                      type: array
                      description: The clusters that were used.
                      maxItems: 128
                      x-kubernetes-list-type: atomic
                      items:
                        type: object
                        required:
                          - name
                          - cloud
                          - region
                        properties:
                          name:
                            type: string
                            description: Name of the Cluster.
                            maxLength: 64
                          cloud:
                            type: string
                            description: Its provider.
                            maxLength: 64
                          region:
                            type: string
                            description: Its region; empty if unknown.
                            maxLength: 64
                          pricePerHour:
                            type: string
                            description: Its hourly price in US dollars, if it has one.
                            maxLength: 64
                    events:
                      type: array
                      description: The observed events, other than those of validators.
                      maxItems: 100
                      x-kubernetes-list-type: atomic
                      items:
                        type: object
                        required:
                          - kind
                          - subject
                          - from
                          - text
                        properties:
                          kind:
                            type: string
                            description: The kind of event, as in a result.
                            enum:
                              - fault
                              - restart
                              - eviction
                              - outage
                              - edit
                              - gap
                              - note
                          subject:
                            type: string
                            description: The validator, field, Fault or cluster that the event is about.
                            maxLength: 128
                          from:
                            type: string
                            description: When the event began.
                            format: date-time
                            maxLength: 40
                          until:
                            type: string
                            description: When the event ended; absent while it lasts.
                            format: date-time
                            maxLength: 40
                          text:
                            type: string
                            description: The event, in words.
                            maxLength: 512
                          deviation:
                            type: boolean
                            description: Whether it makes the run invalid.
                          unplanned:
                            type: boolean
                            description: Whether it is a Fault of somebody else.
                          plan:
                            type: object
                            description: The spec of such a Fault, without its testnet.
                            required:
                              - action
                            properties:
                              action:
                                type: string
                                description: The fault to inject.
                                enum:
                                  - kill
                                  - pause
                                  - partition
                                  - delay
                                  - loss
                                  - bandwidth
                              selector:
                                type: object
                                description: Selects the affected validators.
                                default: {}
                                properties:
                                  all:
                                    type: boolean
                                    description: Selects every validator. A kill, pause or partition needs this or another field.
                                  clusters:
                                    type: array
                                    description: Names of the clusters whose validators are selected; by default all.
                                    minItems: 1
                                    maxItems: 64
                                    items:
                                      type: string
                                      maxLength: 32
                                      pattern: ^[a-z]([-a-z0-9]*[a-z0-9])?$
                                  shards:
                                    type: array
                                    description: Indexes of the selected shards; by default all. With reconfiguration or distributed keys it selects by
                                      validator id and not by seat, except for role Proposer.
                                    maxItems: 64
                                    items:
                                      type: integer
                                      minimum: 0
                                      maximum: 1023
                                      format: int32
                                  validators:
                                    type: array
                                    description: Indexes of the selected validators in each shard, by validator id; by default all.
                                    maxItems: 64
                                    items:
                                      type: integer
                                      minimum: 0
                                      maximum: 511
                                      format: int32
                                  role:
                                    type: string
                                    description: Selects the current proposer, or f validators, of each selected shard; with reconfiguration or distributed
                                      keys, f in all.
                                    enum:
                                      - Proposer
                                      - FaultyMinority
                              at:
                                type: string
                                description: Delay until the fault is injected; by default none.
                                maxLength: 32
                                pattern: ^([0-9]{1,6}(ms|s|m|h))+$
                              for:
                                type: string
                                description: Duration of the fault. Optional for kill, where it keeps the validator down.
                                maxLength: 32
                                pattern: ^([0-9]{1,6}(ms|s|m|h))+$
                              latency:
                                type: string
                                description: Delay added to each message (action delay).
                                maxLength: 32
                                pattern: ^([0-9]{1,6}(ms|s|m|h))+$
                              jitter:
                                type: string
                                description: Maximum random extra delay per message; order is preserved (action delay).
                                maxLength: 32
                                pattern: ^([0-9]{1,6}(ms|s|m|h))+$
                              share:
                                type: string
                                description: Percentage of messages that are dropped (action loss).
                                maxLength: 8
                                pattern: ^(100(\.0+)?|[1-9]?[0-9](\.[0-9]{1,4})?)%$
                              bytesPerSecond:
                                type: string
                                description: Limit of each link in bytes per second (action bandwidth).
                                maxLength: 20
                                pattern: ^[0-9]+(\.[0-9]+)?(m|k|M|G|T|Ki|Mi|Gi|Ti)?$
                              direction:
                                type: string
                                description: Direction of the affected messages in a network fault; by default Both.
                                enum:
                                  - Both
                                  - Outbound
                                  - Inbound
                          fault:
                            type: string
                            description: The Fault that caused an outage; only 0.5 wrote it.
                            maxLength: 253
                    transitions:
                      type: array
                      description: The changes of the validators’ states, in their order for each validator.
                      maxItems: 240
                      x-kubernetes-list-type: atomic
                      items:
                        type: object
                        required:
                          - name
                          - shard
                          - validator
                          - kind
                          - at
                        properties:
                          name:
                            type: string
                            description: Name of the validator.
                            maxLength: 128
                          shard:
                            type: integer
                            description: Shard of its id.
                            minimum: 0
                            maximum: 1000000
                            format: int32
                          validator:
                            type: integer
                            description: Index of its id.
                            minimum: 0
                            maximum: 1000000
                            format: int32
                          kind:
                            type: string
                            description: "outage: it is not ready. eviction: it lost its pod. restart: it ended unasked. recovery: it is ready, or
                              no longer needed."
                            enum:
                              - outage
                              - eviction
                              - restart
                              - recovery
                          at:
                            type: string
                            description: When the transition happened.
                            format: date-time
                            maxLength: 40
                          text:
                            type: string
                            description: The transition, in words.
                            maxLength: 512
                    faults:
                      type: array
                      description: The last Faults that hit the testnet.
                      maxItems: 64
                      x-kubernetes-list-type: atomic
                      items:
                        type: object
                        required:
                          - id
                          - name
                          - kills
                          - from
                          - targets
                        properties:
                          id:
                            type: string
                            description: Its uid.
                            maxLength: 128
                          name:
                            type: string
                            description: Its name.
                            maxLength: 253
                          kills:
                            type: boolean
                            description: Whether it kills validators.
                          from:
                            type: string
                            description: When it began.
                            format: date-time
                            maxLength: 40
                          until:
                            type: string
                            description: When it ended; absent while it lasts.
                            format: date-time
                            maxLength: 40
                          targets:
                            type: array
                            description: The first validators that it hit, as shard/validator.
                            maxItems: 64
                            x-kubernetes-list-type: atomic
                            items:
                              type: string
                              maxLength: 16
                    fullSince:
                      type: string
                      description: The time from which events were dropped, because a list was full.
                      format: date-time
                      maxLength: 40
                    lossDroppedSince:
                      type: string
                      description: The time from which even restarts or evictions were dropped. The run cannot pass.
                      format: date-time
                      maxLength: 40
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
