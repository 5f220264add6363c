{{- include "shardnet-monitoring.digitsAsText" . -}}
{{- $root := . }}
{{- if eq (include "shardnet-monitoring.uses" (dict "root" . "enabled" .Values.podMonitor.enabled "kind" "PodMonitor")) "true" }}
{{- $scrape := .Files.Get "generated/scrape.yaml" | fromYaml }}
{{- range $scrape.jobs }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ .name }}
  namespace: {{ $root.Release.Namespace | quote }}
  labels:
    {{- include "shardnet-monitoring.labels" $root | nindent 4 }}
    {{- with $root.Values.podMonitor.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  namespaceSelector:
    any: true
  selector:
    matchLabels:
      {{- toYaml .match | nindent 6 }}
  {{- if .hasSampleLimit }}
  sampleLimit: {{ int $root.Values.scrape.sampleLimit }}
  {{- end }}
  labelLimit: {{ int $root.Values.scrape.labelLimit }}
  podMetricsEndpoints:
    - port: {{ .port }}
      path: {{ .path }}
      interval: {{ $root.Values.scrape.interval }}
      scrapeTimeout: {{ $root.Values.scrape.timeout }}
      honorLabels: true
      relabelings:
        - {targetLabel: job, replacement: {{ .name }}}
        {{- range $label, $source := $scrape.labels }}
        - {sourceLabels: [{{ $source }}], targetLabel: {{ $label }}}
        {{- end }}
        {{- if $root.Values.cluster }}
        - {targetLabel: cluster, replacement: {{ $root.Values.cluster | quote }}}
        {{- end }}
{{- end }}
{{- end }}
