# hub reconciles Testnets into Shards; member runs the Shards of its cluster; both does both.
role: both

# One replica leads; the others stand by.
replicas: 2

image:
  repository: localhost/shardnet
  # The chart's appVersion when empty.
  tag: ''
  # Overrides the tag: sha256:…
  digest: ''
  pullPolicy: IfNotPresent

# Image of validators whose Testnet names none; the operator's own when empty.
validatorImage: ''

imagePullSecrets: []

# Namespaces that the operator watches; none means the release's own. It gets a Role in each of them, and no ClusterRole.
# ['*'] is all of them, with the same permissions in the whole cluster: it may then read every Secret that it knows the name of.
namespaces: []

# Lets the operator read nodes, which needs a ClusterRole: for testnets over several clusters, and
# for machine types in results.
exposeValidators: false

# Lets LoadTests have spec.chain. Whoever may create one can then spend from a key in any Secret of
# its namespace, and send requests to any address that pods reach.
otherChains: false

# Lets LoadTests have the profile module. Whoever may create one and a ConfigMap can then run code in
# the pods of the load generator.
ownProfiles: false

# Lets Testnets have spec.program. Whoever may create one can then run any image and script in its
# namespace. A testnet needs it in the hub, and in each cluster that has its validators.
programs: false

# In a member: creates the service account "shardnet-hub" and a token for the hub of another cluster. `npx shardnet join` copies it to the hub.
hubAccess: false

# Duration of the leader's Lease; raise it where the API server may take seconds to answer.
leaseSeconds: 15

# Objects that are reconciled at once.
workers: 8

# debug, info, warn or error
logLevel: info

# Environment variables, in addition to the chart's or in their place: [{name: NODE_OPTIONS, value: --dns-result-order=ipv6first}]
extraEnv: []

resources:
  requests: { cpu: 100m, memory: 192Mi }
  limits: { cpu: '2', memory: 512Mi }

# Keeps one replica running while nodes are drained.
podDisruptionBudget: true

# Creates a Service for /metrics.
metricsService: true

serviceAccount:
  annotations: {}

podAnnotations: {}
podLabels: {}
nodeSelector: {}
tolerations: []
affinity: {}
priorityClassName: ''
