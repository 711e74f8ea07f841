package api

import (
	"bytes"
	"slices"
	"strings"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/httpserver"
	"github.com/pangea-db/pangea/region"
)

// requestOptions holds the options that a request sets through headers.
type requestOptions struct {
	minVector   crdt.Vector // X-Min-Version-Vector; nil if absent
	ack         ackLevel
	idempotency region.Idempotency

	recordOptions

	preferMinimalResponse bool // Prefer: return=minimal, which omits the response body of a write

	minVectorTimeout, ackTimeout time.Duration
}

// ackLevel is the value of X-Ack: which regions must store a write before it is acknowledged.
type ackLevel uint8

const (
	ackDefault ackLevel = iota // no X-Ack header: like ackLocal, but writes of handles (unique names) wait for a peer
	ackLocal
	ackPeer
	ackAll
)

// needsPeers reports whether a write at this level must wait until peers have stored it. Writes of handles (unique
// names) wait regardless of the level.
func (a ackLevel) needsPeers() bool { return a >= ackPeer }

// maxWait returns the total time that the request may wait for replication: first for the region to reach
// X-Min-Version-Vector, and then for peers to store the write.
func (c *requestOptions) maxWait() time.Duration {
	if c.minVector == nil {
		return c.ackTimeout
	}
	return c.ackTimeout + c.minVectorTimeout
}

func (c *httpCall) parseOptions(isWrite bool) (err error) {
	c.options = requestOptions{minVectorTimeout: time.Second, ackTimeout: 2 * time.Second}
	head := &c.req.Request.Header
	if only := head.Peek("X-Only-Region"); isWrite && len(only) > 0 && !strings.EqualFold(string(only), c.api.cfg.Region) {
		return problemWrongRegion.withDetail("Nothing was done, as X-Only-Region is %.64q and this is %s. Send the request there, or without that header.", only, c.api.cfg.Region)
	}
	if values := head.PeekAll("X-Min-Version-Vector"); len(values) > 0 {
		if c.options.minVector, err = crdt.ParseVector(joinWithCommas(values)); err != nil {
			return badVectorProblem(err)
		}
	}
	for i, value := range head.PeekAll("X-Ack") {
		asked, err := parseAck(string(value))
		if err != nil && i == 0 { // Ignore errors in repeated X-Ack headers, as earlier releases did.
			return err
		}
		c.options.ack = max(c.options.ack, asked)
	}
	preferences := head.PeekAll("Prefer")
	if wait, ok := httpserver.PreferredWait(preferences); ok {
		c.options.minVectorTimeout, c.options.ackTimeout = wait, wait
	}
	c.options.preferMinimalResponse = httpserver.PrefersMinimal(preferences)
	if !isWrite {
		return nil
	}
	if values := head.PeekAll("Idempotency-Key"); len(values) > 0 {
		if c.options.idempotency.Key = string(values[0]); !isValidName(c.options.idempotency.Key) {
			return problemMalformed.withDetail("Send an Idempotency-Key of 1 to %d bytes of UTF-8 without control characters.", maxNameBytes)
		}
	}
	return c.parseRecordHeaders()
}

// recordOptions are the expiry and the condition of a write, from its headers or from its line of a batch.
type recordOptions struct {
	expiry    expiry
	condition condition
}

func (o *recordOptions) hasExpiryOrCondition() bool { return o.expiry.isSet() || o.condition.isSet() }

func (o *recordOptions) copyTo(w *region.Write) {
	w.Expires, w.ExpiresAfter = o.expiry.at, o.expiry.after
	w.MustExist, w.MustNotExist, w.IfMatch = o.condition.mustExist, o.condition.mustNotExist, o.condition.etags
}

// applyTo copies the options to w, and returns an error if they do not suit its operation or class.
func (o *recordOptions) applyTo(w *region.Write) error {
	o.copyTo(w)
	switch {
	case w.Op == region.DeleteRecord && o.expiry.isSet():
		return problemMalformed.withDetail(`Leave out X-Expires and "expires": a deletion removes the record at once.`)
	case w.Op == region.SetExpiry && !o.expiry.isSet():
		return problemMalformed.withDetail(`Send X-Expires or "expires": a duration such as 30m, a time, or never.`)
	case w.IfMatch != nil && w.Class() != region.Profile && w.Class() != region.Prefs:
		return problemMalformed.withDetail(`Send If-Match, or "if_match", as *, which means that the record exists: only profiles and prefs have entity tags.`)
	}
	return nil
}

// parseRecordHeaders parses X-Expires, If-Match and If-None-Match of a write. It rejects other conditional headers.
func (c *httpCall) parseRecordHeaders() (err error) {
	head := &c.req.Request.Header
	for name, value := range head.All() {
		switch {
		case string(name) == "X-Expires":
			c.options.expiry, err = parseExpiry("X-Expires", joinWithCommas(head.PeekAll("X-Expires")))
		case string(name) == "If-Match" && c.options.condition.mustExist: // All values of a repeated header are parsed at once.
		case string(name) == "If-Match":
			err = c.options.condition.parse(joinWithCommas(head.PeekAll("If-Match")), false)
		case string(name) == "If-None-Match" && len(value) > 0:
			err = c.options.condition.parse(string(value), true)
		case isConditionalHeader(name, value):
			err = problemMalformed.withDetail("Leave out %.32s: the conditions of a write are If-Match and If-None-Match.", name)
		}
		if err != nil {
			return err
		}
	}
	if c.op.runsInOwnerRegion && c.options.hasExpiryOrCondition() {
		return problemMalformed.withDetail("Leave out X-Expires, If-Match and If-None-Match: only a free handle can be claimed, and it is held until its claimant releases it.")
	}
	return nil
}

// joinWithCommas joins the values of a repeated header or parameter with commas.
func joinWithCommas(values [][]byte) string { return string(bytes.Join(values, []byte{','})) }

func badVectorProblem(err error) *problem {
	return problemMalformed.withDetail("Send X-Min-Version-Vector with the X-Version-Vector of an earlier response: %v.", err)
}

// parseAck returns the strongest acknowledgement level in the comma-separated value of an X-Ack header.
func parseAck(list string) (strongest ackLevel, err error) {
	for value := range strings.SplitSeq(strings.ToLower(list), ",") {
		at := slices.Index([]string{ackLocal: "local", ackPeer: "peer", ackAll: "all"}, strings.Trim(value, ` "`))
		if at < int(ackLocal) {
			return 0, problemMalformed.withDetail("Send X-Ack as local, peer or all, not %.32q.", value)
		}
		strongest = max(strongest, ackLevel(at))
	}
	return strongest, nil
}
