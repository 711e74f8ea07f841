package measure

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/pangea-db/pangea/gen/client"
	"github.com/pangea-db/pangea/gen/workload"
)

// Outcome classifies a request by what its client knows about its effect.
type Outcome uint8

const (
	OK          Outcome = iota // the request succeeded
	Refused                    // 4xx: the request had no effect, and never will
	Unavailable                // 503 or no connection: the request had no effect
	Unknown                    // other 5xx, broken connection or timeout: the request may have taken effect
	numOutcomes
)

var outcomeNames = [numOutcomes]string{"ok", "refused", "unavailable", "unanswered"}

func (o Outcome) String() string { return outcomeNames[o] }

// MarshalText writes the outcome as a word.
func (o Outcome) MarshalText() ([]byte, error) { return []byte(o.String()), nil }

// UnmarshalText reads what MarshalText wrote.
func (o *Outcome) UnmarshalText(text []byte) error {
	i := slices.Index(outcomeNames[:], string(text))
	if i < 0 {
		return fmt.Errorf("unknown outcome %q: the outcomes are %s", text, strings.Join(outcomeNames[:], ", "))
	}
	*o = Outcome(i)
	return nil
}

// OutcomeOf classifies a response status or a transport error. Expected negative results count as OK: reading an absent
// record, claiming a handle (unique name) that is taken, and releasing a handle that the client does not hold.
func OutcomeOf(kind workload.OpKind, status int, err error) Outcome {
	switch {
	case errors.Is(err, client.ErrNotSent):
		return Unavailable
	case err != nil:
		return Unknown
	case status >= 200 && status < 300,
		status == http.StatusNotFound && (kind == workload.Read || kind == workload.ReleaseHandle),
		status == http.StatusConflict && (kind == workload.ClaimHandle || kind == workload.ReleaseHandle):
		return OK
	case status >= 300 && status < 500:
		return Refused
	case status == http.StatusServiceUnavailable:
		return Unavailable
	}
	return Unknown
}
