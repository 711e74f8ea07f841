//go:build install

package packaging

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/pangea-db/pangea/internal/build"
)

// person is who runs a program. The zero person is the one who runs the test.
type person struct{ credential *syscall.Credential }

// ordinary is a person without rights.
func ordinary(t *testing.T) person {
	t.Helper()
	nobody, err := user.Lookup("nobody")
	if err != nil {
		t.Fatal(err)
	}
	uid, errUID := strconv.ParseUint(nobody.Uid, 10, 32)
	gid, errGID := strconv.ParseUint(nobody.Gid, 10, 32)
	if errUID != nil || errGID != nil {
		t.Fatalf("nobody is %s:%s", nobody.Uid, nobody.Gid)
	}
	return person{&syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}}
}

// home makes an empty folder that belongs to the person.
func (p person) home(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	if p.credential == nil {
		return dir
	}
	if err := os.Chmod(filepath.Dir(dir), 0o755); err != nil { // it is closed to all others
		t.Fatal(err)
	}
	if err := os.Chown(dir, int(p.credential.Uid), int(p.credential.Gid)); err != nil {
		t.Fatal(err)
	}
	return dir
}

// try does with a program what its help says that a new user may do, in an empty folder.
func try(t *testing.T, p person, program, commit string) {
	t.Helper()
	home := p.home(t)
	pangea := func(args ...string) string {
		t.Helper()
		c := command(program, args...)
		c.Dir, c.Env = home, append(c.Env, "HOME="+home)
		c.SysProcAttr = &syscall.SysProcAttr{Credential: p.credential}
		begun := time.Now()
		said := output(t, c)
		t.Logf("%4.1f s  pangea %s", time.Since(begun).Seconds(), strings.Join(args, " "))
		return said
	}
	if version := pangea("--version"); !strings.Contains(version, " "+build.Release+", ") || !strings.Contains(version, commit[:12]) {
		t.Errorf("the version is %q, want one that names %s and %s", version, build.Release, commit)
	}
	use(t, pangea)
	if left := running(t, home); len(left) > 0 {
		t.Errorf("these run after `pangea clean`: %s", strings.Join(left, ", "))
	}
}

// use starts a world, counts in it, breaks it, and deletes it.
func use(t *testing.T, pangea func(args ...string) string) {
	t.Helper()
	defer pangea("clean")           // what has failed half-way, too
	pangea("up", "--ports", "+700") // Other tests choose their ports between 10,000 and 20,000.
	routers := []string{"127.0.0.1:8781", "127.0.0.1:8782", "127.0.0.1:8783"}
	for _, router := range routers {
		call(t, http.MethodPost, "http://"+router+"/counter/a/incr")
	}
	pangea("verify")
	for _, router := range routers {
		if value := call(t, http.MethodGet, "http://"+router+"/counter/a").Value; value != 3 {
			t.Errorf("%s counts %d, want 3", router, value)
		}
	}
	for _, path := range []string{"/status", "/router/status"} {
		if got := call(t, http.MethodGet, "http://"+routers[0]+path).Version; got != build.Release {
			t.Errorf("%s has version %q, want %s", path, got, build.Release)
		}
	}
	pangea("chaos", "partition", "us", "eu")
	pangea("chaos", "heal")
}

// body has the value of a counter, or the version in a status.
type body struct {
	Value   int
	Version string
}

// call sends a request, which must succeed.
func call(t *testing.T, method, url string) body {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), method, url, nil)
	if err != nil {
		t.Fatal(err)
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	var decoded body
	if err := json.NewDecoder(response.Body).Decode(&decoded); err != nil || response.StatusCode != http.StatusOK {
		t.Fatalf("%s %s: %s (%v)", method, url, response.Status, err)
	}
	return decoded
}

// running are the programs that were started with a home, by whomever.
func running(t *testing.T, home string) []string {
	t.Helper()
	environments, err := filepath.Glob("/proc/[0-9]*/environ")
	if err != nil || len(environments) == 0 {
		t.Fatalf("no programs are seen in /proc (%v)", err)
	}
	var found []string
	for _, file := range environments {
		environment, err := os.ReadFile(file)
		if err == nil && bytes.Contains(environment, []byte("HOME="+home+"\x00")) {
			line, _ := os.ReadFile(filepath.Join(filepath.Dir(file), "cmdline")) // it may have ended
			found = append(found, fmt.Sprintf("%s (%s)", bytes.ReplaceAll(line, []byte{0}, []byte(" ")), filepath.Base(filepath.Dir(file))))
		}
	}
	return found
}

func command(program string, args ...string) *exec.Cmd {
	c := exec.Command(program, args...)
	c.Env = os.Environ()
	return c
}

// output is what a program says, which must succeed.
func output(t *testing.T, c *exec.Cmd) string {
	t.Helper()
	said, err := c.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", strings.Join(c.Args, " "), err, said)
	}
	return strings.TrimSpace(string(said))
}
