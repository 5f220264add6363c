{{- include "shardnet-monitoring.digitsAsText" . -}}
{{- if .Values.prometheus.enabled }}
{{- $root := . }}
{{- $isServer := eq .Values.prometheus.mode "server" }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "shardnet-monitoring.name" (dict "root" . "part" "prometheus") | quote }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "shardnet-monitoring.labels" . | nindent 4 }}
data:
  prometheus.yml: |
    global:
      scrape_interval: {{ .Values.scrape.interval }}
      scrape_timeout: {{ .Values.scrape.timeout }}
      {{- if $isServer }}
      evaluation_interval: {{ .Values.scrape.interval }}
      {{- end }}
      external_labels:
        {{- with include "shardnet-monitoring.cluster" . }}
        cluster: {{ . | quote }}
        {{- end }}
        {{- with .Values.prometheus.externalLabels }}
        {{- if hasKey . "cluster" }}{{ fail "prometheus.externalLabels.cluster: set the value cluster instead" }}{{ end }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    {{- if $isServer }}
    rule_files: [/etc/prometheus/config/*.rules.yaml]
    {{- end }}
    {{- with .Values.prometheus.alertmanagers }}
    {{- if not $isServer }}{{ fail "prometheus.alertmanagers: only the mode server has rules, and so alerts; name them where the metrics go" }}{{ end }}
    alerting:
      alertmanagers:
        {{- range . }}
        {{- if ne (empty .username) (empty .secret) }}{{ fail "prometheus.alertmanagers: username and secret go together" }}{{ end }}
        {{- $url := urlParse .url }}
        - scheme: {{ $url.scheme }}
          path_prefix: {{ $url.path | default "/" | quote }}
          static_configs: [{targets: [{{ $url.host | quote }}]}]
          {{- if .secret }}
          basic_auth: {username: {{ .username | quote }}, password_file: {{ printf "/etc/prometheus/secrets/%s/password" .secret | quote }}}
          {{- end }}
        {{- end }}
    {{- end }}
    {{- with .Values.prometheus.remoteWrite }}
    remote_write:
      {{- toYaml . | nindent 6 }}
    {{- end }}
    scrape_configs:
      {{- include "shardnet-monitoring.jobs" (dict "root" $root "member" dict) | trim | nindent 6 }}
      {{- range .Values.prometheus.members }}
      {{- include "shardnet-monitoring.jobs" (dict "root" $root "member" .) | trim | nindent 6 }}
      {{- end }}
  {{- if $isServer }}
  recording.rules.yaml: |
    {{- .Files.Get "generated/recording-rules.yaml" | nindent 4 }}
  alerts.rules.yaml: |
    {{- include "shardnet-monitoring.alerts" . | nindent 4 }}
  given.rules.yaml: |
    {{- include "shardnet-monitoring.given" . | nindent 4 }}
  {{- end }}
{{- end }}
