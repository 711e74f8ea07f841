package api

import (
	"cmp"
	"errors"
	"net/http"

	"github.com/pangea-db/pangea/region"
)

func (c *httpCall) getProfile() error {
	var etag region.ETag
	value, err := readUnlessExpired(c, region.Profile, func() (value string, exists bool, err error) {
		value, etag, exists, err = c.api.Reader.Profile(c.ctx, c.key)
		return value, exists, err
	})
	if err != nil {
		return err
	}
	if value == "" { // Valid JSON is never empty, so the profile is absent.
		return c.notFoundProblem(region.Ref{Class: region.Profile, Key: c.key})
	}
	if c.setETagHeader(etag); c.respondIfNotModified(etag) {
		return nil
	}
	return c.respondValue(value)
}

func (c *httpCall) putProfile() (err error) {
	if c.compactBody, err = compactJSON(c.compactBody, c.body); err != nil {
		return err
	}
	return c.replaceProfile(string(c.compactBody))
}

func (c *httpCall) replaceProfile(value string) error {
	return c.commitAndRespond(region.Write{Op: region.PutProfile, Value: value}, func(region.Result) error {
		return c.respondValue(value)
	})
}

func (c *httpCall) getCounter() error {
	value, err := readUnlessExpired(c, region.Counter, func() (string, bool, error) {
		value, err := c.api.Reader.Counter(c.ctx, c.key)
		return value, value != "", err
	})
	if err != nil {
		return err
	}
	return c.respondCounterValue(cmp.Or(value, "0"))
}

// addToCounter adds the amount in the request body, multiplied by sign, to the counter.
func (c *httpCall) addToCounter(sign int64) (err error) {
	in, err := c.parseAmountBody()
	if err != nil {
		return err
	}
	by, err := parseAmount(in[0])
	if err != nil {
		return err
	}
	return c.commitAndRespond(region.Write{Op: region.IncrCounter, Amount: sign * by}, func(result region.Result) error {
		return c.respondCounterValue(result.Value)
	})
}

func (c *httpCall) getPrefs() error { return c.respondPrefs(true) }

func (c *httpCall) patchPrefs() (err error) {
	if c.compactBody, err = compactJSON(c.compactBody, c.body); err != nil {
		return err
	}
	fields, err := parsePatch(c.compactBody)
	if err != nil {
		return err
	}
	if isMergePatch(c.req.Request.Header.ContentType()) {
		if err := checkShallowPatch(fields); err != nil {
			return err
		}
	}
	return c.changePrefs(fields)
}

func (c *httpCall) changePrefs(fields []region.Field) error {
	return c.commitAndRespond(region.Write{Op: region.PatchPrefs, Fields: fields}, func(region.Result) error {
		return c.wrapReadAfterWriteError(c.respondPrefs(false))
	})
}

// respondPrefs responds with the current fields of a preferences record. After a write, a missing record yields an empty
// object, and the entity tag is that of the fields shown, which may include later writes.
func (c *httpCall) respondPrefs(isRead bool) error {
	item, err := readUnlessExpired(c, region.Prefs, func() (item region.Item, exists bool, err error) {
		item.Members, item.ETag, item.Exists, err = c.api.Reader.Prefs(c.ctx, c.key)
		return item, item.Exists, err
	})
	if err != nil {
		return err
	}
	if !item.Exists && isRead {
		return c.notFoundProblem(region.Ref{Class: region.Prefs, Key: c.key})
	}
	if c.setETagHeader(item.ETag); isRead && c.respondIfNotModified(item.ETag) {
		return nil
	}
	c.beginJSONResponse("value")
	c.responseBody = appendFields(c.responseBody, item.Members)
	return c.finishJSONResponse(http.StatusOK)
}

// wrapReadAfterWriteError converts a failure to read a record back after a committed write into a 504. Any other error status
// would wrongly promise that nothing was written.
func (c *httpCall) wrapReadAfterWriteError(err error) error {
	if err == nil && c.databaseRolledBack() {
		err = errors.New("the region's database was rolled back")
	}
	if err == nil {
		return nil
	}
	return problemUnknownOutcome.withDetail("The write took effect but could not be read back (%v): read the key.", err)
}
