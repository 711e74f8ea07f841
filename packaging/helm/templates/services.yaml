{{- range include "pangea.components" . | fromYaml }}
{{- $service := (get $.Values .kind).service }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .name }}
  labels: {{- toYaml .labels | nindent 4 }}
  {{- with $service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ $service.type }}
  {{- with $service.loadBalancerSourceRanges }}
  loadBalancerSourceRanges: {{ toJson . }}
  {{- end }}
  {{- if eq .kind "region" }}
  # Peers must reach a region while it joins or catches up. Routers check readiness themselves.
  publishNotReadyAddresses: true
  {{- end }}
  selector: {{- toYaml .labels | nindent 4 }}
  ports:
    {{- range $name, $port := .ports }}
    - {name: {{ $name }}, port: {{ $port }}, targetPort: {{ $name }}}
    {{- end }}
{{- end }}
