{{- include "shardnet.digitsAsText" . -}}
{{- if and .Values.podDisruptionBudget (gt (int .Values.replicas) 1) }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "shardnet.name" . | quote }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "shardnet.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "shardnet.selector" . | nindent 6 }}
{{- end }}
