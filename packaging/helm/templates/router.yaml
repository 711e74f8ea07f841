{{- $router := (include "pangea.components" . | fromYaml).router -}}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $router.name }}
  labels: {{- toYaml $router.labels | nindent 4 }}
  {{- with .Values.router.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  replicas: {{ .Values.router.replicas }}
  strategy:
    rollingUpdate: {maxUnavailable: 0, maxSurge: 1}
  selector:
    matchLabels: {{- toYaml $router.labels | nindent 6 }}
  template: {{- include "pangea.pod" (list . $router) | nindent 4 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $router.name }}
  labels: {{- toYaml $router.labels | nindent 4 }}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {{- toYaml $router.labels | nindent 6 }}
