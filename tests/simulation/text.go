package simulation

import (
	"fmt"
	"net/http"
	"slices"
	"strconv"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/gen/workload"
	"github.com/pangea-db/pangea/internal/request"
)

// textVersion is a text as a client last saw it, with the time of that request.
type textVersion struct {
	request.Response
	requestedAt int64
}

// discardStaleText discards the client's cached text if a rollback has invalidated its version. Nothing is guaranteed
// for an edit of such a version (docs/guarantees.md).
func (c *client) discardStaleText(key string, reused map[crdt.Origin][]seqReuse) {
	shown := c.lastSeenTexts[key]
	seen, err := crdt.ParseVector(shown.Vector)
	if err != nil {
		panic(err)
	}
	for log, reuses := range reused {
		if slices.ContainsFunc(reuses, func(r seqReuse) bool { return seen[log] >= r.firstSeq && shown.requestedAt < r.reusedAt }) {
			delete(c.lastSeenTexts, key)
		}
	}
}

// buildEdit builds the body of a text edit against the version of the text that the client saw last. The inserted word
// is unique.
func (c *client) buildEdit(q *clientRequest, now int64) {
	at, err := strconv.Atoi(q.textEditArgs[0])
	if err != nil {
		panic(err)
	}
	taken, err := strconv.Atoi(q.textEditArgs[1])
	if err != nil {
		panic(err)
	}
	op := workload.Op{Key: q.key, InsertedWord: fmt.Sprintf("%s-%d-%d ", q.textEditArgs[2], c.sessionID, now)}
	op.ReplaceWords(c.lastSeenTexts[q.key].Text, c.lastSeenTexts[q.key].Vector, at, taken)
	q.request, q.deletedText = op.Request, op.DeletedText
}

// rememberText saves the text from a response as the base of the client's next edit. It also accepts status 409, which
// rejects an edit of a garbage-collected version and carries the current text.
func (c *client) rememberText(q clientRequest, status int, body []byte, requestedAt int64) {
	if status != http.StatusOK && status != http.StatusConflict {
		return
	}
	shown, err := q.request.ParseBody(http.StatusOK, body)
	if err != nil {
		panic(err)
	}
	c.lastSeenTexts[q.key] = textVersion{shown, requestedAt}
}
