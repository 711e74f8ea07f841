{{/* pangea.region returns this region's entry of the topology as YAML. It refuses a topology that cannot work in a pod. */}}
{{- define "pangea.region" -}}
{{- $text := required "The topology is missing: add --set-file topology=topology.yaml." .Values.topology }}
{{- $name := required "Say which region of the topology to run, such as --set region.name=eu." .Values.region.name }}
{{- $world := fromYaml $text }}
{{- if not (kindIs "slice" $world.regions) }}
  {{- fail (printf "The topology must be YAML with a list of regions: give it by --set-file, not by --set. %s" (default "" $world.Error)) }}
{{- end }}
{{- if ne (clean (toString $world.trust)) "trust" }}
  {{- fail "Write `trust: trust` in the topology: the chart mounts certificates and tokens there." }}
{{- end }}
{{- $regions := dict }}
{{- range $world.regions }}
  {{- $_ := set $regions (toString .name) . }}
  {{- if regexMatch `://[^/@:]*:[^/@]+@|\bpassword\s*=` (toString .postgres) }}
    {{- fail (printf "Move the database password of %v to the Secret %s: the topology is stored in a ConfigMap." .name $.Values.postgresSecret) }}
  {{- end }}
{{- end }}
{{- /* Under `helm lint`, fail does not stop the template. */}}
{{- $region := get $regions $name | default dict }}
{{- if not $region }}
  {{- fail (printf "region.name is %q, but the topology has %s. Quote names that YAML reads as booleans, such as \"no\"." $name (keys $regions | sortAlpha | join ", ")) }}
{{- end }}
{{- if not (has $region.listen (list "0.0.0.0" "::")) }}
  {{- fail (printf "Write `listen: 0.0.0.0` for %s in the topology: a pod does not have the address of its Service." $name) }}
{{- end }}
{{- $externalNATS := dig "nats" "url" $name "" $world }}
{{- range ternary (list "router" "http" "nats") (list "router" "http") (empty $externalNATS) }}
  {{- if not (regexMatch `^[^/]+:[0-9]+$` (toString (get $region .))) }}
    {{- fail (printf "Write `%s: HOST:PORT` for %s in the topology, with a host that leads to its Service." . $name) }}
  {{- end }}
{{- end }}
{{- $_ := required (printf "Write `postgres: URL` for %s in the topology: the chart runs no database." $name) $region.postgres }}
{{- toYaml $region }}
{{- end }}

{{/* pangea.components returns, as YAML, what the templates need to know about the region and about the router. */}}
{{- define "pangea.components" -}}
{{- $region := include "pangea.region" . | fromYaml }}
{{- range $kind, $address := dict "region" (toString $region.http) "router" (toString $region.router) }}
{{ $kind }}:
  kind: {{ $kind }}
  name: {{ $.Release.Name }}-{{ $kind }}
  {{- $account := default dict (get $.Values $kind).serviceAccount }}
  {{- if or $account.name $account.create }}
  serviceAccount: {{ default (printf "%s-%s" $.Release.Name $kind) $account.name | quote }}
  {{- end }}
  host: {{ regexReplaceAll `:[0-9]+$` $address "" | trimAll "[]" | quote }}
  ports:
    https: {{ splitList ":" $address | last }}
    {{- if and (eq $kind "region") $region.nats }}
    nats: {{ splitList ":" $region.nats | last }}
    {{- end }}
  labels:
    app.kubernetes.io/name: pangea
    app.kubernetes.io/instance: {{ quote $.Release.Name }}
    app.kubernetes.io/component: {{ $kind }}
{{- end }}
{{- end }}
