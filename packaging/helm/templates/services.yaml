{{- range include "pangea.components" . | fromYaml }}
{{- $service := (get $.Values .kind).service }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ .name }}
  labels: {{- merge dict .labels (default dict $service.labels) | toYaml | nindent 4 }}
  {{- with $service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ $service.type }}
  {{- with $service.loadBalancerSourceRanges }}
  loadBalancerSourceRanges: {{ toJson . }}
  {{- end }}
  {{- range $key, $value := pick $service "loadBalancerClass" "externalTrafficPolicy" }}
  {{- if $value }}
  {{- if ne $service.type "LoadBalancer" }}
    {{- fail (printf "Set service.type to LoadBalancer, or remove service.%s." $key) }}
  {{- end }}
  {{ $key }}: {{ quote $value }}
  {{- end }}
  {{- end }}
  {{- /* For an ephemeral region, this would also publish a pod on a lost node, and one that waits for the lock. */}}
  {{- if and (eq .kind "region") (not $.Values.region.ephemeral) }}
  # Peers must reach a region while it joins or catches up. Routers check readiness themselves.
  publishNotReadyAddresses: true
  {{- end }}
  selector: {{- toYaml .labels | nindent 4 }}
  ports:
    {{- range $name, $port := .ports }}
    - {name: {{ $name }}, port: {{ $port }}, targetPort: {{ $name }}}
    {{- end }}
{{- end }}
