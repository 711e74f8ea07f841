package trust

import (
	"crypto/x509"
	"slices"
	"strings"

	"github.com/pangea-db/pangea/region"
)

// Role is what a caller may do. Each has the rights of those before it.
type Role uint8

const (
	Nobody Role = iota
	Reader
	Writer
	Operator
	Peers // no role: only other regions may
)

// Roles lists those that people have.
func Roles() []Role { return []Role{Reader, Writer, Operator} }

// String is the role's name in files and answers.
func (r Role) String() string {
	return [...]string{"nobody", "reader", "writer", "operator", "region"}[r]
}

// Kind is a part of a world, or the name of a person's Role.
type Kind string

const (
	Region  Kind = "region"
	Router  Kind = "router"
	Witness Kind = "witness"
)

// Holder is whom a certificate is for. The subject has the kind as the organizational unit, after "pangea-", and the name as the common name.
type Holder struct {
	Kind Kind
	Name string
}

const unitPrefix = "pangea-"

// Voter is the holder that has a name in reports: a region, or the witness.
func Voter(name string) Holder {
	if name == region.Witness {
		return Holder{Witness, name}
	}
	return Holder{Region, name}
}

// String names the holder, and its file: region-us, witness, or writer-shop.
func (h Holder) String() string {
	if h.Kind == Witness {
		return string(Witness)
	}
	return string(h.Kind) + "-" + h.Name
}

// Serves reports whether the holder is a part of a world, and no person.
func (h Holder) Serves() bool { return h.Kind == Region || h.Kind == Router || h.Kind == Witness }

// Role is that of a person. A router has checked its clients' roles itself, and is an Operator. Regions and the witness have none.
func (h Holder) Role() Role {
	if at := slices.IndexFunc(Roles(), func(r Role) bool { return r.String() == string(h.Kind) }); at >= 0 {
		return Roles()[at]
	}
	if h.Kind == Router {
		return Operator
	}
	return Nobody
}

// HolderOf returns the zero Holder for a certificate that names no kind, or several.
func HolderOf(c *x509.Certificate) (h Holder) {
	for _, unit := range c.Subject.OrganizationalUnit {
		if kind, ours := strings.CutPrefix(unit, unitPrefix); ours {
			if h.Kind != "" {
				return Holder{}
			}
			h = Holder{Kind(kind), c.Subject.CommonName}
		}
	}
	return h
}
