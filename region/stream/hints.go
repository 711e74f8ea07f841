package stream

import (
	"github.com/nats-io/nats.go"

	"github.com/pangea-db/pangea/region"
)

// These message headers carry the members of region.EntryHints. A build ignores those that it does not know.
const (
	noClientWaitingHeader = "Pangea-Quiet"
	tracedHeader          = "Pangea-Traced"
	bulkHeader            = "Pangea-Bulk"
)

func encodeHints(hints region.EntryHints) nats.Header {
	header := nats.Header{}
	if hints.NoClientWaiting {
		header.Set(noClientWaitingHeader, "1")
	}
	if hints.Traced {
		header.Set(tracedHeader, "1")
	}
	if hints.IsBulk {
		header.Set(bulkHeader, "1")
	}
	return header
}

func decodeHints(header nats.Header) region.EntryHints {
	return region.EntryHints{
		NoClientWaiting: header.Get(noClientWaitingHeader) != "",
		Traced:          header.Get(tracedHeader) != "",
		IsBulk:          header.Get(bulkHeader) != "",
	}
}
