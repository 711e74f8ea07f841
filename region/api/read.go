package api

import (
	"bytes"
	"cmp"
	"net/http"
	"slices"

	"github.com/pangea-db/pangea/region"
)

// maxBulkReadBytes limits the response of POST /read.
const maxBulkReadBytes = 8 << 20

// bulkReadLine is one line of POST /read: the record to read, or the line's error.
type bulkReadLine struct {
	region.Ref
	tagQuery *region.TagQuery // nil unless the line asks for a part of a set
	err      error
}

// serveBulkRead serves POST /read. It returns one record per NDJSON line, all from one database snapshot.
func (c *httpCall) serveBulkRead() error {
	lines, err := c.parseBulkReadBody()
	if err != nil {
		return err
	}
	refs, tagQueries, err := c.resolveRecordRefs(lines)
	if err != nil {
		return err
	}
	page, err := c.api.Reader.Read(c.ctx, refs, tagQueries, maxBulkReadBytes)
	if err != nil {
		return err
	}
	c.setResponseVector(page.Vector)
	if page.More || !c.encodeReadResults(lines, page.Items) {
		c.responseVector = nil // The error response has no data, and so no version vector.
		return problemTooLarge.withDetail("Read fewer records at once: the response would have more than %d bytes.", maxBulkReadBytes)
	}
	c.send(http.StatusOK, contentNDJSON)
	return nil
}

// parseBulkReadBody parses the non-blank lines of the body of POST /read.
func (c *httpCall) parseBulkReadBody() (lines []bulkReadLine, err error) {
	lines = make([]bulkReadLine, 0, min(maxRecordsPerResponse, 1+bytes.Count(c.body, []byte{'\n'})))
	c.compactBody = slices.Grow(c.compactBody[:0], 2*maxNameBytes)
	pace := pacer{turns: c.api.bulkTurns}
	defer pace.end()
	for text := range bytes.Lines(c.body) {
		if text = bytes.TrimSpace(text); len(text) == 0 {
			continue
		}
		if len(lines) == maxRecordsPerResponse {
			return nil, problemTooLarge.withDetail("Read at most %d records at once.", maxRecordsPerResponse)
		}
		pace.step()
		ref, tagQuery, err := parseReadLine(c.compactBody, text)
		lines = append(lines, bulkReadLine{ref, tagQuery, cmp.Or(err, c.api.checkRecordResidency(ref))})
	}
	if len(lines) == 0 {
		return nil, problemMalformed.withDetail(`Send one JSON object a line, such as {"class":"prefs","key":"cart:42"}.`)
	}
	return lines, nil
}

// ParseBulkReadLine returns the record that a line of POST /read names. ok is false if the line is invalid.
func ParseBulkReadLine(text []byte) (ref region.Ref, ok bool) {
	ref, _, err := parseReadLine(nil, text)
	return ref, err == nil
}

// parseReadLine parses a line of POST /read. It may use the capacity of the empty slice scratch.
func parseReadLine(scratch, text []byte) (ref region.Ref, tagQuery *region.TagQuery, err error) {
	doc, err := compactJSONLine(scratch, text)
	if err != nil {
		return ref, nil, err
	}
	in, err := parseObject(doc, "class", "key", "limit", "after", "order", "has")
	if err != nil {
		return ref, nil, err
	}
	class, _ := unquoteName(in[0])
	if region.ClassNamed(class) == 0 {
		return ref, nil, problemUnprocessable.withDetail(`Send "class" as one of %v.`, region.Classes())
	}
	key, _ := unquoteName(in[1])
	if err := checkKey(key); err != nil {
		return ref, nil, err
	}
	if ref = (region.Ref{Class: region.ClassNamed(class), Key: key}); slices.ContainsFunc(in[2:], isPresentAndNotNull) {
		tagQuery, err = parseLineTagQuery(ref.Class, doc)
	}
	return ref, tagQuery, err
}

// resolveRecordRefs returns the records that the valid request lines ask for. It replaces each handle (unique name) by the
// spelling under which the handle is stored.
func (c *httpCall) resolveRecordRefs(lines []bulkReadLine) (refs []region.Ref, tagQueries map[int]region.TagQuery, err error) {
	refs, tagQueries = make([]region.Ref, 0, len(lines)), map[int]region.TagQuery{}
	for _, l := range lines {
		if l.err != nil {
			continue
		}
		if l.Class == region.Handle {
			if l.Key, err = c.api.Handles.StoredSpelling(c.ctx, l.Key); err != nil {
				return nil, nil, err
			}
		}
		if l.tagQuery != nil {
			tagQueries[len(refs)] = *l.tagQuery
		}
		refs = append(refs, l.Ref)
	}
	return refs, tagQueries, nil
}

// encodeReadResults encodes the response body of POST /read, and reports whether it is within maxBulkReadBytes. items has
// one element per valid request line.
func (c *httpCall) encodeReadResults(lines []bulkReadLine, items []region.Item) bool {
	c.responseBody = c.responseBody[:0]
	now := c.api.Positions.WorldClock()
	for i := range items {
		if items[i].Expires.Passed(now) {
			items[i] = region.Item{Ref: items[i].Ref}
		}
	}
	pace := pacer{turns: c.api.bulkTurns}
	defer pace.end()
	notFound := map[region.Class]error{}
	for i, l := range lines {
		pace.step()
		c.responseBody = growForLines(c.responseBody, i, len(lines))
		var item *region.Item
		if l.err == nil {
			if item, items = &items[0], items[1:]; !item.Exists {
				if notFound[l.Class] == nil || l.Class == region.Handle { // Only the problem of a handle depends on the key.
					notFound[l.Class] = c.notFoundProblem(item.Ref)
				}
				l.err = notFound[l.Class]
			}
		}
		if c.responseBody = c.appendReadResultLine(c.responseBody, l, item); len(c.responseBody) > maxBulkReadBytes {
			return false
		}
	}
	return true
}

func (c *httpCall) appendReadResultLine(b []byte, l bulkReadLine, item *region.Item) []byte {
	if b = append(b, '{'); l.err != nil {
		b = c.appendProblem(b, c.asProblem(l.err))
	} else {
		b = append(b, `"status":200`...)
	}
	if l.Key != "" {
		b = appendJSONString(append(b, `,"class":`...), l.Class.String())
		b = appendJSONString(append(b, `,"key":`...), l.Key)
	}
	if l.err == nil {
		if b = c.appendRecordJSON(b, item); l.tagQuery != nil {
			b = appendSizeAndNext(b, item)
		}
	}
	return append(c.appendVersionVectorForClass(b, l.Class), '}', '\n')
}
