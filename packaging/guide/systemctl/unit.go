//go:build guide

package main

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
)

const (
	generatorDir = "/run/systemd/generator"
	stateDir     = "/run/units" // one file per started unit, holding the pid of its main process, if any
	journalDir   = "/var/log/units"
)

type unit struct {
	name       string
	directives map[string][]string // the values of each key in the unit file, regardless of section
}

func loadUnit(name string) (unit, error) {
	file, instance := name, ""
	if template, rest, ok := strings.Cut(name, "@"); ok {
		file, instance = template+"@"+filepath.Ext(rest), strings.TrimSuffix(rest, filepath.Ext(rest))
	}
	text, err := os.ReadFile(filepath.Join("/etc/systemd/system", file))
	if errors.Is(err, os.ErrNotExist) {
		text, err = os.ReadFile(filepath.Join("/lib/systemd/system", file))
	}
	u := unit{name, map[string][]string{}}
	specifiers := strings.NewReplacer("%i", instance, "%S", "/var/lib", "%%", "%", "$$", "$")
	for line := range strings.Lines(string(text)) {
		if key, value, ok := strings.Cut(strings.TrimSpace(line), "="); ok {
			u.directives[key] = append(u.directives[key], specifiers.Replace(value))
		}
	}
	return u, errors.Join(err, os.MkdirAll(stateDir, 0o755), os.MkdirAll(journalDir, 0o755))
}

func (u unit) directive(key string) string {
	if values := u.directives[key]; len(values) > 0 {
		return values[len(values)-1]
	}
	return ""
}

// wantedUnits returns the units that a generator has added as dependencies of u.
func (u unit) wantedUnits() []string {
	return expandUnitNames(filepath.Join(generatorDir, u.name+".wants"), []string{"*"})
}

// pid returns the pid of the unit's main process, or 0 if none is running.
func (u unit) pid() int {
	text, _ := os.ReadFile(cmp.Or(u.directive("PIDFile"), filepath.Join(stateDir, u.name)))
	pid, _ := strconv.Atoi(strings.TrimSpace(string(text)))
	if pid <= 0 || syscall.Kill(pid, 0) != nil {
		return 0
	}
	return pid
}

func (u unit) active() bool {
	text, err := os.ReadFile(filepath.Join(stateDir, u.name))
	return err == nil && (u.pid() != 0 || len(text) == 0 && u.directive("PIDFile") == "")
}

// command returns a command that runs one Exec line through a shell, which treats quotes and variables nearly as
// systemd does.
func (u unit) command(line string) (*exec.Cmd, error) {
	owner := cmp.Or(u.directive("User"), "root")
	script := append([]string{"set -a"}, u.directives["Environment"]...)
	for _, file := range u.directives["EnvironmentFile"] {
		if optional, ok := strings.CutPrefix(file, "-"); ok {
			script = append(script, fmt.Sprintf("[ ! -e %s ] || . %[1]s", optional))
		} else {
			script = append(script, ". "+file)
		}
	}
	if dir := u.directive("StateDirectory"); dir != "" {
		script = append(script, fmt.Sprintf("install -d -o %s -g %[1]s -m %s /var/lib/%s", owner, cmp.Or(u.directive("StateDirectoryMode"), "755"), dir))
	}
	script = append(script, "cd "+cmp.Or(u.directive("WorkingDirectory"), "/"), "umask "+cmp.Or(u.directive("UMask"), "022"),
		fmt.Sprintf("exec setpriv --reuid=%s --regid=%[1]s --init-groups %s", owner, strings.TrimPrefix(line, "-")))
	log, err := os.OpenFile(filepath.Join(journalDir, u.name), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644)
	c := exec.Command("sh", "-ec", strings.Join(script, "\n"))
	c.Env = []string{"PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin", "MAINPID=" + strconv.Itoa(u.pid())}
	c.Stdout, c.Stderr, c.SysProcAttr = log, log, &syscall.SysProcAttr{Setsid: true}
	return c, err
}

// runExecDirective runs the commands listed under key, such as ExecStartPre, one after another.
func (u unit) runExecDirective(key string) error {
	for _, line := range u.directives[key] {
		c, err := u.command(line)
		if err != nil {
			return err
		}
		if err := c.Run(); err != nil && !strings.HasPrefix(line, "-") {
			return fmt.Errorf("%s: %w", line, err)
		}
	}
	return nil
}
