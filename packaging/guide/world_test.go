//go:build guide

package guide

import (
	"crypto/tls"
	"crypto/x509"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/region/trust"
)

// world is the workstation, the machines, and what they should store.
type world struct {
	*network
	blocks []*block
	desk   *host
	public string // the folder of an authority that stands for one that clients trust
	want   records
}

const folder = "/home/admin/world/"

func regions() []string { return []string{"us", "eu", "ap"} }

func (w *world) machines() (all []*host) {
	for _, r := range regions() {
		all = append(all, w.host(r))
	}
	return all
}

// newWorld has what the guide begins with: three fresh machines, and a workstation with the package of this checkout.
func newWorld(t *testing.T) *world {
	useScratch(t)
	debian, dist := output(t, exec.Command("./debian")), t.TempDir()
	output(t, exec.Command("../build", dist))
	build := exec.Command("go", "build", "-trimpath", "-tags", "guide", "-o", dist, "./systemctl")
	build.Env = append(os.Environ(), "CGO_ENABLED=0")
	output(t, build)
	w := &world{
		network: newNetwork(t, debian, contentOf(t, dist, "systemctl")), public: t.TempDir(), want: records{},
		blocks: slices.Concat(readBlocks(t, "deploy.md"), readBlocks(t, "operations.md")),
	}
	must(t, trust.MakeAuthority(w.public))
	w.desk = w.boot(t, "desk")
	w.desk.run(t, `apt-get update; apt-get install -y sudo; useradd -m admin; echo 'admin ALL=NOPASSWD:SETENV: ALL' >/etc/sudoers.d/admin`)
	w.desk.write(t, folder+"pangea.deb", string(contentOf(t, dist, "*.deb")), 0o644)
	w.desk.run(t, "chown -R admin: "+folder)
	w.atDesk(t, `ssh-keygen -q -t ed25519 -N '' -f ~/.ssh/id_ed25519; echo 'StrictHostKeyChecking accept-new' >~/.ssh/config`)
	for _, r := range regions() {
		w.rent(t, r, r)
	}
	return w
}

// rent boots a machine as a provider hands it over: the administrator can log in. It has a public certificate for a region's name.
func (w *world) rent(t *testing.T, name, region string) *host {
	t.Helper()
	h := w.boot(t, name)
	w.handOver(t, h, region)
	return h
}

func (w *world) handOver(t *testing.T, h *host, region string) {
	t.Helper()
	holder := trust.Identity{Kind: trust.KindRouter, Name: region}
	must(t, trust.IssueCertificate(w.public, holder, []string{region + domain}, 24*time.Hour))
	pair := string(contentOf(t, trust.CertificateFile(w.public, holder)))
	h.write(t, "/etc/ssl/certs/public.pem", pair, 0o600)
	h.write(t, "/etc/ssl/private/public.key", pair, 0o600)
	h.write(t, "/root/.ssh/authorized_keys", w.desk.read(t, "/home/admin/.ssh/id_ed25519.pub"), 0o600)
	h.run(t, "ssh-keygen -q -t ed25519 -N '' -f /etc/ssh/ssh_host_ed25519_key; /usr/sbin/sshd 2>/dev/null")
}

// token is the newest of a role.
func (w *world) token(t *testing.T, role string) string {
	t.Helper()
	all := strings.Fields(w.desk.read(t, folder+"trust/tokens/"+role))
	return all[len(all)-1]
}

// tls trusts the world's authority and the public one, and shows a certificate if it gets one in PEM, whoever has made it.
func (w *world) tls(t *testing.T, certificate string) *tls.Config {
	t.Helper()
	config := &tls.Config{RootCAs: x509.NewCertPool()}
	config.RootCAs.AppendCertsFromPEM([]byte(w.desk.read(t, folder+"trust/ca.pem")))
	config.RootCAs.AppendCertsFromPEM(contentOf(t, trust.AuthorityFile(w.public)))
	if certificate != "" {
		pair, err := tls.X509KeyPair([]byte(certificate), []byte(certificate))
		must(t, err)
		config.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return &pair, nil }
	}
	return config
}

// showLogs prints the end of each log, after a failure.
func (w *world) showLogs(t *testing.T) {
	for _, h := range w.machines() {
		said, _ := h.shell(t.Context(), "root", "tail -n 25 /var/log/units/pangea-* /var/log/nginx/error.log")
		t.Logf("logs of %s:\n%s", h.name, said)
	}
}

// contentOf is that of the one file of a pattern.
func contentOf(t *testing.T, pattern ...string) []byte {
	t.Helper()
	found, err := filepath.Glob(filepath.Join(pattern...))
	if err != nil || len(found) != 1 {
		t.Fatalf("there is not one %s, but %q (%v)", filepath.Join(pattern...), found, err)
	}
	content, err := os.ReadFile(found[0])
	must(t, err)
	return content
}
