# hub plans Testnets and asks member clusters for shards; member makes the shards of its cluster true; both does either.
role: both

# One of them writes, the others know everything and wait.
replicas: 2

image:
  repository: localhost/shardnet
  # The chart's own version when empty.
  tag: ''
  # Wins over the tag: sha256:…
  digest: ''
  pullPolicy: IfNotPresent

# Image of validators whose Testnet names none; the operator's own when empty.
validatorImage: ''

imagePullSecrets: []

# Namespaces that the operator watches; none means the release's own. It gets a Role in each of them, and no ClusterRole.
# ['*'] is all of them, with the same rights in the whole cluster: it may then read every Secret that it knows the name of.
namespaces: []

# For testnets over several clusters: may read the addresses of machines, which needs a ClusterRole.
gateways: false

# In a member: an account "shardnet-hub" and its token, by which the hub of another cluster asks for shards. `npx shardnet join` copies it to the hub.
hubAccess: false

# Range of NodePorts of the member clusters (--service-node-port-range of their API servers).
nodePorts: 30000-32767

# How long the lease of the one that writes lasts; longer where the API server may take seconds to answer.
leaseSeconds: 15

# Objects that are reconciled at once.
workers: 8

# debug, info, warn or error
logLevel: info

# More variables of its pods: [{name: NODE_OPTIONS, value: --dns-result-order=ipv6first}]
extraEnv: []

resources:
  requests: { cpu: 100m, memory: 192Mi }
  limits: { memory: 512Mi }

# Keep one operator through drains of machines.
podDisruptionBudget: true

# A Service in front of /metrics.
metricsService: true

serviceAccount:
  annotations: {}

podAnnotations: {}
podLabels: {}
nodeSelector: {}
tolerations: []
affinity: {}
priorityClassName: ''
