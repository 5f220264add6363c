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
        - name: Rate
          type: integer
          jsonPath: .status.rate
        - name: Committed
          type: integer
          jsonPath: .status.committedPerSecond
        - name: P50
          type: string
          jsonPath: .status.p50
        - name: P99
          type: string
          jsonPath: .status.p99
        - name: Status
          type: string
          jsonPath: .status.state
        - name: Verdict
          type: string
          jsonPath: .status.verdict
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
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
          description: One run of load against a testnet, with its figures and its verdict.
          required:
            - spec
          properties:
            apiVersion:
              type: string
              description: Version of this kind.
            kind:
              type: string
              description: The kind.
            metadata:
              type: object
              properties:
                name:
                  type: string
                  maxLength: 32
                  pattern: ^[a-z]([-a-z0-9]*[a-z0-9])?$
            spec:
              type: object
              description: The load and what is expected of it.
              required:
                - testnet
              x-kubernetes-validations:
                - rule: "!has(self.search) || self.generators == 1"
                  message: "1 with search: one generator judges each trial before it begins the next one"
                  fieldPath: .generators
                - rule: "!(self.workload.profile in ['market', 'collectibles', 'jackpot', 'map']) || self.generators == 1"
                  message: "1 with a scenario: its next steps depend on outcomes that one generator has seen"
                  fieldPath: .generators
                - rule: "!has(self.search) || !(self.workload.profile in ['market', 'collectibles', 'jackpot', 'map'])"
                  message: "none with a scenario: a search judges rates, and no invariant"
                  fieldPath: .search
                  reason: FieldValueForbidden
                - rule: "!has(self.search) || size(self.faults) == 0"
                  message: "none with search: it has many runs, and none that they would be timed by"
                  fieldPath: .faults
                  reason: FieldValueForbidden
                - rule: "!has(self.search) || self.workload.profile != 'trace'"
                  message: none with profile trace, which has a rate of its own
                  fieldPath: .search
                  reason: FieldValueForbidden
                - rule: self.workload.profile != 'trace' || self.arrivals.process == 'trace'
                  message: '"trace", with profile trace'
                  fieldPath: .arrivals.process
                - rule: self.arrivals.process != 'trace' || self.workload.profile == 'trace'
                  message: '"trace", with process trace'
                  fieldPath: .workload.profile
                - rule: self == oldSelf
                  message: "a LoadTest cannot change: make another one"
                  reason: FieldValueForbidden
              properties:
                testnet:
                  type: string
                  description: Testnet that takes the load.
                  maxLength: 32
                  x-kubernetes-validations:
                    - rule: self.matches("^[a-z]([-a-z0-9]*[a-z0-9])?$")
                      message: a name of at most 32 small letters, digits and dashes that starts with a letter
                workload:
                  type: object
                  description: What the transactions are.
                  default:
                    profile: payments
                    fee: 1
                    validityHeights: 1200
                    seed: 1
                  x-kubernetes-validations:
                    - rule: self.profile != 'trace' || (has(self.file) && self.file != '')
                      message: the name of a CSV file, with profile trace
                      fieldPath: .file
                      reason: FieldValueRequired
                  properties:
                    profile:
                      type: string
                      description: "What is sent. payments: random transfers between the accounts of the genesis; hot-account: a last-bidder
                        game: one account is paid by most transactions; cells: put, compareAndSet and get on cells of
                        the payer’s shard; blob: transfers with a payload of any size between two bounds; mix: other
                        profiles by weights, phase after phase; trace: the times and kinds of a CSV file, replayed;
                        market: a scenario: access to data is sold by a deal, granted in a cell, and revoked;
                        collectibles: a scenario: buyers race for a collectible by compareAndSet, and the winner pays by
                        a deal; jackpot: a scenario: every transaction is a compareAndSet on one cell, and each round
                        has one winner; map: a scenario: places of a grid send data to their neighbours, and only
                        borders cross shards. A field of another profile is refused."
                      default: payments
                      enum:
                        - payments
                        - hot-account
                        - cells
                        - blob
                        - mix
                        - trace
                        - market
                        - collectibles
                        - jackpot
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
                      description: How often each account takes part. uniform if left out.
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
                    cellAccess:
                      type: string
                      description: How often each cell is used. uniform if left out.
                      enum:
                        - uniform
                        - zipf
                    gets:
                      type: string
                      description: Share of transactions that read. 50% if left out.
                      maxLength: 16
                      x-kubernetes-validations:
                        - rule: self.matches("^(100(\\.0+)?|\\d{1,2}(\\.\\d+)?)%$")
                          message: a percentage from 0% to 100%, such as 30%
                    compareAndSets:
                      type: string
                      description: Share of the writes that write only over an expected value; the others just put. 50% if left out.
                      maxLength: 16
                      x-kubernetes-validations:
                        - rule: self.matches("^(100(\\.0+)?|\\d{1,2}(\\.\\d+)?)%$")
                          message: a percentage from 0% to 100%, such as 30%
                    blobBytesMin:
                      type: integer
                      description: Least payload of a transaction; every size up to the most is as likely. 0 if left out.
                      minimum: 0
                      maximum: 65536
                      format: int32
                    blobBytesMax:
                      type: integer
                      description: Most payload of a transaction; the genesis may allow less. 65536 if left out.
                      minimum: 0
                      maximum: 65536
                      format: int32
                    phases:
                      type: array
                      description: Weights of the profiles, phase after phase; after the last the first comes again.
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
                            maxLength: 32
                            x-kubernetes-validations:
                              - rule: self.matches("^(\\d+h)?(\\d+m)?(\\d+s)?(\\d+ms)?$")
                                message: a duration such as 30s, 5m or 1h30m
                          weights:
                            type: object
                            description: How much of each profile, in proportion.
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
                    file:
                      type: string
                      description: CSV file with the columns timeMs and kind; relative to where the command is typed, in a cluster a key of
                        `traceConfigMap`.
                      minLength: 1
                      maxLength: 1024
                    dataBytes:
                      type: integer
                      description: Payload of each offer of a market, or of each message on a map. 256 if left out.
                      minimum: 0
                      maximum: 65536
                      format: int32
                    insolvent:
                      type: string
                      description: "Share of buyers who cannot pay: their deals end as REFUSED. 5% if left out."
                      maxLength: 16
                      x-kubernetes-validations:
                        - rule: self.matches("^(100(\\.0+)?|\\d{1,2}(\\.\\d+)?)%$")
                          message: a percentage from 0% to 100%, such as 30%
                    bidders:
                      type: integer
                      description: Buyers who race for each sale. 2 if left out.
                      minimum: 2
                      maximum: 64
                      format: int32
                    gridSide:
                      type: integer
                      description: Places along each side of the grid. 64 if left out.
                      minimum: 2
                      maximum: 256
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
                      description: Heights of its shard during which a transaction may execute.
                      default: 1200
                      minimum: 20
                      maximum: 9000
                      format: int32
                    seed:
                      type: integer
                      description: The same seed draws the same transactions.
                      default: 1
                      minimum: 0
                      format: int64
                arrivals:
                  type: object
                  description: When the transactions come.
                  default:
                    schedule:
                      - rate: 500
                        for: 30s
                    mode: open
                    process: poisson
                  x-kubernetes-validations:
                    - rule: (self.process == 'trace') == (size(self.schedule) == 0)
                      messageExpression: "self.process == 'trace' ? 'no schedule: the times come from the trace' : 'at least one phase'"
                      fieldPath: .schedule
                  properties:
                    mode:
                      type: string
                      description: "Open: the schedule goes on whatever the testnet does."
                      default: open
                      enum:
                        - open
                    process:
                      type: string
                      description: "Gaps between arrivals: exponentially distributed, all the same, or as the file of the profile `trace`
                        specifies."
                      default: poisson
                      enum:
                        - poisson
                        - constant
                        - trace
                    schedule:
                      type: array
                      description: Phases, one after the other; none with the process `trace`, at least one else.
                      default: []
                      maxItems: 1000
                      items:
                        type: object
                        required:
                          - rate
                          - for
                        x-kubernetes-validations:
                          - rule: "!has(self.steps) || has(self.to)"
                            message: only with `to`, the rate that they lead to
                            fieldPath: .steps
                          - rule: "!has(self.burst) || !has(self.to)"
                            message: not together with `to`
                            fieldPath: .burst
                        properties:
                          rate:
                            type: integer
                            description: Transactions per second, over all shards.
                            minimum: 1
                            maximum: 1000000
                            format: int32
                          for:
                            type: string
                            description: How long this phase lasts.
                            maxLength: 32
                            x-kubernetes-validations:
                              - rule: self.matches("^(\\d+h)?(\\d+m)?(\\d+s)?(\\d+ms)?$")
                                message: a duration such as 30s, 5m or 1h30m
                              - rule: (duration(self) > duration('0s')) || !self.matches('^([0-9]+(ms|s|m|h))*$')
                                message: a length of time above zero
                          to:
                            type: integer
                            description: "A ramp: the rate goes evenly from `rate` to this one."
                            minimum: 1
                            maximum: 1000000
                            format: int32
                          steps:
                            type: integer
                            description: "With `to`: as many equal steps in place of the slope."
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
                              - rule: (duration(self.for) < duration(self.every)) || !self.__for__.matches('^([0-9]+(ms|s|m|h))*$') ||
                                  !self.every.matches('^([0-9]+(ms|s|m|h))*$')
                                message: less than `every`, after which the next burst begins
                                fieldPath: .for
                            properties:
                              rate:
                                type: integer
                                description: Transactions per second during a burst.
                                minimum: 1
                                maximum: 1000000
                                format: int32
                              every:
                                type: string
                                description: From the start of one burst to the start of the next.
                                maxLength: 32
                                x-kubernetes-validations:
                                  - rule: self.matches("^(\\d+h)?(\\d+m)?(\\d+s)?(\\d+ms)?$")
                                    message: a duration such as 30s, 5m or 1h30m
                                  - rule: (duration(self) > duration('0s')) || !self.matches('^([0-9]+(ms|s|m|h))*$')
                                    message: a length of time above zero
                              for:
                                type: string
                                description: How long each burst lasts.
                                maxLength: 32
                                x-kubernetes-validations:
                                  - rule: self.matches("^(\\d+h)?(\\d+m)?(\\d+s)?(\\d+ms)?$")
                                    message: a duration such as 30s, 5m or 1h30m
                                  - rule: (duration(self) > duration('0s')) || !self.matches('^([0-9]+(ms|s|m|h))*$')
                                    message: a length of time above zero
                criteria:
                  type: object
                  description: What the run must reach to pass; safety and progress always count.
                  default:
                    lostMax: 0
                  properties:
                    committedPerSecondMin:
                      type: integer
                      description: Least committed transactions per second in the window.
                      minimum: 1
                      format: int64
                    p99Max:
                      type: string
                      description: Most latency of 99 % of the committed transactions.
                      maxLength: 32
                      x-kubernetes-validations:
                        - rule: self.matches("^(\\d+h)?(\\d+m)?(\\d+s)?(\\d+ms)?$")
                          message: a duration such as 30s, 5m or 1h30m
                        - rule: (duration(self) > duration('0s')) || !self.matches('^([0-9]+(ms|s|m|h))*$')
                          message: a length of time above zero
                    lostMax:
                      type: integer
                      description: Most transactions without a final status.
                      default: 0
                      minimum: 0
                      format: int64
                    steady:
                      type: boolean
                      description: Whether the run must be steady, and the generator fast enough; true when a rate or a latency is asked for.
                search:
                  type: object
                  description: A search for the highest rate that the testnet carries, in place of the arrivals. By one generator, without
                    faults.
                  x-kubernetes-validations:
                    - rule: self.rateMin < self.rateMax
                      message: more than rateMin, the first rate
                      fieldPath: .rateMax
                    - rule: (!has(self.p50Max) || !has(self.p99Max) || duration(self.p50Max) <= duration(self.p99Max)) ||
                        !self.p50Max.matches('^([0-9]+(ms|s|m|h))*$') || !self.p99Max.matches('^([0-9]+(ms|s|m|h))*$')
                      message: "at most p99Max: half of all cannot take longer than 99 % of them"
                      fieldPath: .p50Max
                  properties:
                    rateMin:
                      type: integer
                      description: Rate of the first trial.
                      default: 100
                      minimum: 1
                      maximum: 1000000
                      format: int32
                    rateMax:
                      type: integer
                      description: Highest rate of a trial.
                      default: 200000
                      minimum: 1
                      maximum: 1000000
                      format: int32
                    trial:
                      type: string
                      description: How long each trial lasts; 8s at least.
                      default: 15s
                      maxLength: 32
                      x-kubernetes-validations:
                        - rule: self.matches("^(\\d+h)?(\\d+m)?(\\d+s)?(\\d+ms)?$")
                          message: a duration such as 30s, 5m or 1h30m
                        - rule: (duration(self) >= duration('8000ms')) || !self.matches('^([0-9]+(ms|s|m|h))*$')
                          message: "at least 8s: less says nothing on steadiness"
                    p50Max:
                      type: string
                      description: Most latency of half of the transactions of a trial.
                      maxLength: 32
                      x-kubernetes-validations:
                        - rule: self.matches("^(\\d+h)?(\\d+m)?(\\d+s)?(\\d+ms)?$")
                          message: a duration such as 30s, 5m or 1h30m
                        - rule: (duration(self) > duration('0s')) || !self.matches('^([0-9]+(ms|s|m|h))*$')
                          message: a length of time above zero
                    p99Max:
                      type: string
                      description: Most latency of 99 % of the transactions of a trial; 2s where neither limit is given.
                      maxLength: 32
                      x-kubernetes-validations:
                        - rule: self.matches("^(\\d+h)?(\\d+m)?(\\d+s)?(\\d+ms)?$")
                          message: a duration such as 30s, 5m or 1h30m
                        - rule: (duration(self) > duration('0s')) || !self.matches('^([0-9]+(ms|s|m|h))*$')
                          message: a length of time above zero
                    overload:
                      type: boolean
                      description: Whether ten times the rate that was found is offered in the end.
                      default: true
                generators:
                  type: integer
                  description: "Pods that share the load, each with accounts of its own: together they send what one would. In a cluster
                    only."
                  default: 1
                  minimum: 1
                  maximum: 16
                  format: int32
                traceConfigMap:
                  type: string
                  description: ConfigMap that has `workload.file` of the profile `trace` as a key. In a cluster only.
                  maxLength: 32
                  x-kubernetes-validations:
                    - rule: self.matches("^[a-z]([-a-z0-9]*[a-z0-9])?$")
                      message: a name of at most 32 small letters, digits and dashes that starts with a letter
                faults:
                  type: array
                  description: Faults that are put in while the load runs; their times count from its start.
                  default: []
                  maxItems: 100
                  items:
                    type: object
                    required:
                      - action
                    x-kubernetes-validations:
                      - rule: "!(self.action in ['kill', 'pause', 'partition']) || (has(self.selector.all) && self.selector.all) ||
                          has(self.selector.shards) || has(self.selector.validators) || has(self.selector.role)"
                        message: "whom it hits: shards, validators or a role, or `all: true`"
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
                      - rule: self.action == 'kill' || has(self.for)
                        messageExpression: "'a length of time: ' + self.action + ' is always undone'"
                        fieldPath: .for
                        reason: FieldValueRequired
                    properties:
                      action:
                        type: string
                        description: What is done.
                        enum:
                          - kill
                          - pause
                          - partition
                          - delay
                          - loss
                          - bandwidth
                      selector:
                        type: object
                        description: To which validators.
                        default: {}
                        x-kubernetes-validations:
                          - rule: "!has(self.all) || !self.all || !(has(self.shards) || has(self.validators) || has(self.role))"
                            message: not true beside shards, validators or role, which choose some
                            fieldPath: .all
                        properties:
                          all:
                            type: boolean
                            description: Every validator. A kill, pause or partition names its victims, or sets this field.
                          shards:
                            type: array
                            description: Only these shards; all when left out.
                            maxItems: 64
                            items:
                              type: integer
                              minimum: 0
                              maximum: 1023
                              format: int32
                          validators:
                            type: array
                            description: Only these indexes in each committee; all when left out.
                            maxItems: 64
                            items:
                              type: integer
                              minimum: 0
                              maximum: 511
                              format: int32
                          role:
                            type: string
                            description: The proposer of the moment, or f validators of each shard.
                            enum:
                              - Proposer
                              - FaultyMinority
                      at:
                        type: string
                        description: How long after the start; at once when left out.
                        maxLength: 32
                        x-kubernetes-validations:
                          - rule: self.matches("^([0-9]{1,6}(ms|s|m|h))+$")
                            message: a length of time such as "500ms", "30s", "5m" or "1h30m"; two days are "48h"
                          - rule: (duration(self) > duration('0s')) || !self.matches('^([0-9]+(ms|s|m|h))*$')
                            message: a length of time above zero
                      for:
                        type: string
                        description: How long; a kill needs none, with one the validator stays down so long.
                        maxLength: 32
                        x-kubernetes-validations:
                          - rule: self.matches("^([0-9]{1,6}(ms|s|m|h))+$")
                            message: a length of time such as "500ms", "30s", "5m" or "1h30m"; two days are "48h"
                          - rule: (duration(self) <= duration('24h')) || !self.matches('^([0-9]+(ms|s|m|h))*$')
                            message: a length of time up to "24h"
                          - rule: (duration(self) > duration('0s')) || !self.matches('^([0-9]+(ms|s|m|h))*$')
                            message: a length of time above zero
                      latency:
                        type: string
                        description: Delay of each message (delay).
                        maxLength: 32
                        x-kubernetes-validations:
                          - rule: self.matches("^([0-9]{1,6}(ms|s|m|h))+$")
                            message: a length of time such as "500ms", "30s", "5m" or "1h30m"; two days are "48h"
                          - rule: (duration(self) <= duration('60s')) || !self.matches('^([0-9]+(ms|s|m|h))*$')
                            message: a length of time up to "60s"
                          - rule: (duration(self) > duration('0s')) || !self.matches('^([0-9]+(ms|s|m|h))*$')
                            message: a length of time above zero
                      jitter:
                        type: string
                        description: Up to so much more delay, drawn for each message; order is kept (delay).
                        maxLength: 32
                        x-kubernetes-validations:
                          - rule: self.matches("^([0-9]{1,6}(ms|s|m|h))+$")
                            message: a length of time such as "500ms", "30s", "5m" or "1h30m"; two days are "48h"
                          - rule: (duration(self) <= duration('60s')) || !self.matches('^([0-9]+(ms|s|m|h))*$')
                            message: a length of time up to "60s"
                          - rule: (duration(self) > duration('0s')) || !self.matches('^([0-9]+(ms|s|m|h))*$')
                            message: a length of time above zero
                      share:
                        type: string
                        description: Share of messages that are dropped (loss).
                        maxLength: 8
                        x-kubernetes-validations:
                          - rule: self.matches("^(100(\\.0+)?|[1-9]?[0-9](\\.[0-9]{1,4})?)%$")
                            message: a share from "0%" to "100%"
                          - rule: self.matches('[1-9]')
                            message: a share above zero
                      bytesPerSecond:
                        description: Bytes that pass each second on each link (bandwidth).
                        maxLength: 20
                        x-kubernetes-int-or-string: true
                        x-kubernetes-validations:
                          - rule: string(self).matches("^[0-9]+(\\.[0-9]+)?(m|k|M|G|T|Ki|Mi|Gi|Ti)?$")
                            message: a quantity such as "500m", "512Mi" or "10Gi"
                          - rule: (quantity(string(self)).compareTo(quantity('1')) >= 0 && quantity(string(self)).compareTo(quantity('10G')) <= 0)
                              || !isQuantity(string(self))
                            message: a quantity from "1" to "10G"
                      direction:
                        type: string
                        description: Which messages of the validators suffer; both when left out (faults of links).
                        enum:
                          - Both
                          - Outbound
                          - Inbound
                resources:
                  type: object
                  description: Processor time and memory of each pod. Without requests it is the first to go where memory runs out.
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
                      description: What each pod is promised.
                      properties:
                        cpu:
                          description: Processor time, in cores.
                          maxLength: 20
                          x-kubernetes-int-or-string: true
                          x-kubernetes-validations:
                            - rule: string(self).matches("^[0-9]+(\\.[0-9]+)?(m|k|M|G|T|Ki|Mi|Gi|Ti)?$")
                              message: a quantity such as "500m", "512Mi" or "10Gi"
                        memory:
                          description: Memory.
                          maxLength: 20
                          x-kubernetes-int-or-string: true
                          x-kubernetes-validations:
                            - rule: string(self).matches("^[0-9]+(\\.[0-9]+)?(m|k|M|G|T|Ki|Mi|Gi|Ti)?$")
                              message: a quantity such as "500m", "512Mi" or "10Gi"
                    limits:
                      type: object
                      description: What each pod may take at most.
                      properties:
                        cpu:
                          description: Processor time, in cores.
                          maxLength: 20
                          x-kubernetes-int-or-string: true
                          x-kubernetes-validations:
                            - rule: string(self).matches("^[0-9]+(\\.[0-9]+)?(m|k|M|G|T|Ki|Mi|Gi|Ti)?$")
                              message: a quantity such as "500m", "512Mi" or "10Gi"
                        memory:
                          description: Memory.
                          maxLength: 20
                          x-kubernetes-int-or-string: true
                          x-kubernetes-validations:
                            - rule: string(self).matches("^[0-9]+(\\.[0-9]+)?(m|k|M|G|T|Ki|Mi|Gi|Ti)?$")
                              message: a quantity such as "500m", "512Mi" or "10Gi"
                priorityClassName:
                  type: string
                  description: "PriorityClass of the pods in a cluster: who makes room for whom."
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
                  description: Labels that a machine must have to run the pods.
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
                  description: Taints of machines that the pods put up with.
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
                        description: "Whether the value counts: Equal when left out."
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
                        description: How long a pod stays, with NoExecute; for ever when left out.
                        minimum: 0
                        maximum: 2147483647
                        format: int32
                affinity:
                  type: object
                  description: Which machines and neighbours the pods need or prefer.
                  properties:
                    nodeAffinity:
                      type: object
                      description: Which machines.
                      properties:
                        requiredDuringSchedulingIgnoredDuringExecution:
                          type: object
                          description: What must hold for a pod to be placed.
                          required:
                            - nodeSelectorTerms
                          properties:
                            nodeSelectorTerms:
                              type: array
                              description: Descriptions of machines; one must fit.
                              minItems: 1
                              maxItems: 16
                              items:
                                type: object
                                properties:
                                  matchExpressions:
                                    type: array
                                    description: Conditions on the labels of a machine; all must hold.
                                    maxItems: 16
                                    items:
                                      type: object
                                      required:
                                        - key
                                        - operator
                                      properties:
                                        key:
                                          type: string
                                          description: Key that is compared.
                                          maxLength: 317
                                          x-kubernetes-validations:
                                            - rule: self.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$")
                                              message: a key such as "disk" or "topology.kubernetes.io/zone"
                                        operator:
                                          type: string
                                          description: How it is compared with the values.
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
                                    description: Conditions on its fields, of which there is metadata.name.
                                    maxItems: 16
                                    items:
                                      type: object
                                      required:
                                        - key
                                        - operator
                                      properties:
                                        key:
                                          type: string
                                          description: Key that is compared.
                                          maxLength: 317
                                          x-kubernetes-validations:
                                            - rule: self.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$")
                                              message: a key such as "disk" or "topology.kubernetes.io/zone"
                                        operator:
                                          type: string
                                          description: How it is compared with the values.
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
                          description: What should hold.
                          maxItems: 16
                          items:
                            type: object
                            required:
                              - weight
                              - preference
                            properties:
                              weight:
                                type: integer
                                description: Weight beside other preferences.
                                minimum: 1
                                maximum: 100
                                format: int32
                              preference:
                                type: object
                                description: What is preferred.
                                properties:
                                  matchExpressions:
                                    type: array
                                    description: Conditions on the labels of a machine; all must hold.
                                    maxItems: 16
                                    items:
                                      type: object
                                      required:
                                        - key
                                        - operator
                                      properties:
                                        key:
                                          type: string
                                          description: Key that is compared.
                                          maxLength: 317
                                          x-kubernetes-validations:
                                            - rule: self.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$")
                                              message: a key such as "disk" or "topology.kubernetes.io/zone"
                                        operator:
                                          type: string
                                          description: How it is compared with the values.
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
                                    description: Conditions on its fields, of which there is metadata.name.
                                    maxItems: 16
                                    items:
                                      type: object
                                      required:
                                        - key
                                        - operator
                                      properties:
                                        key:
                                          type: string
                                          description: Key that is compared.
                                          maxLength: 317
                                          x-kubernetes-validations:
                                            - rule: self.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$")
                                              message: a key such as "disk" or "topology.kubernetes.io/zone"
                                        operator:
                                          type: string
                                          description: How it is compared with the values.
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
                      description: Near which pods.
                      properties:
                        requiredDuringSchedulingIgnoredDuringExecution:
                          type: array
                          description: What must hold for a pod to be placed.
                          maxItems: 16
                          items:
                            type: object
                            required:
                              - topologyKey
                            properties:
                              topologyKey:
                                type: string
                                description: "Label of machines: those with the same value are one place."
                                maxLength: 317
                                x-kubernetes-validations:
                                  - rule: self.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$")
                                    message: a key such as "disk" or "topology.kubernetes.io/zone"
                              labelSelector:
                                type: object
                                description: The pods that are meant.
                                properties:
                                  matchLabels:
                                    type: object
                                    description: Labels with their values.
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
                                    description: Conditions; all must hold.
                                    maxItems: 16
                                    items:
                                      type: object
                                      required:
                                        - key
                                        - operator
                                      properties:
                                        key:
                                          type: string
                                          description: Key that is compared.
                                          maxLength: 317
                                          x-kubernetes-validations:
                                            - rule: self.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$")
                                              message: a key such as "disk" or "topology.kubernetes.io/zone"
                                        operator:
                                          type: string
                                          description: How it is compared with the values.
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
                                description: Labels in which they are the same as the new pod.
                                maxItems: 16
                                items:
                                  type: string
                                  maxLength: 317
                                  x-kubernetes-validations:
                                    - rule: self.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$")
                                      message: a key such as "disk" or "topology.kubernetes.io/zone"
                              mismatchLabelKeys:
                                type: array
                                description: Labels in which they differ from the new pod.
                                maxItems: 16
                                items:
                                  type: string
                                  maxLength: 317
                                  x-kubernetes-validations:
                                    - rule: self.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$")
                                      message: a key such as "disk" or "topology.kubernetes.io/zone"
                              namespaces:
                                type: array
                                description: Their namespaces; that of the new pod when left out.
                                maxItems: 16
                                items:
                                  type: string
                                  maxLength: 63
                              namespaceSelector:
                                type: object
                                description: Their namespaces, by label.
                                properties:
                                  matchLabels:
                                    type: object
                                    description: Labels with their values.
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
                                    description: Conditions; all must hold.
                                    maxItems: 16
                                    items:
                                      type: object
                                      required:
                                        - key
                                        - operator
                                      properties:
                                        key:
                                          type: string
                                          description: Key that is compared.
                                          maxLength: 317
                                          x-kubernetes-validations:
                                            - rule: self.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$")
                                              message: a key such as "disk" or "topology.kubernetes.io/zone"
                                        operator:
                                          type: string
                                          description: How it is compared with the values.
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
                          description: What should hold.
                          maxItems: 16
                          items:
                            type: object
                            required:
                              - weight
                              - podAffinityTerm
                            properties:
                              weight:
                                type: integer
                                description: Weight beside other preferences.
                                minimum: 1
                                maximum: 100
                                format: int32
                              podAffinityTerm:
                                type: object
                                description: What is preferred.
                                required:
                                  - topologyKey
                                properties:
                                  topologyKey:
                                    type: string
                                    description: "Label of machines: those with the same value are one place."
                                    maxLength: 317
                                    x-kubernetes-validations:
                                      - rule: self.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$")
                                        message: a key such as "disk" or "topology.kubernetes.io/zone"
                                  labelSelector:
                                    type: object
                                    description: The pods that are meant.
                                    properties:
                                      matchLabels:
                                        type: object
                                        description: Labels with their values.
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
                                        description: Conditions; all must hold.
                                        maxItems: 16
                                        items:
                                          type: object
                                          required:
                                            - key
                                            - operator
                                          properties:
                                            key:
                                              type: string
                                              description: Key that is compared.
                                              maxLength: 317
                                              x-kubernetes-validations:
                                                - rule: self.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$")
                                                  message: a key such as "disk" or "topology.kubernetes.io/zone"
                                            operator:
                                              type: string
                                              description: How it is compared with the values.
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
                                    description: Labels in which they are the same as the new pod.
                                    maxItems: 16
                                    items:
                                      type: string
                                      maxLength: 317
                                      x-kubernetes-validations:
                                        - rule: self.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$")
                                          message: a key such as "disk" or "topology.kubernetes.io/zone"
                                  mismatchLabelKeys:
                                    type: array
                                    description: Labels in which they differ from the new pod.
                                    maxItems: 16
                                    items:
                                      type: string
                                      maxLength: 317
                                      x-kubernetes-validations:
                                        - rule: self.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$")
                                          message: a key such as "disk" or "topology.kubernetes.io/zone"
                                  namespaces:
                                    type: array
                                    description: Their namespaces; that of the new pod when left out.
                                    maxItems: 16
                                    items:
                                      type: string
                                      maxLength: 63
                                  namespaceSelector:
                                    type: object
                                    description: Their namespaces, by label.
                                    properties:
                                      matchLabels:
                                        type: object
                                        description: Labels with their values.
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
                                        description: Conditions; all must hold.
                                        maxItems: 16
                                        items:
                                          type: object
                                          required:
                                            - key
                                            - operator
                                          properties:
                                            key:
                                              type: string
                                              description: Key that is compared.
                                              maxLength: 317
                                              x-kubernetes-validations:
                                                - rule: self.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$")
                                                  message: a key such as "disk" or "topology.kubernetes.io/zone"
                                            operator:
                                              type: string
                                              description: How it is compared with the values.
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
                      description: Away from which pods.
                      properties:
                        requiredDuringSchedulingIgnoredDuringExecution:
                          type: array
                          description: What must hold for a pod to be placed.
                          maxItems: 16
                          items:
                            type: object
                            required:
                              - topologyKey
                            properties:
                              topologyKey:
                                type: string
                                description: "Label of machines: those with the same value are one place."
                                maxLength: 317
                                x-kubernetes-validations:
                                  - rule: self.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$")
                                    message: a key such as "disk" or "topology.kubernetes.io/zone"
                              labelSelector:
                                type: object
                                description: The pods that are meant.
                                properties:
                                  matchLabels:
                                    type: object
                                    description: Labels with their values.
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
                                    description: Conditions; all must hold.
                                    maxItems: 16
                                    items:
                                      type: object
                                      required:
                                        - key
                                        - operator
                                      properties:
                                        key:
                                          type: string
                                          description: Key that is compared.
                                          maxLength: 317
                                          x-kubernetes-validations:
                                            - rule: self.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$")
                                              message: a key such as "disk" or "topology.kubernetes.io/zone"
                                        operator:
                                          type: string
                                          description: How it is compared with the values.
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
                                description: Labels in which they are the same as the new pod.
                                maxItems: 16
                                items:
                                  type: string
                                  maxLength: 317
                                  x-kubernetes-validations:
                                    - rule: self.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$")
                                      message: a key such as "disk" or "topology.kubernetes.io/zone"
                              mismatchLabelKeys:
                                type: array
                                description: Labels in which they differ from the new pod.
                                maxItems: 16
                                items:
                                  type: string
                                  maxLength: 317
                                  x-kubernetes-validations:
                                    - rule: self.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$")
                                      message: a key such as "disk" or "topology.kubernetes.io/zone"
                              namespaces:
                                type: array
                                description: Their namespaces; that of the new pod when left out.
                                maxItems: 16
                                items:
                                  type: string
                                  maxLength: 63
                              namespaceSelector:
                                type: object
                                description: Their namespaces, by label.
                                properties:
                                  matchLabels:
                                    type: object
                                    description: Labels with their values.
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
                                    description: Conditions; all must hold.
                                    maxItems: 16
                                    items:
                                      type: object
                                      required:
                                        - key
                                        - operator
                                      properties:
                                        key:
                                          type: string
                                          description: Key that is compared.
                                          maxLength: 317
                                          x-kubernetes-validations:
                                            - rule: self.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$")
                                              message: a key such as "disk" or "topology.kubernetes.io/zone"
                                        operator:
                                          type: string
                                          description: How it is compared with the values.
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
                          description: What should hold.
                          maxItems: 16
                          items:
                            type: object
                            required:
                              - weight
                              - podAffinityTerm
                            properties:
                              weight:
                                type: integer
                                description: Weight beside other preferences.
                                minimum: 1
                                maximum: 100
                                format: int32
                              podAffinityTerm:
                                type: object
                                description: What is preferred.
                                required:
                                  - topologyKey
                                properties:
                                  topologyKey:
                                    type: string
                                    description: "Label of machines: those with the same value are one place."
                                    maxLength: 317
                                    x-kubernetes-validations:
                                      - rule: self.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$")
                                        message: a key such as "disk" or "topology.kubernetes.io/zone"
                                  labelSelector:
                                    type: object
                                    description: The pods that are meant.
                                    properties:
                                      matchLabels:
                                        type: object
                                        description: Labels with their values.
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
                                        description: Conditions; all must hold.
                                        maxItems: 16
                                        items:
                                          type: object
                                          required:
                                            - key
                                            - operator
                                          properties:
                                            key:
                                              type: string
                                              description: Key that is compared.
                                              maxLength: 317
                                              x-kubernetes-validations:
                                                - rule: self.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$")
                                                  message: a key such as "disk" or "topology.kubernetes.io/zone"
                                            operator:
                                              type: string
                                              description: How it is compared with the values.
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
                                    description: Labels in which they are the same as the new pod.
                                    maxItems: 16
                                    items:
                                      type: string
                                      maxLength: 317
                                      x-kubernetes-validations:
                                        - rule: self.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$")
                                          message: a key such as "disk" or "topology.kubernetes.io/zone"
                                  mismatchLabelKeys:
                                    type: array
                                    description: Labels in which they differ from the new pod.
                                    maxItems: 16
                                    items:
                                      type: string
                                      maxLength: 317
                                      x-kubernetes-validations:
                                        - rule: self.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$")
                                          message: a key such as "disk" or "topology.kubernetes.io/zone"
                                  namespaces:
                                    type: array
                                    description: Their namespaces; that of the new pod when left out.
                                    maxItems: 16
                                    items:
                                      type: string
                                      maxLength: 63
                                  namespaceSelector:
                                    type: object
                                    description: Their namespaces, by label.
                                    properties:
                                      matchLabels:
                                        type: object
                                        description: Labels with their values.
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
                                        description: Conditions; all must hold.
                                        maxItems: 16
                                        items:
                                          type: object
                                          required:
                                            - key
                                            - operator
                                          properties:
                                            key:
                                              type: string
                                              description: Key that is compared.
                                              maxLength: 317
                                              x-kubernetes-validations:
                                                - rule: self.matches("^([a-z0-9]([-.a-z0-9]*[a-z0-9])?\\/)?[A-Za-z0-9]([-_.A-Za-z0-9]{0,61}[A-Za-z0-9])?$")
                                                  message: a key such as "disk" or "topology.kubernetes.io/zone"
                                            operator:
                                              type: string
                                              description: How it is compared with the values.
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
                      description: Labels, beside those of the operator.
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
                          message: "none of the operator's own labels: app.kubernetes.io/name, app.kubernetes.io/instance,
                            app.kubernetes.io/managed-by, app.kubernetes.io/component, shardnet.dev/testnet,
                            shardnet.dev/generation, shardnet.dev/shard, shardnet.dev/loadtest"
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
              description: What the operator found; written by it alone.
              properties:
                observedGeneration:
                  type: integer
                  description: Generation of the specification that this status is about.
                  minimum: 0
                  format: int64
                state:
                  type: string
                  description: "In words: Waiting and for what, Starting, Running and how much of it is done, or Ended."
                  maxLength: 160
                generators:
                  type: integer
                  description: Pods that share the rate.
                  minimum: 0
                  maximum: 1000
                  format: int32
                startTime:
                  type: string
                  description: When the load began.
                  format: date-time
                  maxLength: 40
                completionTime:
                  type: string
                  description: When the result was there.
                  format: date-time
                  maxLength: 40
                rate:
                  type: integer
                  description: Highest wanted rate.
                  minimum: 0
                  maximum: 1000000000
                  format: int32
                committedPerSecond:
                  type: integer
                  description: Committed transactions per second in the window.
                  minimum: 0
                  maximum: 1000000000
                  format: int32
                knee:
                  type: integer
                  description: Highest rate that the testnet carried, of a search.
                  minimum: 0
                  maximum: 1000000000
                  format: int32
                p50:
                  type: string
                  description: Latency of half of the committed transactions.
                  maxLength: 16
                p99:
                  type: string
                  description: Latency of 99 % of the committed transactions.
                  maxLength: 16
                verdict:
                  type: string
                  description: Passed, Failed, Undecided, NotSteady, ClockJumped, GeneratorLimited, Aborted or Error.
                  maxLength: 32
                message:
                  type: string
                  description: The verdict in words.
                  maxLength: 1024
                result:
                  type: string
                  description: ConfigMap with result.json.gz, from which `shardnet report --from-cluster` makes a report.
                  maxLength: 32
                  x-kubernetes-validations:
                    - rule: self.matches("^[a-z]([-a-z0-9]*[a-z0-9])?$")
                      message: a name of at most 32 small letters, digits and dashes that starts with a letter
                conditions:
                  type: array
                  description: What holds of the object now.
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
                        description: What it is about.
                        maxLength: 64
                        x-kubernetes-validations:
                          - rule: self.matches("^[A-Z][A-Za-z]*$")
                            message: a type of condition
                      status:
                        type: string
                        description: Whether it holds.
                        enum:
                          - "True"
                          - "False"
                          - Unknown
                      observedGeneration:
                        type: integer
                        description: Generation of the specification that this status is about.
                        minimum: 0
                        format: int64
                      lastTransitionTime:
                        type: string
                        description: When `status` last changed.
                        format: date-time
                        maxLength: 40
                      reason:
                        type: string
                        description: Why, as one word for programs.
                        maxLength: 128
                        x-kubernetes-validations:
                          - rule: self.matches("^[A-Z][A-Za-z]*$")
                            message: a reason in one word
                      message:
                        type: string
                        description: Why, and what to do, in words for people.
                        maxLength: 1024
