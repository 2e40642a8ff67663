apiVersion: v2
name: stele
description: An etcd-compatible distributed key-value store
type: application
version: 0.11.0
appVersion: "0.11.0"
kubeVersion: ">=1.25.0-0"
