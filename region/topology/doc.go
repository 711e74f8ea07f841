// Package topology reads topology.yaml: the regions and their addresses, the round-trip times and links between them,
// the home of each handle shard, and log retention. Topology.StartupSettings returns the part that needs a restart to
// change.
//
// Everything but the region names has a default. A file that is valid without defaults gets none: if it omits jitter,
// links or relay, they are off. A Topology is immutable once loaded.
package topology
