package api

import (
	"cmp"
	"context"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// Reader reads committed state. ok is false if there is no such record. Only List filters out expired records.
type Reader interface {
	Profile(ctx context.Context, key string) (value string, etag region.ETag, ok bool, err error)
	// Counter returns "" if there is no such counter.
	Counter(ctx context.Context, key string) (value string, err error)
	Tags(ctx context.Context, key string) ([]string, error)
	// TagPage returns a part of a set, with the size and the expiry of the set.
	TagPage(ctx context.Context, key string, q region.TagQuery) (region.Item, error)
	Prefs(ctx context.Context, key string) (fields []region.Field, etag region.ETag, ok bool, err error)
	// Text returns the content of a collaborative text, and the version vector of that content. The content is current:
	// the region has applied no later edit of this text.
	Text(ctx context.Context, key string) (value string, at crdt.Vector, err error)
	Stock(ctx context.Context, key string) (crdt.Stock, error)
	Expires(ctx context.Context, ref region.Ref) (region.Expiry, error)
	// List and Read return up to about maxBytes of records from one database snapshot. The keys of tagQueries are indexes in refs.
	List(ctx context.Context, r region.Range, maxBytes int) (region.Page, error)
	Read(ctx context.Context, refs []region.Ref, tagQueries map[int]region.TagQuery, maxBytes int) (region.Page, error)
}

// singleRecordRoutes returns the routes that read and write single records.
func singleRecordRoutes() []route {
	return []route{
		{"GET", "/profile/{key}", kindRead, (*httpCall).getProfile},
		{"PUT", "/profile/{key}", kindWrite, (*httpCall).putProfile},
		{"GET", "/counter/{key}", kindRead, (*httpCall).getCounter},
		{"POST", "/counter/{key}/incr", kindWrite, func(c *httpCall) error { return c.addToCounter(1) }},
		{"POST", "/counter/{key}/decr", kindWrite, func(c *httpCall) error { return c.addToCounter(-1) }},
		{"GET", "/tags/{key}", kindRead, (*httpCall).getTags},
		{"POST", "/tags/{key}/add", kindWrite, func(c *httpCall) error { return c.changeTags(region.AddTag) }},
		{"POST", "/tags/{key}/remove", kindWrite, func(c *httpCall) error { return c.changeTags(region.RemoveTag) }},
		{"GET", "/prefs/{key}", kindRead, (*httpCall).getPrefs},
		{"PATCH", "/prefs/{key}", kindWrite, (*httpCall).patchPrefs},
		{"GET", "/text/{key}", kindRead, (*httpCall).getText},
		{"POST", "/text/{key}/splice", kindTextEdit, (*httpCall).spliceText},
		{"GET", "/handle/{name}", kindRead, withParsedQuery((*httpCall).getHandle)},
		{"PUT", "/handle/{name}", kindWrite, (*httpCall).putHandle},
		{"DELETE", "/handle/{name}", kindWrite, withParsedQuery((*httpCall).deleteHandle)},
		{"GET", "/stock/{key}", kindRead, (*httpCall).getStock},
		{"POST", "/stock/{key}/add", kindWrite, func(c *httpCall) error { return c.changeStock(region.AddStock) }},
		{"POST", "/stock/{key}/take", kindWrite, func(c *httpCall) error { return c.changeStock(region.TakeStock) }},
	}
}

// Indexes of a batch line's JSON members in rawJSONFields. The order must match parseBatchLineFields.
const (
	batchFieldID = iota
	batchFieldKey
	batchFieldOp
	batchFieldAmount
	batchFieldTag
	batchFieldValue
	batchFieldTextOffset
	batchFieldDeleteCount
	batchFieldInsertText
	batchFieldSeenVersion
	batchFieldClaimant
	batchFieldExpires
	batchFieldIfMatch
	batchFieldIfNoneMatch
	batchFieldRestock
	numBatchFields
)

func parseBatchLineFields(doc []byte) (rawJSONFields, error) {
	return parseObject(doc, "id", "key", "op", "by", "tag", "value", "at", "delete", "insert", "seen", "claimant", "expires", "if_match", "if_none_match", "restock")
}

// batchOpNames lists the operations that parseBatchOp accepts, for error messages.
const batchOpNames = "counter.incr, counter.decr, counter.set, profile.put, tags.add, tags.remove, prefs.patch, text.splice, handle.put, stock.add, stock.take, stock.set, or the class and .delete or .expire"

// parseBatchOp builds the write for a batch line's operation. It clears each JSON member that it uses, so that the caller
// can reject the leftover members. w.Op is 0 if op is unknown.
func parseBatchOp(op []byte, in *rawJSONFields) (w region.Write, err error) {
	switch string(op) {
	case `"counter.incr"`, `"counter.decr"`:
		w.Op = region.IncrCounter
		if w.Amount, err = parseAmount(in.take(batchFieldAmount)); string(op) == `"counter.decr"` {
			w.Amount = -w.Amount
		}
	case `"counter.set"`:
		return parseCounterSet(in.take(batchFieldValue))
	case `"stock.set"`:
		return parseStockSet(in.take(batchFieldValue), in.take(batchFieldRestock))
	case `"profile.put"`:
		if w.Op, w.Value = region.PutProfile, string(in.take(batchFieldValue)); w.Value == "" {
			err = problemUnprocessable.withDetail(`Send "value": any JSON value.`)
		}
	case `"prefs.patch"`:
		w.Op = region.PatchPrefs
		w.Fields, err = parsePatch(in.take(batchFieldValue))
	case `"tags.add"`, `"tags.remove"`:
		if w.Op = region.AddTag; string(op) == `"tags.remove"` {
			w.Op = region.RemoveTag
		}
		w.Member, err = parseName("tag", in.take(batchFieldTag))
	case `"text.splice"`:
		w, err = parseSplice(in.take(batchFieldTextOffset), in.take(batchFieldDeleteCount), in.take(batchFieldInsertText), in.take(batchFieldSeenVersion))
	case `"stock.add"`, `"stock.take"`:
		if w.Op = region.AddStock; string(op) == `"stock.take"` {
			w.Op = region.TakeStock
		}
		w.Amount, err = parseStockQuantity(in.take(batchFieldAmount))
	case `"handle.put"`, `"handle.delete"`:
		if w.Op = region.ClaimHandle; string(op) == `"handle.delete"` {
			w.Op = region.ReleaseHandle
		}
		w.Value, err = parseName("claimant", in.take(batchFieldClaimant))
	default:
		if w.Op, w.RecordClass = parseLifecycleOp(op); w.Op == 0 {
			return w, problemUnprocessable.withDetail(`Send "op" as %s.`, batchOpNames)
		}
	}
	return w, err
}

// appendRecordJSON appends the JSON members that a GET of the record returns, except key and version_vector.
func (c *httpCall) appendRecordJSON(b []byte, item *region.Item) []byte {
	if item.Exists {
		b = appendExpiry(b, item.Expires)
	}
	switch item.Class {
	case region.Profile:
		return appendETag(append(append(b, `,"value":`...), item.Value()...), item.ETag)
	case region.Counter:
		return appendCounterValue(append(b, `,"value":`...), cmp.Or(item.Value(), "0"))
	case region.Tags:
		return appendTags(append(b, `,"tags":`...), item.MemberNames())
	case region.Prefs:
		return appendETag(appendFields(append(b, `,"value":`...), item.Members), item.ETag)
	case region.Text:
		return appendJSONString(append(b, `,"text":`...), item.Value())
	case region.Stock:
		stock, _ := crdt.ParseStock(item.Value()) // A stock that does not exist reads as empty.
		return c.appendStock(b, stock)
	case region.Handle:
		return c.appendHandle(append(b, ','), item.Key, item.Value())
	}
	panic("appendRecordJSON lacks the class " + item.Class.String())
}

// notFoundProblem returns the 404 error for a record that does not exist. It returns nil for data classes, such as
// counters, in which a missing record reads as empty.
func (c *httpCall) notFoundProblem(ref region.Ref) error {
	switch ref.Class {
	case region.Profile:
		return problemRecordNotFound.withDetail("PUT a value first, or wait for the region that did with X-Min-Version-Vector.")
	case region.Prefs:
		return problemRecordNotFound.withDetail("PATCH a field first, or wait for the region that did with X-Min-Version-Vector.")
	case region.Handle:
		p := problemRecordNotFound.withDetail("PUT a claimant to claim the handle.")
		p.ownerRegion = c.api.Handles.Owner(ref.Key)
		return p
	}
	return nil
}
