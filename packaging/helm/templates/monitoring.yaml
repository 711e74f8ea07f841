{{- if .Values.monitoring.monitors }}
{{- range include "pangea.components" . | fromYaml }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ .name }}
  labels: {{- merge dict $.Values.monitoring.labels .labels | toYaml | nindent 4 }}
spec:
  selector:
    matchLabels: {{- toYaml .labels | nindent 6 }}
  podMetricsEndpoints:
    - port: https
      scheme: https
      interval: 5s
      honorLabels: {{ eq .kind "router" }}
      tlsConfig:
        serverName: {{ quote .host }}
        ca:
          secret: {name: {{ quote $.Values.trustSecret }}, key: ca.pem}
      authorization:
        credentials: {name: {{ quote $.Values.trustSecret }}, key: prometheus}
      # Alerts and boards select by these labels.
      relabelings:
        - {action: replace, targetLabel: job, replacement: {{ .kind }}}
        - {action: replace, targetLabel: region, replacement: {{ quote $.Values.region.name }}}
{{- end }}
{{- end }}
{{- if .Values.monitoring.alerts }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ quote .Release.Name }}
  labels: {{ toJson .Values.monitoring.labels }}
{{- /* In a checkout, alerts.yml is a link to the rules in dashboards. `helm package` stores its content. */}}
spec: {{- .Files.Get "alerts.yml" | nindent 2 }}
{{- end }}
