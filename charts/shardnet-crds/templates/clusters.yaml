apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: clusters.shardnet.dev
  labels:
    app.kubernetes.io/name: shardnet
    app.kubernetes.io/component: crds
  annotations:
    helm.sh/resource-policy: keep
spec:
  group: shardnet.dev
  scope: Namespaced
  names:
    kind: Cluster
    listKind: ClusterList
    plural: clusters
    singular: cluster
    categories:
      - shardnet
    shortNames:
      - tnc
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - name: Cloud
          type: string
          jsonPath: .spec.cloud
        - name: Region
          type: string
          jsonPath: .spec.region
        - name: Ready
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].status
        - name: Status
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].reason
        - name: Validators
          type: integer
          jsonPath: .status.validators
        - name: Capacity
          type: integer
          jsonPath: .spec.capacity.validators
        - name: Seen
          type: date
          jsonPath: .status.lastSeenTime
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
        - name: Version
          type: string
          jsonPath: .status.version
          priority: 1
        - name: Message
          type: string
          jsonPath: .status.conditions[?(@.type=="Ready")].message
          priority: 1
      subresources:
        status: {}
      schema:
        openAPIV3Schema:
          type: object
          description: A member cluster in which the hub can place validators.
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
              description: Access to the cluster, its capacity and its price.
              default:
                cloud: other
              properties:
                kubeconfigSecret:
                  type: object
                  description: Secret with the kubeconfig of the cluster; omit it for the hub’s own cluster.
                  required:
                    - name
                  properties:
                    name:
                      type: string
                      description: Name of the Secret.
                      maxLength: 32
                      x-kubernetes-validations:
                        - rule: self.matches("^[a-z]([-a-z0-9]*[a-z0-9])?$")
                          message: a name of at most 32 small letters, digits and dashes that starts with a letter
                    key:
                      type: string
                      description: Key of the kubeconfig in the Secret.
                      default: kubeconfig
                      maxLength: 253
                      x-kubernetes-validations:
                        - rule: self.matches("^[-._a-zA-Z0-9]+$")
                          message: a key of a Secret
                cloud:
                  type: string
                  description: Cloud provider of the cluster.
                  default: other
                  enum:
                    - aws
                    - gcp
                    - azure
                    - other
                region:
                  type: string
                  description: Cloud region of the cluster.
                  maxLength: 63
                  x-kubernetes-validations:
                    - rule: self.matches("^[-a-z0-9]+$")
                      message: the name of a region
                capacity:
                  type: object
                  description: Limits on what is placed in the cluster.
                  required:
                    - validators
                  properties:
                    validators:
                      type: integer
                      description: Maximum number of validators, over all testnets.
                      minimum: 0
                      maximum: 100000
                      format: int32
                nodePorts:
                  type: integer
                  description: NodePorts that a testnet may take, two for each exposed validator; by default the 2,768 of Kubernetes’
                    default range.
                  minimum: 0
                  maximum: 65535
                  format: int32
                pricePerHour:
                  type: number
                  description: Hourly price of the cluster in US dollars.
                  minimum: 0
                  maximum: 1000000
            status:
              type: object
              description: Observed state, written only by the operator.
              properties:
                observedGeneration:
                  type: integer
                  description: The metadata.generation that this status describes.
                  minimum: 0
                  format: int64
                version:
                  type: string
                  description: Version of its API server.
                  maxLength: 64
                validators:
                  type: integer
                  description: Validators placed in the cluster.
                  minimum: 0
                  maximum: 1000000
                  format: int32
                lastSeenTime:
                  type: string
                  description: When its API server last answered.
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
