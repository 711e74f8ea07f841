package simulation

import (
	"fmt"
	"net/http"
	"strconv"

	"github.com/pangea-db/pangea/gen/workload"
)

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
func (c *client) look(q question, status int, body []byte) {
	if status != http.StatusOK && status != http.StatusConflict {
		return
	}
	shown, err := q.request.Parse(http.StatusOK, body)
	if err != nil {
		panic(err)
	}
	c.texts[q.key] = shown
}
