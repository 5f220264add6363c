{{- define "shardnet.name" -}}
{{- if contains .Chart.Name .Release.Name }}{{ .Release.Name | trunc 50 | trimSuffix "-" }}{{ else }}{{ printf "%s-%s" .Release.Name .Chart.Name | trunc 50 | trimSuffix "-" }}{{ end }}
{{- end }}

{{- define "shardnet.selector" -}}
app.kubernetes.io/name: shardnet-operator
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "shardnet.labels" -}}
{{ include "shardnet.selector" . }}
app.kubernetes.io/component: operator
app.kubernetes.io/part-of: shardnet
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ printf "%s-%s" .Chart.Name .Chart.Version }}
{{- end }}

{{- define "shardnet.image" -}}
{{- with .Values.image }}
{{- if .digest }}{{ .repository }}@{{ .digest }}{{ else }}{{ .repository }}:{{ .tag | default $.Chart.AppVersion }}{{ end }}
{{- end }}
{{- end }}

{{- /* With "*" among them, all of them. */}}
{{- define "shardnet.namespaces" -}}
{{- if has "*" .Values.namespaces }}*{{ else }}{{ .Values.namespaces | default (list .Release.Namespace) | uniq | join "," }}{{ end }}
{{- end }}

{{- /* The operator's variables. Server-side apply takes a fieldRef as a whole, so it has its default written out. */}}
{{- define "shardnet.env" -}}
- { name: SHARDNET_ROLE, value: {{ .Values.role | quote }} }
- { name: SHARDNET_NAMESPACES, value: {{ include "shardnet.namespaces" . | trimPrefix "*" | quote }} }
- { name: SHARDNET_NAMESPACE, value: {{ .Release.Namespace | quote }} }
- { name: SHARDNET_LEASE, value: {{ include "shardnet.name" . | quote }} }
- name: SHARDNET_IDENTITY
  valueFrom: { fieldRef: { apiVersion: v1, fieldPath: metadata.name } }
- name: SHARDNET_POD
  valueFrom: { fieldRef: { apiVersion: v1, fieldPath: metadata.name } }
- { name: SHARDNET_IMAGE, value: {{ .Values.validatorImage | quote }} }
- { name: SHARDNET_LEASE_SECONDS, value: {{ .Values.leaseSeconds | quote }} }
- { name: SHARDNET_WORKERS, value: {{ .Values.workers | quote }} }
- { name: SHARDNET_HTTP_PORT, value: "8081" }
- { name: SHARDNET_OWN_PROGRAMS, value: {{ .Values.programs | quote }} }
- { name: SHARDNET_OTHER_CHAINS, value: {{ .Values.otherChains | quote }} }
- { name: SHARDNET_OWN_PROFILES, value: {{ .Values.ownProfiles | quote }} }
- { name: SHARDNET_CACHE_FOLDER, value: /tmp/shardnet-operator }
- { name: SHARDNET_LOG_LEVEL, value: {{ .Values.logLevel | quote }} }
{{- end }}

{{- /* The rules of a file for an account of the release: in one namespace, or with "*" in the whole cluster. */}}
{{- define "shardnet.grant" -}}
{{- $isAll := eq .namespace "*" }}
{{- $kind := ternary "ClusterRole" "Role" $isAll }}
{{- $name := ternary (printf "%s-%s" .root.Release.Namespace .name) .name $isAll }}
{{- range $each := list $kind (print $kind "Binding") }}
{{- if ne $each $kind }}
---
{{- end }}
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $each }}
metadata:
  name: {{ $name | quote }}
  {{- if not $isAll }}
  namespace: {{ $.namespace | quote }}
  {{- end }}
  labels: {{- include "shardnet.labels" $.root | nindent 4 }}
{{- if eq $each $kind }}
rules:
  {{- $.root.Files.Get (printf "files/%s-rules.yaml" $.rules) | nindent 2 }}
{{- end }}
{{- end }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: {{ $kind }}, name: {{ $name | quote }} }
subjects:
  - { kind: ServiceAccount, name: {{ .account | quote }}, namespace: {{ .root.Release.Namespace | quote }} }
{{- end }}

{{- /* Helm reads `--set name=4711` as a number. Each template begins by turning such values into text, in place. */}}
{{- define "shardnet.digitsAsText" -}}
{{- include "shardnet.convert" (dict "value" .Values "path" "") }}
{{- end }}

{{- /* Replaces the whole numbers in .value by text, except at the paths that take numbers. */}}
{{- define "shardnet.convert" -}}
{{- if regexMatch `^\.(global|replicas|leaseSeconds|workers|resources|tolerations\.tolerationSeconds|affinity\..*Execution\.weight)$` .path }}
{{- else if kindIs "map" .value }}
  {{- range $key, $value := .value }}
    {{- $field := dict "value" $value "path" (print $.path "." $key) }}
    {{- include "shardnet.convert" $field }}
    {{- $_ := set $.value $key $field.value }}
  {{- end }}
{{- else if kindIs "slice" .value }}
  {{- $items := list }}
  {{- range .value }}
    {{- $item := dict "value" . "path" $.path }}
    {{- include "shardnet.convert" $item }}
    {{- $items = append $items $item.value }}
  {{- end }}
  {{- $_ := set . "value" $items }}
{{- else if regexMatch `^-?[0-9]+$` (toJson .value) }}
  {{- $_ := set . "value" (toJson .value) }}
{{- end }}
{{- end }}
