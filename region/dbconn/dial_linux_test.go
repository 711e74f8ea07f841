package dbconn

import (
	"net"
	"syscall"
	"testing"

	"golang.org/x/sys/unix"
)

func TestSockets_HaveAUserTimeout(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	for dsn, want := range map[string]int{"": 10_000, "tcp_user_timeout=0": 10_000, "tcp_user_timeout=25000": 25_000} {
		cfg, err := Config{DSN: dsn}.load(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		conn, err := cfg.DialFunc(t.Context(), "tcp", listener.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		var got int
		raw, _ := conn.(*ownedSocket).Conn.(syscall.Conn).SyscallConn()
		_ = raw.Control(func(fd uintptr) { got, err = unix.GetsockoptInt(int(fd), unix.IPPROTO_TCP, unix.TCP_USER_TIMEOUT) })
		if got != want {
			t.Errorf("with %q: got %d ms and %v, want %d ms", dsn, got, err, want)
		}
	}
}
