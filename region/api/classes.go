package api

import (
	"cmp"
	"context"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// Reader reads committed state. ok is false if there is no such record. Only List filters out expired records.
type Reader interface {
	Profile(ctx context.Context, key string) (value string, ok bool, err error)
	// Counter returns "" if there is no such counter.
	Counter(ctx context.Context, key string) (value string, err error)
	Tags(ctx context.Context, key string) ([]string, error)
	Prefs(ctx context.Context, key string) (fields []region.Field, ok bool, err error)
	// Text returns the content of a collaborative text, and the version vector of that content. The content is current:
	// the region has applied no later edit of this text.
	Text(ctx context.Context, key string) (value string, at crdt.Vector, err error)
	Stock(ctx context.Context, key string) (crdt.Stock, error)
	Expires(ctx context.Context, ref region.Ref) (region.Expiry, error)
	// List and Read return up to about maxBytes of records from one database snapshot.
	List(ctx context.Context, r region.Range, maxBytes int) (region.Page, error)
	Read(ctx context.Context, refs []region.Ref, maxBytes int) (region.Page, error)
}

// classRoutes returns the routes that read and write single records.
func classRoutes() []route {
	return []route{
		{"GET", "/profile/{key}", kindRead, (*call).getProfile},
		{"PUT", "/profile/{key}", kindWrite, (*call).putProfile},
		{"GET", "/counter/{key}", kindRead, (*call).getCounter},
		{"POST", "/counter/{key}/incr", kindWrite, func(c *call) error { return c.addToCounter(1) }},
		{"POST", "/counter/{key}/decr", kindWrite, func(c *call) error { return c.addToCounter(-1) }},
		{"GET", "/tags/{key}", kindRead, (*call).getTags},
		{"POST", "/tags/{key}/add", kindWrite, func(c *call) error { return c.changeTags(region.AddTag) }},
		{"POST", "/tags/{key}/remove", kindWrite, func(c *call) error { return c.changeTags(region.RemoveTag) }},
		{"GET", "/prefs/{key}", kindRead, (*call).getPrefs},
		{"PATCH", "/prefs/{key}", kindWrite, (*call).patchPrefs},
		{"GET", "/text/{key}", kindRead, (*call).getText},
		{"POST", "/text/{key}/splice", kindTextEdit, (*call).spliceText},
		{"GET", "/handle/{name}", kindRead, withQuery((*call).getHandle)},
		{"PUT", "/handle/{name}", kindWrite, (*call).putHandle},
		{"DELETE", "/handle/{name}", kindWrite, withQuery((*call).deleteHandle)},
		{"GET", "/stock/{key}", kindRead, (*call).getStock},
		{"POST", "/stock/{key}/add", kindWrite, func(c *call) error { return c.changeStock(region.AddStock) }},
		{"POST", "/stock/{key}/take", kindWrite, func(c *call) error { return c.changeStock(region.TakeStock) }},
	}
}

// These constants index the JSON members of one line of POST /batch, in the order in which parseLineMembers lists them.
// Their count also sizes memberValues, because no other request object has more members.
const (
	lineID = iota
	lineKey
	lineOp
	lineBy
	lineTag
	lineValue
	lineAt
	lineDelete
	lineInsert
	lineSeen
	lineClaimant
	lineExpires
	lineIfMatch
	numLineMembers
)

func parseLineMembers(doc []byte) (memberValues, error) {
	return parseObject(doc, "id", "key", "op", "by", "tag", "value", "at", "delete", "insert", "seen", "claimant", "expires", "if_match")
}

// lineOps lists the operations that parseOp accepts, for error messages.
const lineOps = "counter.incr, counter.decr, profile.put, tags.add, tags.remove, prefs.patch, text.splice, handle.put, stock.add, stock.take, or the class and .delete"

// parseOp builds the write for a batch line's operation. It clears each JSON member that it uses, so that the caller
// can reject the leftover members. w.Op is 0 if op is unknown.
func parseOp(op []byte, in *memberValues) (w region.Write, err error) {
	switch string(op) {
	case `"counter.incr"`, `"counter.decr"`:
		w.Op = region.IncrCounter
		if w.Amount, err = parseAmount(in.take(lineBy)); string(op) == `"counter.decr"` {
			w.Amount = -w.Amount
		}
	case `"profile.put"`:
		if w.Op, w.Value = region.PutProfile, string(in.take(lineValue)); w.Value == "" {
			err = problemInvalid.withDetail(`Send "value": any JSON value.`)
		}
	case `"prefs.patch"`:
		w.Op = region.PatchPrefs
		w.Fields, err = parsePatch(in.take(lineValue))
	case `"tags.add"`, `"tags.remove"`:
		if w.Op = region.AddTag; string(op) == `"tags.remove"` {
			w.Op = region.RemoveTag
		}
		w.Member, err = parseName("tag", in.take(lineTag))
	case `"text.splice"`:
		w, err = parseSplice(in.take(lineAt), in.take(lineDelete), in.take(lineInsert), in.take(lineSeen))
	case `"stock.add"`, `"stock.take"`:
		if w.Op = region.AddStock; string(op) == `"stock.take"` {
			w.Op = region.TakeStock
		}
		w.Amount, err = parseUnits(in.take(lineBy))
	case `"handle.put"`, `"handle.delete"`:
		if w.Op = region.ClaimHandle; string(op) == `"handle.delete"` {
			w.Op = region.ReleaseHandle
		}
		w.Value, err = parseName("claimant", in.take(lineClaimant))
	default:
		if w.RecordClass = parseDeleteOp(op); w.RecordClass == 0 {
			return w, problemInvalid.withDetail(`Send "op" as %s.`, lineOps)
		}
		w.Op = region.DeleteRecord
	}
	return w, err
}

// appendItem appends the JSON members that a GET of the record returns, except key and version_vector.
func (c *call) appendItem(b []byte, item *region.Item) []byte {
	if item.Exists && item.Expires != "" {
		b = appendString(append(b, `,"expires":`...), formatExpiry(item.Expires))
	}
	switch item.Class {
	case region.Profile:
		return append(append(b, `,"value":`...), item.Value()...)
	case region.Counter:
		return appendCount(append(b, `,"value":`...), cmp.Or(item.Value(), "0"))
	case region.Tags:
		return appendTags(append(b, `,"tags":`...), item.MemberNames())
	case region.Prefs:
		return appendFields(append(b, `,"value":`...), item.Members)
	case region.Text:
		return appendString(append(b, `,"text":`...), item.Value())
	case region.Stock:
		stock, _ := crdt.ParseStock(item.Value()) // A stock that does not exist reads as empty.
		return c.appendStock(b, stock)
	case region.Handle:
		b = appendString(append(b, `,"name":`...), item.Key)
		b = appendString(append(b, `,"claimant":`...), item.Value())
		return appendString(append(b, `,"owner":`...), c.api.Handles.Owner(item.Key))
	}
	panic("appendItem lacks the class " + item.Class.String())
}

// absentProblem returns the 404 error for a record that does not exist. It returns nil for data classes, such as
// counters, in which a missing record reads as empty.
func (c *call) absentProblem(ref region.Ref) error {
	switch ref.Class {
	case region.Profile:
		return problemAbsent.withDetail("PUT a value first, or wait for the region that did with X-Min-Version-Vector.")
	case region.Prefs:
		return problemAbsent.withDetail("PATCH a field first, or wait for the region that did with X-Min-Version-Vector.")
	case region.Handle:
		p := problemAbsent.withDetail("PUT a claimant to claim the handle.")
		p.owner = c.api.Handles.Owner(ref.Key)
		return p
	}
	return nil
}

// reapplyLostWrite submits the losing write of a conflict as a new write. For a text record, the losing content is
// appended to the current content.
func (c *call) reapplyLostWrite(lost region.Conflict) error {
	switch region.ClassNamed(lost.Class) {
	case region.Profile:
		return c.replaceProfile(string(lost.Loser.Value))
	case region.Prefs:
		return c.changePrefs(lostFields(lost))
	case region.Text:
		return c.appendText(lost.Loser.Value)
	}
	return problemInvalid.withDetail("A lost claim of a %s is not made again: send the claim itself.", lost.Class)
}
