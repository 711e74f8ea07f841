// Package topology reads topology.yaml: the regions and their addresses, the round-trip times and links between them,
// the home of each handle shard, and log retention. Topology.StartupSettings returns the part that needs a restart to
// change.
//
// Everything but the region names has a default. Defaults are applied only to a file that is incomplete without them.
// In a complete file, omitting jitter, links or relay turns that feature off. A Topology is immutable once loaded.
package topology
