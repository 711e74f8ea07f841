package people

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/pangea-db/pangea/chaos"
	"github.com/pangea-db/pangea/gen/client"
	"github.com/pangea-db/pangea/internal/parallel"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/lab/search"
)

// MaxPeople is the maximum number of test persons, limited by the available marker numbers.
const MaxPeople = 5000

// markersPerPerson is how many markers (unique searchable strings) are reserved for each person. Each data item uses
// one.
const markersPerPerson = 20

// People writes and tracks the test persons of one world. It is safe for concurrent use.
type People struct {
	markerPrefix       search.MarkerPrefix
	items              []dataItem
	acknowledgedWrites atomic.Uint64

	mu                  sync.Mutex
	acknowledgedMarkers search.MarkerSet // marker strings of acknowledged writes, which regions must keep unless the person is erased
}

// New returns a set of test persons whose unique marker strings derive from the random seed. It writes no data yet.
func New(seed uint64) *People {
	return &People{markerPrefix: search.NewMarkerPrefix(seed), items: dataItems(), acknowledgedMarkers: search.MarkerSet{}}
}

// dataItem is one kind of personal data, such as a profile or a tag.
type dataItem struct {
	name                string
	retainedUntilErased bool                                          // whether every region's record tables must hold the item until the person is erased
	buildRequests       func(prefix, marker string) []request.Request // returns the requests that write the item; nil if it is written elsewhere
}

// Indexes into dataItems of the items that other code refers to: the person's key prefix, a key outside that prefix,
// and a write made after the erasure.
const (
	keyPrefixItemIndex = iota
	cartKeyItemIndex
	postErasureItemIndex
)

// conflictItemName is the name of the data items that several regions write to one key concurrently.
const conflictItemName = "a conflicting profile"

func dataItems() []dataItem {
	type all = []request.Request
	rival := dataItem{conflictItemName, false, func(p, m string) all { return all{request.PutProfile(p+"address", quoted(m))} }}
	return []dataItem{
		keyPrefixItemIndex:   {"the prefix", false, nil},
		cartKeyItemIndex:     {"a key outside of the prefix", true, func(_, m string) all { return all{request.AddTag(cartKey(m), "book")} }},
		postErasureItemIndex: {"a late write", false, nil},
		rival, rival, rival,
		{"a profile", true, func(p, m string) all { return all{request.PutProfile(p+"profile", quoted(m))} }},
		{"a counter", true, func(p, m string) all { return all{request.AddToCounter(p+m, 1)} }},
		{"a tag", true, func(p, m string) all { return all{request.AddTag(p+"tags", m)} }},
		{"a field of prefs", true, func(p, m string) all { return all{request.PatchPrefs(p+"prefs", jsonObjectWithField(m))} }},
		{"a text", true, func(p, m string) all { return all{request.Splice(p+"text", request.Edit{At: request.End, Insert: m})} }},
		{"a name that the person holds", true, func(p, m string) all { return all{request.Claim("name-"+m, userIDFromKeyPrefix(p))} }},
		{"a name under the prefix", true, func(p, m string) all { return all{request.Claim(p+m, "shop")} }},
		{"a released name", false, func(p, m string) all {
			return all{request.Claim("name-"+m, userIDFromKeyPrefix(p)), request.Release("name-"+m, userIDFromKeyPrefix(p))}
		}},
		{"a removed tag", false, func(p, m string) all { return all{request.AddTag(p+"tags", m), request.RemoveTag(p+"tags", m)} }},
		{"a deleted part of a text", false, func(p, m string) all {
			return all{request.Splice(p+"draft", request.Edit{Insert: m}), request.Splice(p+"draft", request.Edit{Delete: len(m)})}
		}},
		{"an idempotency key", false, func(p, m string) all {
			r := request.AddToCounter(p+"visits", 1)
			r.IdempotencyKey = m
			return all{r}
		}},
	}
}

func quoted(text string) []byte                { return fmt.Appendf(nil, "%q", text) }
func jsonObjectWithField(name string) []byte   { return fmt.Appendf(nil, "{%q:%[1]q}", name) }
func cartKey(marker string) string             { return "cart:" + marker }
func userIDFromKeyPrefix(prefix string) string { return prefix[:len(prefix)-1] }

func (p *People) marker(person, itemIndex int) string {
	return p.markerPrefix.Marker(person*markersPerPerson + itemIndex)
}

func (p *People) keyPrefix(person int) string {
	return "person/" + p.marker(person, keyPrefixItemIndex) + "/"
}

// Write writes all data items of person concurrently, spread over regions, with ack as the X-Ack header. It returns the
// errors of the writes that were not acknowledged.
func (p *People) Write(person int, regions []*client.Client, ack string) error {
	errs := make([]error, len(p.items))
	parallel.ForEach(p.items, func(i int, t dataItem) {
		if t.buildRequests == nil {
			return
		}
		errs[i] = p.send(regions[(person+i)%len(regions)], ack, t.buildRequests(p.keyPrefix(person), p.marker(person, i)))
		if errs[i] == nil && t.retainedUntilErased {
			p.mu.Lock()
			defer p.mu.Unlock()
			p.acknowledgedMarkers[person*markersPerPerson+i] = true
		}
	})
	return errors.Join(errs...)
}

// WriteAll writes the data of the given persons with X-Ack: peer. It tries each person up to three times, because a
// busy region may refuse a write.
func (p *People) WriteAll(ctx context.Context, regions []*client.Client, persons []int) error {
	all, ctx := errgroup.WithContext(ctx)
	all.SetLimit(25)
	for _, person := range persons {
		all.Go(func() (err error) {
			for try := range 3 {
				if err := chaos.Sleep(ctx, time.Duration(try)*time.Second); err != nil {
					return err
				}
				if err = p.Write(person, regions, "peer"); err == nil {
					break
				}
			}
			return err
		})
	}
	return all.Wait()
}

// AcknowledgedWrites returns the number of acknowledged writes made by Write and WriteAll.
func (p *People) AcknowledgedWrites() uint64 { return p.acknowledgedWrites.Load() }

// send sends requests in order, and stops at the first that is not acknowledged.
func (p *People) send(to *client.Client, ack string, requests []request.Request) error {
	for _, r := range requests {
		r.Ack = ack
		if _, err := to.Call(r); err != nil {
			return fmt.Errorf("%s %s: %w", r.Method, r.Path, err)
		}
		p.acknowledgedWrites.Add(1)
	}
	return nil
}

// WriteAfterErasure writes to existing and new records of person, like a device that is unaware of the erasure. It returns the
// number of acknowledged writes.
func (p *People) WriteAfterErasure(person int, to *client.Client) (acknowledged int) {
	prefix, m := p.keyPrefix(person), p.marker(person, postErasureItemIndex)
	for _, r := range []request.Request{
		request.PutProfile(prefix+"address", quoted(m)), request.PatchPrefs(prefix+"prefs", jsonObjectWithField(m)), request.AddToCounter(prefix+m, 1),
		request.AddTag(cartKey(p.marker(person, cartKeyItemIndex)), m), request.Splice(prefix+"text", request.Edit{At: request.End, Insert: m}),
	} {
		if _, err := to.Call(r); err != nil {
			break
		}
		acknowledged++
	}
	return acknowledged
}
