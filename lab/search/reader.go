package search

import "io"

// ScanReader returns a reader that passes all data read to scan. Successive chunks overlap, so scan sees every marker
// unsplit.
func (t Token) ScanReader(from io.Reader, scan func(text []byte)) io.Reader {
	return &reader{Reader: from, scan: scan, overlap: t.markerSize() - 1}
}

type reader struct {
	io.Reader
	scan    func(text []byte)
	overlap int
	tail    []byte
}

func (r *reader) Read(into []byte) (int, error) {
	n, err := r.Reader.Read(into)
	r.tail = append(r.tail, into[:n]...)
	r.scan(r.tail)
	r.tail = append(r.tail[:0], r.tail[max(0, len(r.tail)-r.overlap):]...)
	return n, err
}
