{{/* Names and labels that every object has. */}}
{{- define "shardnet-monitoring.labels" -}}
app.kubernetes.io/name: shardnet-monitoring
app.kubernetes.io/instance: {{ .Release.Name | quote }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
app.kubernetes.io/part-of: shardnet
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version }}
{{- end }}

{{- define "shardnet-monitoring.name" -}}
{{- printf "%s-%s" .root.Release.Name .part | trunc 63 | trimSuffix "-" }}
{{- end }}

{{/* image of a part: by digest where there is one */}}
{{- define "shardnet-monitoring.image" -}}
{{- if .digest }}{{ .repository }}@{{ .digest }}{{ else }}{{ .repository }}:{{ .tag }}{{ end }}
{{- end }}

{{/* "true" when a kind of the Prometheus operator is to be used */}}
{{- define "shardnet-monitoring.uses" -}}
{{- if or (eq .enabled "on") (and (eq .enabled "auto") (.root.Capabilities.APIVersions.Has (printf "monitoring.coreos.com/v1/%s" .kind))) }}true{{ end }}
{{- end }}

{{/* What the restricted Pod Security Standard asks of a container. */}}
{{- define "shardnet-monitoring.containerSecurity" -}}
allowPrivilegeEscalation: false
readOnlyRootFilesystem: true
runAsNonRoot: true
capabilities:
  drop: [ALL]
seccompProfile:
  type: RuntimeDefault
{{- end }}

{{/* 80 % of a claim's size, in bytes: a full disk would stop all recording, and compaction needs room. */}}
{{- define "shardnet-monitoring.retentionBytes" -}}
{{- $units := dict "" 1 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 }}
{{- $unit := regexFind "[A-Za-z]*$" . }}
{{- with mulf 0.8 (trimSuffix $unit . | float64) (get $units $unit | default 0) | int64 }}{{ . }}{{ end }}
{{- end }}

{{/* The resources of Prometheus, with the memory of dashboards/src/chart/size.ts unless they name one. */}}
{{- define "shardnet-monitoring.resources" -}}
{{- $size := .Files.Get "generated/size.yaml" | fromYaml }}
{{- $testnet := .Values.testnet }}
{{- $each := addf $size.shardMib (mulf $size.validatorMib $testnet.validatorsPerShard) }}
{{- $needed := addf $size.baseMib (mulf $each $testnet.shards) | ceil }}
{{- $resources := deepCopy (.Values.prometheus.resources | default dict) }}
{{- $given := dig "requests" "memory" (dig "limits" "memory" "" $resources) $resources }}
{{- $request := dict "memory" (printf "%dMi" (int (ternary $size.requestMibMin (max $needed $size.requestMibMin) (ne (toString $given) "")))) }}
{{- $limit := dict "memory" (printf "%dMi" (max (mulf $needed $size.limitFactor) $size.limitMibMin)) }}
{{- merge $resources (dict "requests" $request "limits" $limit) | toYaml }}
{{- end }}

{{/* Alerts with the address of the runbooks before their path. */}}
{{- define "shardnet-monitoring.alerts" -}}
{{- $alerts := .Files.Get "generated/alerts.yaml" }}
{{- with .Values.runbookBase }}
{{- $alerts = regexReplaceAll "runbook_url: (docs/.*)" $alerts (print "runbook_url: " (print (trimSuffix "/" . | replace "$" "$$") "/${1}" | quote)) }}
{{- end }}
{{- $alerts }}
{{- end }}

{{/* Series that nobody measures: the budget, as the deployment sets it. */}}
{{- define "shardnet-monitoring.given" -}}
groups:
  - name: shardnet-given
    rules:
      {{- with .Values.budget }}
      - record: cluster:shardnet_budget:total
        expr: vector({{ toJson . }})
      {{- end }}
      - record: shardnet_monitoring_rules_loaded
        expr: vector(1)
{{- end }}

{{/* The name of this cluster in labels. It needs none if it is the only one. */}}
{{- define "shardnet-monitoring.cluster" -}}
{{ .Values.cluster | default (ternary "" "hub" (empty .Values.prometheus.members)) }}
{{- end }}

{{/* What is scraped in this cluster, or in a member (an entry of prometheus.members) through its API server. */}}
{{- define "shardnet-monitoring.jobs" }}
{{- $values := .root.Values }}
{{- $member := .member }}
{{- $cluster := include "shardnet-monitoring.cluster" .root }}
{{- $scrape := .root.Files.Get "generated/scrape.yaml" | fromYaml }}
{{- /* The jobs of validators' pods come from a member's own Prometheus, in one request. */}}
{{- $collected := ternary list (list "shardnet-validator" "shardnet-program") (empty $member.prometheus) }}
{{- with $member.prometheus }}
- job_name: {{ printf "shardnet-member in %s" $member.cluster | quote }}
  honor_labels: true
  track_timestamps_staleness: true
  scheme: https
  {{- include "shardnet-monitoring.access" $member | trim | nindent 2 }}
  metrics_path: {{ printf "/api/v1/namespaces/%s/pods/%s:9090/proxy/federate" (first $member.namespaces) . | quote }}
  params: {'match[]': [{{ printf `{job=~"%s"}` (join "|" $collected) | quote }}]}
  static_configs:
    - targets: [{{ trimPrefix "https://" $member.server | quote }}]
      labels: {job: shardnet-member, cluster: {{ $member.cluster | quote }}}
{{- end }}
{{- range $job := $scrape.jobs }}
{{- if has .name $collected }}{{ continue }}{{ end }}
- job_name: {{ ternary .name (printf "%s in %s" .name ($member.cluster | default "")) (empty $member) | quote }}
  honor_labels: true
  metrics_path: {{ .path }}
  {{- if .hasSampleLimit }}
  sample_limit: {{ int $values.scrape.sampleLimit }}
  {{- end }}
  label_limit: {{ int $values.scrape.labelLimit }}
  {{- with $member }}
  scheme: https
  {{- include "shardnet-monitoring.access" . | trim | nindent 2 }}
  {{- end }}
  kubernetes_sd_configs:
    - role: pod
      {{- with $member }}
      api_server: {{ .server | quote }}
      {{- include "shardnet-monitoring.access" . | trim | nindent 6 }}
      namespaces: {names: {{ toJson .namespaces }}}
      {{- end }}
      selectors:
        - role: pod
          label: {{ $pairs := list }}{{ range $key, $value := .match }}{{ $pairs = append $pairs (printf "%s=%s" $key $value) }}{{ end }}{{ join "," $pairs | quote }}
  relabel_configs:
    # Load generators stay for a while when their load is over.
    - {source_labels: [__meta_kubernetes_pod_phase], regex: 'Failed|Succeeded', action: drop}
    - {source_labels: [__meta_kubernetes_pod_container_port_name], regex: {{ .port }}, action: keep}
    {{- range $label, $source := $scrape.labels }}
    - {source_labels: [{{ $source }}], target_label: {{ $label }}}
    {{- end }}
    {{- with $member.cluster | default $cluster }}
    - {target_label: cluster, replacement: {{ . | quote }}}
    {{- end }}
    {{- with $member }}
    - {target_label: job, replacement: {{ $job.name | quote }}}
    - {target_label: __address__, replacement: {{ trimPrefix "https://" .server | quote }}}
    - source_labels: [__meta_kubernetes_namespace, __meta_kubernetes_pod_name, __meta_kubernetes_pod_container_port_number]
      separator: /
      regex: ([^/]+)/([^/]+)/([^/]+)
      target_label: __metrics_path__
      replacement: {{ printf "/api/v1/namespaces/$1/pods/$2:$3/proxy%s" $job.path | quote }}
    {{- end }}
{{- end }}
{{- end }}

{{/* How a member's API server is spoken to. */}}
{{- define "shardnet-monitoring.access" }}
authorization: {credentials_file: {{ printf "/etc/prometheus/secrets/%s/token" .secret | quote }}}
tls_config: {ca_file: {{ printf "/etc/prometheus/secrets/%s/ca.crt" .secret | quote }}}
{{- end }}

{{- /* Helm reads `--set name=4711` as a number. Each template begins by turning such values into text, in place. */}}
{{- define "shardnet-monitoring.digitsAsText" -}}
{{- include "shardnet-monitoring.convert" (dict "value" .Values "path" "") }}
{{- end }}

{{- /* Replaces the whole numbers in .value by text, except at the paths that take numbers. */}}
{{- define "shardnet-monitoring.convert" -}}
{{- if regexMatch `^\.(global|scrape|testnet|budget|prometheus\.(remoteWrite|tolerations\.tolerationSeconds))$` .path }}
{{- else if kindIs "map" .value }}
  {{- range $key, $value := .value }}
    {{- $field := dict "value" $value "path" (print $.path "." $key) }}
    {{- include "shardnet-monitoring.convert" $field }}
    {{- $_ := set $.value $key $field.value }}
  {{- end }}
{{- else if kindIs "slice" .value }}
  {{- $items := list }}
  {{- range .value }}
    {{- $item := dict "value" . "path" $.path }}
    {{- include "shardnet-monitoring.convert" $item }}
    {{- $items = append $items $item.value }}
  {{- end }}
  {{- $_ := set . "value" $items }}
{{- else if regexMatch `^-?[0-9]+$` (toJson .value) }}
  {{- $_ := set . "value" (toJson .value) }}
{{- end }}
{{- end }}
