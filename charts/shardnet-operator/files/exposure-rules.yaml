- apiGroups:
    - ""
  resources:
    - nodes
  verbs:
    - get
    - list
