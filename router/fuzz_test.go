package router

import (
	"bufio"
	"bytes"
	"testing"

	"github.com/valyala/fasthttp"

	"github.com/pangea-db/pangea/region/trust"
)

// Regions believe that a router has checked the request that they read: so they must read one, with the same method and path.
func FuzzHead(f *testing.F) {
	f.Add([]byte("POST /batch?atomic=true HTTP/1.1\r\nHost: a\r\nConnection: x, close\r\nX: 1\r\nTransfer-Encoding: chunked\r\nauthorization: Bearer t\r\n\r\n"))
	f.Add([]byte("GET http://a/readyz HTTP/1.0\r\nContent-Length: 5\r\nX-Min-Version-Vector: us=1\r\n\r\n"))
	f.Fuzz(func(t *testing.T, raw []byte) {
		var sent, read fasthttp.RequestHeader
		if sent.Read(bufio.NewReader(bytes.NewReader(raw))) != nil {
			return
		}
		sent.Del("Authorization")
		parseAtomicity(sent.RequestURI())
		head := bufio.NewReader(bytes.NewReader(appendRequestHeaders(nil, &sent, 3, destination{region: &region{addr: "a:1"}})))
		if read.Read(head) != nil {
			return // the region refuses it
		}
		checked, _, _ := trust.RequiredRole(string(sent.Method()), string(sent.RequestURI()))
		needed, _, _ := trust.RequiredRole(string(read.Method()), string(read.RequestURI()))
		if needed != checked || !bytes.Equal(read.RequestURI(), sent.RequestURI()) || read.ContentLength() != 3 || head.Buffered() > 0 || len(read.Peek("Authorization")) > 0 {
			t.Errorf("the router reads\n%s\nand the region\n%s", sent.Header(), read.Header())
		}
	})
}
