apiVersion: v2
name: pangea
description: One region of a Pangea world, with its routers
home: https://github.com/pangea-db/pangea/blob/main/docs/kubernetes.md
version: 0.5.1
appVersion: 0.5.1
kubeVersion: ">=1.27.0-0"
