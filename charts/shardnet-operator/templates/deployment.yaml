{{- include "shardnet.digitsAsText" . -}}
{{- range $name, $_ := include "shardnet.labels" . | fromYaml }}
{{- if hasKey $.Values.podLabels $name }}{{ fail (printf "podLabels: the chart sets %s itself" $name) }}{{ end }}
{{- end -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "shardnet.name" . | quote }}
  namespace: {{ .Release.Namespace | quote }}
  labels: {{- include "shardnet.labels" . | nindent 4 }}
spec:
  replicas: {{ .Values.replicas }}
  # A new replica has synced its informers before an old one stops.
  strategy: { type: RollingUpdate, rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } }
  selector:
    matchLabels: {{- include "shardnet.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "shardnet.labels" . | nindent 8 }}
        {{- with .Values.podLabels }}{{ toYaml . | nindent 8 }}{{ end }}
      {{- with .Values.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: {{ include "shardnet.name" . | quote }}
      enableServiceLinks: false
      terminationGracePeriodSeconds: 20
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . | quote }}
      {{- end }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "shardnet.selector" . | nindent 14 }}
      containers:
        - name: operator
          image: {{ include "shardnet.image" . | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          # Young objects may take 24 MiB of the limit, not the 96 that V8 lets them grow to when pods come by the hundred.
          args: [--max-semi-space-size=8, operator/src/main.js]
          env:
            {{- $replaced := list }}
            {{- range .Values.extraEnv }}{{ $replaced = append $replaced .name }}{{ end }}
            {{- range include "shardnet.env" . | fromYamlArray }}
            {{- if not (has .name $replaced) }}
            - {{ toJson . }}
            {{- end }}
            {{- end }}
            {{- with .Values.extraEnv }}{{ toYaml . | nindent 12 }}{{ end }}
          ports:
            - { name: http, containerPort: 8081, protocol: TCP }
          livenessProbe:
            httpGet: { path: /livez, port: http }
            initialDelaySeconds: 10
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /readyz, port: http }
            periodSeconds: 2
            timeoutSeconds: 3
            failureThreshold: 8
          resources: {{- toYaml .Values.resources | nindent 12 }}
          terminationMessagePolicy: FallbackToLogsOnError
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: tmp, mountPath: /tmp }
      volumes:
        - name: tmp
          emptyDir: { sizeLimit: 512Mi }
      {{- with .Values.nodeSelector }}
      nodeSelector: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.affinity }}
      affinity: {{- toYaml . | nindent 8 }}
      {{- end }}
