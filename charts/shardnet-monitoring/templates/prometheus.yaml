{{- include "shardnet-monitoring.digitsAsText" . -}}
{{- if .Values.prometheus.enabled }}
{{- $name := include "shardnet-monitoring.name" (dict "root" . "part" "prometheus") }}
{{- /* Releases of one name may be in several namespaces of a cluster. */}}
{{- $role := printf "%s-%s" .Release.Namespace $name }}
{{- $isAgent := eq .Values.prometheus.mode "agent" }}
{{- $secrets := .Values.prometheus.extraSecrets }}
{{- range .Values.prometheus.members }}{{ $secrets = append $secrets .secret }}{{ end }}
{{- range .Values.prometheus.alertmanagers }}{{ with .secret }}{{ $secrets = append $secrets . }}{{ end }}{{ end }}
{{- if and $isAgent (empty .Values.prometheus.remoteWrite) }}
{{- fail "prometheus.mode is agent: prometheus.remoteWrite must say where to, an agent stores nothing" }}
{{- end }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name | quote }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "shardnet-monitoring.labels" . | nindent 4 }}
---
# Finding pods is all that it may do.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $role | quote }}
  labels:
    {{- include "shardnet-monitoring.labels" . | nindent 4 }}
rules:
  - apiGroups: ['']
    resources: [pods]
    verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $role | quote }}
  labels:
    {{- include "shardnet-monitoring.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $role | quote }}
subjects:
  - kind: ServiceAccount
    name: {{ $name | quote }}
    namespace: {{ .Release.Namespace | quote }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name | quote }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "shardnet-monitoring.labels" . | nindent 4 }}
spec:
  selector:
    app.kubernetes.io/instance: {{ .Release.Name | quote }}
    app.kubernetes.io/component: prometheus
  ports:
    - {name: http, port: 9090, targetPort: http}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name | quote }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "shardnet-monitoring.labels" . | nindent 4 }}
    app.kubernetes.io/component: prometheus
spec:
  serviceName: {{ $name | quote }}
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/instance: {{ .Release.Name | quote }}
      app.kubernetes.io/component: prometheus
  template:
    metadata:
      labels:
        {{- include "shardnet-monitoring.labels" . | nindent 8 }}
        app.kubernetes.io/component: prometheus
      annotations:
        checksum/config: {{ include (print $.Template.BasePath "/prometheus-config.yaml") . | sha256sum }}
    spec:
      serviceAccountName: {{ $name | quote }}
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.prometheus.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.prometheus.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 65534
        fsGroup: 65534
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: prometheus
          image: {{ include "shardnet-monitoring.image" .Values.prometheus.image | quote }}
          imagePullPolicy: {{ .Values.prometheus.image.pullPolicy }}
          args:
            - --config.file=/etc/prometheus/config/prometheus.yml
            {{- if not $isAgent }}
            - --storage.tsdb.path=/prometheus
            - --storage.tsdb.retention.time={{ eq .Values.prometheus.mode "member" | ternary "2h" .Values.prometheus.retention }}
            {{- with include "shardnet-monitoring.retentionBytes" .Values.prometheus.storage.size }}
            - --storage.tsdb.retention.size={{ . }}B
            {{- end }}
            {{- else }}
            - --agent
            - --storage.agent.path=/prometheus
            {{- end }}
          ports:
            - {name: http, containerPort: 9090}
          readinessProbe:
            httpGet: {path: /-/ready, port: http}
          livenessProbe:
            httpGet: {path: /-/healthy, port: http}
            initialDelaySeconds: 30
          resources:
            {{- include "shardnet-monitoring.resources" . | nindent 12 }}
          securityContext:
            {{- include "shardnet-monitoring.containerSecurity" . | nindent 12 }}
          volumeMounts:
            - {name: config, mountPath: /etc/prometheus/config}
            - {name: data, mountPath: /prometheus}
            {{- range uniq $secrets }}
            - {name: {{ print "secret-" . | quote }}, mountPath: {{ print "/etc/prometheus/secrets/" . | quote }}, readOnly: true}
            {{- end }}
      volumes:
        - name: config
          configMap: {name: {{ $name | quote }}}
        {{- range uniq $secrets }}
        - name: {{ print "secret-" . | quote }}
          secret: {secretName: {{ . | quote }}}
        {{- end }}
        {{- if not .Values.prometheus.storage.size }}
        - name: data
          emptyDir: {}
        {{- end }}
  {{- if .Values.prometheus.storage.size }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.prometheus.storage.className }}
        storageClassName: {{ . | quote }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.prometheus.storage.size | quote }}}
  {{- end }}
{{- end }}
