package stream

// natsNames builds the names of a region's stream and subjects. world is set if several worlds share a NATS cluster.
type natsNames struct{ world, region string }

func (n natsNames) streamName() string    { return "LOG_" + n.qualifiedRegion("_") }
func (n natsNames) logSubject() string    { return "log." + n.qualifiedRegion(".") }
func (n natsNames) reportSubject() string { return "position." + n.qualifiedRegion(".") }

func (n natsNames) qualifiedRegion(separator string) string {
	if n.world == "" {
		return n.region
	}
	return n.world + separator + n.region
}

// consumerName returns the name of the JetStream consumer through which the region reader reads a stream.
func consumerName(reader string) string { return reader + "-session" }

// legacyConsumerNames returns the consumer names that older builds used for the region reader.
func legacyConsumerNames(reader string) []string { return []string{reader, reader + "-reader"} }
