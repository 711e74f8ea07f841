package compose

import (
	"context"
	"encoding/json"
	"fmt"
	"os/exec"
	"time"

	"github.com/pangea-db/pangea/internal/poll"
)

// dockerTimeout bounds a docker command that queries or kills a container.
const dockerTimeout = 20 * time.Second

// startTimeout bounds the wait for a container to become healthy. It is long because a region may have to install a
// snapshot.
const startTimeout = 15 * time.Minute

// composeProjectName is the prefix of all containers, networks and volumes, as in compose.yaml.
const composeProjectName = "pangea"

// ProcessNames returns the services that faults can target, in starting order. The names match those of the local stack.
func (s *Stack) ProcessNames() []string {
	names := []string{"toxiproxy"}
	for _, kind := range []string{"postgres-", "region-", "router-"} {
		for _, region := range s.topo.RegionNames() {
			names = append(names, kind+region)
		}
	}
	return names
}

// HasContainers reports whether this checkout has containers, running or not.
func (s *Stack) HasContainers(ctx context.Context) bool {
	if _, err := exec.LookPath("docker"); err != nil {
		return false
	}
	ids, err := s.runCompose(ctx, "ps", "--all", "--quiet")
	return err == nil && ids != ""
}

// Kill sends SIGKILL to the named container, which Docker does not restart. Killing a dead container is not an error.
func (s *Stack) Kill(service string) error {
	state, err := s.containerState(service)
	if err != nil || !isAliveState(state) {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), dockerTimeout)
	defer cancel()
	_, err = s.runCompose(ctx, "kill", service)
	return err
}

// Pause suspends the named container. Pausing a dead container is an error.
func (s *Stack) Pause(ctx context.Context, service string) error {
	if s.Paused(service) {
		return nil
	}
	_, err := s.runCompose(ctx, "pause", service)
	return err
}

// Start starts or resumes the named container with its existing data, and waits until it is healthy.
func (s *Stack) Start(ctx context.Context, service string) error {
	if s.Paused(service) {
		if _, err := s.runCompose(ctx, "unpause", service); err != nil {
			return err
		}
	}
	if _, err := s.runCompose(ctx, "up", "--detach", "--no-deps", "--no-build", service); err != nil {
		return err
	}
	return s.waitHealthy(ctx, service)
}

// waitHealthy waits until the container's health check succeeds. It runs the check itself, because Docker's cached
// result can be minutes old.
func (s *Stack) waitHealthy(ctx context.Context, service string) error {
	ctx, cancel := context.WithTimeout(ctx, startTimeout)
	defer cancel()
	check, err := s.healthCheckArgs(ctx, service)
	if err != nil {
		return err
	}
	for {
		_, err := s.runDocker(ctx, check...)
		if err == nil {
			return nil
		}
		if !poll.Sleep(ctx, time.Second/2) {
			return fmt.Errorf("%s does not serve: %w", service, err)
		}
	}
}

// healthCheckArgs returns the docker arguments that run the health check of the named container.
func (s *Stack) healthCheckArgs(ctx context.Context, service string) ([]string, error) {
	id, err := s.runCompose(ctx, "ps", "--all", "--quiet", service)
	if err != nil {
		return nil, err
	}
	test, err := s.runDocker(ctx, "inspect", "--format", "{{json .Config.Healthcheck.Test}}", id)
	if err != nil {
		return nil, err
	}
	var words []string
	if err := json.Unmarshal([]byte(test), &words); err != nil || len(words) < 2 || words[0] != "CMD" {
		return nil, fmt.Errorf("the health check of %s is %s: want a command", service, test)
	}
	return append([]string{"exec", id}, words[1:]...), nil
}

// Alive reports whether the named container is running or paused. It returns false if Docker does not respond.
func (s *Stack) Alive(service string) bool {
	state, _ := s.containerState(service)
	return isAliveState(state)
}

// Paused reports whether the named container is suspended.
func (s *Stack) Paused(service string) bool {
	state, _ := s.containerState(service)
	return state == "paused"
}

func isAliveState(state string) bool {
	return state == "running" || state == "restarting" || state == "paused"
}

// containerState returns Docker's state for the named container, such as "running", or "" if it does not exist. It
// avoids docker compose, which is slower because it parses all files first.
func (s *Stack) containerState(service string) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), dockerTimeout)
	defer cancel()
	return s.runDocker(ctx, "ps", "--all", "--format", "{{.State}}",
		"--filter", "label=com.docker.compose.project="+composeProjectName, "--filter", "label=com.docker.compose.service="+service)
}

// Destroy kills a region and its Postgres, and deletes their containers and volumes.
func (s *Stack) Destroy(ctx context.Context, region string) error {
	if _, err := s.topo.Region(region); err != nil {
		return err
	}
	parts := []string{"region-" + region, "postgres-" + region}
	for _, service := range parts {
		if err := s.Kill(service); err != nil {
			return err
		}
	}
	if _, err := s.runCompose(ctx, append([]string{"rm", "--force"}, parts...)...); err != nil {
		return err
	}
	for _, volume := range regionVolumeNames(region) {
		if _, err := s.runDocker(ctx, "volume", "rm", "--force", volume); err != nil {
			return fmt.Errorf("remove the data of %s: %w", region, err)
		}
	}
	return nil
}

// HasData reports whether a region has a database, running or not.
func (s *Stack) HasData(region string) bool {
	ctx, cancel := context.WithTimeout(context.Background(), dockerTimeout)
	defer cancel()
	_, err := s.runDocker(ctx, "volume", "inspect", regionVolumeNames(region)[0])
	return err == nil
}

// regionVolumeNames returns the names of a region's database volume and stream volume, in that order.
func regionVolumeNames(region string) []string {
	return []string{composeProjectName + "_postgres-" + region, composeProjectName + "_stream-" + region}
}
