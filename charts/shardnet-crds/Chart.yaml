apiVersion: v2
name: shardnet-crds
description: The CustomResourceDefinitions of shardnet.dev, as templates so that Helm upgrades them.
type: application
version: 0.6.0
appVersion: 0.6.0
kubeVersion: '>=1.31.0-0'
