package commands_test

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/local/stack"
	"github.com/pangea-db/pangea/region/trust"
)

// says runs a command that must succeed, and returns what it has printed.
func says(t *testing.T, root string, words ...string) string {
	t.Helper()
	var out bytes.Buffer
	if err := run(t.Context(), &out, root, words...); err != nil || strings.Contains(out.String(), "Warning") {
		t.Fatalf("%v: %v\n%s", words, err, out.String())
	}
	return out.String()
}

func read(t *testing.T, path ...string) string {
	t.Helper()
	content, err := os.ReadFile(filepath.Join(path...))
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}

// becomesSecure gives TLS to a plain world of us and eu that runs, uses it, and deletes it.
func becomesSecure(t *testing.T, root, router string) {
	t.Helper()
	plain := read(t, root, "topology.yaml")
	increment(t, router)
	welcome := says(t, root, "up", "--secure")
	for _, role := range trust.UserRoles() {
		if token := strings.Split(read(t, root, ".pangea", "tokens", role.String()), "\n"); len(token) != 2 || strings.Contains(welcome, token[0]) {
			t.Errorf("the file of %s has %d lines, or its token was printed", role, len(token)-1)
		}
	}
	if _, response := counterOf(t, router); !strings.Contains(response, "unauthorized") {
		t.Errorf("a plain request gets %s", response)
	}
	example := welcome[strings.Index(welcome, "  curl --cacert"):]
	example, _, _ = strings.Cut(example, "\n")
	if _, err := exec.LookPath("curl"); err == nil {
		if response, err := exec.CommandContext(t.Context(), "sh", "-c", example+" -sS --noproxy '*'").CombinedOutput(); !bytes.Contains(response, []byte(`"value":2`)) {
			t.Errorf("%s: %s, %v", example, response, err)
		}
	}
	for _, command := range []string{"status", "world show", "drain eu", "drain -undo eu", "verify"} {
		says(t, root, strings.Fields(command)...)
	}
	erasesWithTrust(t, root)
	releasesWithTrust(t, root)
	if again := says(t, root, "up"); !strings.Contains(again, "is up already") || !strings.Contains(again, "https://") {
		t.Errorf("up once more says\n%s", again)
	}
	demoOpens(t, root, "https"+strings.TrimPrefix(router, "http")+"/")
	says(t, root, "clean")
	if _, err := os.Stat(filepath.Join(root, ".pangea", "ca.key")); err == nil || read(t, root, "topology.yaml") != plain {
		t.Errorf("after clean the key is there, or topology.yaml is\n%s", read(t, root, "topology.yaml"))
	}
}

// Certificates are made, renewed and revoked where the authority's key is. Without it, the commands say what to ask for.
func TestCert_KeepsADirectory(t *testing.T) {
	root := t.TempDir()
	fails := func(command, want string) {
		t.Helper()
		if err := run(t.Context(), t.Output(), root, strings.Fields(command)...); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", command, err, want)
		}
	}
	has := func(command, want string) {
		t.Helper()
		if got := says(t, root, strings.Fields(command)...); !strings.Contains(strings.Join(strings.Fields(got), " "), want) {
			t.Errorf("%s: no %q in\n%s", command, want, got)
		}
	}
	if err := os.WriteFile(filepath.Join(root, "topology.yaml"), []byte("regions: [{name: us}]\ninsecure: true"), 0o644); err != nil {
		t.Fatal(err)
	}
	fails("cert", "trust: DIRECTORY")
	if err := stack.EnableTLS(root); err != nil || strings.Contains(read(t, root, "topology.yaml"), "insecure") {
		t.Fatal(err, read(t, root, "topology.yaml"))
	}
	has("cert", "this machine: certs/region-us.pem certs/router-us.pem")
	if err := os.Remove(filepath.Join(root, ".pangea", "tokens", "eraser")); err != nil { // as in a directory of an older build
		t.Fatal(err)
	}
	has("cert", "tokens/eraser")
	has("cert", "Nothing is missing")
	has("cert renew --host shop.example router-us", "The previous one")
	has("cert renew --days 7 router-us", "router-us is valid")
	has("cert show", "localhost shop.example 127.0.0.1")
	fails("cert issue region eu", "no role")
	fails("cert issue writer ../ada", "characters")
	has("cert issue writer ada", "--cert")
	has("cert revoke writer-ada", "is revoked")
	has("cert show --json", `"revoked"`)

	dir := filepath.Join(root, ".pangea")
	if err := trust.IssueCertificate(dir, trust.PeerIdentity("us"), []string{"127.0.0.1"}, time.Minute); err != nil {
		t.Fatal(err)
	}
	has("cert show", "due")
	if renewed := says(t, root, "cert", "renew"); strings.Count(renewed, "copy") != 1 || !strings.HasPrefix(renewed, "region-us") {
		t.Errorf("one certificate was due:\n%s", renewed)
	}
	for _, file := range []string{"ca.key", "certs/router-us.pem"} {
		if err := os.Remove(filepath.Join(dir, file)); err != nil {
			t.Fatal(err)
		}
	}
	fails("cert", "subject /OU=pangea-router/CN=us, extended key usage serverAuth and clientAuth")
	fails("cert renew region-us", "/OU=pangea-region/CN=us")
}
