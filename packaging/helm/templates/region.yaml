{{- $region := (include "pangea.components" . | fromYaml).region -}}
apiVersion: apps/v1
kind: {{ if .Values.region.ephemeral }}Deployment{{ else }}StatefulSet{{ end }}
metadata:
  name: {{ $region.name }}
  labels: {{- toYaml $region.labels | nindent 4 }}
  {{- with .Values.region.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  # A region has one writer. Other regions serve its clients while it is down.
  replicas: 1
  selector:
    matchLabels: {{- toYaml $region.labels | nindent 6 }}
  template: {{- include "pangea.pod" (list . $region) | nindent 4 }}
  {{- if .Values.region.ephemeral }}
  # The new pod cannot become ready until the old one stops. The strategy Recreate would wait for a pod on a lost node.
  strategy:
    rollingUpdate: {maxUnavailable: 1, maxSurge: 0}
  {{- else }}
  # With the default policy, an upgrade could not replace a pod that is not ready.
  podManagementPolicy: Parallel
  serviceName: {{ $region.name }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.region.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.region.storage.size }}}
  {{- end }}
