apiVersion: v2
name: shardnet-operator
description: The operator that runs shardnet Testnets on one cluster or many.
type: application
version: 0.6.0
appVersion: 0.6.0
kubeVersion: '>=1.31.0-0'
