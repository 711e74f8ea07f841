package stream

import (
	"encoding/json"
	"errors"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
)

// wireReport is the JSON encoding of region.Report. Readers ignore unknown members, so builds can add new ones.
type wireReport struct {
	Origin           crdt.Origin         `json:"origin"`
	Instance         string              `json:"instance"`
	Head             wireHead            `json:"head"`
	Stored           wireVector          `json:"stored"`
	Applied          wireVector          `json:"applied"`
	Ordinals         wireVector          `json:"ordinals"`
	MissingDeps      wireVector          `json:"rests,omitempty"`
	Floors           wireVector          `json:"floors,omitempty"`
	Ready            bool                `json:"ready"`
	NeedsSnapshot    bool                `json:"needs,omitempty"`
	Unverified       bool                `json:"unproven,omitempty"`
	EscrowEpoch      uint32              `json:"till,omitempty"`
	Leaving          bool                `json:"leaving,omitempty"`
	Replaying        bool                `json:"salvaging,omitempty"`
	MayLackDecisions bool                `json:"doubtful,omitempty"`
	Unsynced         bool                `json:"unmet,omitempty"`
	Stalled          bool                `json:"stalled,omitempty"`
	Round            uint64              `json:"round"`
	Format           format.Version      `json:"format,omitempty"`
	SentAt           time.Time           `json:"sent_at"`
	Heartbeat        time.Time           `json:"beat,omitzero"`
	ClaimedAt        time.Time           `json:"since,omitzero"` // when the sender claimed its names in a NATS cluster: see nameClaim
	Echoes           map[string]wireEcho `json:"echoes,omitempty"`
	Decommissioning  []string            `json:"parting,omitempty"`

	Sums  map[crdt.Origin]region.Checksum `json:"sums,omitempty"`
	World string                          `json:"world,omitempty"`
	Pins  region.Pins                     `json:"pins,omitempty"`

	Vote     *region.Vote      `json:"vote,omitempty"`
	Withheld bool              `json:"withheld,omitempty"`
	Proposes *region.Proposal  `json:"proposes,omitempty"`
	Eligible bool              `json:"able,omitempty"`
	Resigned map[string]uint64 `json:"resigned,omitempty"`
	Folds    bool              `json:"folds,omitempty"`
	Probe    uint64            `json:"ask,omitempty"`
}

type wireHead struct {
	Seq      uint64          `json:"seq"`
	Ordinal  uint64          `json:"ordinal"`
	Checksum region.Checksum `json:"checksum"`
}

type wireEcho struct {
	Instance      string        `json:"instance"`
	Round         uint64        `json:"round"`
	Epoch         uint32        `json:"epoch,omitempty"`
	PreviousEpoch uint32        `json:"former,omitempty"`
	Probe         uint64        `json:"ask,omitempty"`
	Promised      region.Ballot `json:"promised,omitzero"`
	SentAt        time.Time     `json:"sent_at"`
	ReceivedAt    time.Time     `json:"received_at"`
}

// wireVector is a version vector that is encoded in JSON as a string, such as "eu=3,us=7".
type wireVector crdt.Vector

func (v wireVector) MarshalText() ([]byte, error) { return []byte(crdt.Vector(v).String()), nil }

func (v *wireVector) UnmarshalText(text []byte) error {
	parsed, err := crdt.ParseVector(string(text))
	*v = wireVector(parsed)
	return err
}

func encodeReport(r region.Report, since time.Time) ([]byte, error) {
	w := wireReport{
		Origin: r.Origin, Instance: r.Instance, Head: wireHead(r.Head),
		Stored: wireVector(r.Stored), Applied: wireVector(r.Applied), Ordinals: wireVector(r.Ordinals),
		MissingDeps: wireVector(r.MissingDeps), Floors: wireVector(r.FirstRetained),
		Ready: r.Ready, NeedsSnapshot: r.NeedsSnapshot, Leaving: r.Leaving, Unverified: r.Unverified, Replaying: r.Replaying, MayLackDecisions: r.MayLackDecisions, Unsynced: r.Unsynced, EscrowEpoch: r.EscrowEpoch,
		Round: r.Round, Format: r.Format, SentAt: r.SentAt, Heartbeat: r.Heartbeat, ClaimedAt: since,
		Echoes: make(map[string]wireEcho, len(r.Echoes)), Decommissioning: r.Decommissioning, Sums: r.Checksums, World: r.WorldDigest, Pins: r.Pins, Stalled: r.Stalled,
		Vote: r.Vote, Withheld: r.VoteWithheld, Proposes: r.Proposal, Eligible: r.Eligible, Resigned: r.Resigned, Folds: r.FoldsNames, Probe: r.Probe,
	}
	for peer, e := range r.Echoes {
		w.Echoes[peer] = wireEcho(e)
	}
	return json.Marshal(w)
}

func decodeReport(payload []byte) (region.Report, error) {
	var w wireReport
	if err := json.Unmarshal(payload, &w); err != nil {
		return region.Report{}, err
	}
	if w.Origin == (crdt.Origin{}) {
		return region.Report{}, errors.New("it has no origin")
	}
	r := region.Report{
		Origin: w.Origin, Instance: w.Instance, Head: region.Head(w.Head),
		Stored: crdt.Vector(w.Stored), Applied: crdt.Vector(w.Applied), Ordinals: crdt.Vector(w.Ordinals),
		MissingDeps: crdt.Vector(w.MissingDeps), FirstRetained: crdt.Vector(w.Floors),
		Ready: w.Ready, NeedsSnapshot: w.NeedsSnapshot, Leaving: w.Leaving, Unverified: w.Unverified, Replaying: w.Replaying, MayLackDecisions: w.MayLackDecisions, Unsynced: w.Unsynced, EscrowEpoch: w.EscrowEpoch,
		Round: w.Round, Format: w.Format, SentAt: w.SentAt, Heartbeat: w.Heartbeat,
		Echoes: make(map[string]region.Echo, len(w.Echoes)), Decommissioning: w.Decommissioning, Checksums: w.Sums, WorldDigest: w.World, Pins: w.Pins, Stalled: w.Stalled,
		Vote: w.Vote, VoteWithheld: w.Withheld, Proposal: w.Proposes, Eligible: w.Eligible, Resigned: w.Resigned, FoldsNames: w.Folds, Probe: w.Probe,
	}
	for peer, e := range w.Echoes {
		r.Echoes[peer] = region.Echo(e)
	}
	return r, nil
}
