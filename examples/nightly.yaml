# Loads the testnet of testnet.yaml every night: kubectl apply -f examples/nightly.yaml
# To run it now: kubectl create job first --from=cronjob/nightly
apiVersion: v1
kind: ConfigMap
metadata: { name: nightly }
data:
  load.yaml: |
    apiVersion: shardnet.dev/v1alpha1
    kind: LoadTest
    metadata: { name: nightly }
    spec:
      testnet: demo
      arrivals: { schedule: [{ rate: 20, for: 5m }] }
      # Remove all runs but the last ones:
      # keepResults: 90
---
apiVersion: v1
kind: ServiceAccount
metadata: { name: nightly }
---
# In this namespace it may run loads and read their results, but change no Testnet.
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: nightly }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: shardnet-load }
subjects: [{ kind: ServiceAccount, name: nightly }]
---
apiVersion: batch/v1
kind: CronJob
metadata: { name: nightly }
spec:
  schedule: 0 2 * * *
  timeZone: Etc/UTC
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      # A Job fails if its load does not pass, or is worse than the earlier ones.
      backoffLimit: 0
      # A load that still waits for its testnet then is deleted, and the next night has a new one.
      activeDeadlineSeconds: 7200
      template:
        spec:
          serviceAccountName: nightly
          restartPolicy: Never
          securityContext: { runAsNonRoot: true, seccompProfile: { type: RuntimeDefault } }
          containers:
            - name: load
              image: localhost/shardnet:VERSION # that of the operator
              args: [operator/src/load-main.js, /nightly/load.yaml]
              volumeMounts: [{ name: nightly, mountPath: /nightly }]
              resources:
                requests: { cpu: 50m, memory: 128Mi }
                limits: { cpu: 500m, memory: 512Mi }
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: { drop: [ALL] }
          volumes: [{ name: nightly, configMap: { name: nightly } }]
