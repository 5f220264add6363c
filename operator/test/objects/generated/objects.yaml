apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: demo-g1
  namespace: default
  labels:
    app.kubernetes.io/name: shardnet
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: shardnet-operator
    shardnet.dev/testnet: demo
    shardnet.dev/generation: "1"
  ownerReferences:
    - apiVersion: shardnet.dev/v1alpha1
      kind: Shard
      name: demo-g1-shard-0
      uid: 00000000-0000-0000-0000-000000000000
      controller: true
      blockOwnerDeletion: true
spec:
  podSelector:
    matchLabels:
      shardnet.dev/testnet: demo
      shardnet.dev/generation: "1"
      app.kubernetes.io/component: validator
  policyTypes:
    - Ingress
    - Egress
  ingress:
    - ports:
        - protocol: TCP
          port: 9000
    - from:
        - namespaceSelector: {}
      ports:
        - protocol: TCP
          port: 8080
    - from:
        - namespaceSelector: {}
          podSelector:
            matchLabels:
              app.kubernetes.io/name: shardnet-operator
      ports:
        - protocol: TCP
          port: 9090
  egress:
    - to:
        - podSelector:
            matchLabels:
              shardnet.dev/testnet: demo
              shardnet.dev/generation: "1"
              app.kubernetes.io/component: validator
      ports:
        - protocol: TCP
          port: 9000
        - protocol: TCP
          port: 8080
    - ports:
        - protocol: UDP
          port: 53
        - protocol: TCP
          port: 53
    - to:
        - ipBlock:
            cidr: 0.0.0.0/0
            except:
              - 169.254.0.0/16
        - ipBlock:
            cidr: ::/0
            except:
              - fd00:ec2::254/128
              - fd20:ce::254/128
      ports:
        - protocol: TCP
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: demo-g1-peers
  namespace: default
  labels:
    app.kubernetes.io/name: shardnet
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: shardnet-operator
    shardnet.dev/testnet: demo
    shardnet.dev/generation: "1"
    shardnet.dev/part: peers
    velero.io/exclude-from-backup: "true"
  ownerReferences:
    - apiVersion: shardnet.dev/v1alpha1
      kind: Shard
      name: demo-g1-shard-0
      uid: 00000000-0000-0000-0000-000000000000
      controller: true
      blockOwnerDeletion: true
data:
  peers.json: '{"format":1,"local":[{"shard":0,"start":0,"count":4}],"exposedValidators":[{"shard":1,"validator":0,"address":"192.0.2.7:31000"}]}'
---
apiVersion: v1
kind: Secret
metadata:
  name: demo-g1-shard-0-keys
  namespace: default
  labels:
    app.kubernetes.io/name: shardnet
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: shardnet-operator
    shardnet.dev/testnet: demo
    shardnet.dev/generation: "1"
    shardnet.dev/shard: "0"
    app.kubernetes.io/component: validator
    shardnet.dev/part: keys
  ownerReferences:
    - apiVersion: shardnet.dev/v1alpha1
      kind: Shard
      name: demo-g1-shard-0
      uid: 00000000-0000-0000-0000-000000000000
      controller: true
      blockOwnerDeletion: true
type: Opaque
data:
  secret: MDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMDAwMA==
  token-hashes: W3siYWRtaW4iOiJiOTg3MjU2OWY0MDU2MzkxMTRjNjVlZjg3YzI2N2EzYTY3ZTM2MmVkNDUzOTJiOTI0MzVmZTRiYzVlMmI4Y2Q1IiwiZGF0YSI6ImNjMDlhYjJkNzkwMjc2NTJjYjFlYmY1ZWYyNmYzODA5MjAzYTc2MWZlZThmZTQ3MTcyMDY0MDQwZTc2YmJlNDAifSx7ImFkbWluIjoiZWZlNTlkNmNhMDc2MDY2OTk4NWFiMWViN2U0YzJmYzM5MTJlY2RmNjY4MzcxNWMwYmM4MDgxZjg0YzIxYmEyNiIsImRhdGEiOiIyOGY3NjFmZjE0MzZkM2FkMDVmODdiYTQ3ODUxMzBlMDM0MjgwMDMwOWI0ZmE3YTE0YjgxMjIyYzE0MzVjYWY4In0seyJhZG1pbiI6ImViNjhjN2Q4YTkzNTgxNGY0ZDJiN2JkZDc4YmNlZjlkZDk4NDlhYzBlMjJiODRlMWVjMmYyNDE3MzMwMWI2YzEiLCJkYXRhIjoiNGU5Mzc1YjBmNDY1YTQ2ZTE0MWIzMWVhZThhODI4YjUzZWViMDExZTU5NjdjMTVkMmU5YzcxZjI5NTZlZjY5YSJ9LHsiYWRtaW4iOiI1ZGFiM2ZhNTQ2MDI4MjAzZWVkOTFkZmEyYWQ5N2RiMzZjNDEzYTdjZWRkMzAzMDFjNTA1NDhmNDYzNzYwYjViIiwiZGF0YSI6ImE3MTVjMmRjM2Q2NGI0YTMzOGY1YjMyNGE1ZmNlZGEwYWM4OGRlNDMzMjY2YmY4M2E2M2NmOGU2YzcyMzc4MWEifV0=
  admin-secret: YWRtaW4=
---
apiVersion: v1
kind: Secret
metadata:
  name: demo-g1-shard-0-keys
  namespace: default
data:
  activations: b3Blbg==
---
apiVersion: v1
kind: Service
metadata:
  name: demo-g1-shard-0
  namespace: default
  labels:
    app.kubernetes.io/name: shardnet
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: shardnet-operator
    shardnet.dev/testnet: demo
    shardnet.dev/generation: "1"
    shardnet.dev/shard: "0"
    app.kubernetes.io/component: validator
  ownerReferences:
    - apiVersion: shardnet.dev/v1alpha1
      kind: Shard
      name: demo-g1-shard-0
      uid: 00000000-0000-0000-0000-000000000000
      controller: true
      blockOwnerDeletion: true
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    shardnet.dev/testnet: demo
    shardnet.dev/generation: "1"
    shardnet.dev/shard: "0"
    app.kubernetes.io/component: validator
  ports:
    - name: p2p
      port: 9000
      targetPort: p2p
      protocol: TCP
    - name: http
      port: 8080
      targetPort: http
      protocol: TCP
---
apiVersion: v1
kind: Service
metadata:
  name: demo-g1-shard-0-0-exposed
  namespace: default
  labels:
    app.kubernetes.io/name: shardnet
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: shardnet-operator
    shardnet.dev/testnet: demo
    shardnet.dev/generation: "1"
    shardnet.dev/shard: "0"
    app.kubernetes.io/component: validator
    shardnet.dev/part: exposed
  ownerReferences:
    - apiVersion: shardnet.dev/v1alpha1
      kind: Shard
      name: demo-g1-shard-0
      uid: 00000000-0000-0000-0000-000000000000
      controller: true
      blockOwnerDeletion: true
spec:
  type: NodePort
  externalTrafficPolicy: Local
  publishNotReadyAddresses: true
  selector:
    shardnet.dev/testnet: demo
    shardnet.dev/generation: "1"
    shardnet.dev/shard: "0"
    app.kubernetes.io/component: validator
    statefulset.kubernetes.io/pod-name: demo-g1-shard-0-0
  ports:
    - name: p2p
      port: 9000
      targetPort: p2p
      protocol: TCP
    - name: http
      port: 8080
      targetPort: http
      protocol: TCP
---
apiVersion: v1
kind: Service
metadata:
  name: demo-g1-shard-0-1-exposed
  namespace: default
  labels:
    app.kubernetes.io/name: shardnet
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: shardnet-operator
    shardnet.dev/testnet: demo
    shardnet.dev/generation: "1"
    shardnet.dev/shard: "0"
    app.kubernetes.io/component: validator
    shardnet.dev/part: exposed
  ownerReferences:
    - apiVersion: shardnet.dev/v1alpha1
      kind: Shard
      name: demo-g1-shard-0
      uid: 00000000-0000-0000-0000-000000000000
      controller: true
      blockOwnerDeletion: true
spec:
  type: NodePort
  externalTrafficPolicy: Local
  publishNotReadyAddresses: true
  selector:
    shardnet.dev/testnet: demo
    shardnet.dev/generation: "1"
    shardnet.dev/shard: "0"
    app.kubernetes.io/component: validator
    statefulset.kubernetes.io/pod-name: demo-g1-shard-0-1
  ports:
    - name: p2p
      port: 9000
      targetPort: p2p
      protocol: TCP
    - name: http
      port: 8080
      targetPort: http
      protocol: TCP
---
apiVersion: v1
kind: Service
metadata:
  name: demo-g1-shard-0-2-exposed
  namespace: default
  labels:
    app.kubernetes.io/name: shardnet
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: shardnet-operator
    shardnet.dev/testnet: demo
    shardnet.dev/generation: "1"
    shardnet.dev/shard: "0"
    app.kubernetes.io/component: validator
    shardnet.dev/part: exposed
  ownerReferences:
    - apiVersion: shardnet.dev/v1alpha1
      kind: Shard
      name: demo-g1-shard-0
      uid: 00000000-0000-0000-0000-000000000000
      controller: true
      blockOwnerDeletion: true
spec:
  type: NodePort
  externalTrafficPolicy: Local
  publishNotReadyAddresses: true
  selector:
    shardnet.dev/testnet: demo
    shardnet.dev/generation: "1"
    shardnet.dev/shard: "0"
    app.kubernetes.io/component: validator
    statefulset.kubernetes.io/pod-name: demo-g1-shard-0-2
  ports:
    - name: p2p
      port: 9000
      targetPort: p2p
      protocol: TCP
    - name: http
      port: 8080
      targetPort: http
      protocol: TCP
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: demo-g1-shard-0
  namespace: default
  labels:
    app.kubernetes.io/name: shardnet
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: shardnet-operator
    shardnet.dev/testnet: demo
    shardnet.dev/generation: "1"
    shardnet.dev/shard: "0"
    app.kubernetes.io/component: validator
  ownerReferences:
    - apiVersion: shardnet.dev/v1alpha1
      kind: Shard
      name: demo-g1-shard-0
      uid: 00000000-0000-0000-0000-000000000000
      controller: true
      blockOwnerDeletion: true
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      shardnet.dev/testnet: demo
      shardnet.dev/generation: "1"
      shardnet.dev/shard: "0"
      app.kubernetes.io/component: validator
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: demo-g1-shard-0
  namespace: default
  labels:
    app.kubernetes.io/name: shardnet
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: shardnet-operator
    shardnet.dev/testnet: demo
    shardnet.dev/generation: "1"
    shardnet.dev/shard: "0"
    app.kubernetes.io/component: validator
  ownerReferences:
    - apiVersion: shardnet.dev/v1alpha1
      kind: Shard
      name: demo-g1-shard-0
      uid: 00000000-0000-0000-0000-000000000000
      controller: true
      blockOwnerDeletion: true
  annotations:
    shardnet.dev/pod-template: '{"settings":"2-ANxad4PIBYrBzPRQp8ykMyiPXI5SrZHXwh9XEOtwQ","template":{"metadata":{"labels":{"app.kubernetes.io/name":"shardnet","app.kubernetes.io/instance":"demo","app.kubernetes.io/managed-by":"shardnet-operator","shardnet.dev/testnet":"demo","shardnet.dev/generation":"1","shardnet.dev/shard":"0","app.kubernetes.io/component":"validator"}},"spec":{"automountServiceAccountToken":false,"enableServiceLinks":false,"terminationGracePeriodSeconds":30,"affinity":{"podAntiAffinity":{"preferredDuringSchedulingIgnoredDuringExecution":[{"weight":100,"podAffinityTerm":{"topologyKey":"kubernetes.io/hostname","labelSelector":{"matchLabels":{"shardnet.dev/testnet":"demo","shardnet.dev/generation":"1","shardnet.dev/shard":"0","app.kubernetes.io/component":"validator"}}}}]}},"securityContext":{"runAsNonRoot":true,"runAsUser":65532,"runAsGroup":65532,"fsGroup":65532,"fsGroupChangePolicy":"OnRootMismatch","seccompProfile":{"type":"RuntimeDefault"}},"topologySpreadConstraints":[{"maxSkew":1,"topologyKey":"topology.kubernetes.io/zone","whenUnsatisfiable":"ScheduleAnyway","labelSelector":{"matchLabels":{"shardnet.dev/testnet":"demo","shardnet.dev/generation":"1","shardnet.dev/shard":"0","app.kubernetes.io/component":"validator"}}},{"maxSkew":1,"topologyKey":"kubernetes.io/hostname","whenUnsatisfiable":"ScheduleAnyway","labelSelector":{"matchLabels":{"shardnet.dev/testnet":"demo","shardnet.dev/generation":"1","shardnet.dev/shard":"0","app.kubernetes.io/component":"validator"}}}],"containers":[{"name":"validator","image":"registry.example/shardnet:1.0","args":["node/src/host/main.js","pod"],"env":[{"name":"SHARDNET_POD","value":"{\"format\":1,\"shard\":0,\"genesisParts\":1,\"peerHost\":\"demo-g1-shard-{shard}-{validator}.demo-g1-shard-{shard}\",\"service\":\"demo\",\"diskBytesMax\":8589934592}"},{"name":"NODE_OPTIONS","value":"--max-semi-space-size=2
      --max-old-space-size-percentage=60"},{"name":"GLIBC_TUNABLES","value":"glibc.malloc.arena_max=1:glibc.malloc.mmap_threshold=32768:glibc.malloc.mmap_max=32768:glibc.malloc.trim_threshold=1048576"}],"ports":[{"name":"p2p","containerPort":9000,"protocol":"TCP"},{"name":"http","containerPort":8080,"protocol":"TCP"}],"resources":{"requests":{"cpu":"500m","memory":"512Mi"},"limits":{"memory":"1Gi"}},"securityContext":{"allowPrivilegeEscalation":false,"readOnlyRootFilesystem":true,"capabilities":{"drop":["ALL"]}},"startupProbe":{"httpGet":{"path":"/livez","port":"http"},"periodSeconds":1,"timeoutSeconds":2,"failureThreshold":600},"livenessProbe":{"httpGet":{"path":"/livez","port":"http"},"periodSeconds":20,"timeoutSeconds":10,"failureThreshold":6},"readinessProbe":{"httpGet":{"path":"/readyz","port":"http"},"periodSeconds":2,"timeoutSeconds":5,"failureThreshold":8},"terminationMessagePolicy":"FallbackToLogsOnError","volumeMounts":[{"name":"data-00000000","mountPath":"/data"},{"name":"run","mountPath":"/run/shardnet"},{"name":"genesis","mountPath":"/etc/shardnet/genesis","readOnly":true},{"name":"keys","mountPath":"/etc/shardnet/keys","readOnly":true},{"name":"peers","mountPath":"/etc/shardnet/peers","readOnly":true},{"name":"tmp","mountPath":"/tmp"}]}],"volumes":[{"name":"run","emptyDir":{"medium":"Memory","sizeLimit":"64Mi"}},{"name":"tmp","emptyDir":{"sizeLimit":"64Mi"}},{"name":"genesis","projected":{"defaultMode":288,"sources":[{"configMap":{"name":"demo-g1-genesis-0","items":[{"key":"genesis","path":"genesis-0"}]}}]}},{"name":"keys","projected":{"defaultMode":288,"sources":[{"secret":{"name":"demo-g1-shard-0-keys","items":[{"key":"secret","path":"secret"},{"key":"token-hashes","path":"token-hashes"}]}},{"secret":{"name":"demo-g1-shard-0-keys","items":[{"key":"activations","path":"activations"}],"optional":true}}]}},{"name":"peers","configMap":{"name":"demo-g1-peers","optional":true,"defaultMode":288}}]}}}'
spec:
  serviceName: demo-g1-shard-0
  replicas: 4
  ordinals:
    start: 0
  podManagementPolicy: Parallel
  updateStrategy:
    type: OnDelete
  revisionHistoryLimit: 2
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Delete
    whenScaled: Retain
  selector:
    matchLabels:
      shardnet.dev/testnet: demo
      shardnet.dev/generation: "1"
      shardnet.dev/shard: "0"
      app.kubernetes.io/component: validator
  template:
    metadata:
      labels:
        app.kubernetes.io/name: shardnet
        app.kubernetes.io/instance: demo
        app.kubernetes.io/managed-by: shardnet-operator
        shardnet.dev/testnet: demo
        shardnet.dev/generation: "1"
        shardnet.dev/shard: "0"
        app.kubernetes.io/component: validator
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 30
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    shardnet.dev/testnet: demo
                    shardnet.dev/generation: "1"
                    shardnet.dev/shard: "0"
                    app.kubernetes.io/component: validator
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              shardnet.dev/testnet: demo
              shardnet.dev/generation: "1"
              shardnet.dev/shard: "0"
              app.kubernetes.io/component: validator
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              shardnet.dev/testnet: demo
              shardnet.dev/generation: "1"
              shardnet.dev/shard: "0"
              app.kubernetes.io/component: validator
      containers:
        - name: validator
          image: registry.example/shardnet:1.0
          args:
            - node/src/host/main.js
            - pod
          env:
            - name: SHARDNET_POD
              value: '{"format":1,"shard":0,"genesisParts":1,"peerHost":"demo-g1-shard-{shard}-{validator}.demo-g1-shard-{shard}","service":"demo","diskBytesMax":8589934592}'
            - name: NODE_OPTIONS
              value: --max-semi-space-size=2 --max-old-space-size-percentage=60
            - name: GLIBC_TUNABLES
              value: glibc.malloc.arena_max=1:glibc.malloc.mmap_threshold=32768:glibc.malloc.mmap_max=32768:glibc.malloc.trim_threshold=1048576
          ports:
            - name: p2p
              containerPort: 9000
              protocol: TCP
            - name: http
              containerPort: 8080
              protocol: TCP
          resources:
            requests:
              cpu: 500m
              memory: 512Mi
            limits:
              memory: 1Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop:
                - ALL
          startupProbe:
            httpGet:
              path: /livez
              port: http
            periodSeconds: 1
            timeoutSeconds: 2
            failureThreshold: 600
          livenessProbe:
            httpGet:
              path: /livez
              port: http
            periodSeconds: 20
            timeoutSeconds: 10
            failureThreshold: 6
          readinessProbe:
            httpGet:
              path: /readyz
              port: http
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 8
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
            - name: data-00000000
              mountPath: /data
            - name: run
              mountPath: /run/shardnet
            - name: genesis
              mountPath: /etc/shardnet/genesis
              readOnly: true
            - name: keys
              mountPath: /etc/shardnet/keys
              readOnly: true
            - name: peers
              mountPath: /etc/shardnet/peers
              readOnly: true
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: run
          emptyDir:
            medium: Memory
            sizeLimit: 64Mi
        - name: tmp
          emptyDir:
            sizeLimit: 64Mi
        - name: genesis
          projected:
            defaultMode: 288
            sources:
              - configMap:
                  name: demo-g1-genesis-0
                  items:
                    - key: genesis
                      path: genesis-0
        - name: keys
          projected:
            defaultMode: 288
            sources:
              - secret:
                  name: demo-g1-shard-0-keys
                  items:
                    - key: secret
                      path: secret
                    - key: token-hashes
                      path: token-hashes
              - secret:
                  name: demo-g1-shard-0-keys
                  items:
                    - key: activations
                      path: activations
                  optional: true
        - name: peers
          configMap:
            name: demo-g1-peers
            optional: true
            defaultMode: 288
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data-00000000
        labels:
          shardnet.dev/testnet: demo
          shardnet.dev/generation: "1"
          shardnet.dev/shard: "0"
          app.kubernetes.io/component: validator
      spec:
        accessModes:
          - ReadWriteOnce
        resources:
          requests:
            storage: 10Gi
---
apiVersion: v1
kind: Service
metadata:
  name: demo
  namespace: default
  labels:
    app.kubernetes.io/name: shardnet
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: shardnet-operator
    shardnet.dev/testnet: demo
    app.kubernetes.io/component: rpc
    shardnet.dev/part: rpc
  ownerReferences:
    - apiVersion: shardnet.dev/v1alpha1
      kind: Shard
      name: demo-g1-shard-0
      uid: 00000000-0000-0000-0000-000000000000
      controller: true
      blockOwnerDeletion: true
  annotations:
    shardnet.dev/annotation-keys: ""
spec:
  type: ClusterIP
  selector:
    shardnet.dev/testnet: demo
    app.kubernetes.io/component: rpc
  ports:
    - name: http
      port: 8080
      targetPort: http
      protocol: TCP
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: demo-rpc
  namespace: default
  labels:
    app.kubernetes.io/name: shardnet
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: shardnet-operator
    shardnet.dev/testnet: demo
    app.kubernetes.io/component: rpc
    shardnet.dev/part: rpc
  ownerReferences:
    - apiVersion: shardnet.dev/v1alpha1
      kind: Shard
      name: demo-g1-shard-0
      uid: 00000000-0000-0000-0000-000000000000
      controller: true
      blockOwnerDeletion: true
spec:
  podSelector:
    matchLabels:
      shardnet.dev/testnet: demo
      app.kubernetes.io/component: rpc
  policyTypes:
    - Ingress
    - Egress
  ingress:
    - from:
        - podSelector:
            matchLabels:
              shardnet.dev/testnet: demo
        - namespaceSelector:
            matchLabels:
              shardnet.dev/access: "true"
        - namespaceSelector: {}
          podSelector:
            matchLabels:
              app.kubernetes.io/name: shardnet-operator
      ports:
        - protocol: TCP
          port: 8080
  egress:
    - to:
        - podSelector:
            matchLabels:
              shardnet.dev/testnet: demo
              app.kubernetes.io/component: validator
      ports:
        - protocol: TCP
          port: 8080
    - ports:
        - protocol: UDP
          port: 53
        - protocol: TCP
          port: 53
    - to:
        - ipBlock:
            cidr: 0.0.0.0/0
            except:
              - 169.254.0.0/16
        - ipBlock:
            cidr: ::/0
            except:
              - fd00:ec2::254/128
              - fd20:ce::254/128
      ports:
        - protocol: TCP
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: demo-rpc
  namespace: default
  labels:
    app.kubernetes.io/name: shardnet
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: shardnet-operator
    shardnet.dev/testnet: demo
    app.kubernetes.io/component: rpc
    shardnet.dev/part: rpc
  ownerReferences:
    - apiVersion: shardnet.dev/v1alpha1
      kind: Shard
      name: demo-g1-shard-0
      uid: 00000000-0000-0000-0000-000000000000
      controller: true
      blockOwnerDeletion: true
  annotations:
    shardnet.dev/pod-settings: 9tdG34UjYa4UzIbRfADsQAS9Db99EGgZJ4f0s2OvbL0
spec:
  serviceName: demo
  replicas: 1
  podManagementPolicy: Parallel
  revisionHistoryLimit: 2
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Delete
    whenScaled: Retain
  selector:
    matchLabels:
      shardnet.dev/testnet: demo
      app.kubernetes.io/component: rpc
  template:
    metadata:
      labels:
        app.kubernetes.io/name: shardnet
        app.kubernetes.io/instance: demo
        app.kubernetes.io/managed-by: shardnet-operator
        shardnet.dev/testnet: demo
        app.kubernetes.io/component: rpc
        shardnet.dev/part: rpc
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: rpc
          image: localhost/shardnet:0.1.0
          args:
            - rpc-node/src/main.js
            - --testnet
            - /etc/shardnet/testnet/testnet.json
            - --data
            - /data/rpc-node
            - --listen
            - 0.0.0.0:8080
          env:
            - name: NODE_OPTIONS
              value: --max-semi-space-size=4 --max-old-space-size-percentage=60
            - name: GLIBC_TUNABLES
              value: glibc.malloc.arena_max=1:glibc.malloc.mmap_threshold=32768:glibc.malloc.mmap_max=32768:glibc.malloc.trim_threshold=1048576
          ports:
            - name: http
              containerPort: 8080
              protocol: TCP
          resources:
            requests:
              cpu: 50m
              memory: 192Mi
            limits:
              memory: 1Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop:
                - ALL
          livenessProbe:
            httpGet:
              path: /livez
              port: http
            timeoutSeconds: 30
            periodSeconds: 30
            failureThreshold: 10
          readinessProbe:
            httpGet:
              path: /readyz
              port: http
            timeoutSeconds: 5
            periodSeconds: 2
            failureThreshold: 15
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
            - name: data-13ff8658
              mountPath: /data
            - name: testnet
              mountPath: /etc/shardnet/testnet
              readOnly: true
      volumes:
        - name: testnet
          configMap:
            name: demo-rpc
            defaultMode: 288
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: data-13ff8658
      spec:
        accessModes:
          - ReadWriteOnce
        resources:
          requests:
            storage: 1Gi
