package program

import (
	"log/slog"

	"github.com/pangea-db/pangea/region/topology"
)

// EnableTLSAdvice tells the operator how to secure a deployment that is exposed without TLS.
const EnableTLSAdvice = "write trust: DIRECTORY in topology.yaml and run `pangea cert`, or write insecure: true for a network that you trust"

// WarnIfExposedWithoutTLS logs a warning if other machines can reach the deployment without TLS and credentials, unless
// topology.yaml allows that.
func WarnIfExposedWithoutTLS(log *slog.Logger, world *topology.Topology) {
	if exposed := world.FirstUnprotectedAddress(); exposed != "" {
		log.Warn("the world has no TLS and no credentials: whoever reaches it can read and write everything", "address", exposed, "remedy", EnableTLSAdvice)
	}
}
