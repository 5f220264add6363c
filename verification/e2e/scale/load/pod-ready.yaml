# Makes pods ready like kwok's stage of this name, at the addresses of network.ts. The pods of load
# generators and of the RPC node are left to kubelet.ts. SIZE is replaced by that of a committee.
apiVersion: kwok.x-k8s.io/v1alpha1
kind: Stage
metadata:
  name: pod-ready
spec:
  resourceRef: { apiGroup: v1, kind: Pod }
  selector:
    matchExpressions:
      - { key: .metadata.deletionTimestamp, operator: DoesNotExist }
      - { key: .status.phase, operator: In, values: [Pending] }
      - key: '.metadata.labels["app.kubernetes.io/component"]'
        operator: NotIn
        values: [load, rpc]
  next:
    statusTemplate: |
      {{ $now := Now | Quote }}
      phase: Running
      startTime: {{ $now }}
      conditions:
      - { type: Ready, status: "True", lastTransitionTime: {{ $now }} }
      - { type: ContainersReady, status: "True", lastTransitionTime: {{ $now }} }
      containerStatuses:
      {{ range .spec.containers }}
      - name: {{ .name | Quote }}
        image: {{ .image | Quote }}
        ready: true
        restartCount: 0
        state: { running: { startedAt: {{ $now }} } }
      {{ end }}
      {{ $labels := .metadata.labels }}
      {{ with index $labels "shardnet.dev/shard" }}
      {{ $number := add (mul . SIZE) (index $labels "apps.kubernetes.io/pod-index") }}
      podIP: 198.18.{{ div $number 256 }}.{{ mod $number 256 }}
      {{ else }}
      podIP: 198.19.0.1
      {{ end }}
