package regiontest

import (
	"fmt"
	"net"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// DBProxy is a TCP proxy in front of a database. It can cut connections on the client's side, so that the server must
// detect the loss by itself.
type DBProxy struct {
	DSN      string // the connection string that leads through the proxy
	listener net.Listener

	mu               sync.Mutex
	network, address string // the address of the database server, as net.Dial takes it
	// These are the numbers of bytes that the proxy will still forward in each direction. Negative means unlimited.
	bytesLeftToServer, bytesLeftToClient int
	conns                                map[net.Conn]bool // whether each client's connection still forwards
	closed                               chan struct{}
	numAccepted                          int
}

// NewDBProxy runs a proxy for the database at dsn until the test ends.
func NewDBProxy(t testing.TB, dsn string) *DBProxy {
	t.Helper()
	direct, err := pgx.ParseConfig(dsn)
	if err != nil {
		t.Fatal(err)
	}
	w := &DBProxy{bytesLeftToServer: -1, bytesLeftToClient: -1, conns: map[net.Conn]bool{}, closed: make(chan struct{})}
	w.Redirect(pgconn.NetworkAddress(direct.Host, direct.Port))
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
			carrying.Go(func() { w.forward(client) })
		}
	})
	t.Cleanup(func() {
		_ = w.listener.Close()
		close(w.closed)
		w.CutConnections()
		carrying.Wait()
	})
	return w
}

// Redirect sends new connections to another server.
func (w *DBProxy) Redirect(network, address string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.network, w.address = network, address
}

func (w *DBProxy) forward(client net.Conn) {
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
	w.numAccepted++
	w.mu.Unlock()
	var pumps sync.WaitGroup
	pumps.Go(func() { w.copyWithinBudget(server, client, &w.bytesLeftToServer) })
	pumps.Go(func() { w.copyWithinBudget(client, server, &w.bytesLeftToClient) })
	pumps.Wait()
}

// copyWithinBudget copies bytes between two connections until either closes or the byte budget is used up, and then
// closes both.
func (w *DBProxy) copyWithinBudget(to, from net.Conn, budget *int) {
	defer to.Close()
	defer from.Close()
	buf := make([]byte, 32<<10)
	for {
		n, err := from.Read(buf)
		if w.isSilenced(to) || w.isSilenced(from) {
			<-w.closed
			return
		}
		if n = w.spendByteBudget(budget, n); n > 0 {
			if _, err := to.Write(buf[:n]); err != nil {
				return
			}
		}
		if err != nil || w.isBudgetSpent(budget) {
			return
		}
	}
}

// spendByteBudget takes n bytes off the budget and returns how many of them may pass.
func (w *DBProxy) spendByteBudget(budget *int, n int) int {
	w.mu.Lock()
	defer w.mu.Unlock()
	if *budget < 0 {
		return n
	}
	n = min(n, *budget)
	*budget -= n
	return n
}

func (w *DBProxy) isBudgetSpent(budget *int) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return *budget == 0
}

// LimitBytes sets how many more bytes may pass to and from the server. Negative means unlimited.
func (w *DBProxy) LimitBytes(up, down int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.bytesLeftToServer, w.bytesLeftToClient = up, down
}

// SimulateClientCrash cuts every connection as if the client had crashed, so that even its cancel request is blocked. It returns after
// the cancel request and a reconnect have both failed.
func (w *DBProxy) SimulateClientCrash(t testing.TB) {
	t.Helper()
	w.LimitBytes(0, 0)
	w.mu.Lock()
	before := w.numAccepted
	w.mu.Unlock()
	w.CutConnections()
	Eventually(t, Timeout, func() string {
		w.mu.Lock()
		defer w.mu.Unlock()
		if n := w.numAccepted - before; n < 3 {
			return fmt.Sprintf("%d connections tried", n)
		}
		return ""
	})
	w.LimitBytes(-1, -1)
}

// SilenceConnections keeps the current connections open, but forwards nothing on them any more, not even their end. That
// is how a lost machine looks from the other side of a proxy. New connections work.
func (w *DBProxy) SilenceConnections() {
	w.mu.Lock()
	defer w.mu.Unlock()
	for c := range w.conns {
		w.conns[c] = false
	}
}

func (w *DBProxy) isSilenced(c net.Conn) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	forwards, isClient := w.conns[c]
	return isClient && !forwards
}

// CutConnections closes every client's connection.
func (w *DBProxy) CutConnections() {
	w.mu.Lock()
	defer w.mu.Unlock()
	for c := range w.conns {
		_ = c.Close()
	}
	clear(w.conns)
}
