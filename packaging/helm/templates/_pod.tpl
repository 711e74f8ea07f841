{{/* pangea.pod returns a pod template. Its argument is a list of the root context and one of pangea.components. */}}
{{- define "pangea.pod" -}}
{{- $root := first . }}
{{- $component := last . }}
{{- $values := $root.Values }}
{{- $own := get $values $component.kind }}
{{- $repository := required "Set image.repository to where you have pushed the image, such as registry.example.com/pangea." $values.image.repository -}}
metadata:
  labels: {{- toYaml $component.labels | nindent 4 }}
  {{- with $own.podAnnotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  automountServiceAccountToken: false
  # The variables of Services would begin with PANGEA_, as settings do.
  enableServiceLinks: false
  terminationGracePeriodSeconds: {{ add $own.shutdownDelaySeconds 45 }}
  securityContext:
    runAsNonRoot: true
    runAsUser: 65532
    runAsGroup: 65532
    fsGroup: 65532
    seccompProfile: {type: RuntimeDefault}
    {{- if lt (min $component.ports.https (default 1024 $component.ports.nats)) 1024 }}
    sysctls: [{name: net.ipv4.ip_unprivileged_port_start, value: "0"}]
    {{- end }}
  {{- with $values.image.pullSecrets }}
  imagePullSecrets: {{ toJson . }}
  {{- end }}
  {{- range $key, $value := pick $own "nodeSelector" "affinity" "tolerations" "priorityClassName" }}
  {{- if $value }}
  {{ $key }}: {{ toJson $value }}
  {{- end }}
  {{- end }}
  {{- if eq $component.kind "router" }}
  # By default the scheduler may put all routers on one node.
  topologySpreadConstraints:
    {{- range list "kubernetes.io/hostname" "topology.kubernetes.io/zone" }}
    - {topologyKey: {{ . }}, maxSkew: 1, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {{ toJson $component.labels }} }}
    {{- end }}
  {{- end }}
  containers:
    - name: {{ $component.kind }}
      image: {{ printf "%s:%s" $repository (default $root.Chart.AppVersion $values.image.tag) | quote }}
      args: [{{ $component.kind }}]
      env:
        - {name: PANGEA_REGION, value: {{ quote $values.region.name }}}
        - {name: PANGEA_TOPOLOGY, value: /etc/pangea/topology.yaml}
        - {name: PANGEA_SHUTDOWN_DELAY, value: {{ $own.shutdownDelaySeconds }}s}
        {{- if eq $component.kind "region" }}
        - {name: PANGEA_DATA, value: /var/lib/pangea}
        - {name: PANGEA_POSTGRES_PASSWORD_FILE, value: /etc/postgres/password}
        {{- end }}
        {{- range $name, $value := $own.env }}
        {{- with get (dict "PANGEA_REGION" "region.name" "PANGEA_TOPOLOGY" "topology" "PANGEA_SHUTDOWN_DELAY" "shutdownDelaySeconds" "PANGEA_DATA" "region.storage" "PANGEA_POSTGRES_PASSWORD_FILE" "postgresSecret") $name }}
          {{- fail (printf "Remove %s from %s.env, and use the value %s: the chart sets this variable." $name $component.kind .) }}
        {{- end }}
        - {name: {{ quote $name }}, value: {{ kindIs "string" $value | ternary $value (toJson $value) | quote }}}
        {{- end }}
      ports:
        {{- range $name, $port := $component.ports }}
        - {name: {{ $name }}, containerPort: {{ $port }}}
        {{- end }}
      # These routes need neither TLS nor a token.
      startupProbe: {httpGet: {path: /healthz, port: https}, periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 900}
      livenessProbe: {httpGet: {path: /healthz, port: https}, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6}
      readinessProbe: {httpGet: {path: /readyz, port: https}, periodSeconds: 2, timeoutSeconds: 2, failureThreshold: 3}
      resources: {{ toJson $own.resources }}
      terminationMessagePolicy: FallbackToLogsOnError
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities: {drop: [ALL]}
      volumeMounts:
        - {name: config, mountPath: /etc/pangea, readOnly: true}
        {{- if eq $component.kind "region" }}
        - {name: postgres, mountPath: /etc/postgres, readOnly: true}
        - {name: data, mountPath: /var/lib/pangea}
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
    {{- if eq $component.kind "region" }}
    - name: postgres
      projected:
        defaultMode: 0440
        sources:
          - secret: {name: {{ quote $values.postgresSecret }}}
    {{- end }}
{{- end }}
