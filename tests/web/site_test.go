//go:build web && linux

package web

import (
	"context"
	"encoding/json"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/goccy/go-yaml"

	"github.com/pangea-db/pangea/tests/kit/porttest"
)

// fileBlock matches a block of code whose first line is a comment with the name of its file.
var fileBlock = regexp.MustCompile("(?s)```\\w+\n(?:#|//) ([\\w/]+\\.\\w+)\n(.*?)```")

// guideFiles returns the files of the guide by name. Blocks with the same name are joined.
func guideFiles(t *testing.T) map[string]string {
	page, err := os.ReadFile("../../docs/web.md")
	must(t, err)
	files, blocks := map[string]string{}, fileBlock.FindAllStringSubmatch(string(page), -1)
	if 2*len(blocks) != strings.Count(string(page), "```") {
		t.Fatal("Begin each block of code in docs/web.md with a comment that names its file.")
	}
	for _, block := range blocks {
		files[block[1]] += block[2]
	}
	return files
}

// guideWithFastHashes returns the files of the guide with trivial password hashes. The real ones take seconds on a busy
// processor, which would hide the time that a log-in waits for the regions.
func guideWithFastHashes(t *testing.T) map[string]string {
	const settings, server, cost = "mysite/settings.py", "site.mjs", "{ p: 5 }"
	files := guideFiles(t)
	if files[settings] == "" || !strings.Contains(files[server], cost) {
		t.Fatalf("docs/web.md has no %s, or no %s in %s", settings, cost, server)
	}
	files[settings] += `PASSWORD_HASHERS = ["django.contrib.auth.hashers.MD5PasswordHasher"]`
	files[server] = strings.Replace(files[server], cost, "{ N: 16 }", 1)
	return files
}

// guideIndexes returns the indexes of the guide as JSON.
func guideIndexes(t *testing.T) string {
	var topology struct{ Indexes map[string]any }
	must(t, yaml.Unmarshal([]byte(guideFiles(t)["topology.yaml"]), &topology))
	indexes, err := json.Marshal(topology.Indexes)
	must(t, err)
	return string(indexes)
}

// installGuide returns a new folder with the files of the guide, and the Node packages that they import.
func installGuide(t *testing.T, checkout string, files map[string]string) string {
	dir := t.TempDir()
	for name, text := range files {
		must(t, os.MkdirAll(filepath.Join(dir, filepath.Dir(name)), 0o755))
		must(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644))
	}
	sh(t, `mkdir -p "$1/@pangea-db"
		ln -s "$2" "$1/@pangea-db/client"
		ln -s "$2"/node_modules/express* "$1"`, dir+"/node_modules", checkout+"/clients/typescript")
	return dir
}

// site is a running web server.
type site struct {
	framework string
	url       string
}

// startSite runs the guide's script for a framework, with the given regions as its addresses.
func startSite(t *testing.T, w world, files map[string]string, framework string, regions ...string) site {
	checkout, err := filepath.Abs("../..")
	must(t, err)
	var addresses []string
	for _, region := range regions {
		addresses = append(addresses, w.Regions[region])
	}
	address := porttest.Address(t)
	_, port, _ := net.SplitHostPort(address)

	cmd := exec.Command("sh", framework+".sh")
	cmd.Dir, cmd.Stdout, cmd.Stderr = installGuide(t, checkout, files), t.Output(), t.Output()
	cmd.Env = []string{
		"PANGEA_ADDRESSES=" + strings.Join(addresses, ","), "PORT=" + port, "SECRET_KEY=test", "HOME=" + cmd.Dir,
		"PATH=" + checkout + "/clients/python/.venv/bin:" + os.Getenv("PATH"), "PYTHONPATH=" + checkout + "/clients/python/src",
		"GUNICORN_CMD_ARGS=--log-level warning",
	}
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Pdeathsig: syscall.SIGTERM}
	must(t, cmd.Start())
	running, exited := context.WithCancelCause(context.Background())
	go func() { exited(cmd.Wait()) }()
	t.Cleanup(func() {
		_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) // It may have exited already.
		<-running.Done()
	})
	s := site{framework: framework, url: "http://" + address}
	eventually(t, framework+" serves", func() bool {
		must(t, context.Cause(running))
		return s.browser("nobody").home().needsLogIn()
	})
	return s
}
