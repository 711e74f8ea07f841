package topology

import (
	"fmt"
	"strings"
)

// DSN returns the connection string of the region's database. If topology.yaml has only an address,
// user and database are pangea, and the connection is not encrypted.
func (r Region) DSN() string {
	if isDSN(r.Postgres) {
		return r.Postgres
	}
	return fmt.Sprintf("postgres://pangea@%s/pangea?sslmode=disable", r.Postgres)
}

// isDSN reports whether s is a connection string, not host:port.
func isDSN(s string) bool { return strings.Contains(s, "://") || strings.Contains(s, "=") }

// stripCredentials removes any user and password from an address, so that an error message can quote it.
func stripCredentials(address string) string {
	return address[strings.LastIndexByte(address, '@')+1:]
}

// HasExternalDatabase reports whether topology.yaml gives a full connection string for the region. Pangea never starts,
// stops or deletes such a database.
func (r Region) HasExternalDatabase() bool { return isDSN(r.Postgres) }
