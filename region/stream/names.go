package stream

// natsNames builds the names of a region's stream and subjects. world is set if several worlds share a NATS cluster.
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

// consumerName returns the name of the JetStream consumer through which the region reader reads a stream.
func consumerOf(reader string) string { return reader + "-session" }

// legacyConsumerNames returns the consumer names that older builds used for the region reader.
func formerConsumersOf(reader string) []string { return []string{reader, reader + "-reader"} }
