package stream

import (
	"bytes"
	"testing"
	"time"
)

// A report that is accepted can be passed on, and then remains as it is.
func FuzzReport(f *testing.F) {
	f.Add([]byte(`{"origin":"us.2","head":{"seq":3,"checksum":"000102030405060708090a0b0c0d0e0f"},"stored":"eu=1,us=2.3","sent_at":"2030-01-01T00:00:00Z",` +
		`"echoes":{"eu":{"instance":"a","round":1}},"sums":{"eu":"000102030405060708090a0b0c0d0e0f"},"parting":["ap"],"vote":{"assignment":{"members":["us"]}}}`))
	f.Fuzz(func(t *testing.T, payload []byte) {
		var passed [2][]byte
		for i := range passed {
			r, err := decodeReport(payload)
			if err != nil && i == 0 {
				return
			}
			if err == nil {
				payload, err = encodeReport(r, time.Time{})
			}
			if passed[i] = payload; err != nil {
				t.Fatal(err)
			}
		}
		if !bytes.Equal(passed[0], passed[1]) {
			t.Errorf("%s becomes %s", passed[0], passed[1])
		}
	})
}
