package httpserver

import (
	"errors"
	"io"
	"net"
	"runtime"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/pangea-db/pangea/internal/socket"
)

const (
	// lingerTimeout is how long a client that got an early response may keep sending its request. Closing a connection
	// with unread data resets it, and the client would lose the response.
	lingerTimeout = 10 * time.Second
	// discardedPartBytes is how much of a refused body is discarded before other goroutines run. Go would otherwise give 10 ms
	// to each fast sender in turn, and every step of a commit would wait for all of them.
	discardedPartBytes = 64 << 10
	// acceptRetryDelay is the delay before Accept tries again after running out of file descriptors.
	acceptRetryDelay = 100 * time.Millisecond
	// tlsHandshakeRecordType is the first byte that a TLS client sends.
	tlsHandshakeRecordType = 0x16
)

// listener is a net.Listener that tracks and limits the connections that it has accepted.
type listener struct {
	net.Listener
	server         *Server
	activeConns    sync.WaitGroup // counts the connections that the server has not closed yet
	largeBodyBytes atomic.Int64   // the memory reserved for large bodies
	smallBodyBytes atomic.Int64   // the memory reserved for small bodies
	keepAliveOff   atomic.Bool    // each response closes its connection
	bodyQueue      *bodyQueue

	mu             sync.Mutex
	openConns      map[*conn]struct{}
	streamingConns map[*conn]struct{} // the connections with open-ended responses, which do not count toward MaxConns
	closed         bool
}

// conn is the connection of one client.
type conn struct {
	net.Conn
	rawConn                    net.Conn     // the accepted connection without wrappers; safe for concurrent reads
	socket                     *socket.Conn // the accepted connection, accessed with raw system calls; nil unless it uses TCP
	listener                   *listener
	receivedData               bool        // the client has sent at least one byte
	sawEOF                     bool        // the client has closed its side of the connection
	lastFullyReadRequestNumber uint64      // the number of the last request whose body was read completely
	clientMayStillBeSending    atomic.Bool // the client may still be sending its last request
	closeOnce                  sync.Once

	overConnLimit bool         // the connection exceeds MaxConns, so its request is refused
	idleSince     atomic.Int64 // when the connection became idle, in Unix nanoseconds; 0 if it is not idle
	reservedMemory
}

func newListener(l net.Listener, s *Server) *listener {
	return &listener{Listener: l, server: s, bodyQueue: newBodyQueue(), openConns: map[*conn]struct{}{}, streamingConns: map[*conn]struct{}{}}
}

// Accept implements net.Listener.
func (cs *listener) Accept() (net.Conn, error) {
	for {
		accepted, err := cs.Listener.Accept()
		if errors.Is(err, syscall.EMFILE) || errors.Is(err, syscall.ENFILE) {
			time.Sleep(acceptRetryDelay) // out of file descriptors: retry, because returning the error would stop the server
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

// add registers a new connection, and reports whether it may be served.
func (cs *listener) add(c *conn) bool {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	if cs.closed || !cs.admit(c) {
		return false
	}
	cs.activeConns.Add(1)
	return true
}

func (cs *listener) wrap(accepted net.Conn) *conn {
	c := &conn{Conn: accepted, rawConn: accepted, listener: cs}
	if tcp, ok := accepted.(*net.TCPConn); ok {
		c.socket = socket.New(tcp)
		c.socket.LimitUnsentBytes(maxUnsentBytes)
		c.Conn = c.socket
	}
	if cs.server.WrapConn != nil {
		c.Conn = cs.server.WrapConn(c.Conn)
	}
	return c
}

// AcceptedConn returns the connection of req, as wrapped by Server.WrapConn.
func AcceptedConn(req *fasthttp.RequestCtx) net.Conn {
	if c, ok := req.Conn().(*conn); ok {
		return c.Conn
	}
	return nil
}

// closeAll closes the listener and every connection, and waits until no request is in progress.
func (cs *listener) closeAll() {
	_ = cs.Listener.Close()
	cs.mu.Lock()
	cs.closed = true
	for c := range cs.openConns {
		_ = c.rawConn.Close()
	}
	cs.mu.Unlock()
	cs.closeStreams()
	cs.activeConns.Wait()
}

// Read implements net.Conn. It is not safe for concurrent use.
func (c *conn) Read(p []byte) (int, error) {
	if c.largeBodyBytes > 0 {
		defer c.addTransferTime(time.Now())
	}
	n, err := c.Conn.Read(p)
	if !c.receivedData && n > 0 && p[0] == tlsHandshakeRecordType { // a TLS client on a plain port: fail now instead of waiting for the end of the headers
		_, _ = io.WriteString(c.Conn, "HTTP/1.1 400 Bad Request\r\nConnection: close\r\nContent-Length: 0\r\n\r\n")
		c.clientMayStillBeSending.Store(true)
		return 0, io.EOF
	}
	if n > 0 { // TLS may return io.EOF with the last bytes; the next Read returns it again
		err = nil
	}
	c.receivedData, c.sawEOF = c.receivedData || n > 0, errors.Is(err, io.EOF)
	return n, err
}

// Close implements net.Conn. The server calls it when it is done with the connection.
func (c *conn) Close() error {
	c.closeOnce.Do(func() {
		half, ok := c.rawConn.(interface{ CloseWrite() error })
		if ok && c.clientMayStillBeSending.Load() && half.CloseWrite() == nil {
			go c.lingerAndClose()
		} else {
			c.closeNow()
		}
		c.listener.activeConns.Done()
	})
	return nil
}

// lingerAndClose discards incoming data for a limited time, and then closes the connection. During shutdown the
// server may be reading too, so it uses rawConn, which is safe for concurrent reads.
func (c *conn) lingerAndClose() {
	defer c.closeNow()
	if c.rawConn.SetReadDeadline(time.Now().Add(bodyQueueTimeout+lingerTimeout)) != nil || !c.discardPart() {
		return
	}
	_ = c.listener.bodyQueue.wait(discardedPartBytes) // Even after a timeout, the client must be able to read its response.
	for c.discardPart() {
		runtime.Gosched()
	}
}

// discardPart discards a part of the incoming data, and reports whether more may follow.
func (c *conn) discardPart() bool {
	_, err := io.CopyN(io.Discard, c.rawConn, discardedPartBytes)
	return err == nil
}

func (c *conn) closeNow() {
	_ = c.Conn.Close()
	c.listener.mu.Lock()
	defer c.listener.mu.Unlock()
	delete(c.listener.openConns, c)
	delete(c.listener.streamingConns, c)
}
