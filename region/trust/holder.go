package trust

import (
	"crypto/x509"
	"slices"
	"strings"

	"github.com/pangea-db/pangea/region"
)

// Role is a caller's level of privilege. Each role includes the privileges of the roles before it.
type Role uint8

const (
	Nobody Role = iota
	Reader
	Writer
	Operator
	Peers // pseudo-role for routes that only other regions may use
)

// Roles returns the roles that users can have, least privileged first.
func Roles() []Role { return []Role{Reader, Writer, Operator} }

// String returns the role's name as used in file names and responses.
func (r Role) String() string {
	return [...]string{"nobody", "reader", "writer", "operator", "region"}[r]
}

// Kind is the type of an Identity: a kind of server, or the name of a user's Role.
type Kind string

const (
	Region  Kind = "region"
	Router  Kind = "router"
	Witness Kind = "witness"
)

// Identity is the server or user that a certificate identifies. The certificate's subject has OU=pangea-<Kind> and
// CN=<Name>.
type Holder struct {
	Kind Kind
	Name string
}

const unitPrefix = "pangea-"

// PeerIdentity returns the identity of the region or witness with the given name.
func Voter(name string) Holder {
	if name == region.Witness {
		return Holder{Witness, name}
	}
	return Holder{Region, name}
}

// String returns the identity's name, which is also the base name of its certificate file: region-us, witness, or
// writer-shop.
func (h Holder) String() string {
	if h.Kind == Witness {
		return string(Witness)
	}
	return string(h.Kind) + "-" + h.Name
}

// IsServer reports whether h is a region, a router or the witness, rather than a user.
func (h Holder) Serves() bool { return h.Kind == Region || h.Kind == Router || h.Kind == Witness }

// Role returns the role that h's certificate grants. A router gets RoleOperator, because it checks its clients' roles
// itself. Regions and the witness get RoleNone.
func (h Holder) Role() Role {
	if at := slices.IndexFunc(Roles(), func(r Role) bool { return r.String() == string(h.Kind) }); at >= 0 {
		return Roles()[at]
	}
	if h.Kind == Router {
		return Operator
	}
	return Nobody
}

// IdentityOf returns the identity in c's subject, or the zero Identity if the subject names no kind or several.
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
