{{- include "shardnet-monitoring.digitsAsText" . -}}
{{- if eq (include "shardnet-monitoring.uses" (dict "root" . "enabled" .Values.rules.enabled "kind" "PrometheusRule")) "true" }}
{{- $root := . }}
{{- $files := dict "recording" (.Files.Get "generated/recording-rules.yaml") "alerts" (include "shardnet-monitoring.alerts" .) "given" (include "shardnet-monitoring.given" .) }}
{{- range $name, $text := $files }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: shardnet-{{ $name }}
  namespace: {{ $root.Release.Namespace | quote }}
  labels:
    {{- include "shardnet-monitoring.labels" $root | nindent 4 }}
    {{- with $root.Values.rules.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  {{- $text | nindent 2 }}
{{- end }}
{{- end }}
