apiVersion: v2
name: leasehold
description: Replicated leases that speak the etcd v3 API
type: application
version: 0.7.0
appVersion: 0.7.0
kubeVersion: ">=1.25.0-0"
home: https://leasehold.example
keywords:
  - lease
  - lock
  - leader-election
  - etcd
