package api

import (
	"bytes"
	"slices"
	"strings"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/httpserver"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/contract"
	"github.com/pangea-db/pangea/region/service"
)

// requestOptions holds the options from a request's headers that are not service.Options.
type requestOptions struct {
	contract.RecordOptions
	idempotency           region.Idempotency
	preferMinimalResponse bool // Prefer: return=minimal, which omits the response body of a write
}

func (c *httpCall) parseOptions(isWrite bool) (err error) {
	c.request.Options = service.Options{Role: c.caller.Role, MinVectorTimeout: time.Second, AckTimeout: 2 * time.Second}
	head := &c.req.Request.Header
	if only := head.Peek("X-Only-Region"); isWrite && len(only) > 0 && !strings.EqualFold(string(only), c.api.cfg.Region) {
		return problemWrongRegion.withDetail("Nothing was done, as X-Only-Region is %.64q and this is %s. Send the request there, or without that header.", only, c.api.cfg.Region)
	}
	if values := head.PeekAll("X-Min-Version-Vector"); len(values) > 0 {
		if c.request.MinVector, err = crdt.ParseVector(joinWithCommas(values)); err != nil {
			return badVectorProblem(err)
		}
	}
	for i, value := range head.PeekAll("X-Ack") {
		asked, err := parseAck(string(value))
		if err != nil && i == 0 { // Ignore errors in repeated X-Ack headers, as earlier releases did.
			return err
		}
		c.request.Ack = max(c.request.Ack, asked)
	}
	preferences := head.PeekAll("Prefer")
	if wait, ok := httpserver.PreferredWait(preferences); ok {
		c.request.MinVectorTimeout, c.request.AckTimeout, c.request.WaitsForUnreachable = wait, wait, true
	}
	if wait, ok := httpserver.PreferredVectorWait(preferences); ok {
		c.request.MinVectorTimeout = min(c.request.MinVectorTimeout, wait)
	}
	c.options.preferMinimalResponse = httpserver.PrefersMinimal(preferences)
	if !isWrite {
		return nil
	}
	if values := head.PeekAll("Idempotency-Key"); len(values) > 0 {
		if c.options.idempotency.Key = string(values[0]); !contract.IsValidName(c.options.idempotency.Key) {
			return problemMalformed.withDetail("Send an Idempotency-Key of 1 to %d bytes of UTF-8 without control characters.", contract.MaxNameBytes)
		}
	}
	return c.parseRecordHeaders()
}

// parseRecordHeaders parses X-Expires, If-Match and If-None-Match of a write. It rejects other conditional headers.
func (c *httpCall) parseRecordHeaders() (err error) {
	head := &c.req.Request.Header
	for name, value := range head.All() {
		switch {
		case string(name) == "X-Expires":
			c.options.Expiry, err = contract.ParseExpiry("X-Expires", joinWithCommas(head.PeekAll("X-Expires")))
		case string(name) == "If-Match" && c.options.Condition.MustExist: // All values of a repeated header are parsed at once.
		case string(name) == "If-Match":
			err = c.options.Condition.Parse(joinWithCommas(head.PeekAll("If-Match")), false)
		case string(name) == "If-None-Match" && len(value) > 0:
			err = c.options.Condition.Parse(string(value), true)
		case contract.IsConditionalHeader(name, value):
			err = problemMalformed.withDetail("Leave out %.32s: the conditions of a write are If-Match and If-None-Match.", name)
		}
		if err != nil {
			return err
		}
	}
	return c.options.CheckClass(c.route.Class)
}

// joinWithCommas joins the values of a repeated header or parameter with commas.
func joinWithCommas(values [][]byte) string { return string(bytes.Join(values, []byte{','})) }

func badVectorProblem(err error) *problem {
	return problemMalformed.withDetail("Send X-Min-Version-Vector with the X-Version-Vector of an earlier response: %v.", err)
}

// parseAck returns the strongest acknowledgement level in the comma-separated value of an X-Ack header.
func parseAck(list string) (strongest service.Ack, err error) {
	for value := range strings.SplitSeq(strings.ToLower(list), ",") {
		at := slices.Index([]string{service.AckLocal: "local", service.AckPeer: "peer", service.AckAll: "all"}, strings.Trim(value, ` "`))
		if at < 0 {
			return 0, problemMalformed.withDetail("Send X-Ack as local, peer or all, not %.32q.", value)
		}
		strongest = max(strongest, service.Ack(at))
	}
	return strongest, nil
}
