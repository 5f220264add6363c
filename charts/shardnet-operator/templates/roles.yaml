{{- include "shardnet.digitsAsText" . -}}
{{- $name := include "shardnet.name" . }}
{{- range splitList "," (include "shardnet.namespaces" .) }}
{{- include "shardnet.grant" (dict "root" $ "namespace" . "name" $name "rules" $.Values.role "account" $name) }}
---
{{- end }}
{{- include "shardnet.grant" (dict "root" . "namespace" .Release.Namespace "name" (print $name "-lease") "rules" "own" "account" $name) }}
{{- if .Values.exposeValidators }}
---
{{- include "shardnet.grant" (dict "root" . "namespace" "*" "name" (print $name "-exposure") "rules" "exposure" "account" $name) }}
{{- end }}
