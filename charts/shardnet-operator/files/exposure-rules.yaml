- apiGroups:
    - ""
  resources:
    - nodes
  verbs:
    - get
    - list
- apiGroups:
    - discovery.k8s.io
  resources:
    - endpointslices
  resourceNames:
    - kubernetes
  verbs:
    - get
