package process

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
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

// ReserveAddress returns a free TCP address on the loopback interface. Until ctx ends, no other caller in any process
// gets that address, so a server finds it free whenever it starts. The port is below the ephemeral range. The
// reservation is a UDP socket on the same port. ctx must be one that can be canceled.
func ReserveAddress(ctx context.Context) (string, error) {
	const firstPort, numPorts = 10_000, 10_000
	var lastErr error
	for range numPorts {
		address := fmt.Sprintf("127.0.0.1:%d", firstPort+rand.IntN(numPorts))
		reservation, err := net.ListenPacket("udp", address)
		if err != nil {
			lastErr = err
			continue
		}
		// The probe dials, because a child process that is being forked would briefly inherit a listening socket.
		if conn, err := net.Dial("tcp", address); err == nil {
			lastErr = errors.Join(&AddressInUseError{Address: address}, conn.Close(), reservation.Close())
			continue
		}
		context.AfterFunc(ctx, func() { reservation.Close() })
		return address, nil
	}
	return "", fmt.Errorf("find a free port from %d to %d: %w", firstPort, firstPort+numPorts-1, lastErr)
}
