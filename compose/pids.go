package compose

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
)

// Pids returns the host pid of each running container's main process, by service name. The map is empty if Docker runs
// in a virtual machine.
func (s *Stack) Pids() (map[string]int, error) {
	ctx, cancel := context.WithTimeout(context.Background(), dockerTimeout)
	defer cancel()
	ids, err := s.runDocker(ctx, "ps", "--quiet", "--filter", "label=com.docker.compose.project="+composeProjectName)
	if err != nil || ids == "" {
		return nil, err
	}
	const each = `{{index .Config.Labels "com.docker.compose.service"}} {{.State.Pid}} {{.Id}}`
	found, err := s.runDocker(ctx, append([]string{"inspect", "--format", each}, strings.Fields(ids)...)...)
	if err != nil {
		return nil, err
	}
	return s.parsePids(found, containerHasPid)
}

// parsePids parses one line per container, with service name, pid and container ID. A container that has just exited
// has pid 0.
func (s *Stack) parsePids(lines string, hasPid func(id string, pid int) bool) (map[string]int, error) {
	pids := map[string]int{}
	for line := range strings.Lines(lines) {
		var service, id string
		var pid int
		if _, err := fmt.Sscan(line, &service, &pid, &id); err != nil {
			return nil, fmt.Errorf("the engine says %q of a container: %w", line, err)
		}
		if slices.Contains(s.ProcessNames(), service) && hasPid(id, pid) {
			pids[service] = pid
		}
	}
	return pids, nil
}

// containerHasPid reports whether the host process pid belongs to the container id.
func containerHasPid(id string, pid int) bool {
	groups, err := os.ReadFile("/proc/" + strconv.Itoa(pid) + "/cgroup")
	return err == nil && bytes.Contains(groups, []byte(id))
}
