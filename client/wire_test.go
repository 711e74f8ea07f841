package client_test

import (
	"bytes"
	"io"
	"net"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// mishap is what a wire does to an atomic batch.
type mishap int32

const (
	none         mishap = iota
	requestLost         // the connection ends before the region gets it
	responseLost        // it ends when the response begins
	responseLate        // the response never comes, and the connection remains open
	requestLate         // the connection ends, and the region gets it by deliver
)

// wire carries TCP connections to an address, and has a mishap with the next atomic batch.
type wire struct {
	address, to string
	next        atomic.Int32
	late        chan []byte
}

func newWire(t *testing.T, url string) *wire {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	w := &wire{address: ln.Addr().String(), to: strings.TrimPrefix(url, "http://"), late: make(chan []byte, 1)}
	var carrying sync.WaitGroup
	carrying.Go(func() {
		for near, err := ln.Accept(); err == nil; near, err = ln.Accept() {
			carrying.Go(func() { w.carry(near) })
		}
	})
	t.Cleanup(func() { ln.Close(); carrying.Wait() })
	return w
}

func (w *wire) url() string { return "http://" + w.address }

func (w *wire) have(m mishap) { w.next.Store(int32(m)) }

// carry passes requests on until either end hangs up. Those of the tests fit one read.
func (w *wire) carry(near net.Conn) {
	defer near.Close()
	far, err := net.Dial("tcp", w.to)
	if err != nil {
		return
	}
	var had atomic.Int32
	var back sync.WaitGroup
	defer back.Wait()
	defer far.Close()
	back.Go(func() { forwardResponses(near, far, &had) })
	buffer := make([]byte, 64<<10)
	for n, err := near.Read(buffer); err == nil; n, err = near.Read(buffer) {
		if bytes.Contains(buffer[:n], []byte("atomic=true")) {
			had.Store(w.next.Swap(int32(none)))
		}
		switch mishap(had.Load()) {
		case requestLate:
			w.late <- buffer[:n]
			return
		case requestLost:
			return
		}
		_, _ = far.Write(buffer[:n]) // the other direction notices
	}
}

func forwardResponses(near, far net.Conn, had *atomic.Int32) {
	defer near.Close()
	buffer := make([]byte, 64<<10)
	for n, err := far.Read(buffer); err == nil && mishap(had.Load()) != responseLost; n, err = far.Read(buffer) {
		if mishap(had.Load()) != responseLate {
			_, _ = near.Write(buffer[:n])
		}
	}
}

// deliver gives the region the request that is late, and returns the status of its response. A busy region may respond
// with 503, which has no effect, so the request is then delivered again.
func (w *wire) deliver(t *testing.T) (status string) {
	t.Helper()
	request := <-w.late
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		response := w.send(t, request)
		if status = strings.Fields(response)[1]; status == "503" {
			t.Log(response)
			return response
		}
		return ""
	})
	return status
}

// send sends a request on a new connection, and returns the beginning of the response.
func (w *wire) send(t *testing.T, request []byte) string {
	t.Helper()
	far, err := net.Dial("tcp", w.to)
	if err != nil {
		t.Fatal(err)
	}
	defer far.Close()
	_, _ = far.Write(request)
	response := make([]byte, 4<<10)
	n, err := io.ReadAtLeast(far, response, len("HTTP/1.1 200"))
	if err != nil {
		t.Fatal(err)
	}
	return string(response[:n])
}
