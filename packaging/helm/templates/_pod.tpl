{{/*
The argument of these templates is a list of the root context and one of pangea.components.
Any value that the chart of 0.4.0 lacks may be absent, because `helm upgrade --reuse-values` ignores new defaults.
*/}}

{{/* pangea.pod returns a pod template. */}}
{{- define "pangea.pod" -}}
{{- $root := first . }}
{{- $component := last . }}
{{- $values := $root.Values }}
{{- $own := get $values $component.kind }}
{{- range $label, $_ := $own.podLabels }}
  {{- if hasKey $component.labels $label }}
    {{- fail (printf "Remove %s from %s.podLabels: the chart selects pods by this label." $label $component.kind) }}
  {{- end }}
{{- end -}}
metadata:
  labels: {{- merge dict $component.labels (default dict $own.podLabels) | toYaml | nindent 4 }}
  {{- with $own.podAnnotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- with $component.serviceAccount }}
  serviceAccountName: {{ quote . }}
  {{- end }}
  automountServiceAccountToken: {{ dig "serviceAccount" "automountToken" false $own }}
  # The variables of Services would begin with PANGEA_, as settings do.
  enableServiceLinks: false
  terminationGracePeriodSeconds: {{ add $own.shutdownDelaySeconds 45 }}
  securityContext: {{ include "pangea.podSecurityContext" . }}
  {{- with $values.image.pullSecrets }}
  imagePullSecrets: {{ toJson . }}
  {{- end }}
  {{- range $key, $value := pick $own "nodeSelector" "affinity" "topologySpreadConstraints" "priorityClassName" "runtimeClassName" "dnsConfig" "hostAliases" "initContainers" }}
  {{- if $value }}
  {{ $key }}: {{ toJson $value }}
  {{- end }}
  {{- end }}
  {{- with include "pangea.tolerations" . | fromJsonArray }}
  tolerations: {{ toJson . }}
  {{- end }}
  {{- if and (eq $component.kind "router") (not $own.topologySpreadConstraints) }}
  # By default the scheduler may put all routers on one node.
  topologySpreadConstraints:
    {{- range list "kubernetes.io/hostname" "topology.kubernetes.io/zone" }}
    - {topologyKey: {{ . }}, maxSkew: 1, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {{ toJson $component.labels }} }}
    {{- end }}
  {{- end }}
  containers:
    - {{ include "pangea.container" . | indent 6 | trim }}
    {{- range $own.extraContainers }}
    - {{ toJson . }}
    {{- end }}
  volumes:
    # Processes reload these files, so a change needs no new pod.
    - name: config
      projected:
        defaultMode: 0440
        sources:
          - configMap: {name: {{ $root.Release.Name }}-topology}
          - secret:
              name: {{ quote $values.trustSecret }}
              items:
                - {key: ca.pem, path: trust/ca.pem}
                - {key: revoked, path: trust/revoked}
                {{- range list "reader" "writer" "eraser" "operator" }}
                - {key: {{ . }}, path: trust/tokens/{{ . }}}
                {{- end }}
          - secret:
              name: {{ quote $own.tlsSecret }}
              items:
                - {key: tls.crt, path: trust/certs/{{ $component.kind }}-{{ $values.region.name }}.pem}
                - {key: tls.key, path: trust/certs/{{ $component.kind }}-{{ $values.region.name }}.key}
    {{- if and (eq $component.kind "region") $values.postgresSecret }}
    - name: postgres
      projected:
        defaultMode: 0440
        sources:
          - secret: {name: {{ quote $values.postgresSecret }}}
    {{- end }}
    {{- if $own.ephemeral }}
    - name: data
      emptyDir: {sizeLimit: {{ $own.storage.size }}}
    {{- end }}
    {{- range $own.extraVolumes }}
    - {{ toJson . }}
    {{- end }}
{{- end }}

{{/* pangea.podSecurityContext returns a pod's security context as JSON. */}}
{{- define "pangea.podSecurityContext" -}}
{{- $values := (first .).Values }}
{{- $component := last . }}
{{- $context := dict "runAsNonRoot" true "seccompProfile" (dict "type" "RuntimeDefault") }}
{{- if not $values.openShift }}
  {{- $context = merge $context (dict "runAsUser" 65532 "runAsGroup" 65532 "fsGroup" 65532) }}
{{- end }}
{{- if lt (min $component.ports.https (default 1024 $component.ports.nats)) 1024 }}
  {{- $_ := set $context "sysctls" (list (dict "name" "net.ipv4.ip_unprivileged_port_start" "value" "0")) }}
{{- end }}
{{- mergeOverwrite $context (default dict (get $values $component.kind).podSecurityContext) | toJson }}
{{- end }}

{{/* pangea.tolerations returns a pod's tolerations as JSON. By default, Kubernetes leaves a pod on a lost node for 300 s. */}}
{{- define "pangea.tolerations" -}}
{{- $own := get (first .).Values (last .).kind }}
{{- $tolerations := default list $own.tolerations }}
{{- if $own.ephemeral }}
  {{- $taints := list "node.kubernetes.io/not-ready" "node.kubernetes.io/unreachable" }}
  {{- range $tolerations }}
    {{- if eq (default "NoExecute" .effect) "NoExecute" }}
      {{- $taints = without $taints .key }}
    {{- end }}
  {{- end }}
  {{- range $taints }}
    {{- $tolerations = prepend $tolerations (dict "key" . "operator" "Exists" "effect" "NoExecute" "tolerationSeconds" 5) }}
  {{- end }}
{{- end }}
{{- toJson $tolerations }}
{{- end }}
