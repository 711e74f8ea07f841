package search

import "io"

// ScanReader returns a reader that also passes all data to the callback scan. Successive chunks overlap, so that a
// marker string that spans two reads is still seen whole.
func (t MarkerPrefix) ScanReader(from io.Reader, scan func(text []byte)) io.Reader {
	return &scanningReader{Reader: from, scan: scan, overlapBytes: t.markerSize() - 1}
}

type scanningReader struct {
	io.Reader
	scan         func(text []byte)
	overlapBytes int
	tail         []byte
}

func (r *scanningReader) Read(into []byte) (int, error) {
	n, err := r.Reader.Read(into)
	r.tail = append(r.tail, into[:n]...)
	r.scan(r.tail)
	r.tail = append(r.tail[:0], r.tail[max(0, len(r.tail)-r.overlapBytes):]...)
	return n, err
}
