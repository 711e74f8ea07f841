apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-topology
  labels:
    app.kubernetes.io/name: pangea
    app.kubernetes.io/instance: {{ quote .Release.Name }}
data: {{- dict "topology.yaml" .Values.topology | toYaml | nindent 2 }}
