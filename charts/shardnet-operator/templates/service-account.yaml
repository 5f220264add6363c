{{- include "shardnet.digitsAsText" . -}}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "shardnet.name" . | quote }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "shardnet.labels" . | nindent 4 }}
  {{- with .Values.serviceAccount.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
