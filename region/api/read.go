package api

import (
	"bytes"
	"cmp"
	"net/http"

	"github.com/pangea-db/pangea/region"
)

// maxReadBytes limits the response of POST /read.
const maxReadBytes = 8 << 20

// readRequestLine is one line of POST /read: the record to read, or the line's error.
type readRequestLine struct {
	region.Ref
	err error
}

// postRead serves POST /read. It returns one record per NDJSON line, all from one database snapshot.
func (c *call) postRead() error {
	lines, err := c.parseReadLines()
	if err != nil {
		return err
	}
	refs, err := c.storedRefs(lines)
	if err != nil {
		return err
	}
	page, err := c.api.Reader.Read(c.ctx, refs, maxReadBytes)
	if err != nil {
		return err
	}
	c.setVersion(page.Vector)
	if page.More || !c.encodeReadResults(lines, page.Items) {
		c.version = nil // The error response has no data, and so no version vector.
		return problemTooLarge.withDetail("Read fewer records at once: the response would have more than %d bytes.", maxReadBytes)
	}
	c.send(http.StatusOK, contentNDJSON)
	return nil
}

// parseReadLines parses the non-blank lines of the body of POST /read.
func (c *call) parseReadLines() (lines []readRequestLine, err error) {
	for text := range bytes.Lines(c.body) {
		if text = bytes.TrimSpace(text); len(text) == 0 {
			continue
		}
		if len(lines) == maxRecords {
			return nil, problemTooLarge.withDetail("Read at most %d records at once.", maxRecords)
		}
		ref, err := parseRef(text)
		lines = append(lines, readRequestLine{ref, cmp.Or(err, c.api.checkRefPin(ref))})
	}
	if lines == nil {
		return nil, problemMalformed.withDetail(`Send one JSON object a line, such as {"class":"prefs","key":"cart:42"}.`)
	}
	return lines, nil
}

// ReadLineRef returns the record that a line of POST /read names. ok is false if the line is invalid.
func ReadLineRef(text []byte) (ref region.Ref, ok bool) {
	ref, err := parseRef(text)
	return ref, err == nil
}

func parseRef(text []byte) (ref region.Ref, err error) {
	doc, err := compactLine(nil, text)
	if err != nil {
		return ref, err
	}
	in, err := parseObject(doc, "class", "key")
	if err != nil {
		return ref, err
	}
	class, _ := unquoteName(in[0])
	if region.ClassNamed(class) == 0 {
		return ref, problemInvalid.withDetail(`Send "class" as one of %v.`, region.Classes())
	}
	key, _ := unquoteName(in[1])
	if err := checkKey(key); err != nil {
		return ref, err
	}
	return region.Ref{Class: region.ClassNamed(class), Key: key}, nil
}

// storedRefs returns the records that the valid request lines ask for. It replaces each handle (unique name) by the
// spelling under which the handle is stored.
func (c *call) storedRefs(lines []readRequestLine) (refs []region.Ref, err error) {
	for _, l := range lines {
		if l.err != nil {
			continue
		}
		if l.Class == region.Handle {
			if l.Key, err = c.api.Handles.StoredSpelling(c.ctx, l.Key); err != nil {
				return nil, err
			}
		}
		refs = append(refs, l.Ref)
	}
	return refs, nil
}

// encodeReadResults encodes the response body of POST /read, and reports whether it is within maxReadBytes. items has
// one element per valid request line.
func (c *call) encodeReadResults(lines []readRequestLine, items []region.Item) bool {
	c.out = c.out[:0]
	now := c.api.Positions.WorldClock()
	for i := range items {
		if items[i].Expires.Passed(now) {
			items[i] = region.Item{Ref: items[i].Ref}
		}
	}
	for _, l := range lines {
		var item *region.Item
		if l.err == nil {
			if item, items = &items[0], items[1:]; !item.Exists {
				l.err = c.absentProblem(item.Ref)
			}
		}
		if c.out = c.appendLine(c.out, l, item); len(c.out) > maxReadBytes {
			return false
		}
	}
	return true
}

func (c *call) appendLine(b []byte, l readRequestLine, item *region.Item) []byte {
	if b = append(b, '{'); l.err != nil {
		b = c.appendProblem(b, c.asProblem(l.err))
	} else {
		b = append(b, `"status":200`...)
	}
	if l.Key != "" {
		b = appendString(append(b, `,"class":`...), l.Class.String())
		b = appendString(append(b, `,"key":`...), l.Key)
	}
	if l.err == nil {
		b = c.appendItem(b, item)
	}
	return append(c.appendVersionOf(b, l.Class), '}', '\n')
}
