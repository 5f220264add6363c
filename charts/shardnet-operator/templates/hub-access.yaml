{{- include "shardnet.digitsAsText" . -}}
{{- if .Values.hubAccess }}
{{- if eq .Values.role "hub" }}
{{- fail "hubAccess is for a member: a hub reaches its own cluster by itself" }}
{{- end }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: shardnet-hub
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "shardnet.labels" . | nindent 4 }}
automountServiceAccountToken: false
---
# Kubernetes fills it in. It is valid until it is deleted: a hub cannot ask for another one in time of need.
apiVersion: v1
kind: Secret
metadata:
  name: shardnet-hub
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "shardnet.labels" . | nindent 4 }}
  annotations: { kubernetes.io/service-account.name: shardnet-hub }
type: kubernetes.io/service-account-token
{{- range splitList "," (include "shardnet.namespaces" .) }}
---
{{- include "shardnet.grant" (dict "root" $ "namespace" . "name" "shardnet-hub" "rules" "hub-remote" "account" "shardnet-hub") }}
{{- end }}
{{- if .Values.exposeValidators }}
---
{{- include "shardnet.grant" (dict "root" . "namespace" "*" "name" "shardnet-hub-nodes" "rules" "exposure" "account" "shardnet-hub") }}
{{- end }}
{{- end }}
