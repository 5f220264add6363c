apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: shardnet-view
  labels:
    app.kubernetes.io/name: shardnet
    app.kubernetes.io/component: crds
    rbac.authorization.k8s.io/aggregate-to-view: "true"
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
  - apiGroups:
      - shardnet.dev
    resources:
      - testnets
      - shards
      - loadtests
      - faults
      - clusters
    verbs:
      - get
      - list
      - watch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: shardnet-edit
  labels:
    app.kubernetes.io/name: shardnet
    app.kubernetes.io/component: crds
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
  - apiGroups:
      - shardnet.dev
    resources:
      - testnets
      - loadtests
      - faults
    verbs:
      - create
      - delete
      - deletecollection
      - patch
      - update
  - apiGroups:
      - shardnet.dev
    resources:
      - testnets/scale
    verbs:
      - get
      - patch
      - update
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: shardnet-load
  labels:
    app.kubernetes.io/name: shardnet
    app.kubernetes.io/component: crds
rules:
  - apiGroups:
      - shardnet.dev
    resources:
      - testnets
    verbs:
      - get
      - list
      - watch
  - apiGroups:
      - shardnet.dev
    resources:
      - loadtests
    verbs:
      - get
      - list
      - watch
      - create
      - delete
  - apiGroups:
      - ""
    resources:
      - configmaps
    verbs:
      - get
      - list
