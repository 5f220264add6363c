- apiGroups:
    - shardnet.dev
  resources:
    - shards
  verbs:
    - list
    - watch
- apiGroups:
    - shardnet.dev
  resources:
    - shards/status
  verbs:
    - patch
- apiGroups:
    - apps
  resources:
    - statefulsets
  verbs:
    - create
    - list
    - patch
    - watch
- apiGroups:
    - ""
  resources:
    - persistentvolumeclaims
  verbs:
    - list
    - patch
    - watch
- apiGroups:
    - ""
  resources:
    - services
  verbs:
    - create
    - delete
    - list
    - patch
    - watch
- apiGroups:
    - policy
  resources:
    - poddisruptionbudgets
  verbs:
    - create
    - list
    - patch
    - watch
- apiGroups:
    - ""
  resources:
    - secrets
  verbs:
    - get
    - patch
- apiGroups:
    - ""
  resources:
    - pods
  verbs:
    - delete
    - get
    - list
    - watch
- apiGroups:
    - shardnet.dev
  resources:
    - faults
  verbs:
    - list
    - patch
    - watch
- apiGroups:
    - shardnet.dev
  resources:
    - faults/status
  verbs:
    - patch
- apiGroups:
    - ""
  resources:
    - pods/eviction
  verbs:
    - create
- apiGroups:
    - ""
  resources:
    - events
  verbs:
    - list
- apiGroups:
    - events.k8s.io
  resources:
    - events
  verbs:
    - create
