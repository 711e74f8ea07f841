package cert

import (
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"math/big"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/pangea-db/pangea/internal/textfile"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trust"
)

// State says whether a certificate can be used.
type State string

const (
	Valid   State = "valid"
	Due     State = "due" // valid, and to be renewed
	Expired State = "expired"
	Revoked State = "revoked"
	Invalid State = "invalid"
	Missing State = "missing" // a part of the world has none
)

// Certificate describes a file of the directory.
type Certificate struct {
	Name    string    `json:"holder"`
	File    string    `json:"file"`
	Serial  string    `json:"serial,omitempty"`
	Hosts   []string  `json:"hosts,omitempty"`
	Expires time.Time `json:"expires,omitzero"`
	State   State     `json:"state"`
	Reason  string    `json:"reason,omitempty"` // why it is invalid

	Holder trust.Holder `json:"-"` // zero for an authority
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
	authorities, err := readChain(trust.AuthorityFile(d.path))
	if err != nil {
		return nil, fmt.Errorf("%w: `pangea cert` makes an authority if there is none", err)
	}
	revoked, err := d.revoked()
	if err != nil {
		return nil, err
	}
	var list []Certificate
	roots := x509.NewCertPool()
	for _, a := range authorities {
		roots.AddCert(a)
		list = append(list, Certificate{Name: "authority", File: trust.AuthorityFile(d.path)}.of(a))
	}
	holders, err := d.holders()
	for _, name := range slices.Sorted(maps.Keys(holders)) {
		list = append(list, d.inspect(holders[name], roots, revoked))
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

func (d Directory) inspect(h trust.Holder, roots *x509.CertPool, revoked map[string]bool) Certificate {
	c := Certificate{Name: h.String(), File: trust.CertificateFile(d.path, h), Holder: h, State: Missing}
	chain, err := readChain(c.File)
	if errors.Is(err, fs.ErrNotExist) {
		return c
	}
	if err == nil {
		if c = c.of(chain[0]); revoked[c.Serial] {
			c.State = Revoked
		}
		if c.State == Revoked || c.State == Expired {
			return c
		}
		err = verify(chain, roots, h)
	}
	if err != nil {
		c.State, c.Reason = Invalid, err.Error()
	}
	return c
}

// of adds what a certificate says of itself.
func (c Certificate) of(x *x509.Certificate) Certificate {
	c.Serial, c.Expires, c.Hosts, c.State = trust.Serial(x), x.NotAfter, x.DNSNames, Valid
	for _, ip := range x.IPAddresses {
		c.Hosts = append(c.Hosts, ip.String())
	}
	if now := time.Now(); now.After(x.NotAfter) {
		c.State = Expired
	} else if now.After(trust.Due(x)) {
		c.State = Due
	}
	return c
}

// verify returns why the parts of the world would not take a chain for that of a holder.
func verify(chain []*x509.Certificate, roots *x509.CertPool, h trust.Holder) error {
	if trust.HolderOf(chain[0]) != h {
		return fmt.Errorf("its subject is %s, want %s", chain[0].Subject, Subject(h))
	}
	options := x509.VerifyOptions{Roots: roots, Intermediates: x509.NewCertPool(), KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}}
	for _, c := range chain[1:] {
		options.Intermediates.AddCert(c)
	}
	_, err := chain[0].Verify(options)
	if options.KeyUsages = []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}; err == nil && h.Serves() {
		_, err = chain[0].Verify(options)
	}
	return err
}

// readChain returns the certificates of a file: at least one.
func readChain(file string) (chain []*x509.Certificate, err error) {
	content, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	for block, rest := pem.Decode(content); block != nil; block, rest = pem.Decode(rest) {
		if block.Type != "CERTIFICATE" {
			continue
		}
		c, err := x509.ParseCertificate(block.Bytes)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
		chain = append(chain, c)
	}
	if len(chain) == 0 {
		return nil, fmt.Errorf("%s has no certificate in PEM", file)
	}
	return chain, nil
}

// revoked returns the serial numbers that are refused.
func (d Directory) revoked() (map[string]bool, error) {
	content, err := textfile.Read(trust.RevokedFile(d.path))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	serials := map[string]bool{}
	for line := range strings.Lines(string(content)) {
		line, _, _ = strings.Cut(line, "#")
		if n, ok := new(big.Int).SetString(strings.ReplaceAll(strings.TrimSpace(line), ":", ""), 16); ok {
			serials[n.Text(16)] = true
		}
	}
	return serials, nil
}
