package regiontest

import (
	"fmt"
	"net"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// Wire carries connections to a database until it is cut: then it closes the
// client's end, and leaves the server to find out by itself.
type Wire struct {
	DSN      string // of the database, over the wire
	listener net.Listener

	mu               sync.Mutex
	network, address string // of the database
	// budget is how many bytes may still pass in each direction; negative for no end.
	up, down int
	conns    map[net.Conn]bool
	accepted int
}

// NewWire makes one to the database at dsn, until the end of the test.
func NewWire(t testing.TB, dsn string) *Wire {
	t.Helper()
	direct, err := pgx.ParseConfig(dsn)
	if err != nil {
		t.Fatal(err)
	}
	w := &Wire{up: -1, down: -1, conns: map[net.Conn]bool{}}
	w.Lead(pgconn.NetworkAddress(direct.Host, direct.Port))
	if w.listener, err = net.Listen("tcp", "127.0.0.1:0"); err != nil {
		t.Fatal(err)
	}
	host, port, _ := net.SplitHostPort(w.listener.Addr().String())
	w.DSN = fmt.Sprintf("host=%s port=%s user=%s dbname=%s sslmode=disable", host, port, direct.User, direct.Database)
	var carrying sync.WaitGroup
	carrying.Go(func() {
		for {
			client, err := w.listener.Accept()
			if err != nil {
				return
			}
			carrying.Go(func() { w.carry(client) })
		}
	})
	t.Cleanup(func() {
		_ = w.listener.Close()
		w.Cut()
		carrying.Wait()
	})
	return w
}

// Lead has new connections go to another server.
func (w *Wire) Lead(network, address string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.network, w.address = network, address
}

func (w *Wire) carry(client net.Conn) {
	defer client.Close()
	w.mu.Lock()
	network, address := w.network, w.address
	w.mu.Unlock()
	server, err := net.Dial(network, address)
	if err != nil {
		return
	}
	defer server.Close()
	w.mu.Lock()
	w.conns[client] = true
	w.accepted++
	w.mu.Unlock()
	var pumps sync.WaitGroup
	pumps.Go(func() { w.pump(server, client, &w.up) })
	pumps.Go(func() { w.pump(client, server, &w.down) })
	pumps.Wait()
}

// pump copies until either end closes or the budget is spent, and then closes both.
func (w *Wire) pump(to, from net.Conn, budget *int) {
	defer to.Close()
	defer from.Close()
	buf := make([]byte, 32<<10)
	for {
		n, err := from.Read(buf)
		if n = w.spend(budget, n); n > 0 {
			if _, err := to.Write(buf[:n]); err != nil {
				return
			}
		}
		if err != nil || w.spent(budget) {
			return
		}
	}
}

// spend takes n bytes off the budget and returns how many of them may pass.
func (w *Wire) spend(budget *int, n int) int {
	w.mu.Lock()
	defer w.mu.Unlock()
	if *budget < 0 {
		return n
	}
	n = min(n, *budget)
	*budget -= n
	return n
}

func (w *Wire) spent(budget *int) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return *budget == 0
}

// Limit lets only that many bytes more pass; negative for no end.
func (w *Wire) Limit(up, down int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.up, w.down = up, down
}

// Kill cuts every connection as the client's death does: nothing more gets through,
// not even the cancel request that a living client sends. It returns when both that
// and a reconnect were in vain.
func (w *Wire) Kill(t testing.TB) {
	t.Helper()
	w.Limit(0, 0)
	w.mu.Lock()
	before := w.accepted
	w.mu.Unlock()
	w.Cut()
	Eventually(t, Patience, func() string {
		w.mu.Lock()
		defer w.mu.Unlock()
		if n := w.accepted - before; n < 3 {
			return fmt.Sprintf("%d connections tried", n)
		}
		return ""
	})
	w.Limit(-1, -1)
}

// Cut closes every client's connection.
func (w *Wire) Cut() {
	w.mu.Lock()
	defer w.mu.Unlock()
	for c := range w.conns {
		_ = c.Close()
	}
	clear(w.conns)
}
