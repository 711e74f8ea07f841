{{- range include "pangea.components" . | fromYaml }}
{{- $account := default dict (get $.Values .kind).serviceAccount }}
{{- if $account.create }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ quote .serviceAccount }}
  labels: {{- toYaml .labels | nindent 4 }}
  {{- with $account.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
{{- else if $account.annotations }}
  {{- fail (printf "Set %s.serviceAccount.create, or remove its annotations: the chart annotates only an account that it creates." .kind) }}
{{- end }}
{{- end }}
