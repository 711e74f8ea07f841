package console

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/region"
)

// maxLagEntriesForComparison is the replication lag above which the console skips comparing the regions' data.
const maxLagEntriesForComparison = 5000

// recentlyWrittenKeys returns the keys whose writes had not reached all regions when the digests were computed. It
// finds them in the replication logs.
func recentlyWrittenKeys(ctx context.Context, sources []*regionPoller, digests []region.Digest, class region.Class) (map[string]bool, error) {
	vectors, all := make([]crdt.Vector, len(digests)), crdt.Vector{}
	for i, d := range digests {
		var err error
		if vectors[i], err = crdt.ParseVector(d.Vector); err != nil {
			return nil, err
		}
		all.Join(vectors[i])
	}
	keys := map[string]bool{}
	for log, last := range all {
		common := last
		for _, v := range vectors {
			common = min(common, v[log])
		}
		ahead := sources[slices.IndexFunc(vectors, func(v crdt.Vector) bool { return v[log] == last })]
		entries, err := ahead.readEntries(ctx, log, common, last)
		if err != nil {
			return nil, err
		}
		if err := collectWrittenKeys(keys, entries, class); err != nil {
			return nil, err
		}
	}
	return keys, nil
}

func collectWrittenKeys(keys map[string]bool, entries []*region.Entry, class region.Class) error {
	for _, e := range entries {
		for _, event := range e.Events {
			switch event.Class() {
			case class:
				keys[event.Key] = true
			case region.Erasures:
				return errors.New("the step of an erasure does not name its records")
			}
		}
	}
	return nil
}

// readEntries reads the entries of log with numbers in (after, last]. It fails unless they all fit in one page.
func (s *regionPoller) readEntries(ctx context.Context, log crdt.Origin, after, last uint64) (entries []*region.Entry, err error) {
	if after == last {
		return nil, nil
	}
	if last-after > maxLagEntriesForComparison {
		return nil, fmt.Errorf("regions differ by %d entries of %s", last-after, log)
	}
	path := fmt.Sprintf("/log/%s?from=%d.%d", log.Region, log.Epoch, after+1)
	body, err := request.Fetch(ctx, s.client, http.MethodGet, "http://"+s.region.HTTP, path)
	if err != nil {
		return nil, err
	}
	for page := bufio.NewReader(bytes.NewReader(body)); after < last; after++ {
		payload, err := region.ReadFrame(page)
		if err != nil {
			return nil, err
		}
		e, err := region.Decode(payload)
		if err != nil {
			return nil, err
		}
		entries = append(entries, e)
	}
	return entries, nil
}
