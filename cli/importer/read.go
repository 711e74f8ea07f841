package importer

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"

	"github.com/pangea-db/pangea/client"
)

const maxTagsPerQuery = 100

// storedRecords holds what the region has of a chunk's records. Of a set it has only the tags that the chunk names.
type storedRecords struct {
	items map[client.Ref]*client.Item
	tags  map[setMember]bool
}

type setMember struct{ key, tag string }

// read reads the stored state of records. It takes one request for every 100 tags of the largest set.
func (im *importer) read(ctx context.Context, records []*record) (storedRecords, error) {
	stored := storedRecords{make(map[client.Ref]*client.Item, len(records)), map[setMember]bool{}}
	refs := make([]client.Ref, 0, len(records))
	unread := make(map[client.Ref][]string, len(records))
	for _, r := range records {
		if _, ok := unread[r.Ref]; !ok {
			refs = append(refs, r.Ref)
		}
		unread[r.Ref] = append(unread[r.Ref], r.tags...)
	}
	for len(refs) > 0 {
		queries := map[string]client.TagQuery{}
		for _, ref := range refs {
			if tags := unread[ref]; ref.Class == client.ClassTags {
				n := min(len(tags), maxTagsPerQuery)
				queries[ref.Key], unread[ref] = client.TagQuery{Has: tags[:n]}, tags[n:]
			}
		}
		if err := im.readInto(ctx, stored, queries, refs); err != nil {
			return stored, err
		}
		refs = slices.DeleteFunc(refs, func(ref client.Ref) bool { return len(unread[ref]) == 0 || stored.items[ref].Err != nil })
	}
	return stored, nil
}

// readInto adds the records refs to stored. It splits a request whose response would be too large.
func (im *importer) readInto(ctx context.Context, stored storedRecords, queries map[string]client.TagQuery, refs []client.Ref) error {
	items, err := im.session.ReadItems(ctx, queries, refs...)
	if p, ok := errors.AsType[*client.Problem](err); ok && p.Status == http.StatusRequestEntityTooLarge {
		if half := len(refs) / 2; half > 0 {
			return cmp.Or(im.readInto(ctx, stored, queries, refs[:half]), im.readInto(ctx, stored, queries, refs[half:]))
		}
		items, err = []client.Item{{Record: client.Record{Err: p}}}, nil
	}
	var pinned []client.Ref
	for i, item := range items {
		if stored.items[refs[i]] = &items[i]; errors.Is(item.Err, client.ErrPinned) {
			pinned = append(pinned, refs[i])
		}
		for _, tag := range item.Tags {
			stored.tags[setMember{item.Key, tag}] = true
		}
	}
	if len(pinned) > 0 && len(pinned) < len(refs) { // one request reaches only one home
		return im.readInto(ctx, stored, queries, pinned)
	}
	return err
}
