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
	Valid      State = "valid"
	RenewalDue State = "due" // still valid, but close to expiry
	Expired    State = "expired"
	Revoked    State = "revoked"
	Invalid    State = "invalid"
	WrongHost  State = "wrong-host" // lacks the server's host name: peers accept it, clients do not
	Missing    State = "missing"    // a server in topology.yaml has no certificate file
)

// Certificate describes one certificate file in a Directory.
type Certificate struct {
	HolderName  string    `json:"holder"`
	File        string    `json:"file"`
	Serial      string    `json:"serial,omitempty"`
	Hosts       []string  `json:"hosts,omitempty"`
	Expires     time.Time `json:"expires,omitzero"` // the earliest expiry in the certificate chain
	State       State     `json:"state"`
	StateReason string    `json:"reason,omitempty"` // explains State, or warns that the issuing CA expires first

	Holder       trust.Identity `json:"-"` // the identity that the certificate was issued to; zero for a CA certificate
	RevocationID string         `json:"-"` // the certificate's identifier in the revocation list
}

// Directory is the credentials directory named by the "trust" key of topology.yaml.
type Directory struct {
	topo *topology.Topology
	path string
}

// Open returns the credentials directory named in the topology, without reading it. It fails if the topology does not
// use TLS.
func Open(world *topology.Topology) (Directory, error) {
	if world.TrustPath == "" {
		return Directory{}, errors.New("this world has no TLS: write trust: DIRECTORY in topology.yaml, such as trust: credentials, and repeat this; on one machine `pangea up --secure` does it all")
	}
	return Directory{world, world.TrustDir()}, nil
}

// List returns the CA certificates, followed by all existing or required certificates, sorted by name.
func (d Directory) List() ([]Certificate, error) {
	t, err := trust.Open(trust.ConfigFor(d.topo, trust.Identity{}))
	if err != nil {
		return nil, err
	}
	var list []Certificate
	for _, a := range t.Authorities() {
		list = append(list, Certificate{HolderName: "authority", File: trust.AuthorityFile(d.path)}.withParsedCertDetails(a))
	}
	holders, err := d.listCertIdentities()
	for _, name := range slices.Sorted(maps.Keys(holders)) {
		list = append(list, d.inspectCertificate(t, holders[name]))
	}
	return list, err
}

// listCertIdentities returns the owners of all certificate files, plus all servers in topology.yaml, by name.
func (d Directory) listCertIdentities() (map[string]trust.Identity, error) {
	holders := map[string]trust.Identity{}
	files, err := os.ReadDir(filepath.Dir(trust.CertificateFile(d.path, trust.Identity{})))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	for _, file := range files {
		name, isPEM := strings.CutSuffix(file.Name(), ".pem")
		if kind, own, ok := strings.Cut(name, "-"); isPEM && ok && kind != string(trust.KindWitness) {
			holders[name] = trust.Identity{Kind: trust.IdentityKind(kind), Name: own}
		} else if isPEM && name == string(trust.KindWitness) {
			holders[name] = trust.PeerIdentity(name)
		}
	}
	for h := range trust.ServerHosts(d.topo) {
		holders[h.String()] = h
	}
	return holders, nil
}

func (d Directory) inspectCertificate(t *trust.Trust, h trust.Identity) Certificate {
	c := Certificate{HolderName: h.String(), File: trust.CertificateFile(d.path, h), Holder: h, State: Missing}
	found, err := t.InspectCertificate(h)
	if found.Leaf != nil {
		c = c.withParsedCertDetails(found)
	}
	if errors.Is(err, fs.ErrNotExist) || c.State == Revoked || c.State == Expired {
		return c
	}
	if err != nil {
		c.State, c.StateReason = Invalid, strings.TrimPrefix(err.Error(), c.File+": ")
	} else if err := found.CheckHost(trust.ConfigFor(d.topo, h).Host); err != nil {
		c.State, c.StateReason = WrongHost, err.Error()
	}
	return c
}

// withParsedCertDetails returns a copy of c with the serial number, hosts, expiry and state taken from x.
func (c Certificate) withParsedCertDetails(x trust.CertStatus) Certificate {
	c.Serial, c.RevocationID, c.Expires, c.Hosts, c.State = trust.Serial(x.Leaf), trust.RevocationID(x.Leaf), x.FirstToExpire.NotAfter, x.Leaf.DNSNames, Valid
	for _, ip := range x.Leaf.IPAddresses {
		c.Hosts = append(c.Hosts, ip.String())
	}
	if x.FirstToExpire != x.Leaf {
		c.StateReason = fmt.Sprintf("it expires with its authority %q", x.FirstToExpire.Subject)
	}
	switch now := time.Now(); {
	case x.Revoked:
		c.State = Revoked
	case now.After(c.Expires):
		c.State = Expired
	case now.After(x.RenewAt):
		c.State = RenewalDue
	}
	return c
}

// StateWithReason returns "state: reason", or only the state if there is no reason.
func (c Certificate) StateWithReason() string {
	return strings.TrimSuffix(string(c.State)+": "+c.StateReason, ": ")
}
