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

// version is a text as a client was shown it.
type version struct {
	request.Answer
	asked int64
}

// reload has the client forget a version that names an entry whose name was given to another since: docs/guarantees.md promises
// nothing about an edit of it.
func (c *client) reload(key string, reused map[crdt.Origin][]reuse) {
	shown := c.texts[key]
	seen, err := crdt.ParseVector(shown.Vector)
	if err != nil {
		panic(err)
	}
	for log, reuses := range reused {
		if slices.ContainsFunc(reuses, func(r reuse) bool { return seen[log] >= r.from && shown.asked < r.at }) {
			delete(c.texts, key)
		}
	}
}

// edit makes the request of an edit, of the version that the client was shown last. No other has the same word.
func (c *client) edit(q *question, now int64) {
	at, err := strconv.Atoi(q.splice[0])
	if err != nil {
		panic(err)
	}
	taken, err := strconv.Atoi(q.splice[1])
	if err != nil {
		panic(err)
	}
	op := workload.Op{Key: q.key, Word: fmt.Sprintf("%s-%d-%d ", q.splice[2], c.session, now)}
	op.Replace(c.texts[q.key].Text, c.texts[q.key].Vector, at, taken)
	q.request, q.taken = op.Request, op.Taken
}

// look remembers a text. An edit of a version that is forgotten is answered with the present one.
func (c *client) look(q question, status int, body []byte, asked int64) {
	if status != http.StatusOK && status != http.StatusConflict {
		return
	}
	shown, err := q.request.Parse(http.StatusOK, body)
	if err != nil {
		panic(err)
	}
	c.texts[q.key] = version{shown, asked}
}
