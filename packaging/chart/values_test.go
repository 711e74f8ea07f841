//go:build chart && linux

package chart

import (
	"strings"
	"testing"
)

// render renders the chart with the page's files. $1 is a sed script that edits the topology, and $2 has more flags.
const render = `helm template other pangea-*.tgz -f values.yaml --set region.name=eu --set-file topology=<(sed "$1" topology.yaml) $2`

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
	} {
		if output, err := bash(render, c.edit, c.flags); err == nil || !strings.Contains(output, c.want) {
			t.Errorf("%s%s: got %.300q, want an error with %q", c.edit, c.flags, output, c.want)
		}
	}
}

// acceptUnusualValues also has the API server check each result, including its pod security.
func acceptUnusualValues(t *testing.T) {
	sh(t, "helm lint pangea-*.tgz") // Pipelines lint a chart without values.
	for _, c := range []struct{ edit, flags, want string }{
		{edit: `1s/^/\xef\xbb\xbf---\r\n/; s/$/\r/`, want: "containerPort: 4201"},
		{want: "topologyKey: kubernetes.io/hostname"},
		{edit: "s/:8081/:443/", want: "ip_unprivileged_port_start"},
		{edit: `/nats:/d; $a nats: {url: {eu: "tls://nats.example.com:4222"}}`, want: "containerPort: 8101"},
		{flags: `--set-json region.env.GOMEMLIMIT=1000000000`, want: `value: "1000000000"`},
		{
			flags: "--set region.tolerations[0].operator=Exists,router.nodeSelector.pool=db,image.pullSecrets[0].name=login,region.storage.className=fast," +
				"router.podAnnotations.a=b,region.service.annotations.a=b,router.service.loadBalancerSourceRanges={10.0.0.0/8}",
			want: "pool: db",
		},
	} {
		output := sh(t, render+" | kubectl --context eu create --dry-run=server --warnings-as-errors -o yaml -f -", c.edit, c.flags)
		if !strings.Contains(output, c.want) {
			t.Errorf("%s%s: %q is missing in:\n%s", c.edit, c.flags, c.want, output)
		}
	}
}
