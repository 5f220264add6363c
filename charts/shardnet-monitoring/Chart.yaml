apiVersion: v2
name: shardnet-monitoring
description: Scrape configuration, recorded series, alerts and dashboards for shardnet testnets; on request a small Prometheus and Grafana.
type: application
version: 0.6.0
appVersion: 0.6.0
kubeVersion: '>=1.31.0-0'
keywords: [shardnet, prometheus, grafana]
