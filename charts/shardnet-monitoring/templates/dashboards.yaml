{{- include "shardnet-monitoring.digitsAsText" . -}}
{{- if .Values.dashboards.enabled }}
{{- $root := . }}
{{- range $path, $bytes := .Files.Glob "generated/dashboards/*.json" }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ base $path | trimSuffix ".json" }}
  namespace: {{ $root.Release.Namespace | quote }}
  labels:
    {{- include "shardnet-monitoring.labels" $root | nindent 4 }}
    {{- with $root.Values.dashboards.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  annotations:
    grafana_folder: {{ $root.Values.dashboards.folder | quote }}
data:
  {{ base $path }}: |
    {{- $root.Files.Get $path | nindent 4 }}
{{- end }}
{{- end }}
