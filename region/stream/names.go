package stream

// names are those of a region's stream and subjects. World is set if worlds share a cluster.
type names struct{ world, region string }

func (n names) stream() string  { return "LOG_" + n.within("_") }
func (n names) log() string     { return "log." + n.within(".") }
func (n names) reports() string { return "position." + n.within(".") }

func (n names) within(separator string) string {
	if n.world == "" {
		return n.region
	}
	return n.world + separator + n.region
}

// consumerOf is the consumer by which a region reads a stream.
func consumerOf(reader string) string { return reader + "-session" }

// formerConsumersOf are those of older builds.
func formerConsumersOf(reader string) []string { return []string{reader, reader + "-reader"} }
