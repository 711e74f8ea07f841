{{/* pangea.container returns the container of a region or router. It takes the argument of pangea.pod. */}}
{{- define "pangea.container" -}}
{{- $root := first . }}
{{- $component := last . }}
{{- $values := $root.Values }}
{{- $own := get $values $component.kind }}
{{- $repository := required "Set image.repository to where you have pushed the image, such as registry.example.com/pangea." $values.image.repository -}}
name: {{ $component.kind }}
image: {{ printf "%s:%s" $repository (default $root.Chart.AppVersion $values.image.tag) | quote }}
{{- with $values.image.pullPolicy }}
imagePullPolicy: {{ . }}
{{- end }}
args: [{{ $component.kind }}{{ if $own.ephemeral }}, --wait-for-lock{{ end }}]
env: {{- include "pangea.env" . | nindent 2 }}
{{- with $own.envFrom }}
envFrom: {{ toJson . }}
{{- end }}
ports:
  {{- range $name, $port := $component.ports }}
  - {name: {{ $name }}, containerPort: {{ $port }}}
  {{- end }}
# These routes need neither TLS nor a token.
startupProbe: {httpGet: {path: /healthz, port: https}, periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 900}
livenessProbe: {httpGet: {path: /healthz, port: https}, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6}
{{- if $own.ephemeral }}
# The port opens once the process has the database's lock. Peers must reach it from then on, even while it catches up.
readinessProbe: {httpGet: {path: /healthz, port: https}, periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 30}
{{- else }}
readinessProbe: {httpGet: {path: /readyz, port: https}, periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 3}
{{- end }}
resources: {{ toJson $own.resources }}
terminationMessagePolicy: FallbackToLogsOnError
{{- $context := dict "allowPrivilegeEscalation" false "readOnlyRootFilesystem" true "capabilities" (dict "drop" (list "ALL")) }}
securityContext: {{ mergeOverwrite $context (default dict $own.securityContext) | toJson }}
volumeMounts:
  - {name: config, mountPath: /etc/pangea, readOnly: true}
  {{- if eq $component.kind "region" }}
  {{- if $values.postgresSecret }}
  - {name: postgres, mountPath: /etc/postgres, readOnly: true}
  {{- end }}
  - {name: data, mountPath: /var/lib/pangea}
  {{- end }}
  {{- range $own.extraVolumeMounts }}
  - {{ toJson . }}
  {{- end }}
{{- end }}

{{/* pangea.env returns the variables of that container. */}}
{{- define "pangea.env" -}}
{{- $root := first . }}
{{- $component := last . }}
{{- $values := $root.Values }}
{{- $own := get $values $component.kind }}
{{- $extra := list }}
{{- range $own.extraEnv }}
  {{- $extra = append $extra .name }}
{{- end }}
{{- $given := concat $extra (keys (default dict $own.env)) }}
{{- range $name := $given }}
  {{- with get (dict "PANGEA_REGION" "region.name" "PANGEA_TOPOLOGY" "topology" "PANGEA_SHUTDOWN_DELAY" "shutdownDelaySeconds" "PANGEA_DATA" "region.storage" "PANGEA_POSTGRES_PASSWORD_FILE" "postgresSecret or postgresPasswordFile") $name }}
    {{- fail (printf "Remove %s from %s.%s, and use the value %s: the chart sets this variable." $name $component.kind (has $name $extra | ternary "extraEnv" "env") .) }}
  {{- end }}
{{- end -}}
- {name: PANGEA_REGION, value: {{ quote $values.region.name }}}
- {name: PANGEA_TOPOLOGY, value: /etc/pangea/topology.yaml}
- {name: PANGEA_SHUTDOWN_DELAY, value: {{ $own.shutdownDelaySeconds }}s}
{{- if eq $component.kind "region" }}
- {name: PANGEA_DATA, value: /var/lib/pangea}
{{- if or $values.postgresPasswordFile $values.postgresSecret }}
- {name: PANGEA_POSTGRES_PASSWORD_FILE, value: {{ default "/etc/postgres/password" $values.postgresPasswordFile | quote }}}
{{- end }}
{{- if and (not $own.ephemeral) (not (has "PANGEA_WAIT_FOR_LOCK" $given)) (lookup "apps/v1" "Deployment" $root.Release.Namespace $component.name) }}
# This upgrade replaces an ephemeral region, whose pod holds the lock until it has stopped.
- {name: PANGEA_WAIT_FOR_LOCK, value: "true"}
{{- end }}
{{- else if not (has "PANGEA_REGION_ADDRESS" $given) }}
{{- $region := (include "pangea.components" $root | fromYaml).region }}
# Some load balancers drop connections that return to the caller's node.
- {name: PANGEA_REGION_ADDRESS, value: "{{ $region.name }}.{{ $root.Release.Namespace }}.svc:{{ $region.ports.https }}"}
{{- end }}
{{- range $name, $value := $own.env }}
{{- if not (has $name $extra) }}
- {name: {{ quote $name }}, value: {{ kindIs "string" $value | ternary $value (toJson $value) | quote }}}
{{- end }}
{{- end }}
{{- range $own.extraEnv }}
- {{ toJson . }}
{{- end }}
{{- end }}
