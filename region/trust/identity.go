package trust

import (
	"crypto/x509"
	"slices"
	"strings"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/contract"
)

// Role is a caller's level of privilege.
type Role = contract.Role

const (
	RoleNone     = contract.RoleNone
	RoleReader   = contract.RoleReader
	RoleWriter   = contract.RoleWriter
	RoleEraser   = contract.RoleEraser
	RoleOperator = contract.RoleOperator
	RolePeer     = contract.RolePeer
)

// UserRoles returns the roles that users can have, least privileged first.
func UserRoles() []Role { return []Role{RoleReader, RoleWriter, RoleEraser, RoleOperator} }

// IdentityKind is the type of an Identity: a kind of server, or the name of a user's Role.
type IdentityKind string

const (
	KindRegion  IdentityKind = "region"
	KindRouter  IdentityKind = "router"
	KindWitness IdentityKind = "witness"
)

// Identity is the server or user that a certificate identifies. The certificate's subject has OU=pangea-<Kind> and
// CN=<Name>.
type Identity struct {
	Kind IdentityKind
	Name string
}

const orgUnitPrefix = "pangea-"

// PeerIdentity returns the identity of the region or witness with the given name.
func PeerIdentity(name string) Identity {
	if name == region.Witness {
		return Identity{KindWitness, name}
	}
	return Identity{KindRegion, name}
}

// String returns the identity's name, which is also the base name of its certificate file: region-us, witness, or
// writer-shop.
func (h Identity) String() string {
	if h.Kind == KindWitness {
		return string(KindWitness)
	}
	return string(h.Kind) + "-" + h.Name
}

// IsServer reports whether the identity belongs to a server process (a region, a router or the witness) rather than to
// a user.
func (h Identity) IsServer() bool {
	return h.Kind == KindRegion || h.Kind == KindRouter || h.Kind == KindWitness
}

// Role returns the user role that a certificate with this identity grants. A router gets RoleOperator, because it
// checks its clients' roles itself. Other servers get RoleNone.
func (h Identity) Role() Role {
	if at := slices.IndexFunc(UserRoles(), func(r Role) bool { return r.String() == string(h.Kind) }); at >= 0 {
		return UserRoles()[at]
	}
	if h.Kind == KindRouter {
		return RoleOperator
	}
	return RoleNone
}

// IdentityOf returns the identity in the certificate's subject. It returns the zero Identity unless the subject has
// exactly one organizational unit of the form pangea-<Kind>.
func IdentityOf(c *x509.Certificate) (h Identity) {
	for _, unit := range c.Subject.OrganizationalUnit {
		if kind, ours := strings.CutPrefix(unit, orgUnitPrefix); ours {
			if h.Kind != "" {
				return Identity{}
			}
			h = Identity{IdentityKind(kind), c.Subject.CommonName}
		}
	}
	return h
}
