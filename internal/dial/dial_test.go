package dial_test

import (
	"context"
	"errors"
	"net"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"golang.org/x/net/dns/dnsmessage"

	"github.com/pangea-db/pangea/internal/dial"
)

// A slow name server is waited for, whatever the limit for a connection; one that is silent then harms nobody who is known.
func TestDialer_SlowAndSilentNameServers(t *testing.T) {
	t.Parallel()
	server := nameServer(t, [4]byte{127, 0, 0, 1})
	server.late.Store(int64(600 * time.Millisecond))
	d := dial.Dialer{Timeout: 300 * time.Millisecond, Resolver: server.resolver()}
	port := listen(t, "127.0.0.1:0")
	connect(t, &d, "region.test.:"+port, nil)
	server.late.Store(int64(time.Hour))
	begun := time.Now()
	for range 2 {
		connect(t, &d, "region.test.:"+port, nil)
	}
	if took := time.Since(begun); took >= 10*time.Second { // Each lookup would time out after 5 s or more.
		t.Errorf("it took %v with a silent name server", took)
	}
}

// A name has three addresses: one refuses connections, one is silent, one responds.
func TestDialer_TriesEveryAddress(t *testing.T) {
	t.Parallel()
	server := nameServer(t, [4]byte{127, 0, 0, 3}, [4]byte{127, 0, 0, 2}, [4]byte{127, 0, 0, 1})
	port := listen(t, "127.0.0.1:0")
	silence(t, "127.0.0.2:"+port)
	d := dial.Dialer{Timeout: time.Minute, Resolver: server.resolver()}
	connect(t, &d, "region.test.:"+port, nil)
}

// A name that is taken away is no longer known, unlike one that nobody can be asked about.
func TestDialer_EvictsANameThatIsGone(t *testing.T) {
	t.Parallel()
	server := nameServer(t, [4]byte{127, 0, 0, 1})
	port := listen(t, "127.0.0.1:0")
	d := dial.Dialer{Timeout: time.Second, Resolver: server.resolver()}
	connect(t, &d, "region.test.:"+port, nil)
	server.gone.Store(true)
	conn, err := d.DialContext(t.Context(), "tcp", "region.test.:"+port)
	if missing, ok := errors.AsType[*net.DNSError](err); !ok || !missing.IsNotFound {
		t.Errorf("got %v, %v", conn, err)
	}
}

func TestDialer_Fails(t *testing.T) {
	t.Parallel()
	server := nameServer(t, [4]byte{127, 0, 0, 3})
	port := listen(t, "127.0.0.1:0")
	d := dial.Dialer{Timeout: time.Second, Resolver: server.resolver()}
	connect(t, &d, "region.test.:"+port, syscall.ECONNREFUSED)
	connect(t, &d, "127.0.0.3:"+port, syscall.ECONNREFUSED)
}

func connect(t *testing.T, d *dial.Dialer, address string, want error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
	defer cancel()
	conn, err := d.DialContext(ctx, "tcp", address)
	if err == nil {
		conn.Close()
	}
	if !errors.Is(err, want) {
		t.Errorf("%s: got %v, want %v", address, err, want)
	}
}

// listen takes connections until the end of the test, and returns the port.
func listen(t *testing.T, address string) (port string) {
	t.Helper()
	ln, err := net.Listen("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { ln.Close() })
	_, port, _ = net.SplitHostPort(ln.Addr().String())
	return port
}

// silence makes an address that does not respond, as the queue of its listener is full.
func silence(t *testing.T, address string) {
	t.Helper()
	ln, err := net.Listen("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { ln.Close() })
	raw, err := ln.(*net.TCPListener).SyscallConn()
	if err != nil {
		t.Fatal(err)
	}
	_ = raw.Control(func(fd uintptr) { err = syscall.Listen(int(fd), 0) })
	for err == nil {
		var conn net.Conn
		if conn, err = net.DialTimeout("tcp", address, 200*time.Millisecond); err == nil {
			t.Cleanup(func() { conn.Close() })
		}
	}
	if timeout, ok := errors.AsType[net.Error](err); !ok || !timeout.Timeout() {
		t.Fatal(err)
	}
}

// names is a name server that gives every name the same addresses.
type names struct {
	conn      net.PacketConn
	addresses [][4]byte
	late      atomic.Int64 // a time.Duration
	gone      atomic.Bool  // there is no name
}

func nameServer(t *testing.T, addresses ...[4]byte) *names {
	conn, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	s := &names{conn: conn, addresses: addresses}
	t.Cleanup(func() { conn.Close() })
	go func() {
		for {
			question := make([]byte, 512)
			n, from, err := conn.ReadFrom(question)
			if err != nil {
				return
			}
			time.AfterFunc(time.Duration(s.late.Load()), func() { _, _ = conn.WriteTo(s.respond(question[:n]), from) })
		}
	}()
	return s
}

func (s *names) respond(question []byte) []byte {
	var m dnsmessage.Message
	if err := m.Unpack(question); err != nil || len(m.Questions) != 1 {
		return nil
	}
	m.Response, m.Additionals = true, nil
	if s.gone.Load() {
		m.RCode = dnsmessage.RCodeNameError
	} else if q := m.Questions[0]; q.Type == dnsmessage.TypeA {
		for _, address := range s.addresses {
			head := dnsmessage.ResourceHeader{Name: q.Name, Type: q.Type, Class: q.Class, TTL: 1}
			m.Answers = append(m.Answers, dnsmessage.Resource{Header: head, Body: &dnsmessage.AResource{A: address}})
		}
	}
	response, _ := m.Pack()
	return response
}

// resolver asks nobody else.
func (s *names) resolver() *net.Resolver {
	return &net.Resolver{PreferGo: true, Dial: func(ctx context.Context, _, _ string) (net.Conn, error) {
		return (&net.Dialer{}).DialContext(ctx, "udp", s.conn.LocalAddr().String())
	}}
}
