apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: shards.shardnet.dev
  labels:
    app.kubernetes.io/name: shardnet
    app.kubernetes.io/component: crds
  annotations:
    helm.sh/resource-policy: keep
spec:
  group: shardnet.dev
  scope: Namespaced
  names:
    kind: Shard
    listKind: ShardList
    plural: shards
    singular: shard
    categories:
      - shardnet
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - name: Testnet
          type: string
          jsonPath: .spec.testnet
        - name: Shard
          type: integer
          jsonPath: .spec.shard
        - name: Cluster
          type: string
          jsonPath: .spec.cluster
        - name: Ready
          type: string
          jsonPath: .status.ready
        - name: Phase
          type: string
          jsonPath: .status.phase
        - name: Height
          type: integer
          jsonPath: .status.height
        - name: TPS
          type: integer
          jsonPath: .status.committedPerSecond
        - name: Lag
          type: integer
          jsonPath: .status.lag
        - name: Observed
          type: date
          jsonPath: .status.observedTime
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
        - name: Generation
          type: integer
          jsonPath: .spec.network.generation
          priority: 1
        - name: P99
          type: string
          jsonPath: .status.p99
          priority: 1
        - name: Message
          type: string
          jsonPath: .status.conditions[?(@.type=="Degraded")].message
          priority: 1
      selectableFields:
        - jsonPath: .spec.testnet
        - jsonPath: .spec.cluster
      subresources:
        status: {}
      schema:
        openAPIV3Schema:
          type: object
          description: The validators of one shard in one cluster. Managed by the operator; do not edit.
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
                  maxLength: 52
                  pattern: ^[a-z]([-a-z0-9]*[a-z0-9])?$
            spec:
              type: object
              description: Desired validators in the member cluster.
              required:
                - testnet
                - shard
                - ordinals
                - network
              x-kubernetes-validations:
                - rule: self.ordinals.start + self.ordinals.count <= self.network.validatorsPerShard
                  message: ordinals.start + ordinals.count may be network.validatorsPerShard at most
                  fieldPath: .ordinals
                - rule: self.shard < self.network.shards
                  message: below network.shards
                  fieldPath: .shard
              properties:
                testnet:
                  type: string
                  description: Name of the owning Testnet.
                  maxLength: 32
                  x-kubernetes-validations:
                    - rule: self.matches("^[a-z]([-a-z0-9]*[a-z0-9])?$")
                      message: a name of at most 32 small letters, digits and dashes that starts with a letter
                shard:
                  type: integer
                  description: Index of the shard.
                  minimum: 0
                  maximum: 1023
                  format: int32
                cluster:
                  type: string
                  description: Cluster that runs these validators; absent for the hub’s own.
                  maxLength: 32
                  x-kubernetes-validations:
                    - rule: self.matches("^[a-z]([-a-z0-9]*[a-z0-9])?$")
                      message: a name of at most 32 small letters, digits and dashes that starts with a letter
                ordinals:
                  type: object
                  description: The validators that run here. Shard and ordinal are a pod’s validator id, and without reconfiguration or
                    distributed keys its seat.
                  required:
                    - start
                    - count
                  x-kubernetes-validations:
                    - rule: self == oldSelf
                      message: the ordinals of a Shard cannot change, because volumes do not move
                      reason: FieldValueForbidden
                  properties:
                    start:
                      type: integer
                      description: Ordinal of the first validator in this cluster.
                      minimum: 0
                      maximum: 511
                      format: int32
                    count:
                      type: integer
                      description: Number of validators in this cluster.
                      minimum: 1
                      maximum: 512
                      format: int32
                network:
                  type: object
                  description: The network, the same in every Shard of a generation.
                  required:
                    - generation
                    - seed
                    - shards
                    - validatorsPerShard
                    - protocol
                    - accounts
                  x-kubernetes-validations:
                    - rule: self == oldSelf
                      message: the network of a Shard cannot change
                      reason: FieldValueForbidden
                  properties:
                    generation:
                      type: integer
                      description: Generation of the network; each resharding or recreation increments it.
                      minimum: 1
                      maximum: 2147483647
                      format: int32
                    seed:
                      type: string
                      description: Public seed of the accounts.
                      maxLength: 64
                    shards:
                      type: integer
                      description: Shards of the network.
                      minimum: 1
                      maximum: 1024
                      format: int32
                    validatorsPerShard:
                      type: integer
                      description: Size of each committee.
                      minimum: 3
                      maximum: 512
                      format: int32
                    protocol:
                      type: object
                      description: Parameters of the protocol.
                      properties:
                        viewTimeoutMs:
                          type: integer
                          description: A view that made no progress for this long is skipped.
                          default: 2000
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
                          description: Maximum number of unacknowledged messages from one shard to another.
                          default: 16384
                          minimum: 16
                          maximum: 1048576
                          format: int32
                        networkDelayMs:
                          type: integer
                          description: Assumed longest delay of a message while the network is healthy.
                          default: 100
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
                          description: An epoch closes earlier when its blocks have ordered this many bytes.
                          default: 536870912
                          minimum: 65536
                          maximum: 1099511627776
                          format: int64
                        reconfigureEveryMs:
                          type: integer
                          description: Block time between two reconfigurations, which move validators between shards; 0 is never.
                          default: 0
                          minimum: 0
                          maximum: 4294967295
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
                    keys:
                      type: string
                      description: Absent if a dealer derives the keys.
                      enum:
                        - Distributed
                    evm:
                      type: object
                      description: The Ethereum chains; absent if there are none.
                      required:
                        - chainId
                      properties:
                        chains:
                          type: integer
                          description: Number of chains, a power of two. A shard beyond this number holds no chain.
                          default: 4
                          minimum: 1
                          maximum: 32
                          format: int32
                        chainId:
                          type: integer
                          description: Id of chain 0; chain i has this id plus i.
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
                    setup:
                      type: string
                      description: "Of a program: a hash of its setup and ports. The setup’s files are its genesis."
                      maxLength: 64
                    tolerates:
                      type: string
                      description: Absent if less than a third may be away.
                      enum:
                        - minority
                    predecessor:
                      type: object
                      description: The network whose ledger this one inherits.
                      required:
                        - generation
                        - networkId
                        - shards
                        - validatorsPerShard
                      properties:
                        generation:
                          type: integer
                          description: Generation of the predecessor.
                          minimum: 1
                          maximum: 2147483647
                          format: int32
                        networkId:
                          type: string
                          description: Network id of the predecessor.
                          maxLength: 64
                        shards:
                          type: integer
                          description: Shards of the predecessor.
                          minimum: 1
                          maximum: 1024
                          format: int32
                        validatorsPerShard:
                          type: integer
                          description: Size of each of its committees.
                          minimum: 4
                          maximum: 512
                          format: int32
                    accounts:
                      type: object
                      description: State at height 0.
                      required:
                        - perShard
                        - balance
                      properties:
                        shards:
                          type: integer
                          description: Shards of the first generation, if this is a successor.
                          minimum: 1
                          maximum: 1024
                          format: int32
                        perShard:
                          type: integer
                          description: Funded accounts of each shard.
                          minimum: 1
                          maximum: 1000000
                          format: int32
                        balance:
                          type: string
                          description: Initial balance of each account, in decimal digits.
                          maxLength: 16
                networkId:
                  type: string
                  description: Network id; absent for a local testnet, and during a genesis ceremony.
                  maxLength: 64
                maxUnavailable:
                  type: integer
                  description: Disruption budget in this cluster; those of one shard add up to at most f. With reconfiguration or
                    distributed keys one budget covers the whole network.
                  minimum: 0
                  maximum: 170
                  format: int32
                exposedValidators:
                  type: integer
                  description: Number of validators, from the first ordinal on, that other clusters can reach.
                  minimum: 0
                  maximum: 512
                  format: int32
                drain:
                  type: object
                  description: The attempt to hand the ledger to a successor.
                  required:
                    - attempt
                    - successor
                    - isCancelled
                    - request
                    - cancel
                  properties:
                    attempt:
                      type: integer
                      description: Number of the attempt.
                      minimum: 1
                      maximum: 2147483647
                      format: int32
                    successor:
                      type: object
                      description: The network that is to inherit the ledger.
                      required:
                        - generation
                        - networkId
                        - shards
                      properties:
                        generation:
                          type: integer
                          description: Generation of the successor.
                          minimum: 1
                          maximum: 2147483647
                          format: int32
                        networkId:
                          type: string
                          description: Network id of the successor.
                          maxLength: 64
                        shards:
                          type: integer
                          description: Shards of the successor.
                          minimum: 1
                          maximum: 1024
                          format: int32
                    isCancelled:
                      type: boolean
                      description: Whether to submit the cancel in place of the request.
                    request:
                      type: string
                      description: The signed request that stops the network.
                      maxLength: 512
                      x-kubernetes-validations:
                        - rule: self.matches("^([0-9a-f]{2})+$")
                          message: a transaction in hexadecimal digits
                    cancel:
                      type: string
                      description: The signed cancel, which the member also submits after a timeout.
                      maxLength: 512
                      x-kubernetes-validations:
                        - rule: self.matches("^([0-9a-f]{2})+$")
                          message: a transaction in hexadecimal digits
                suspend:
                  type: boolean
                  description: While true, it has no pods and keeps its volumes.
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
                  properties:
                    size:
                      description: Volume size of each validator. A validator that is short of space refuses transactions.
                      default: 10Gi
                      maxLength: 20
                      x-kubernetes-int-or-string: true
                      x-kubernetes-validations:
                        - rule: string(self).matches("^[0-9]+(\\.[0-9]+)?(m|k|M|G|T|Ki|Mi|Gi|Ti)?$")
                          message: a quantity such as "500m", "512Mi" or "10Gi"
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
            status:
              type: object
              description: Observed state, written only by the operator.
              properties:
                observedGeneration:
                  type: integer
                  description: The metadata.generation that this status describes.
                  minimum: 0
                  format: int64
                phase:
                  type: string
                  description: Summary for kubectl get.
                  enum:
                    - Starting
                    - Standby
                    - Inheriting
                    - Serving
                    - Degraded
                    - Unavailable
                    - Unknown
                    - Draining
                    - Drained
                    - Suspending
                    - Suspended
                observedTime:
                  type: string
                  description: When the operator last asked the validators; renewed twice a minute. Absent until one has answered.
                  format: date-time
                  maxLength: 40
                revision:
                  type: string
                  description: Revision of the StatefulSet that all pods have reached; absent during a rollout.
                  maxLength: 128
                validators:
                  type: integer
                  description: Desired validators in this cluster.
                  minimum: 0
                  maximum: 1000000
                  format: int32
                readyValidators:
                  type: integer
                  description: Number of ready validators.
                  minimum: 0
                  maximum: 1000000
                  format: int32
                updatedValidators:
                  type: integer
                  description: Validators that run the desired image and settings.
                  minimum: 0
                  maximum: 1000000
                  format: int32
                ready:
                  type: string
                  description: Ready and desired validators, such as 4/4.
                  maxLength: 32
                activated:
                  type: boolean
                  description: Whether all validators have been ready at once. Afterwards a validator on an empty disk votes only from a
                    later epoch.
                suspended:
                  type: boolean
                  description: True from a suspension until all validators are ready again.
                defaultImage:
                  type: string
                  description: "Image used while spec.image is unset: that of the predecessor, or the operator’s default when a validator
                    first became ready."
                  maxLength: 512
                deletedClaim:
                  type: boolean
                  description: Whether a validator’s volume claim is deleted and not yet replaced.
                draining:
                  type: boolean
                  description: Whether the Shard needs to borrow disruption budget, for a cordoned node or a deleted volume claim.
                height:
                  type: integer
                  description: Height of the newest committed block.
                  minimum: 0
                  format: int64
                accounts:
                  type: integer
                  description: Accounts in the shard’s state.
                  minimum: 0
                  format: int64
                configuration:
                  type: integer
                  description: "With reconfiguration or distributed keys: the newest configuration that the operator has verified."
                  minimum: 0
                  format: int64
                committee:
                  type: array
                  description: The pods that have the seats of this shard in that configuration, by seat.
                  maxItems: 512
                  x-kubernetes-list-type: atomic
                  items:
                    type: string
                    maxLength: 63
                standby:
                  type: object
                  description: Standby state of a successor whose validators have not all been ready yet.
                  required:
                    - validators
                  properties:
                    validators:
                      type: integer
                      description: Validators that stand by for the predecessor’s decision.
                      minimum: 0
                      format: int64
                    waitsFor:
                      type: string
                      description: The reason why one of the validators does not stand by yet.
                      maxLength: 256
                    isInheriting:
                      type: boolean
                      description: Whether the validators have seen the decision.
                drain:
                  type: object
                  description: The shard’s drain, proved by a commit certificate.
                  required:
                    - attempt
                    - round
                    - successor
                  properties:
                    attempt:
                      type: integer
                      description: Number of the attempt.
                      minimum: 1
                      maximum: 2147483647
                      format: int32
                    round:
                      type: string
                      description: Round of the drain.
                      enum:
                        - open
                        - stopped
                        - flushed
                        - drained
                        - decided
                    successor:
                      type: string
                      description: Network id of the successor; zeros if the attempt was cancelled before it began.
                      maxLength: 64
                    overfullShard:
                      type: integer
                      description: Shard of the successor whose lack of room ended the attempt.
                      minimum: 0
                      maximum: 1023
                      format: int32
                    waitsFor:
                      type: array
                      description: The first shards that the drain waits for, or last waited for, as one validator reports them.
                      maxItems: 8
                      x-kubernetes-list-type: atomic
                      items:
                        type: integer
                        minimum: 0
                        maximum: 1023
                        format: int32
                    stoppedAtMs:
                      type: integer
                      description: "Once decided: time of the block that stopped the shard, in milliseconds since 1970."
                      minimum: 0
                      format: int64
                drainSeen:
                  type: object
                  description: When the member first saw spec.drain; its timeout counts from then.
                  required:
                    - attempt
                    - atMs
                  properties:
                    attempt:
                      type: integer
                      description: Number of the attempt.
                      minimum: 1
                      maximum: 2147483647
                      format: int32
                    atMs:
                      type: integer
                      description: Milliseconds since 1970.
                      minimum: 0
                      format: int64
                inherited:
                  type: object
                  description: The state that the shard inherited from the predecessor, as its validators report it.
                  required:
                    - accounts
                    - cells
                    - balance
                  properties:
                    accounts:
                      type: integer
                      description: Number of accounts.
                      minimum: 0
                      format: int64
                    cells:
                      type: integer
                      description: Number of cells.
                      minimum: 0
                      format: int64
                    balance:
                      type: string
                      description: Sum of their balances.
                      maxLength: 20
                      pattern: ^[0-9]+$
                    resumedAtMs:
                      type: integer
                      description: Time of the first block that could hold transactions, in ms since 1970.
                      minimum: 0
                      format: int64
                lag:
                  type: integer
                  description: Blocks by which the slowest polled validator is behind the fastest.
                  minimum: 0
                  format: int64
                cpuWaitPercent:
                  type: integer
                  description: Share of the time that its validators wait for a processor; absent below 50.
                  minimum: 0
                  maximum: 100
                  format: int32
                committedPerSecond:
                  type: integer
                  description: "Committed transactions per second over the last half minute: results OK, and one for each settled deal."
                  minimum: 0
                  maximum: 1000000000
                  format: int32
                p99:
                  type: string
                  description: Bound on the 99th percentile of batch commit latency, such as <250ms.
                  maxLength: 16
                lastCommitTime:
                  type: string
                  description: When the operator last observed an executed transaction.
                  format: date-time
                  maxLength: 40
                exposedValidators:
                  type: array
                  description: Validators that other clusters reach, and where.
                  maxItems: 512
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - validator
                  items:
                    type: object
                    required:
                      - validator
                      - address
                    properties:
                      validator:
                        type: integer
                        description: Ordinal of the validator’s pod.
                        minimum: 0
                        maximum: 4095
                        format: int32
                      address:
                        type: string
                        description: host:port at which validators of other clusters reach it.
                        maxLength: 260
                      http:
                        type: string
                        description: host:port at which clients there reach it.
                        maxLength: 260
                unreachable:
                  type: array
                  description: Validators of the network that these ones cannot connect to.
                  maxItems: 16
                  x-kubernetes-list-type: atomic
                  items:
                    type: object
                    required:
                      - shard
                      - validator
                      - address
                      - pod
                    properties:
                      shard:
                        type: integer
                        description: Shard of the validator’s id.
                        minimum: 0
                        maximum: 1000000
                        format: int32
                      validator:
                        type: integer
                        description: Ordinal of the validator’s pod.
                        minimum: 0
                        maximum: 4095
                        format: int32
                      address:
                        type: string
                        description: The host:port that was tried.
                        maxLength: 260
                      pod:
                        type: string
                        description: The pod that tried it.
                        maxLength: 63
                absentValidators:
                  type: array
                  description: Ordinals of the validators that were not known to run within the last 45 seconds.
                  maxItems: 512
                  x-kubernetes-list-type: atomic
                  items:
                    type: integer
                    minimum: 0
                    maximum: 4095
                    format: int32
                machines:
                  type: array
                  description: The nodes with the most validators.
                  maxItems: 8
                  x-kubernetes-list-type: atomic
                  items:
                    type: object
                    required:
                      - name
                      - validators
                    properties:
                      name:
                        type: string
                        description: Its name.
                        maxLength: 253
                      validators:
                        type: integer
                        description: Validators in it.
                        minimum: 0
                        maximum: 1000000
                        format: int32
                zones:
                  type: array
                  description: The zones with the most validators; absent if the operator may not read nodes.
                  maxItems: 8
                  x-kubernetes-list-type: atomic
                  items:
                    type: object
                    required:
                      - name
                      - validators
                    properties:
                      name:
                        type: string
                        description: Its name.
                        maxLength: 253
                      validators:
                        type: integer
                        description: Validators in it.
                        minimum: 0
                        maximum: 1000000
                        format: int32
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
