package away

import (
	"bufio"
	"bytes"
	"fmt"
	"net/http"
	"slices"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/gen/client"
	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/lab/meter"
	"github.com/pangea-db/pangea/region"
)

// survivors is what the others had when a region was lost.
type survivors struct {
	stored crdt.Vector // how far they had each log, together
	last   []entry     // that each of them held of the lost region's logs
}

type entry struct {
	log     crdt.Origin
	seq     uint64
	payload []byte
}

// Entries is how all regions compare with the survivors.
type Entries struct {
	Missing  uint64 `json:"missing"`  // that a survivor had stored
	Compared int    `json:"compared"` // last entries that a region still holds
	Changed  int    `json:"changed"`  // of these
}

func (e Entries) join(o Entries) Entries {
	return Entries{e.Missing + o.Missing, e.Compared + o.Compared, e.Changed + o.Changed}
}

func (e Entries) String() string {
	return fmt.Sprintf("%d missing, %d of %d with another content", e.Missing, e.Changed, e.Compared)
}

func survivorsOf(w *experiment.World, lost string) (s survivors, err error) {
	s.stored = crdt.Vector{}
	for _, name := range w.Topology.Peers(lost) {
		stored, err := meter.Stored(w.Regions[name])
		if err != nil {
			return s, fmt.Errorf("ask %s: %w", name, err)
		}
		s.stored.Join(stored)
		for log, seq := range meter.Own(stored, lost) {
			payload, err := readEntry(w, name, log, seq)
			if err != nil {
				return s, err
			}
			if payload != nil {
				s.last = append(s.last, entry{log, seq, payload})
			}
		}
	}
	return s, nil
}

// compare checks that each of some regions shows all that the survivors had stored, and has their last entries with the same content
// unless it has trimmed them.
func (s survivors) compare(w *experiment.World, regions []string) (found Entries, err error) {
	for _, name := range regions {
		applied, err := w.Applied(name)
		if err != nil {
			return found, err
		}
		found.Missing += applied.Missing(s.stored)
		for _, e := range s.last {
			payload, err := readEntry(w, name, e.log, e.seq)
			if err != nil {
				return found, err
			}
			if payload == nil {
				continue
			}
			if found.Compared++; !bytes.Equal(payload, e.payload) {
				found.Changed++
			}
		}
	}
	return found, nil
}

// planted returns survivors that had an entry which nobody has written, and another content of each last entry of s.
func (s survivors) planted() survivors {
	p := survivors{stored: crdt.Vector{{Region: "planted"}: 1}}
	for _, e := range s.last {
		p.last = append(p.last, entry{e.log, e.seq, append(slices.Clone(e.payload), 0)})
	}
	return p
}

// readEntry returns an entry as a region sends it to a peer, or nil if the region does not hold it.
func readEntry(w *experiment.World, from string, log crdt.Origin, seq uint64) ([]byte, error) {
	var body bytes.Buffer
	page := client.Request{Method: http.MethodGet, Path: fmt.Sprintf("/log/%s?from=%d.%d", log.Region, log.Epoch, seq)}
	answer, err := w.Regions[from].Do(page, &body)
	switch {
	case err != nil:
		return nil, fmt.Errorf("ask %s: %w", from, err)
	case answer.Status == http.StatusGone, answer.Status == http.StatusOK && body.Len() == 0:
		return nil, nil
	case answer.Status != http.StatusOK:
		return nil, fmt.Errorf("%s answers %d to GET %s: %s", from, answer.Status, page.Path, bytes.TrimSpace(body.Bytes()))
	}
	payload, err := region.ReadFrame(bufio.NewReader(&body))
	if err != nil {
		return nil, fmt.Errorf("read the answer of %s to GET %s: %w", from, page.Path, err)
	}
	return payload, nil
}
