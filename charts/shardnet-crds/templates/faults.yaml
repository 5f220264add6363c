apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: faults.shardnet.dev
  labels:
    app.kubernetes.io/name: shardnet
    app.kubernetes.io/component: crds
  annotations:
    helm.sh/resource-policy: keep
spec:
  group: shardnet.dev
  scope: Namespaced
  names:
    kind: Fault
    listKind: FaultList
    plural: faults
    singular: fault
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
        - name: Action
          type: string
          jsonPath: .spec.action
        - name: Targets
          type: integer
          jsonPath: .status.count
        - name: Status
          type: string
          jsonPath: .status.state
        - name: For
          type: string
          jsonPath: .spec.for
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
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
          description: Something that goes wrong with validators on purpose, and is always undone.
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
              description: What happens to whom, and for how long.
              required:
                - testnet
                - action
              x-kubernetes-validations:
                - rule: self == oldSelf
                  message: "a Fault cannot change: make another one"
                  reason: FieldValueForbidden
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
                testnet:
                  type: string
                  description: Testnet that suffers it.
                  maxLength: 32
                  x-kubernetes-validations:
                    - rule: self.matches("^[a-z]([-a-z0-9]*[a-z0-9])?$")
                      message: a name of at most 32 small letters, digits and dashes that starts with a letter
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
            status:
              type: object
              description: What the operator found; written by it alone.
              properties:
                observedGeneration:
                  type: integer
                  description: Generation of the specification that this status is about.
                  minimum: 0
                  format: int64
                testnetUid:
                  type: string
                  description: The Testnet that it is for. It never hits a later one of that name.
                  maxLength: 64
                startTime:
                  type: string
                  description: When the fault was put in.
                  format: date-time
                  maxLength: 40
                endTime:
                  type: string
                  description: When it was undone.
                  format: date-time
                  maxLength: 40
                targets:
                  type: array
                  description: "Validators that suffer it, as shard/validator: the first 64, or all proposers."
                  maxItems: 1024
                  x-kubernetes-list-type: atomic
                  items:
                    type: string
                    maxLength: 63
                count:
                  type: integer
                  description: How many validators suffer it.
                  minimum: 0
                  maximum: 1000000
                  format: int32
                state:
                  type: string
                  description: Waiting, Active, Undone or Failed.
                  maxLength: 32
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
