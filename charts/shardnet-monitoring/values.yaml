# Name of this cluster: a label of every series, so that many clusters can write to one store.
# Empty: no label, or "hub" if prometheus.members lists others.
cluster: ''

# Address that /docs/how-to/runbooks.md is appended to in alerts, such as https://git.example/shardnet/blob/main.
runbookBase: ''

# Secrets by which Prometheus and Grafana are pulled from a private mirror: [{name: mirror}].
imagePullSecrets: []

# The largest testnet that is monitored here. Prometheus gets the memory for it, and for a resharding to twice its shards.
testnet:
  shards: 2
  validatorsPerShard: 4

scrape:
  # At most 30s: the rules use a window of two minutes and need four scrapes in it.
  interval: 15s
  timeout: 10s
  # A validator exports about 330 samples, or 27 to 53 in a large testnet. The operator has no limit: its series grow with the shards.
  sampleLimit: 2000
  labelLimit: 30

# With the Prometheus operator (kube-prometheus-stack): how to scrape. auto: when the cluster knows the kind.
podMonitor:
  enabled: auto
  labels: {}

# With the Prometheus operator: recorded series and alerts.
rules:
  enabled: auto
  labels: {}

# ConfigMaps that Grafana's sidecar picks up.
dashboards:
  enabled: true
  labels:
    grafana_dashboard: '1'
  folder: shardnet

# What the Clusters may cost in all, in US dollars, by their spec.pricePerHour. 0: no budget, and no alert.
budget: 0

# A small Prometheus of our own, for clusters that have none.
prometheus:
  enabled: false
  # server: stores, and runs the rules. agent: scrapes and forwards to remoteWrite, for many clusters with one store.
  # member: scrapes and keeps two hours, for the Prometheus that lists this cluster in members.
  mode: server
  image:
    repository: docker.io/prom/prometheus
    tag: v3.16.0
    digest: ''
    pullPolicy: IfNotPresent
  retention: 7d
  storage:
    # A claim, which stays after helm uninstall. Old data goes when 80 % are used. Empty: an emptyDir, lost with the pod.
    size: 10Gi
    className: ''
  # Memory that is not named here follows the value testnet, from a request of 512Mi and a limit of 2Gi.
  resources:
    requests: { cpu: 200m }
    limits: { cpu: '2' }
  # Where alerts go. Without an entry they reach nobody.
  # {url: 'http://alertmanager.monitoring:9093'}, or with basic authentication:
  # {url: 'https://alerts.example/alertmanager', username: lab, secret: alerts}, where the Secret has the key password.
  alertmanagers: []
  # Entries of remote_write as Prometheus reads them.
  remoteWrite: []
  externalLabels: {}
  # Names of Secrets with credentials, mounted at /etc/prometheus/secrets/NAME.
  extraSecrets: []
  # Other clusters to scrape as well, through their API servers:
  # {cluster: west, server: 'https://203.0.113.7:6443', secret: west, namespaces: [shardnet]}
  # The Secret has the keys token and ca.crt, of an account that may get, list and watch pods and get pods/proxy there.
  # For a large cluster, add prometheus: the pod of its own Prometheus (mode member) in the first of the namespaces.
  members: []
  nodeSelector: {}
  tolerations: []

# A small Grafana of our own, with the dashboards and the Prometheus above.
grafana:
  enabled: false
  image:
    repository: docker.io/grafana/grafana
    tag: 13.2.3
    digest: ''
    pullPolicy: IfNotPresent
  resources:
    requests: { cpu: 100m, memory: 384Mi }
    limits: { cpu: '1', memory: 1Gi }
  # Secret with the keys admin-user and admin-password, for a login that may use Explore. Empty: anonymous access, read-only.
  adminSecret: ''
