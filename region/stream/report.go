package stream

import (
	"encoding/json"
	"errors"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// wireReport is the JSON encoding of region.Report. Readers ignore unknown members, so builds can add new ones.
type wireReport struct {
	region.Report

	// These fields carry the version vectors of the embedded Report as strings. Report's own vector fields are excluded
	// from JSON.
	Stored        wireVector `json:"stored"`
	Applied       wireVector `json:"applied"`
	Ordinals      wireVector `json:"ordinals"`
	MissingDeps   wireVector `json:"rests,omitempty"`
	FirstRetained wireVector `json:"floors,omitempty"`

	StreamNamesClaimedAt time.Time `json:"since,omitzero"` // when the sender acquired its stream and subject names in a shared NATS cluster
}

// wireVector is a version vector that is encoded in JSON as a string, such as "eu=3,us=7".
type wireVector crdt.Vector

func (v wireVector) MarshalText() ([]byte, error) { return []byte(crdt.Vector(v).String()), nil }

func (v *wireVector) UnmarshalText(text []byte) error {
	parsed, err := crdt.ParseVector(string(text))
	*v = wireVector(parsed)
	return err
}

func encodeReport(r region.Report, claimedAt time.Time) ([]byte, error) {
	return json.Marshal(wireReport{
		Report: r, StreamNamesClaimedAt: claimedAt,
		Stored: wireVector(r.Stored), Applied: wireVector(r.Applied), Ordinals: wireVector(r.AppliedEventCounts),
		MissingDeps: wireVector(r.MissingDeps), FirstRetained: wireVector(r.FirstRetained),
	})
}

func decodeReport(payload []byte) (region.Report, error) {
	w := wireReport{Report: region.Report{Echoes: map[string]region.ReportEcho{}}}
	if err := json.Unmarshal(payload, &w); err != nil {
		return region.Report{}, err
	}
	if w.Origin == (crdt.Origin{}) {
		return region.Report{}, errors.New("it has no origin")
	}
	r := w.Report
	r.Stored, r.Applied, r.AppliedEventCounts = crdt.Vector(w.Stored), crdt.Vector(w.Applied), crdt.Vector(w.Ordinals)
	r.MissingDeps, r.FirstRetained = crdt.Vector(w.MissingDeps), crdt.Vector(w.FirstRetained)
	return r, nil
}
