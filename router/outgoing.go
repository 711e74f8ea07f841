package router

import (
	"bytes"
	"strconv"

	"github.com/valyala/fasthttp"

	"github.com/pangea-db/pangea/crdt"
)

const (
	versionVectorHeader    = "X-Version-Vector"
	minVersionVectorHeader = "X-Min-Version-Vector"
	// shortVectorWaitPreference keeps the waits in two regions, and the round trips, within the 2 s that clients give a read.
	shortVectorWaitPreference = "vector-wait=0.4"
)

// appendRequestHeaders appends to the buffer b the request line and headers with which a client's request is forwarded
// to a region. length is the size of the body. The path and query are copied unchanged.
func appendRequestHeaders(b []byte, r *fasthttp.RequestHeader, length int, t destination) []byte {
	b = append(append(b, r.Method()...), ' ')
	b = append(append(b, r.RequestURI()...), " HTTP/1.1\r\n"...)
	if host := r.Host(); len(host) > 0 { // It comes from the target if that is in absolute form.
		b = appendHeaderField(b, []byte("Host"), host)
	} else {
		b = appendHeaderField(b, "Host", t.addr)
	}
	raised := raiseMinVector(r.Peek(minVersionVectorHeader), t.minVector)
	hop := hopByHopHeaders(r.PeekAll("Connection"))
	for name, value := range r.AllInOrder() {
		switch {
		case hop.has(name), string(name) == "Content-Length", string(name) == "Expect": // these headers apply only to the client's connection
		case string(name) == "Host", string(name) == minVersionVectorHeader && raised != "":
		case string(name) == "Authorization" && r.Peek("Authorization") == nil: // fasthttp's iterator still yields this header after it was deleted
		default:
			b = appendHeaderField(b, name, value)
		}
	}
	if raised != "" {
		b = appendHeaderField(b, minVersionVectorHeader, raised)
	}
	if t.shortVectorWait {
		b = appendHeaderField(b, "Prefer", shortVectorWaitPreference)
	}
	if length > 0 || !r.IsGet() && !r.IsHead() {
		b = append(strconv.AppendInt(append(b, "Content-Length: "...), int64(length), 10), "\r\n"...)
	}
	return append(b, "\r\n"...)
}

func appendHeaderField[T string | []byte](b []byte, name, value T) []byte {
	b = append(append(b, name...), ": "...)
	return append(append(b, value...), "\r\n"...)
}

// raiseMinVector merges the version vector v into the client's X-Min-Version-Vector. It returns "" if there is nothing
// to merge or the header is invalid.
func raiseMinVector(clientHeader []byte, v crdt.Vector) string {
	if v == nil {
		return ""
	}
	raised, err := crdt.ParseVector(string(clientHeader))
	if err != nil {
		return ""
	}
	raised.Join(v)
	return raised.String()
}

// hopByHopHeaders holds the values of a message's Connection headers.
type hopByHopHeaders [][]byte

// has reports whether a header is for the next hop only (RFC 9110, 7.6.1).
func (h hopByHopHeaders) has(name []byte) bool {
	switch string(name) {
	case "Connection", "Proxy-Connection", "Keep-Alive", "Proxy-Authenticate",
		"Proxy-Authorization", "Te", "Trailer", "Transfer-Encoding", "Upgrade":
		return true
	}
	for _, list := range h {
		for item := range bytes.SplitSeq(list, []byte{','}) {
			if bytes.EqualFold(bytes.TrimSpace(item), name) {
				return true
			}
		}
	}
	return false
}
