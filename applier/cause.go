package applier

import (
	"errors"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/stream"
)

// Reasons why reading a peer's log, from its stream or over HTTP, was interrupted. The values are metric labels.
const (
	restartCauseLinkLost             = "link_lost"
	restartCauseNoHeartbeat          = "no_heartbeat"
	restartCauseConsumerDeleted      = "consumer_deleted"
	restartCauseStreamMissing        = "no_log"
	restartCauseReaderAheadOfStream  = "ahead"
	restartCauseStreamBehindLog      = "behind"
	restartCauseStreamStalled        = "stalled"
	restartCauseReaderBehindDatabase = "overtaken"
	restartCauseLogGap               = "gap"
	restartCauseLogForked            = "fork"
	restartCauseUndecodableEntry     = "undecodable"
	restartCauseWrongLog             = "foreign"
	restartCauseDeliveryFailed       = "deliver"
	restartCauseLogTrimmed           = "trimmed"
	restartCauseLogReadFailed        = "log_read"
	restartCauseOther                = "other"
)

var (
	errDeliverFailed        = errors.New("deliver entries")
	errLogReadFailed        = errors.New("read the log")
	errStreamStalled        = errors.New("the stream does not send what it has")
	errStreamBehind         = errors.New("the stream ends before the log does")
	errReaderBehindDatabase = errors.New("a snapshot or the relay has brought more than the session")
	errStreamIdle           = errors.New("nothing has come for a while") // not fatal: the applier checks the stream and keeps reading
)

// A replicationStoppedError means that a log cannot be replicated further, because its next entry is corrupt, forked or
// in a newer format. sourceRegion is the region from which that entry was read.
type replicationStoppedError struct {
	error
	sourceRegion string
	stoppedAt    time.Time // when the applier recorded the error
}

func (e *replicationStoppedError) Unwrap() error { return e.error }

// remedy returns what an operator must do to resume replication.
func (e *replicationStoppedError) remedy() string {
	switch {
	case errors.Is(e, region.ErrFork):
		return "one of the two databases was restored or copied: destroy the region that is wrong and start it empty"
	case errors.Is(e, region.ErrNewerFormat):
		return "upgrade this region to the origin's version"
	default:
		return "the log in the database of " + e.sourceRegion + " is damaged: destroy that region and start it empty"
	}
}

// isBadEntry reports whether err means that an entry is forked, corrupt, or in a format that this build cannot read.
func isBadEntry(err error) bool {
	return errors.Is(err, region.ErrFork) || errors.Is(err, region.ErrCorrupt) || errors.Is(err, region.ErrNewerFormat)
}

func errorCauseLabel(err error) string {
	for _, c := range restartCauseByError {
		if errors.Is(err, c.err) {
			return c.cause
		}
	}
	return restartCauseOther
}

// restartCauseByError maps errors to values of the metric label "cause". If an error matches several rows, the first row
// applies.
var restartCauseByError = []struct {
	err   error
	cause string
}{
	{stream.ErrLinkLost, restartCauseLinkLost},
	{stream.ErrHeartbeatsStopped, restartCauseNoHeartbeat},
	{stream.ErrConsumerDeleted, restartCauseConsumerDeleted},
	{stream.ErrPeerStreamMissing, restartCauseStreamMissing},
	{stream.ErrPositionBeyondStream, restartCauseReaderAheadOfStream},
	{errStreamBehind, restartCauseStreamBehindLog},
	{errStreamStalled, restartCauseStreamStalled},
	{errReaderBehindDatabase, restartCauseReaderBehindDatabase},
	{errGap, restartCauseLogGap},
	{region.ErrFork, restartCauseLogForked},
	{region.ErrCorrupt, restartCauseUndecodableEntry},
	{region.ErrNewerFormat, restartCauseUndecodableEntry},
	{errWrongLog, restartCauseWrongLog},
	{errDeliverFailed, restartCauseDeliveryFailed},
	{region.ErrTrimmed, restartCauseLogTrimmed},
	{errLogReadFailed, restartCauseLogReadFailed},
}
