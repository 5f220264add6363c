- apiGroups:
    - shardnet.dev
  resources:
    - testnets
  verbs:
    - list
    - patch
    - watch
- apiGroups:
    - shardnet.dev
  resources:
    - testnets/status
  verbs:
    - patch
- apiGroups:
    - shardnet.dev
  resources:
    - clusters
  verbs:
    - list
    - patch
    - watch
- apiGroups:
    - shardnet.dev
  resources:
    - clusters/status
  verbs:
    - patch
- apiGroups:
    - shardnet.dev
  resources:
    - loadtests
  verbs:
    - delete
    - list
    - watch
- apiGroups:
    - shardnet.dev
  resources:
    - loadtests/status
  verbs:
    - patch
- apiGroups:
    - batch
  resources:
    - jobs
  verbs:
    - create
    - delete
    - list
    - patch
    - watch
- apiGroups:
    - ""
  resources:
    - services
  verbs:
    - create
    - list
    - patch
    - watch
- apiGroups:
    - apps
  resources:
    - statefulsets
  verbs:
    - create
    - delete
    - list
    - patch
    - watch
- apiGroups:
    - ""
  resources:
    - pods
  verbs:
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
    - pods/eviction
  verbs:
    - create
- apiGroups:
    - ""
  resources:
    - pods/log
  verbs:
    - get
- apiGroups:
    - ""
  resources:
    - events
  verbs:
    - list
- apiGroups:
    - ""
  resources:
    - secrets
  verbs:
    - create
    - get
    - patch
- apiGroups:
    - shardnet.dev
  resources:
    - shards
  verbs:
    - create
    - delete
    - list
    - patch
    - watch
- apiGroups:
    - shardnet.dev
  resources:
    - faults
  verbs:
    - create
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
    - configmaps
  verbs:
    - create
    - delete
    - list
    - patch
    - watch
- apiGroups:
    - networking.k8s.io
  resources:
    - networkpolicies
  verbs:
    - create
    - delete
    - list
    - patch
    - watch
- apiGroups:
    - events.k8s.io
  resources:
    - events
  verbs:
    - create
