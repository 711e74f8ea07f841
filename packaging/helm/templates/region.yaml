{{- $region := (include "pangea.components" . | fromYaml).region -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $region.name }}
  labels: {{- toYaml $region.labels | nindent 4 }}
spec:
  # A region has one writer. Other regions serve its clients while it is down.
  replicas: 1
  # With the default policy, an upgrade could not replace a pod that is not ready.
  podManagementPolicy: Parallel
  serviceName: {{ $region.name }}
  selector:
    matchLabels: {{- toYaml $region.labels | nindent 6 }}
  template: {{- include "pangea.pod" (list . $region) | nindent 4 }}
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
