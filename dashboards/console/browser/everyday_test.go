//go:build browser

package browser

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/pangea-db/pangea/tests/kit/stacktest"
)

// The URL has a password and a last slash, as a bookmark may.
func TestConsole_WorksInEightTabs(t *testing.T) {
	url := "http://name:password@" + start(t, stacktest.RootDirWithPrograms(t, "us")).Topology().Regions[0].Router + "/console/"
	first := open(t, url)
	for range 7 {
		ctx, cancel := chromedp.NewContext(first.ctx)
		defer cancel()
		tab := &page{t: t, ctx: ctx, said: chromedp.Console(ctx)}
		tab.do(chromedp.Navigate(url))
		tab.says(".card", "serves")
		tab.quiet()
	}
	shown := evaluate[string](first, `document.querySelector('#clock').textContent`)
	first.until("the first tab is still updated", fmt.Sprintf(`document.querySelector('#clock').textContent !== %q`, shown), stepTimeout)
}

func TestConsole_ShowsTheProblemsOfARegion(t *testing.T) {
	s := world(t)
	if err := errors.Join(s.SkewClock("eu", time.Hour), s.Kill("region-eu"), s.Start(t.Context(), "region-eu")); err != nil {
		t.Fatal(err)
	}
	p := open(t, "http://"+s.Topology().Regions[0].Router+"/console")
	p.look(1440, 900, "dark")
	p.says(`[aria-label="Region eu"] .problems`, "clock")
	p.says("#verdict", "action needed in eu")
	p.accessibleIn("#regions")
	p.picture(t.ArtifactDir() + "/problems.png")
	p.quiet()
}

func TestRecords_KeepTheirExpiry(t *testing.T) {
	p := open(t, "http://"+start(t, stacktest.RootDirWithPrograms(t, "us")).Topology().Regions[0].Router+"/console")
	p.look(1440, 900, "light")
	for _, c := range []struct{ class, op, members, input string }{
		{"profile", "put", `value: 1`, "42"},
		{"prefs", "patch", `value: {a: 1}`, `{"a":42}`},
		{"counter", "incr", `by: 1`, "41"},
		{"tags", "add", `tag: 'a'`, "42"},
		{"text", "splice", `insert: 'a'`, "42"},
	} {
		expireIn := func(year string) {
			line := fmt.Sprintf(`{op: '%s.%s', key: 'session', expires: '%s-01-02T03:04:05Z', %s}`, c.class, c.op, year, c.members)
			evaluate[string](p, `fetch('/batch', {method: 'POST', body: JSON.stringify(`+line+`)}).then(r => r.text())`)
		}
		expireIn("2100")
		p.openRecord(c.class, "session")
		p.says(".copy", "expires")
		p.says("#records .keys", "expires")
		p.edit("us", c.op, c.input)
		p.allHave("42")
		p.says(".copy", "expires 2100-01-02 03:04:05 UTC")
		p.accessibleIn("#records")
		p.view(t.ArtifactDir() + "/" + c.class + ".png")

		expireIn("2000")
		p.until("the record has expired", `!document.querySelector('.copy small').innerText`, stepTimeout)
		p.click(`#record [data-op="` + c.op + `"]`)
		p.says("#record .said", "Not saved")

		p.openRecord(c.class, "session")
		p.edit("us", c.op, c.input)
	}
	p.quiet()
}

func TestRecords_KeepOthersEditsAndShowLargeSets(t *testing.T) {
	p := open(t, "http://"+start(t, stacktest.RootDirWithPrograms(t, "us")).Topology().Regions[0].Router+"/console")
	p.look(1440, 900, "light")
	otherTab := func(lines string) {
		evaluate[string](p, `fetch('/batch', {method: 'POST', body: `+lines+`.map(l => JSON.stringify(l)).join('\n')}).then(r => r.text())`)
	}
	for class, op := range map[string]string{"profile": "put", "prefs": "patch"} {
		p.openRecord(class, "ada")
		p.allHave("nothing")
		write := fmt.Sprintf(`[{op: '%s.%s', key: 'ada', value: {by: 'other'}}]`, class, op)
		for _, c := range []struct{ lines, stays, said string }{
			{write, "other", "changed"}, // it creates the record
			{write, "other", "changed"},
			{`[{op: '` + class + `.delete', key: 'ada'}]`, "nothing", "deleted"},
		} {
			p.fill("#record textarea", `{"by":"mine"}`)
			otherTab(c.lines)
			p.allHave(c.stays)
			p.click(`#record [data-op="` + op + `"]`)
			p.says("#record .said", "Not saved: somebody has "+c.said)
			p.allHave(c.stays)
			p.view(t.ArtifactDir() + "/refused.png")
			p.click(`#record [data-op="` + op + `"]`) // with the text that was typed before the refusal
			p.allHave("mine")
			p.edit("us", op, `{"by":"again"}`)
			p.allHave("again")
		}
	}

	otherTab(`Array.from({length: 2000}, (_, i) => ({op: 'tags.add', key: 'fans', tag: 'fan' + (1000 + i)}))`)
	p.openRecord("tags", "fans")
	p.edit("us", "add", "zoe")
	p.allHave("2,001 tags: fan1000, ")
	p.allHave("fan1099, …")
	p.says("#records .keys", "2,001 tags")
	const largest = `Math.max(...performance.getEntriesByType('resource').filter(r => r.name.includes('/console/record')).map(r => r.decodedBodySize))`
	if size := evaluate[int](p, largest); size > 2000 {
		t.Errorf("the page has received a response of %d bytes", size)
	}
	p.accessibleIn("#records")
	p.quiet()
}
