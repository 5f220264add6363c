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
    - delete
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
    - ""
  resources:
    - secrets
  verbs:
    - create
    - patch
- apiGroups:
    - ""
  resources:
    - persistentvolumeclaims
  verbs:
    - list
- apiGroups:
    - ""
  resources:
    - pods/proxy
  verbs:
    - get
- apiGroups:
    - ""
  resources:
    - pods
  verbs:
    - list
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
