package away

import (
	"bufio"
	"bytes"
	"fmt"
	"net/http"
	"slices"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/lab/meter"
	"github.com/pangea-db/pangea/region"
)

// survivingLogEntries records which log entries the surviving regions had stored when another region failed.
type survivingLogEntries struct {
	storedVector crdt.Vector // element-wise maximum of the version vectors that the surviving regions had stored
	lastEntries  []logEntry  // the newest entry that each surviving region had stored from each log of the failed region
}

type logEntry struct {
	log     crdt.Origin
	seq     uint64
	payload []byte
}

// EntryComparison counts the replicated log entries that an outage lost or changed.
type EntryComparison struct {
	Missing  uint64 `json:"missing"`  // entries that were stored during the outage, but that some region has not applied afterwards
	Compared int    `json:"compared"` // entries that were still retained and could be compared
	Changed  int    `json:"changed"`  // compared entries whose content differs
}

func (e EntryComparison) plus(o EntryComparison) EntryComparison {
	return EntryComparison{e.Missing + o.Missing, e.Compared + o.Compared, e.Changed + o.Changed}
}

func (e EntryComparison) String() string {
	return fmt.Sprintf("%d missing, %d of %d with another content", e.Missing, e.Changed, e.Compared)
}

func readSurvivingLogEntries(w *experiment.World, failedRegion string) (s survivingLogEntries, err error) {
	s.storedVector = crdt.Vector{}
	for _, name := range w.Topology.Peers(failedRegion) {
		stored, err := meter.StoredVector(w.Regions[name])
		if err != nil {
			return s, fmt.Errorf("ask %s: %w", name, err)
		}
		s.storedVector.Join(stored)
		for log, seq := range meter.FilterByRegion(stored, failedRegion) {
			payload, err := readEntry(w, name, log, seq)
			if err != nil {
				return s, err
			}
			if payload != nil {
				s.lastEntries = append(s.lastEntries, logEntry{log, seq, payload})
			}
		}
	}
	return s, nil
}

// compareWithRegions checks that the given regions have applied all log entries that survived the outage. It also
// compares the bytes of the saved entries with any copies that those regions retain.
func (s survivingLogEntries) compareWithRegions(w *experiment.World, regions []string) (found EntryComparison, err error) {
	for _, name := range regions {
		applied, err := w.AppliedVector(name)
		if err != nil {
			return found, err
		}
		found.Missing += applied.Missing(s.storedVector)
		for _, e := range s.lastEntries {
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

// corruptedCopy returns a copy of the state with a nonexistent log entry and altered payloads. It is the input of a
// self-test: compareWithRegions must detect both defects.
func (s survivingLogEntries) corruptedCopy() survivingLogEntries {
	p := survivingLogEntries{storedVector: crdt.Vector{{Region: "planted"}: 1}}
	for _, e := range s.lastEntries {
		p.lastEntries = append(p.lastEntries, logEntry{e.log, e.seq, append(slices.Clone(e.payload), 0)})
	}
	return p
}

// readEntry returns an entry as a region sends it to a peer, or nil if the region does not hold it.
func readEntry(w *experiment.World, from string, log crdt.Origin, seq uint64) ([]byte, error) {
	path := fmt.Sprintf("/log/%s?from=%d.%d", log.Region, log.Epoch, seq)
	body, status, err := w.Regions[from].Fetch(path)
	switch {
	case status == http.StatusGone, err == nil && len(body) == 0:
		return nil, nil
	case err != nil:
		return nil, fmt.Errorf("ask %s: %w", from, err)
	}
	payload, err := region.ReadFrame(bufio.NewReader(bytes.NewReader(body)))
	if err != nil {
		return nil, fmt.Errorf("read the response of %s to GET %s: %w", from, path, err)
	}
	return payload, nil
}
