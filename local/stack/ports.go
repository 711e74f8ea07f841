package stack

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"os"
	"slices"
	"strconv"

	"github.com/pangea-db/pangea/local/process"
)

// hasAddressConflict reports whether any of the processes needs an address on which a different process is listening.
func hasAddressConflict(ctx context.Context, processes []processSpec, stackPids map[string]int) bool {
	return slices.ContainsFunc(processes, func(p processSpec) bool {
		return slices.ContainsFunc(p.listenAddresses, func(address string) bool {
			holder := (*process.AddressInUseError)(nil)
			return errors.As(process.CheckAddressFree(ctx, address), &holder) && holder.Pid != stackPids[p.name]
		})
	})
}

// checkPorts returns an error if a program outside the stack is listening on an address that the processes need.
func checkPorts(ctx context.Context, processes []processSpec, stackPids map[string]int) error {
	var taken []error
	for _, p := range processes {
		for _, address := range p.listenAddresses {
			err := process.CheckAddressFree(ctx, address)
			if holder := (*process.AddressInUseError)(nil); errors.As(err, &holder) && slices.Contains(slices.Collect(maps.Values(stackPids)), holder.Pid) {
				continue
			}
			if err != nil {
				taken = append(taken, fmt.Errorf("%s cannot start: %w", p.name, err))
			}
		}
	}
	switch len(taken) {
	case 0:
		return nil
	case 1:
		return fmt.Errorf("%w: end that process, or change topology.yaml", taken[0])
	}
	return fmt.Errorf("%w, and %d more of the stack's addresses are taken: end what holds them, or run beside it with `pangea up --ports +10000`", taken[0], len(taken)-1)
}

// EphemeralPortWarning returns a warning if any of the stack's ports is in the ephemeral range, where an outgoing
// connection could occupy it. Otherwise it returns "".
func (s *Stack) EphemeralPortWarning() string {
	first, last := 49152, 65535                                                         // the IANA range, which most systems use
	if text, err := os.ReadFile("/proc/sys/net/ipv4/ip_local_port_range"); err == nil { // Linux has its own range; see ip(7)
		_, _ = fmt.Sscan(string(text), &first, &last)
	}
	var risky []int
	for _, p := range slices.Concat(s.startupStages...) {
		for _, address := range p.listenAddresses {
			_, text, _ := net.SplitHostPort(address)
			if port, err := strconv.Atoi(text); err == nil && port >= first && port <= last {
				risky = append(risky, port)
			}
		}
	}
	if len(risky) == 0 {
		return ""
	}
	return fmt.Sprintf("%d of the ports in topology.yaml, such as %d, are among those for outgoing connections, %d to %d, and may be taken at a start: choose others",
		len(risky), slices.Min(risky), first, last)
}
