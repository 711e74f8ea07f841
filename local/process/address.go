package process

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"syscall"

	psnet "github.com/shirou/gopsutil/v4/net"
	psutil "github.com/shirou/gopsutil/v4/process"
)

// AddressInUseError reports that another process is listening on an address.
type AddressInUseError struct {
	Address string
	Pid     int    // the listening process, or 0 if unknown
	Command string // the command line of the listening process, or empty if unknown
}

func (e *AddressInUseError) Error() string {
	switch {
	case e.Pid == 0:
		return e.Address + " is taken by another process"
	case e.Command == "":
		return fmt.Sprintf("%s is taken by pid %d", e.Address, e.Pid)
	}
	return fmt.Sprintf("%s is taken by pid %d (%s)", e.Address, e.Pid, e.Command)
}

// CheckAddressFree returns an *AddressInUseError if a process is listening on address.
func CheckAddressFree(ctx context.Context, address string) error {
	l, err := (&net.ListenConfig{}).Listen(ctx, "tcp", address)
	if err == nil {
		return l.Close()
	}
	if !errors.Is(err, syscall.EADDRINUSE) {
		return fmt.Errorf("listen on %s: %w", address, err)
	}
	taken := &AddressInUseError{Address: address}
	conns, _ := psnet.ConnectionsWithContext(ctx, "tcp")
	for _, c := range conns {
		if c.Status == "LISTEN" && strings.HasSuffix(address, fmt.Sprintf(":%d", c.Laddr.Port)) && c.Pid != 0 {
			taken.Pid = int(c.Pid)
			taken.Command, _ = (&psutil.Process{Pid: c.Pid}).CmdlineWithContext(ctx)
			break
		}
	}
	return taken
}
