apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - path: pod.yaml
    target: {kind: StatefulSet|Deployment}
  - path: server.yaml
    target: {kind: StatefulSet}
  - path: volume.yaml
    target: {kind: StatefulSet, labelSelector: storage=durable}
