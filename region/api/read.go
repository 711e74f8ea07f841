package api

import (
	"bytes"
	"net/http"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/contract"
	"github.com/pangea-db/pangea/region/service"
)

// serveBulkRead serves POST /read. It returns one record per NDJSON line, all from one database snapshot.
func (c *httpCall) serveBulkRead() error {
	lines, err := c.parseBulkReadBody()
	if err != nil {
		return err
	}
	page, err := c.request.Read(c.ctx, lines)
	if err != nil {
		return err
	}
	c.setResponseVector(page.Vector)
	if !c.encodeReadResults(lines, page.Items) {
		c.responseVector = nil // The error response has no data, and so no version vector.
		return service.ErrReadTooLarge
	}
	c.send(http.StatusOK, contentNDJSON)
	return nil
}

// parseBulkReadBody parses the non-blank lines of the body of POST /read.
func (c *httpCall) parseBulkReadBody() (lines []service.Lookup, err error) {
	lines = make([]service.Lookup, 0, min(contract.MaxRecordsPerResponse, 1+bytes.Count(c.body, []byte{'\n'})))
	pace := pacer{turns: c.api.bulkTurns}
	defer pace.end()
	for text, rest := contract.CutLine(c.body); len(text) > 0; text, rest = contract.CutLine(rest) {
		if len(lines) == contract.MaxRecordsPerResponse {
			return nil, problemTooLarge.withDetail("Read at most %d records at once.", contract.MaxRecordsPerResponse)
		}
		pace.stepToParse(text)
		ref, tagQuery, err := contract.ParseReadLine(&c.compactBody, text)
		lines = append(lines, service.Lookup{Ref: ref, Part: tagQuery, Err: err})
	}
	if len(lines) == 0 {
		return nil, problemMalformed.withDetail(`Send one JSON object a line, such as {"class":"prefs","key":"cart:42"}.`)
	}
	return lines, nil
}

// encodeReadResults encodes the response body of POST /read, and reports whether it is within service.MaxReadBytes. items has
// one element per valid request line.
func (c *httpCall) encodeReadResults(lines []service.Lookup, items []region.Item) bool {
	c.responseBody = c.responseBody[:0]
	pace := pacer{turns: c.api.bulkTurns}
	defer pace.end()
	notFound := map[region.Class]error{}
	for i, l := range lines {
		pace.step()
		c.responseBody = growForLines(c.responseBody, i, len(lines))
		var item *region.Item
		if l.Err == nil {
			if item, items = &items[0], items[1:]; !item.Exists {
				if notFound[l.Class] == nil || l.Class == region.Handle { // Only the problem of a handle depends on the key.
					notFound[l.Class] = c.notFoundProblem(item.Ref)
				}
				l.Err = notFound[l.Class]
			}
		}
		if c.responseBody = c.appendReadResultLine(c.responseBody, l, item); len(c.responseBody) > service.MaxReadBytes {
			return false
		}
	}
	return true
}

func (c *httpCall) appendReadResultLine(b []byte, l service.Lookup, item *region.Item) []byte {
	if b = append(b, '{'); l.Err != nil {
		b = c.appendProblem(b, c.asProblem(l.Err))
	} else {
		b = append(b, `"status":200`...)
	}
	if l.Key != "" {
		b = appendJSONString(append(b, `,"class":`...), l.Class.String())
		b = appendJSONString(append(b, `,"key":`...), l.Key)
	}
	if l.Err == nil {
		if b = c.appendRecordJSON(b, item); l.Part != nil {
			b = appendSizeAndNext(b, item)
		}
	}
	return append(c.appendVersionVector(b, l.Class), '}', '\n')
}
