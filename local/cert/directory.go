package cert

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trust"
)

// State says whether a certificate can be used.
type State string

const (
	Valid     State = "valid"
	Due       State = "due" // valid, and to be renewed
	Expired   State = "expired"
	Revoked   State = "revoked"
	Invalid   State = "invalid"
	WrongHost State = "wrong-host" // other parts accept it, and clients do not
	Missing   State = "missing"    // a part of the world has none
)

// Certificate describes a file of the directory.
type Certificate struct {
	Name    string    `json:"holder"`
	File    string    `json:"file"`
	Serial  string    `json:"serial,omitempty"`
	Hosts   []string  `json:"hosts,omitempty"`
	Expires time.Time `json:"expires,omitzero"` // the earliest date of its chain
	State   State     `json:"state"`
	Reason  string    `json:"reason,omitempty"` // why it cannot be used, or which authority limits it

	Holder trust.Holder `json:"-"` // zero for an authority
	ID     string       `json:"-"` // what names it in the file revoked
}

// Directory is that of the key trust.
type Directory struct {
	world *topology.Topology
	path  string
}

// Open returns the directory of a world. It reads nothing.
func Open(world *topology.Topology) (Directory, error) {
	if world.Trust == "" {
		return Directory{}, errors.New("this world has no TLS: write trust: DIRECTORY in topology.yaml, such as trust: credentials, and repeat this; on one machine `pangea up --secure` does it all")
	}
	return Directory{world, world.TrustDir()}, nil
}

// List returns the authorities, and then the certificates that are there or that the world needs, by name.
func (d Directory) List() ([]Certificate, error) {
	t, err := trust.Open(trust.In(d.world, trust.Holder{}))
	if err != nil {
		return nil, err
	}
	var list []Certificate
	for _, a := range t.Authorities() {
		list = append(list, Certificate{Name: "authority", File: trust.AuthorityFile(d.path)}.of(a))
	}
	holders, err := d.holders()
	for _, name := range slices.Sorted(maps.Keys(holders)) {
		list = append(list, d.inspect(t, holders[name]))
	}
	return list, err
}

// holders are the parts of the world, and those that files are named after.
func (d Directory) holders() (map[string]trust.Holder, error) {
	holders := map[string]trust.Holder{}
	files, err := os.ReadDir(filepath.Dir(trust.CertificateFile(d.path, trust.Holder{})))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	for _, file := range files {
		name, isPEM := strings.CutSuffix(file.Name(), ".pem")
		if kind, own, ok := strings.Cut(name, "-"); isPEM && ok && kind != string(trust.Witness) {
			holders[name] = trust.Holder{Kind: trust.Kind(kind), Name: own}
		} else if isPEM && name == string(trust.Witness) {
			holders[name] = trust.Voter(name)
		}
	}
	for h := range trust.Parts(d.world) {
		holders[h.String()] = h
	}
	return holders, nil
}

func (d Directory) inspect(t *trust.Trust, h trust.Holder) Certificate {
	c := Certificate{Name: h.String(), File: trust.CertificateFile(d.path, h), Holder: h, State: Missing}
	found, err := t.Inspect(h)
	if found.Leaf != nil {
		c = c.of(found)
	}
	if errors.Is(err, fs.ErrNotExist) || c.State == Revoked || c.State == Expired {
		return c
	}
	if err != nil {
		c.State, c.Reason = Invalid, strings.TrimPrefix(err.Error(), c.File+": ")
	} else if err := found.Covers(trust.In(d.world, h).Host); err != nil {
		c.State, c.Reason = WrongHost, err.Error()
	}
	return c
}

// of adds what is known of a certificate and its chain.
func (c Certificate) of(x trust.Description) Certificate {
	c.Serial, c.ID, c.Expires, c.Hosts, c.State = trust.Serial(x.Leaf), trust.Identifier(x.Leaf), x.Limit.NotAfter, x.Leaf.DNSNames, Valid
	for _, ip := range x.Leaf.IPAddresses {
		c.Hosts = append(c.Hosts, ip.String())
	}
	if x.Limit != x.Leaf {
		c.Reason = fmt.Sprintf("it expires with its authority %q", x.Limit.Subject)
	}
	switch now := time.Now(); {
	case x.Revoked:
		c.State = Revoked
	case now.After(c.Expires):
		c.State = Expired
	case now.After(x.Due):
		c.State = Due
	}
	return c
}

// Condition is the state with its reason.
func (c Certificate) Condition() string {
	return strings.TrimSuffix(string(c.State)+": "+c.Reason, ": ")
}
