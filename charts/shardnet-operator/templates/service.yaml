{{- include "shardnet.digitsAsText" . -}}
{{- if .Values.metricsService }}
apiVersion: v1
kind: Service
metadata:
  name: {{ include "shardnet.name" . }}-metrics
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "shardnet.labels" . | nindent 4 }}
spec:
  # Each operator has metrics of its own.
  clusterIP: None
  selector: {{- include "shardnet.selector" . | nindent 4 }}
  ports:
    - { name: http, port: 8081, targetPort: http, protocol: TCP }
{{- end }}
