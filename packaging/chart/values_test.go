//go:build chart && linux

package chart

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

// render renders the chart with the page's files. $1 is a sed script that edits the topology, and $2 has more flags.
const render = `helm template other pangea-*.tgz -f values.yaml --set region.name=eu --set-file topology=<(sed "$1" topology.yaml) $2`

// renderAndCheck also has the API server check the result, including its pod security.
const renderAndCheck = render + " | kubectl --context eu create --dry-run=server --warnings-as-errors -o yaml -f -"

func refuseMistakes(t *testing.T) {
	for _, c := range []struct{ edit, flags, want string }{
		{edit: "d", want: "add --set-file topology="},
		{edit: "1!d; c topology.yaml", want: "not by --set"},
		{edit: "/trust:/d", want: "Write `trust: trust`"},
		{edit: "/listen:/d", want: "Write `listen: 0.0.0.0` for eu"},
		{edit: "s/:4201//", want: "Write `nats: HOST:PORT` for eu"},
		{edit: "/postgres:/d", want: "the chart runs no database"},
		{edit: "s/pangea@/pangea:secret@/", want: "Move the database password of us"},
		{flags: "--set region.name=", want: "Say which region"},
		{flags: "--set region.name=sa", want: "the topology has ap, eu, us"},
		{flags: "--set image.repository=", want: "Set image.repository"},
		{flags: "--set region.replicas=2", want: "'replicas' not allowed"},
		{flags: "--set router.shutdownDelaySeconds=10s", want: "want integer"},
		{flags: "--set router.env.PANGEA_SHUTDOWN_DELAY=90s", want: "use the value shutdownDelaySeconds"},
		{flags: "--set region.extraEnv[0].name=PANGEA_DATA", want: "Remove PANGEA_DATA from region.extraEnv"},
		{flags: `--set-json router.podLabels={"app.kubernetes.io/name":"a"}`, want: "selects pods by this label"},
		{flags: "--set region.serviceAccount.annotations.a=b", want: "Set region.serviceAccount.create"},
		{flags: "--set router.service.type=ClusterIP,router.service.loadBalancerClass=a", want: "Set service.type to LoadBalancer"},
		{flags: "--set router.ephemeral=true", want: "'ephemeral' not allowed"},
	} {
		if output, err := bash(render, c.edit, c.flags); err == nil || !strings.Contains(output, c.want) {
			t.Errorf("%s%s: got %.300q, want an error with %q", c.edit, c.flags, output, c.want)
		}
	}
}

func acceptUnusualValues(t *testing.T) {
	sh(t, "helm lint pangea-*.tgz") // Pipelines lint a chart without values.
	for _, c := range []struct{ edit, flags, want, unwanted string }{
		{edit: `1s/^/\xef\xbb\xbf---\r\n/; s/$/\r/`, want: "containerPort: 4201"},
		{want: "topologyKey: kubernetes.io/hostname"},
		{edit: "s/:8081/:443/", want: "ip_unprivileged_port_start"},
		{edit: `/nats:/d; $a nats: {url: {eu: "tls://nats.example.com:4222"}}`, want: "containerPort: 8101"},
		{flags: `--set-json region.env.GOMEMLIMIT=1000000000`, want: `value: "1000000000"`},
		{flags: "--set openShift=true", want: "runAsNonRoot: true", unwanted: "65532"},
		{flags: "--set postgresSecret=", want: "PANGEA_DATA", unwanted: "PANGEA_POSTGRES_PASSWORD_FILE"},
		{flags: "--set router.env.PANGEA_REGION_ADDRESS=a:1", want: "value: a:1", unwanted: ".svc:"},
		{flags: "--set region.ephemeral=true", want: "tolerationSeconds: 5", unwanted: "publishNotReadyAddresses"},
		{
			flags: "--set region.ephemeral=true,region.tolerations[0].key=node.kubernetes.io/not-ready,region.tolerations[1].key=node.kubernetes.io/unreachable",
			want:  "node.kubernetes.io/unreachable", unwanted: "tolerationSeconds",
		},
		{
			flags: "--set region.tolerations[0].operator=Exists,router.nodeSelector.pool=db,image.pullSecrets[0].name=login,region.storage.className=fast," +
				"router.podAnnotations.a=b,region.service.annotations.a=b,router.service.loadBalancerSourceRanges={10.0.0.0/8}",
			want: "pool: db",
		},
	} {
		output := sh(t, renderAndCheck, c.edit, c.flags)
		if !strings.Contains(output, c.want) {
			t.Errorf("%s%s: %q is missing in:\n%s", c.edit, c.flags, c.want, output)
		}
		if c.unwanted != "" && strings.Contains(output, c.unwanted) {
			t.Errorf("%s%s: %q is still in:\n%s", c.edit, c.flags, c.unwanted, output)
		}
	}
}

// podValues sets the values that the region and the router share. The test looks for each word that begins with "my-".
const podValues = `
image: {pullPolicy: Never}
postgresPasswordFile: /token/password
region: &both
  annotations: {a: my-annotation}
  podLabels: {a: my-label}
  serviceAccount: {create: true, annotations: {a: my-role}, automountToken: true}
  service: {labels: {a: my-service}, loadBalancerClass: my-balancer, externalTrafficPolicy: Local}
  priorityClassName: my-priority
  runtimeClassName: my-runtime
  topologySpreadConstraints: [{topologyKey: my-rack, maxSkew: 1, whenUnsatisfiable: DoNotSchedule, labelSelector: {}}]
  dnsConfig: {searches: [my-domain]}
  hostAliases: [{ip: 10.77.0.1, hostnames: [my-host]}]
  podSecurityContext: {runAsUser: 1000680000}
  securityContext: {readOnlyRootFilesystem: false}
  extraEnv: [{name: GOMEMLIMIT, valueFrom: {secretKeyRef: {name: my-secret, key: a}}}]
  envFrom: [{configMapRef: {name: my-settings}}]
  initContainers: [{name: my-proxy, image: a, restartPolicy: Always, securityContext: &restricted {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}}]
  extraContainers: [{name: my-sidecar, image: a, securityContext: *restricted}]
  extraVolumes: [{name: token, secret: {secretName: my-volume}}]
  extraVolumeMounts: [{name: token, mountPath: /my-mount}]
router: *both
`

func applyPodValues(t *testing.T) {
	must(t, os.WriteFile("pod-values.yaml", []byte(podValues), 0o600))
	output := sh(t, renderAndCheck, "", "-f pod-values.yaml")
	for _, want := range append(regexp.MustCompile(`my-\w+`).FindAllString(podValues, -1),
		"imagePullPolicy: Never", "serviceAccountName: other-r", "automountServiceAccountToken: true", "externalTrafficPolicy: Local",
		"runAsUser: 1000680000", "fsGroup: 65532", "readOnlyRootFilesystem: false", "GOMEMLIMIT") {
		must(t, equal("the count of "+want, strings.Count(output, want), 2))
	}
	must(t, equal("the count of the password file", strings.Count(output, "/token/password"), 1))
}
