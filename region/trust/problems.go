package trust

import (
	"time"

	"github.com/pangea-db/pangea/region"
)

// Problems returns what an operator has to correct in the credentials of this process.
func (t *Trust) Problems() []region.Problem {
	if !t.Secures() || time.Now().Before(t.keys.Load().due) {
		return nil
	}
	return []region.Problem{{Kind: "certificate", Detail: "its certificate expires soon", Remedy: "run `pangea cert show`, and renew it"}}
}
