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
type report struct {
	Origin    crdt.Origin     `json:"origin"`
	Instance  string          `json:"instance"`
	Head      head            `json:"head"`
	Stored    vector          `json:"stored"`
	Applied   vector          `json:"applied"`
	Ordinals  vector          `json:"ordinals"`
	Rests     vector          `json:"rests,omitempty"`
	Floors    vector          `json:"floors,omitempty"`
	Ready     bool            `json:"ready"`
	Needs     bool            `json:"needs,omitempty"`
	Unproven  bool            `json:"unproven,omitempty"`
	Till      uint32          `json:"till,omitempty"`
	Leaving   bool            `json:"leaving,omitempty"`
	Salvaging bool            `json:"salvaging,omitempty"`
	Doubtful  bool            `json:"doubtful,omitempty"`
	Unmet     bool            `json:"unmet,omitempty"`
	Stalled   bool            `json:"stalled,omitempty"`
	Round     uint64          `json:"round"`
	Format    format.Version  `json:"format,omitempty"`
	SentAt    time.Time       `json:"sent_at"`
	Beat      time.Time       `json:"beat,omitzero"`
	Since     time.Time       `json:"since,omitzero"` // when the sender claimed its names in a NATS cluster: see nameClaim
	Echoes    map[string]echo `json:"echoes,omitempty"`
	Parting   []string        `json:"parting,omitempty"`

	Sums  map[crdt.Origin]region.Checksum `json:"sums,omitempty"`
	World string                          `json:"world,omitempty"`
	Pins  region.Pins                     `json:"pins,omitempty"`

	Vote     *region.Vote      `json:"vote,omitempty"`
	Withheld bool              `json:"withheld,omitempty"`
	Proposes *region.Proposal  `json:"proposes,omitempty"`
	Able     bool              `json:"able,omitempty"`
	Resigned map[string]uint64 `json:"resigned,omitempty"`
	Folds    bool              `json:"folds,omitempty"`
	Ask      uint64            `json:"ask,omitempty"`
}

type head struct {
	Seq      uint64          `json:"seq"`
	Ordinal  uint64          `json:"ordinal"`
	Checksum region.Checksum `json:"checksum"`
}

type echo struct {
	Instance   string        `json:"instance"`
	Round      uint64        `json:"round"`
	Epoch      uint32        `json:"epoch,omitempty"`
	Former     uint32        `json:"former,omitempty"`
	Ask        uint64        `json:"ask,omitempty"`
	Promised   region.Ballot `json:"promised,omitzero"`
	SentAt     time.Time     `json:"sent_at"`
	ReceivedAt time.Time     `json:"received_at"`
}

// wireVector is a version vector that is encoded in JSON as a string, such as "eu=3,us=7".
type vector crdt.Vector

func (v vector) MarshalText() ([]byte, error) { return []byte(crdt.Vector(v).String()), nil }

func (v *vector) UnmarshalText(text []byte) error {
	parsed, err := crdt.ParseVector(string(text))
	*v = vector(parsed)
	return err
}

func encodeReport(r region.Report, since time.Time) ([]byte, error) {
	w := report{
		Origin: r.Origin, Instance: r.Instance, Head: head(r.Head),
		Stored: vector(r.Stored), Applied: vector(r.Applied), Ordinals: vector(r.Ordinals),
		Rests: vector(r.Rests), Floors: vector(r.FirstRetained),
		Ready: r.Ready, Needs: r.Needs, Leaving: r.Leaving, Unproven: r.Unproven, Salvaging: r.Salvaging, Doubtful: r.Doubtful, Unmet: r.Unmet, Till: r.Till,
		Round: r.Round, Format: r.Format, SentAt: r.SentAt, Beat: r.Beat, Since: since,
		Echoes: make(map[string]echo, len(r.Echoes)), Parting: r.Parting, Sums: r.Checksums, World: r.WorldDigest, Pins: r.Pins, Stalled: r.Stalled,
		Vote: r.Vote, Withheld: r.VoteWithheld, Proposes: r.Proposal, Able: r.Able, Resigned: r.Resigned, Folds: r.FoldsNames, Ask: r.Ask,
	}
	for peer, e := range r.Echoes {
		w.Echoes[peer] = echo(e)
	}
	return json.Marshal(w)
}

func decodeReport(payload []byte) (region.Report, error) {
	var w report
	if err := json.Unmarshal(payload, &w); err != nil {
		return region.Report{}, err
	}
	if w.Origin == (crdt.Origin{}) {
		return region.Report{}, errors.New("it has no origin")
	}
	r := region.Report{
		Origin: w.Origin, Instance: w.Instance, Head: region.Head(w.Head),
		Stored: crdt.Vector(w.Stored), Applied: crdt.Vector(w.Applied), Ordinals: crdt.Vector(w.Ordinals),
		Rests: crdt.Vector(w.Rests), FirstRetained: crdt.Vector(w.Floors),
		Ready: w.Ready, Needs: w.Needs, Leaving: w.Leaving, Unproven: w.Unproven, Salvaging: w.Salvaging, Doubtful: w.Doubtful, Unmet: w.Unmet, Till: w.Till,
		Round: w.Round, Format: w.Format, SentAt: w.SentAt, Beat: w.Beat,
		Echoes: make(map[string]region.Echo, len(w.Echoes)), Parting: w.Parting, Checksums: w.Sums, WorldDigest: w.World, Pins: w.Pins, Stalled: w.Stalled,
		Vote: w.Vote, VoteWithheld: w.Withheld, Proposal: w.Proposes, Able: w.Able, Resigned: w.Resigned, FoldsNames: w.Folds, Ask: w.Ask,
	}
	for peer, e := range w.Echoes {
		r.Echoes[peer] = region.Echo(e)
	}
	return r, nil
}
