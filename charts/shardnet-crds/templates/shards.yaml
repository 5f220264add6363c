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
        - name: Height
          type: integer
          jsonPath: .status.height
        - name: TPS
          type: integer
          jsonPath: .status.committedPerSecond
        - name: Lag
          type: integer
          jsonPath: .status.lag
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
          jsonPath: .status.conditions[?(@.type=="Ready")].message
          priority: 1
      selectableFields:
        - jsonPath: .spec.testnet
        - jsonPath: .spec.cluster
      subresources:
        status: {}
      schema:
        openAPIV3Schema:
          type: object
          description: The part of one shard in one cluster. Written by the operator, never by people.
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
                  maxLength: 52
                  pattern: ^[a-z]([-a-z0-9]*[a-z0-9])?$
            spec:
              type: object
              description: What the member cluster is asked for.
              required:
                - testnet
                - shard
                - ordinals
                - network
              x-kubernetes-validations:
                - rule: self.ordinals.start + self.ordinals.count <= self.network.validatorsPerShard
                  message: ordinals end at network.validatorsPerShard
                  fieldPath: .ordinals
                - rule: self.shard < self.network.shards
                  message: below network.shards
                  fieldPath: .shard
              properties:
                testnet:
                  type: string
                  description: Testnet that this belongs to.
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
                  description: Cluster that runs this part; left out for the operator’s own.
                  maxLength: 32
                  x-kubernetes-validations:
                    - rule: self.matches("^[a-z]([-a-z0-9]*[a-z0-9])?$")
                      message: a name of at most 32 small letters, digits and dashes that starts with a letter
                ordinals:
                  type: object
                  description: Part of the committee that runs here; a pod’s ordinal is its index in the committee.
                  required:
                    - start
                    - count
                  x-kubernetes-validations:
                    - rule: self == oldSelf
                      message: "the disks of validators do not move: another part is another Shard"
                      reason: FieldValueForbidden
                  properties:
                    start:
                      type: integer
                      description: Committee index of the first validator here.
                      minimum: 0
                      maximum: 511
                      format: int32
                    count:
                      type: integer
                      description: Validators here.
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
                      message: a shard belongs to one network for ever
                      reason: FieldValueForbidden
                  properties:
                    generation:
                      type: integer
                      description: Counts the networks that this testnet has been.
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
                      minimum: 4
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
                          description: A shard without work makes one empty block in this time.
                          default: 1000
                          minimum: 10
                          maximum: 300000
                          format: int32
                        blockIntervalMs:
                          type: integer
                          description: Least pause between proposals of a busy shard.
                          default: 50
                          minimum: 0
                          maximum: 60000
                          format: int32
                        batchBytesMax:
                          type: integer
                          description: A batch of transactions leaves at the latest at this size.
                          default: 524288
                          minimum: 1024
                          maximum: 1048576
                          format: int32
                        batchAgeMs:
                          type: integer
                          description: A batch leaves at the latest at this age.
                          default: 50
                          minimum: 1
                          maximum: 10000
                          format: int32
                        payloadBytesMax:
                          type: integer
                          description: Longest payload of one transaction.
                          default: 65536
                          minimum: 0
                          maximum: 65536
                          format: int32
                        outboxWindow:
                          type: integer
                          description: Most unacknowledged messages from one shard to another.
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
                          default: 3600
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
                        routing:
                          type: string
                          description: "How bundles reach another shard: direct (when left out), or xor, passed on from shard to shard."
                          enum:
                            - direct
                            - xor
                    accounts:
                      type: object
                      description: State at height 0.
                      required:
                        - perShard
                        - balance
                      properties:
                        perShard:
                          type: integer
                          description: Funded accounts of each shard.
                          minimum: 1
                          maximum: 1000000
                          format: int32
                        balance:
                          type: string
                          description: Balance of each, as text.
                          maxLength: 16
                networkId:
                  type: string
                  description: Identity of the network; left out on a laptop, where files say it.
                  maxLength: 64
                maxUnavailable:
                  type: integer
                  description: Validators here that may be taken down at a time; all parts together at most f.
                  minimum: 0
                  maximum: 170
                  format: int32
                gateways:
                  type: integer
                  description: Validators here that other clusters reach, from the first on.
                  minimum: 0
                  maximum: 512
                  format: int32
                image:
                  type: string
                  description: Image of the validators in a cluster; on a laptop the clone itself is run.
                  minLength: 1
                  maxLength: 512
                resources:
                  type: object
                  description: Processor time and memory of each pod. Without requests it is the first to go where memory runs out.
                  default: {}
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
                storage:
                  type: object
                  description: Disk of each validator.
                  default:
                    size: 10Gi
                    retention: Delete
                  properties:
                    size:
                      description: Disk of each validator; it stops in good order before it is full.
                      default: 10Gi
                      maxLength: 20
                      x-kubernetes-int-or-string: true
                      x-kubernetes-validations:
                        - rule: string(self).matches("^[0-9]+(\\.[0-9]+)?(m|k|M|G|T|Ki|Mi|Gi|Ti)?$")
                          message: a quantity such as "500m", "512Mi" or "10Gi"
                    className:
                      type: string
                      description: StorageClass of the disks; that of the cluster when left out.
                      maxLength: 253
                      x-kubernetes-validations:
                        - rule: self.matches("^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$")
                          message: the name of a StorageClass
                    retention:
                      type: string
                      description: What becomes of the disks when the testnet is deleted.
                      default: Delete
                      enum:
                        - Delete
                        - Retain
            status:
              type: object
              description: What the operator found; written by it alone.
              properties:
                observedGeneration:
                  type: integer
                  description: Generation of the specification that this status is about.
                  minimum: 0
                  format: int64
                validators:
                  type: integer
                  description: Validators that should run here.
                  minimum: 0
                  maximum: 1000000
                  format: int32
                readyValidators:
                  type: integer
                  description: Those that are ready.
                  minimum: 0
                  maximum: 1000000
                  format: int32
                updatedValidators:
                  type: integer
                  description: Those that run the wanted image and settings.
                  minimum: 0
                  maximum: 1000000
                  format: int32
                ready:
                  type: string
                  description: Ready validators of all, such as 4/4.
                  maxLength: 32
                activated:
                  type: boolean
                  description: Whether all validators were ready once. From then on an empty disk votes only from a later epoch.
                defaultImage:
                  type: string
                  description: "What its validators run while spec.image names nothing: the image of the operator when all of them were
                    ready for the first time."
                  maxLength: 512
                draining:
                  type: boolean
                  description: Whether validators are on cordoned machines or deleted claims, as far as their part of a shard has no
                    budget of its own for it.
                height:
                  type: integer
                  description: Height of its newest committed block.
                  minimum: 0
                  format: int64
                lag:
                  type: integer
                  description: Blocks by which the slowest scraped validator is behind the fastest.
                  minimum: 0
                  format: int64
                committedPerSecond:
                  type: integer
                  description: Transactions that it executes each second.
                  minimum: 0
                  maximum: 1000000000
                  format: int32
                p99:
                  type: string
                  description: Time in which 99 % of batches are committed.
                  maxLength: 16
                lastCommitTime:
                  type: string
                  description: When a transaction was last seen executed.
                  format: date-time
                  maxLength: 40
                gateways:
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
                        description: Index of the validator in the committee.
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
