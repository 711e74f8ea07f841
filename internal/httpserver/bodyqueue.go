package httpserver

import (
	"errors"
	"runtime"
	"time"
)

// ErrBodyQueueTimeout means that a request has waited too long for the server to read the bodies of earlier requests.
var ErrBodyQueueTimeout = errors.New("too many requests wait for their bodies to be read")

const (
	// bodyBytesPerYield is how many bytes take one processor a few milliseconds to read, decrypt and parse.
	bodyBytesPerYield = 1 << 20
	// bodyQueueTimeout is below a third of a router's timeout, so that a router retries a write that timed out here.
	bodyQueueTimeout = 3 * time.Second
)

// bodyQueue admits request bodies in the order of their arrival, and lets all other runnable goroutines run after every
// few of them.
//
// Go has no priorities. With thousands of runnable requests, a goroutine waits for seconds each time that it wakes up,
// and a commit wakes up several times. Requests that wait here are not runnable, so they do not delay commits,
// replication or small requests. Small requests are not queued, so a flood of them can still cause such delays.
type bodyQueue struct {
	lock          chan struct{} // unlike a mutex, a channel is fair and allows a timeout
	bytesPerYield int
	admittedBytes int // since the last yield; guarded by lock
}

func newBodyQueue() *bodyQueue {
	return &bodyQueue{lock: make(chan struct{}, 1), bytesPerYield: bodyBytesPerYield * runtime.GOMAXPROCS(0)}
}

// wait returns when a body with the given Content-Length may be read. A tiny body costs no more than its headers, and
// does not wait. A large one counts as smallBodyLimit, because the memory budget admits few of them.
func (q *bodyQueue) wait(length int) error {
	if length == chunkedLength {
		length = smallBodyLimit
	}
	if length <= MaxUnbudgetedBodyBytes {
		return nil
	}
	select {
	case q.lock <- struct{}{}:
	case <-time.After(bodyQueueTimeout):
		return ErrBodyQueueTimeout
	}
	if q.admittedBytes += min(length, smallBodyLimit); q.admittedBytes > q.bytesPerYield {
		runtime.Gosched() // Later bodies wait for the lock meanwhile.
		q.admittedBytes = 0
	}
	<-q.lock
	return nil
}
