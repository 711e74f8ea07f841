package router

import (
	"bytes"
	"strconv"

	"github.com/valyala/fasthttp"

	"github.com/pangea-db/pangea/crdt"
)

const (
	versionVector    = "X-Version-Vector"
	minVersionVector = "X-Min-Version-Vector"
)

// appendHead appends the head of r for the region of t, with a body of length bytes. The request line
// stays as the client wrote it.
func appendHead(b []byte, r *fasthttp.RequestHeader, length int, t ticket) []byte {
	b = append(append(b, r.Method()...), ' ')
	b = append(append(b, r.RequestURI()...), " HTTP/1.1\r\n"...)
	if len(r.Host()) == 0 {
		b = appendField(b, "Host", t.addr)
	}
	raised := raise(r.Peek(minVersionVector), t.demand)
	hop := hopByHop(r.PeekAll("Connection"))
	for name, value := range r.AllInOrder() {
		switch {
		case hop.has(name), string(name) == "Content-Length", string(name) == "Expect": // the body is here already
		case string(name) == minVersionVector && raised != "":
		case string(name) == "Authorization" && r.Peek("Authorization") == nil: // admit has deleted it, which AllInOrder does not know
		default:
			b = appendField(b, name, value)
		}
	}
	if raised != "" {
		b = appendField(b, minVersionVector, raised)
	}
	if length > 0 || !r.IsGet() && !r.IsHead() {
		b = append(strconv.AppendInt(append(b, "Content-Length: "...), int64(length), 10), "\r\n"...)
	}
	return append(b, "\r\n"...)
}

func appendField[T string | []byte](b []byte, name, value T) []byte {
	b = append(append(b, name...), ": "...)
	return append(append(b, value...), "\r\n"...)
}

// raise is the client's own X-Min-Version-Vector, raised to at least v. It is empty if the own one stays:
// without v, or if it is invalid, which the region refuses.
func raise(own []byte, v crdt.Vector) string {
	if v == nil {
		return ""
	}
	raised, err := crdt.ParseVector(string(own))
	if err != nil {
		return ""
	}
	raised.Join(v)
	return raised.String()
}

// hopByHop is the Connection headers of a message.
type hopByHop [][]byte

// has reports whether a header is for the next hop only (RFC 9110, 7.6.1).
func (h hopByHop) has(name []byte) bool {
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
