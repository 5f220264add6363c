{{- include "shardnet-monitoring.digitsAsText" . -}}
{{- if .Values.grafana.enabled }}
{{- $name := include "shardnet-monitoring.name" (dict "root" . "part" "grafana") }}
{{- $prometheus := include "shardnet-monitoring.name" (dict "root" . "part" "prometheus") }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name | quote }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "shardnet-monitoring.labels" . | nindent 4 }}
data:
  datasources.yaml: |
    apiVersion: 1
    datasources:
      - name: Prometheus
        uid: prometheus
        type: prometheus
        access: proxy
        isDefault: true
        url: http://{{ $prometheus }}:9090
        jsonData:
          timeInterval: {{ .Values.scrape.interval }}
  providers.yaml: |
    apiVersion: 1
    providers:
      - name: shardnet
        folder: {{ .Values.dashboards.folder | quote }}
        type: file
        allowUiUpdates: false
        options: {path: /var/lib/grafana/dashboards}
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
    app.kubernetes.io/component: grafana
  ports:
    - {name: http, port: 3000, targetPort: http}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name | quote }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "shardnet-monitoring.labels" . | nindent 4 }}
    app.kubernetes.io/component: grafana
spec:
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/instance: {{ .Release.Name | quote }}
      app.kubernetes.io/component: grafana
  template:
    metadata:
      labels:
        {{- include "shardnet-monitoring.labels" . | nindent 8 }}
        app.kubernetes.io/component: grafana
      annotations:
        # Files that are mounted one by one do not follow their ConfigMaps.
        checksum/config: {{ print (include (print $.Template.BasePath "/dashboards.yaml") .) .Values.scrape.interval | sha256sum }}
    spec:
      automountServiceAccountToken: false
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 472
        fsGroup: 472
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: grafana
          image: {{ include "shardnet-monitoring.image" .Values.grafana.image | quote }}
          imagePullPolicy: {{ .Values.grafana.image.pullPolicy }}
          env:
            - {name: GF_ANALYTICS_REPORTING_ENABLED, value: 'false'}
            - {name: GF_ANALYTICS_CHECK_FOR_UPDATES, value: 'false'}
            # The Prometheus data source is a plugin in the image. An update would unload it, and then fail on the read-only file system.
            - {name: GF_PLUGINS_PREINSTALL_AUTO_UPDATE, value: 'false'}
            - {name: GF_PATHS_PROVISIONING, value: /etc/grafana/provisioning}
            {{- if .Values.grafana.adminSecret }}
            - name: GF_SECURITY_ADMIN_USER
              valueFrom: {secretKeyRef: {name: {{ .Values.grafana.adminSecret | quote }}, key: admin-user}}
            - name: GF_SECURITY_ADMIN_PASSWORD
              valueFrom: {secretKeyRef: {name: {{ .Values.grafana.adminSecret | quote }}, key: admin-password}}
            {{- else }}
            - {name: GF_AUTH_ANONYMOUS_ENABLED, value: 'true'}
            - {name: GF_AUTH_ANONYMOUS_ORG_ROLE, value: Viewer}
            - {name: GF_AUTH_DISABLE_LOGIN_FORM, value: 'true'}
            - {name: GF_SECURITY_DISABLE_INITIAL_ADMIN_CREATION, value: 'true'}
            {{- end }}
          ports:
            - {name: http, containerPort: 3000}
          readinessProbe:
            httpGet: {path: /api/health, port: http}
          resources:
            {{- toYaml .Values.grafana.resources | nindent 12 }}
          securityContext:
            {{- include "shardnet-monitoring.containerSecurity" . | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/grafana}
            - {name: tmp, mountPath: /tmp}
            - {name: config, mountPath: /etc/grafana/provisioning/datasources/datasources.yaml, subPath: datasources.yaml}
            - {name: config, mountPath: /etc/grafana/provisioning/dashboards/providers.yaml, subPath: providers.yaml}
            {{- range $path, $bytes := .Files.Glob "generated/dashboards/*.json" }}
            - {name: {{ base $path | trimSuffix ".json" }}, mountPath: /var/lib/grafana/dashboards/{{ base $path }}, subPath: {{ base $path }}}
            {{- end }}
      volumes:
        - name: data
          emptyDir: {}
        - name: tmp
          emptyDir: {}
        - name: config
          configMap: {name: {{ $name | quote }}}
        {{- range $path, $bytes := .Files.Glob "generated/dashboards/*.json" }}
        - name: {{ base $path | trimSuffix ".json" }}
          configMap: {name: {{ base $path | trimSuffix ".json" }}}
        {{- end }}
{{- end }}
