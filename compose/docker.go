package compose

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// grafanaProfileEnv enables the optional Compose profile that contains Grafana.
const grafanaProfileEnv = "COMPOSE_PROFILES=boards"

// dockerCommand returns a command that runs docker with args in the root of the checkout.
func (s *Stack) dockerCommand(ctx context.Context, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "docker", args...)
	cmd.Dir = s.rootDir
	cmd.Env = append([]string{grafanaProfileEnv}, os.Environ()...) // a value in the caller's environment comes later and takes precedence
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	return cmd
}

// composeArgs prefixes args with the docker arguments that select this checkout's Compose file.
func (s *Stack) composeArgs(args ...string) []string {
	return append([]string{"compose", "--file", filepath.Join(s.rootDir, "compose", "compose.yaml")}, args...)
}

// runComposeStreaming runs docker compose with its output connected to out and errs.
func (s *Stack) runComposeStreaming(ctx context.Context, out, errs io.Writer, args ...string) error {
	if err := s.checkDocker(ctx); err != nil {
		return err
	}
	cmd := s.dockerCommand(ctx, s.composeArgs(args...)...)
	cmd.Stdout, cmd.Stderr = out, errs
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("docker compose %s: %w", args[0], err)
	}
	return nil
}

// runDocker runs docker and returns its standard output.
func (s *Stack) runDocker(ctx context.Context, args ...string) (string, error) {
	var errs bytes.Buffer
	cmd := s.dockerCommand(ctx, args...)
	cmd.Stderr = &errs
	out, err := cmd.Output()
	if err != nil {
		lines := strings.Split(strings.TrimSpace(errs.String()), "\n")
		return "", fmt.Errorf("docker %s: %w: %s", strings.Join(args, " "), err, lines[len(lines)-1])
	}
	return strings.TrimSpace(string(out)), nil
}

// runCompose runs docker compose and returns its standard output.
func (s *Stack) runCompose(ctx context.Context, args ...string) (string, error) {
	return s.runDocker(ctx, s.composeArgs(args...)...)
}

// checkDocker returns an error with instructions if Docker or Compose is missing, or the engine is stopped or too old.
func (s *Stack) checkDocker(ctx context.Context) error {
	if _, err := exec.LookPath("docker"); err != nil {
		return errors.New("there is no docker: install Docker Engine 25 or newer with its plugin Compose, 2.24 or newer")
	}
	if _, err := s.runDocker(ctx, "compose", "version"); err != nil {
		return fmt.Errorf("docker has no plugin Compose, install 2.24 or newer (%w)", err)
	}
	version, err := s.runDocker(ctx, "version", "--format", "{{.Server.APIVersion}}")
	if err != nil {
		return fmt.Errorf("start the Docker Engine, or set DOCKER_HOST to where it is (%w)", err)
	}
	var major, minor int
	if _, err := fmt.Sscanf(version, "%d.%d", &major, &minor); err == nil && major == 1 && minor < 44 {
		return fmt.Errorf("the Docker Engine is too old, with its API %s: install 25 or newer, which has 1.44", version)
	}
	return nil
}
