package search

import "io"

// ScanReader returns a reader that passes all data read to scan. Successive chunks overlap, so scan sees every marker
// unsplit.
func (t Token) Watch(from io.Reader, look func(text []byte)) io.Reader {
	return &reader{Reader: from, look: look, overlap: t.size() - 1}
}

type reader struct {
	io.Reader
	look    func(text []byte)
	overlap int
	seen    []byte
}

func (r *reader) Read(into []byte) (int, error) {
	n, err := r.Reader.Read(into)
	r.seen = append(r.seen, into[:n]...)
	r.look(r.seen)
	r.seen = append(r.seen[:0], r.seen[max(0, len(r.seen)-r.overlap):]...)
	return n, err
}
