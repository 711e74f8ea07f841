package simulation

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/pangea-db/pangea/gen/workload"
	"github.com/pangea-db/pangea/internal/request"
)

// clientRequest is a request parsed from a step of a schedule.
type clientRequest struct {
	class         workload.DataClass
	kind          workload.OpKind
	key           string
	request       request.Request
	textEditArgs  []string // a text edit's word offset, number of words to delete, and text to insert
	deletedText   string
	argForHistory []byte // the argument to record in the history if the request has no body
	ackLevel      string
	ifMatch       bool
	ifUnchanged   bool   // whether a probe first reads the record, and writes on the condition that it stays so
	asBatchLine   bool   // whether a claim or release is sent in a plain batch
	value         string // the last argument: the text of a put or patch, or a claimant
	idempotent    bool   // whether the request has an idempotency key
	expires       string // the schedule time at which the record expires, or "never"
	ttl           string // the duration after which the record expires

	atomicRequest workload.Op   // the atomic batch or multi-record read; zero for any other request
	timeout       time.Duration // how long the client waits for the response
}

// parseOptions parses the trailing options of a write, and returns the words before them.
func (q *clientRequest) parseOptions(words []string) []string {
	for ; ; words = words[:len(words)-1] {
		switch last := words[len(words)-1]; {
		case last == "peer" || last == "all":
			q.ackLevel = last
		case last == "if":
			q.ifMatch = true
		case last == "unchanged":
			q.ifUnchanged = true
		case last == "line":
			q.asBatchLine = true
		case strings.HasPrefix(last, "for="):
			q.ttl = strings.TrimPrefix(last, "for=")
		case last == "once":
			q.idempotent = true
		case strings.HasPrefix(last, "until="):
			q.expires = strings.TrimPrefix(last, "until=")
		case strings.HasPrefix(last, "patience="):
			q.timeout = mustParseDuration(strings.TrimPrefix(last, "patience="))
		default:
			return words
		}
	}
}

// setHeaders sets the request's headers. Expiry times are relative to simulationStart.
func (q *clientRequest) setHeaders(simulationStart time.Time) {
	q.request.Ack, q.request.IfMatch, q.request.Expires = q.ackLevel, q.ifMatch, cmp.Or(q.expires, q.ttl)
	if q.expires != "" && q.expires != "never" {
		q.request.Expires = simulationStart.Add(mustParseDuration(q.expires)).UTC().Format(time.RFC3339Nano)
	}
}

// parseRequest parses one of these forms:
//
//   - "read CLASS KEY", "delete CLASS KEY"
//   - "incr KEY N", "decr KEY N", "put KEY TEXT|OBJECT", "add KEY TAG", "remove KEY TAG"
//   - "patch KEY FIELD[,FIELD…] TEXT|null"
//   - "claim KEY WHO", "release KEY WHO"
//   - "splice KEY AT DELETE TEXT", where AT and DELETE count words
//   - "batch GROUP RECEIPT …", an atomic batch, and "look GROUP", an atomic read of the group's records
//
// A write may end in "peer" or "all" (X-Ack), "if" (If-Match), "once" (an idempotency key), "until=TIME|never"
// (X-Expires) and "patience=TIME" (the client's timeout). A claim or release may end in "line" (in a plain batch).
// Only probes take "expire CLASS KEY", "for=DURATION" (X-Expires) and, on a put or a patch of one field, "unchanged".
func parseRequest(words []string) (q clientRequest) {
	q.timeout = requestTimeout
	if words[0] == "look" {
		q.setAtomicRequest(workload.RecordGroupKey(words[1]).ReadAllOp())
		return q
	}
	if words = q.parseOptions(words); words[0] == "expire" {
		q.request = request.Expire(words[1], words[2])
		return q
	}
	if err := q.kind.UnmarshalText([]byte(words[0])); err != nil {
		panic(err)
	}
	q.key, q.value = words[1], words[len(words)-1]
	switch q.kind {
	case workload.Read, workload.Delete:
		if err := q.class.UnmarshalText([]byte(words[1])); err != nil {
			panic(err)
		}
		q.key = words[2]
		if q.request = request.Read(words[1], q.key); q.kind == workload.Delete {
			q.request = request.Delete(words[1], q.key)
		}
	case workload.Incr, workload.Decr:
		by, err := strconv.ParseInt(words[2], 10, 64)
		if err != nil {
			panic(err)
		}
		if q.kind == workload.Decr {
			by = -by
		}
		q.class, q.request = workload.Counter, request.AddToCounter(q.key, by)
	case workload.Put:
		q.class, q.request = workload.Profile, request.PutProfile(q.key, fmt.Appendf(nil, "%q", words[2]))
		if strings.HasPrefix(words[2], "{") {
			q.request.Body = []byte(words[2])
		}
	case workload.AddTag:
		q.class, q.request = workload.Tags, request.AddTag(q.key, words[2])
	case workload.RemoveTag:
		q.class, q.request = workload.Tags, request.RemoveTag(q.key, words[2])
	case workload.Patch:
		value := strings.ReplaceAll(strconv.Quote(words[3]), `"null"`, "null")
		q.class, q.request = workload.Prefs, request.PatchPrefs(q.key, fmt.Appendf(nil, `{"%s":%s}`, strings.ReplaceAll(words[2], ",", `":`+value+`,"`), value))
	case workload.SpliceText:
		q.class, q.textEditArgs = workload.Text, words[2:]
	case workload.Batch:
		q.setAtomicRequest(parseBatch(words[1:]))
	case workload.ClaimHandle:
		q.class, q.request = workload.Handle, request.Claim(q.key, words[2])
	case workload.ReleaseHandle:
		q.class, q.request, q.argForHistory = workload.Handle, request.Release(q.key, words[2]), fmt.Appendf(nil, `{"claimant":%q}`, words[2])
	}
	return q
}

// randomRequest returns the schedule text of a random request.
func (g *scheduleGenerator) randomRequest() string {
	ack := g.pick("", "", "peer")
	switch g.IntN(10) {
	case 0, 1, 2: // increments are frequent because no later write can mask a lost one
		return fmt.Sprintf("incr a 1 %s", ack)
	case 3:
		return fmt.Sprintf("patch q %s %s %s", g.pick("f", "h"), g.pick("null", fmt.Sprint("v", g.nextID)), ack)
	case 4:
		return fmt.Sprintf("claim h%d u%d", g.IntN(3), g.nextID)
	case 5:
		return fmt.Sprintf("%s s t %s", g.pick("add", "remove"), ack)
	case 6:
		return fmt.Sprintf("put p v%d %s", g.nextID, ack)
	case 7, 8:
		return fmt.Sprintf("splice t %d %s é %s", g.IntN(4), g.pick("0", "0", "1", "2"), ack)
	default:
		return "read " + g.pick("counter a", "profile p", "tags s", "prefs q", "handle h1", "text t")
	}
}

// randomWrite returns the schedule text of a random write to the current record of class.
func (g *deletionScheduleGenerator) randomWrite(class string) string {
	switch class {
	case "counter":
		return fmt.Sprintf("%s %s %d", g.pick("incr", "incr", "incr", "decr"), g.recordKey, 1+g.IntN(99))
	case "profile":
		return fmt.Sprintf("put %s v%d", g.recordKey, g.nextID)
	case "tags":
		return fmt.Sprintf("%s %s t%d", g.pick("add", "add", "add", "add", cmp.Or(g.tagRemovalVerb, "add")), g.recordKey, g.IntN(5))
	case "prefs":
		value := fmt.Sprint("v", g.nextID)
		return fmt.Sprintf("patch %s f%d %s", g.recordKey, g.IntN(4), g.pick(value, value, value, value, "null"))
	case "text":
		return fmt.Sprintf("splice %s %d %s x", g.recordKey, g.IntN(3), g.pick("0", "0", "1"))
	}
	panic("no write is drawn for the class " + class)
}
