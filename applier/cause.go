package applier

import (
	"errors"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/stream"
)

// Causes for which reading ends, as metrics name them.
const (
	linkLost    = "link_lost"
	noHeartbeat = "no_heartbeat"
	deleted     = "consumer_deleted"
	noLog       = "no_log"
	ahead       = "ahead"
	behind      = "behind"
	stalled     = "stalled"
	overtaken   = "overtaken"
	gapped      = "gap"
	forked      = "fork"
	undecodable = "undecodable"
	foreign     = "foreign"
	refused     = "deliver"
	trimmed     = "trimmed"
	unread      = "log_read"
	other       = "other"
)

var (
	errDeliver   = errors.New("deliver entries")
	errLogRead   = errors.New("read the log")
	errStalled   = errors.New("the stream does not send what it has")
	errBehind    = errors.New("the stream ends before the log does")
	errOvertaken = errors.New("a snapshot or the relay has brought more than the session")
	errQuiet     = errors.New("nothing has come for a while") // does not end the session
)

// stopError stops a log: the next entry in the database of holder is unusable.
type stopError struct {
	error
	holder string
	at     time.Time // when an applier stopped
}

func (e *stopError) Unwrap() error { return e.error }

// cure says what a person has to do.
func (e *stopError) cure() string {
	switch {
	case errors.Is(e, region.ErrFork):
		return "one of the two databases was restored or copied: destroy the region that is wrong and start it empty"
	case errors.Is(e, region.ErrNewer):
		return "upgrade this region to the origin's version"
	default:
		return "the log in the database of " + e.holder + " is damaged: destroy that region and start it empty"
	}
}

// unusable reports whether err is about the content of an entry.
func unusable(err error) bool {
	return errors.Is(err, region.ErrFork) || errors.Is(err, region.ErrCorrupt) || errors.Is(err, region.ErrNewer)
}

func causeOf(err error) string {
	for _, c := range []struct {
		err   error
		cause string
	}{
		{stream.ErrLinkLost, linkLost},
		{stream.ErrHeartbeat, noHeartbeat},
		{stream.ErrDeleted, deleted},
		{stream.ErrNoLog, noLog},
		{stream.ErrAhead, ahead},
		{errBehind, behind},
		{errStalled, stalled},
		{errOvertaken, overtaken},
		{errGap, gapped},
		{region.ErrFork, forked},
		{region.ErrCorrupt, undecodable},
		{region.ErrNewer, undecodable},
		{errForeign, foreign},
		{errDeliver, refused},
		{region.ErrTrimmed, trimmed},
		{errLogRead, unread},
	} {
		if errors.Is(err, c.err) {
			return c.cause
		}
	}
	return other
}
