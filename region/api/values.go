package api

import (
	"cmp"
	"errors"
	"net/http"

	"github.com/pangea-db/pangea/region"
)

func (c *httpCall) getProfile() error {
	value, err := readUnlessExpired(c, region.Profile, func() (string, bool, error) { return c.api.Reader.Profile(c.ctx, c.key) })
	if err != nil {
		return err
	}
	if value == "" { // Valid JSON is never empty, so the profile is absent.
		return c.notFoundProblem(region.Ref{Class: region.Profile, Key: c.key})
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

func (c *httpCall) changeTags(op region.Op) error {
	tag, err := c.parseNameFromBody("tag")
	if err != nil {
		return err
	}
	return c.commitAndRespond(region.Write{Op: op, Member: tag}, func(region.Result) error {
		return c.wrapReadAfterWriteError(c.getTags())
	})
}

// getTags responds with the record's current tags.
func (c *httpCall) getTags() error {
	tags, err := readUnlessExpired(c, region.Tags, func() ([]string, bool, error) {
		tags, err := c.api.Reader.Tags(c.ctx, c.key)
		return tags, len(tags) > 0, err
	})
	if err != nil {
		return err
	}
	c.beginJSONResponse("key", "tags")
	c.responseBody = appendTags(c.responseBody, tags)
	return c.finishJSONResponse(http.StatusOK)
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

// respondPrefs responds with the current fields of a preferences record. A missing record yields an empty object,
// unless mustExist is set.
func (c *httpCall) respondPrefs(mustExist bool) error {
	item, err := readUnlessExpired(c, region.Prefs, func() (item region.Item, exists bool, err error) {
		item.Members, item.Exists, err = c.api.Reader.Prefs(c.ctx, c.key)
		return item, item.Exists, err
	})
	if err != nil {
		return err
	}
	if !item.Exists && mustExist {
		return c.notFoundProblem(region.Ref{Class: region.Prefs, Key: c.key})
	}
	c.beginJSONResponse("key", "value")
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
