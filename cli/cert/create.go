package cert

import (
	"errors"
	"fmt"
	"os"

	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trust"
)

// MakeCredentials creates the missing certificates and tokens for the topology, and returns their paths. It does
// nothing if TLS is not configured, or if the CA's private key is kept elsewhere.
func MakeCredentials(world *topology.Topology) (made []string, err error) {
	certificate, key := trust.AuthorityFile(world.TrustDir()), trust.AuthorityKeyFile(world.TrustDir())
	switch {
	case world.TrustPath == "", !fileMissing(certificate) && fileMissing(key):
		return nil, nil
	case fileMissing(certificate) && !fileMissing(key):
		return nil, fmt.Errorf("%s is there, and %s is not: copy the authority's certificate there, or delete the key to get a new authority", key, certificate)
	}
	return trust.CreateMissingCredentials(world)
}

func fileMissing(file string) bool {
	_, err := os.Stat(file)
	return errors.Is(err, os.ErrNotExist)
}
