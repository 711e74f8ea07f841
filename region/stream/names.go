package stream

// natsNames builds the names of a region's stream and subjects. The namespace is set if several deployments share a
// NATS cluster.
type natsNames struct{ namespace, region string }

func (n natsNames) streamName() string          { return "LOG_" + n.regionWithNamespace("_") }
func (n natsNames) logSubject() string          { return "log." + n.regionWithNamespace(".") }
func (n natsNames) statusReportSubject() string { return "position." + n.regionWithNamespace(".") }

func (n natsNames) regionWithNamespace(separator string) string {
	if n.namespace == "" {
		return n.region
	}
	return n.namespace + separator + n.region
}

// consumerName returns the name of the JetStream consumer through which the named region reads a peer's stream.
func consumerName(reader string) string { return reader + "-session" }

// legacyConsumerNames returns the JetStream consumer names that older builds of the named region used.
func legacyConsumerNames(reader string) []string { return []string{reader, reader + "-reader"} }
