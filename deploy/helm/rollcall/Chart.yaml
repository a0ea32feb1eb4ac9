apiVersion: v2
name: rollcall
description: A registry for services and resources, and its mirror of Kubernetes' Services.
type: application
version: 0.9.0
appVersion: 0.9.0
# "-0" admits the versions of providers, such as 1.30.2-gke.1.
kubeVersion: '>=1.25.0-0'
