package region_test

import (
	"bufio"
	"bytes"
	"testing"

	"github.com/pangea-db/pangea/region"
)

// A page of a log yields no more than it has.
func FuzzReadFrame(f *testing.F) {
	f.Add([]byte{2, 'a', 'b', 0, 0xff, 0xff, 0xff, 0x7f})
	f.Fuzz(func(t *testing.T, page []byte) {
		for r, read := bufio.NewReader(bytes.NewReader(page)), 0; ; {
			payload, err := region.ReadFrame(r)
			if err != nil {
				return
			}
			if read += 1 + len(payload); read > len(page) || !bytes.Contains(page, payload) {
				t.Fatalf("%q is not in the page", payload)
			}
		}
	})
}
