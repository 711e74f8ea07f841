package state_test

import (
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/internal/format"
	"github.com/pangea-db/pangea/region"
)

// Each story is played on a set, on prefs and on a text, by three regions that exchange nothing until "heal". A step is a time in
// seconds, a region, and what it does: "+a" writes a, "+a@5" also sets the expiry, "@5" sets it by an empty write, "expire@5" by SetExpiry,
// "delete" deletes the record, "merge" applies the peers' entries, and "collect" runs garbage collection in all regions.
func TestExpiry_Properties(t *testing.T) {
	for name, c := range map[string]struct {
		story, want string
		only        region.Class
	}{
		"1: an old expiry that was written again":      {story: "0 us +a@5, heal, 4 ap +b@5, 6 us +c, heal", want: "c"},
		"1: an old expiry that arrives too late":       {story: "0 us +a@5, heal, 5.01 us +c, 5.02 ap +b@5, heal", want: "c"},
		"1: an old expiry that was overtaken":          {story: "0 us +a@5, 5.01 us +c@6, 5.02 us +b@5, heal", want: "c@6"},
		"1: a delayed write after garbage collection":  {story: "0 us +a@5, 5.01 us +c@9, heal, 5.5 us collect, 6 us +b@5, heal", want: "c@9"},
		"1: two old expiries that come too late":       {story: "0 us +a@5, heal, 5.01 eu +c@6, 5.02 us +b@5, 5.03 us +d@5, heal", want: "c@6"},
		"1: an old expiry that was extended":           {story: "0 us +a@5, heal, 4 ap @7, 6 us +c, heal", want: "c"},
		"1: an extended expiry that has passed too":    {story: "0 us +a@5, heal, 4 ap @7, 6 us +c, 8 ap +d, heal", want: "cd"},
		"1: an old expiry that was shortened":          {story: "0 us +a@5, heal, 1 ap @2, 3 ap +c, 6 us +d, heal", want: "cd"},
		"1: the expiries of concurrent creations":      {story: "0 us +a@2, 1 ap +b@4, 3 us +c, 5 ap +d, heal", want: "cd"},
		"1: a second generation with two expiries":     {story: "0 us +a@1, 2 us +b@5, heal, 4 ap @7, 6 us +c, 8 ap +d, heal", want: "cd"},
		"2: a write from before the expiry":            {story: "0 us +a@5, heal, 4 eu +b, 6 us +c@99, heal", want: "c@99"},
		"2: a generation that is one behind":           {story: "0 us +a@1, heal, 2 eu +b@3, 2.5 us +c@3, 4 us +d@99, heal", want: "d@99"},
		"2: a deleted record's own expiry":             {story: "0 us +a@5, heal, 1 us delete, heal, 4.95 eu +b@5, 5.05 ap +c@99, heal", want: "c@99", only: region.Tags},
		"2: an earlier one than that":                  {story: "0 us +a@5, heal, 1 us delete, heal, 4.8 eu +b@4.9, 5.05 ap +c@99, heal", want: "c@99", only: region.Tags},
		"2: concurrent creations":                      {story: "0 us +a@1, heal, 2 eu +b@99, 3 us +c@50, heal", want: "bc@50"},
		"2: a region that did not know the expiry":     {story: "0 us +a, heal, 1 us @2, 3 us +c, 4 eu +b, heal", want: "c"},
		"2: an extension from a region that was cut":   {story: "0 us +a@5, heal, 4 eu @99, 20 us read, heal", want: "a@99"},
		"1: sliding against a new record":              {story: "0 us +a@5, heal, 4 ap expire@7, 6 us +c, heal, 9 us read", want: "c"},
		"2: sliding in two regions":                    {story: "0 us +a@5, heal, 3 us expire@8, 4 eu expire@9, 7 us expire@12, 8 eu expire@13, heal", want: "a@13"},
		"2: sliding too late":                          {story: "0 us +a@5, heal, 6 eu expire@99, heal", want: ""},
		"4: sliding against a deletion":                {story: "0 us +a@5, heal, 1 us delete, 2 eu expire@7, heal, 3 ap +b, heal, 9 us read", want: "b"},
		"3: a survivor of a deletion":                  {story: "0 ap +a@99, 1 us +b@99, 2 us delete, heal", want: "a@99", only: region.Tags},
		"3: a survivor without its own expiry":         {story: "0 us +a@99, heal, 1 ap +b, 2 us delete, heal", want: "b@99", only: region.Tags},
		"3: an explicit expiry against a new record":   {story: "0 us +a@50, heal, 1 us delete, heal, 2 ap +b@99, 3 us +c, heal", want: "bc@99"},
		"4: the record after a deletion":               {story: "0 us +a@5, 1 us delete, heal, 2 eu +b, heal, 9 us read", want: "b"},
		"4: new records around a deleted one's expiry": {story: "0 us +a@5, heal, 1 us delete, heal, 4.95 eu +b@99, 5.05 ap +c@99, heal", want: "bc@99"},
		"4: an expiry without a record":                {story: "0 us @5, heal, 1 eu +b, heal, 9 us read", want: "b"},
	} {
		for seed, class := range map[uint64]region.Class{1: region.Prefs, 3: region.Tags, 4: region.Text} {
			if c.only != 0 && c.only != class {
				continue
			}
			h := newModelRun(t, seed, format.Newest)
			start := h.now
			for step := range strings.SplitSeq(c.story, ", ") {
				h.step(start, strings.Fields(step))
			}
			for _, k := range h.regions {
				if h.compare(k); h.difference != "" || h.summary(k, start) != c.want {
					t.Errorf("property %s, %s: %s shows %q, want %q. %s", name, class, k.origin, h.summary(k, start), c.want, h.difference)
				}
			}
		}
	}
}

func (h *modelRun) step(start time.Time, words []string) {
	after := func(seconds string) time.Time {
		d, _ := time.ParseDuration(seconds + "s")
		return start.Add(d)
	}
	if words[0] == "heal" {
		for _, k := range h.regions {
			h.catchUp(k)
		}
		return
	}
	h.now = after(words[0])
	name, expiry, expires := strings.Cut(strings.TrimPrefix(words[2], "+"), "@")
	w := region.Write{Key: "k", Member: name, Value: name, Text: region.TextArgs{Offset: region.EndOfText}}
	w.Op = map[region.Class]region.Op{region.Prefs: region.PatchPrefs, region.Tags: region.AddTag, region.Text: region.SpliceText}[h.class]
	switch {
	case name == "read":
		return
	case name == "merge":
		h.catchUp(h.regions[strings.Index("ap eu us", words[1])/3])
		return
	case name == "collect":
		for _, k := range slices.Repeat(h.regions, 10) {
			h.collectStable(k)
		}
		return
	case name == "delete":
		w = region.Write{Op: region.DeleteRecord, RecordClass: h.class, Key: "k"}
	case name == "expire":
		w = region.Write{Op: region.SetExpiry, RecordClass: h.class, Key: "k"}
	case name != "":
		w.Fields = []region.Field{{Name: name, Value: "1"}}
	case h.class == region.Tags:
		w.Op, w.Member = region.RemoveTag, "none"
	}
	if expires {
		w.Expires = region.ExpiryAt(after(expiry))
	}
	h.commit(h.regions[strings.Index("ap eu us", words[1])/3], w)
}

// summary is the characters that a region shows, and the expiry.
func (h *modelRun) summary(k *memRegion, start time.Time) (shown string) {
	item := k.rows.Read([]region.Ref{{Class: h.class, Key: "k"}}, nil, 1<<20, nil).Items[0]
	if item.Expires.Passed(h.now) {
		return ""
	}
	for _, char := range "abcd" {
		if strings.ContainsRune(strings.Join(item.MemberNames(), "")+item.Value(), char) {
			shown += string(char)
		}
	}
	if end, expires := item.Expires.Time(); expires {
		shown += "@" + strconv.Itoa(int(end.Sub(start).Seconds()))
	}
	return shown
}
