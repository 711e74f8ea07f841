package program

import (
	"log/slog"

	"github.com/pangea-db/pangea/region/topology"
)

// Remedy says what to do about a world that other machines reach without TLS and credentials.
const Remedy = "write trust: DIRECTORY in topology.yaml and run `pangea cert`, or write insecure: true for a network that you trust"

// WarnIfExposed logs that the world is such a one, unless topology.yaml has allowed that.
func WarnIfExposed(log *slog.Logger, world *topology.Topology) {
	if exposed := world.Exposed(); exposed != "" {
		log.Warn("the world has no TLS and no credentials: whoever reaches it can read and write everything", "address", exposed, "remedy", Remedy)
	}
}
