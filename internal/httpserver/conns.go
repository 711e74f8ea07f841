package httpserver

import (
	"errors"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/pangea-db/pangea/internal/socket"
)

const (
	// sendTime is how long a client that was answered early may go on to send its request. Closing a
	// connection with unread data resets it, and the client would lose the answer.
	sendTime = 10 * time.Second
	// fileWait is the pause before another try to accept when there are too many files.
	fileWait = 100 * time.Millisecond
	// handshakeRecord is the first byte that a client of TLS sends.
	handshakeRecord = 0x16
)

// conns are the connections that a listener has accepted.
type conns struct {
	net.Listener
	server    *Server
	served    sync.WaitGroup // those that the server has not closed
	held      atomic.Int64   // bytes of large bodies
	heldSmall atomic.Int64   // and of small ones

	mu      sync.Mutex
	open    map[*conn]struct{}
	lasting map[*conn]struct{} // are not in open: see Last
	closed  bool
}

// conn is the connection of one client.
type conn struct {
	net.Conn
	plain   net.Conn     // as the listener has returned it, for any number of readers
	socket  *socket.Conn // the same; nil unless it is of TCP
	of      *conns
	heard   bool        // the client has sent something
	ended   bool        // it will send no more
	read    uint64      // the last request whose body was read to its end, by number
	sending atomic.Bool // it may still be sending its last request
	once    sync.Once

	surplus   bool         // it is one too many
	idleSince atomic.Int64 // in nanoseconds; 0 unless it waits for a next request
	room
}

func newConns(l net.Listener, s *Server) *conns {
	return &conns{Listener: l, server: s, open: map[*conn]struct{}{}, lasting: map[*conn]struct{}{}}
}

// Accept implements net.Listener.
func (cs *conns) Accept() (net.Conn, error) {
	for {
		accepted, err := cs.Listener.Accept()
		if errors.Is(err, syscall.EMFILE) || errors.Is(err, syscall.ENFILE) {
			time.Sleep(fileWait) // the server would give up
			continue
		}
		if err != nil {
			return nil, err
		}
		if c := cs.wrap(accepted); cs.add(c) {
			return c, nil
		}
		_ = accepted.Close()
	}
}

// add reports whether a connection is to be served.
func (cs *conns) add(c *conn) bool {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	if cs.closed || !cs.admit(c) {
		return false
	}
	cs.served.Add(1)
	return true
}

func (cs *conns) wrap(accepted net.Conn) *conn {
	c := &conn{Conn: accepted, plain: accepted, of: cs}
	if tcp, ok := accepted.(*net.TCPConn); ok {
		c.socket = socket.New(tcp)
		c.socket.LimitUnsent(unsent)
		c.Conn = c.socket
	}
	if cs.server.Accept != nil {
		c.Conn = cs.server.Accept(c.Conn)
	}
	return c
}

// Accepted returns what Server.Accept has returned for the connection of req.
func Accepted(req *fasthttp.RequestCtx) net.Conn {
	if c, ok := req.Conn().(*conn); ok {
		return c.Conn
	}
	return nil
}

// close ends every connection, and returns when no request is under way.
func (cs *conns) close() {
	_ = cs.Listener.Close()
	cs.mu.Lock()
	cs.closed = true
	for c := range cs.open {
		_ = c.plain.Close()
	}
	cs.mu.Unlock()
	cs.closeLasting()
	cs.served.Wait()
}

// Read implements net.Conn, for one reader.
func (c *conn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if !c.heard && n > 0 && p[0] == handshakeRecord { // the client must not wait for the end of a head to learn that there is no TLS
		_, _ = io.WriteString(c.Conn, "HTTP/1.1 400 Bad Request\r\nConnection: close\r\nContent-Length: 0\r\n\r\n")
		c.sending.Store(true)
		return 0, io.EOF
	}
	if n > 0 { // TLS may tell of the end with the last bytes, and does so again
		err = nil
	}
	c.heard, c.ended = c.heard || n > 0, errors.Is(err, io.EOF)
	return n, err
}

// Close implements net.Conn. The server calls it when it is done with the connection.
func (c *conn) Close() error {
	c.once.Do(func() {
		half, ok := c.plain.(interface{ CloseWrite() error })
		if ok && c.sending.Load() && half.CloseWrite() == nil {
			go c.finish()
		} else {
			c.end()
		}
		c.of.served.Done()
	})
	return nil
}

// finish drops what the client still sends. The server may be reading too, if it stops.
func (c *conn) finish() {
	defer c.end()
	if c.plain.SetReadDeadline(time.Now().Add(sendTime)) == nil {
		_, _ = io.Copy(io.Discard, c.plain) // however it ends
	}
}

func (c *conn) end() {
	_ = c.Conn.Close()
	c.of.mu.Lock()
	defer c.of.mu.Unlock()
	delete(c.of.open, c)
	delete(c.of.lasting, c)
}
