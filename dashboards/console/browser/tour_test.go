//go:build browser

package browser

import (
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
)

// TestTour_KeepsItsPromises takes the tour in each size and colour scheme, from the root of a router. The
// first one begins in an empty world, and the wide ones take the README's pictures.
func TestTour_KeepsItsPromises(t *testing.T) {
	s := world(t)
	for _, width := range []int64{1440, 390} {
		for _, scheme := range []string{"light", "dark"} {
			passed := t.Run(fmt.Sprint(width, " ", scheme), func(t *testing.T) {
				p := open(t, "http://"+s.Topology().Regions[0].Router+"/")
				if width == 390 {
					p.look(width, 844, scheme, chromedp.EmulateMobile)
				} else {
					p.look(width, 716, scheme)
				}
				p.tour(width, scheme)
			})
			if !passed {
				return // The cases share the world, and a failed tour leaves its faults in it.
			}
		}
	}
}

func (p *page) tour(width int64, scheme string) {
	p.says("#tour-next", "Start load")
	for i, saw := range []string{
		"writes a second", "by way of ap", "10 of 10 writes were committed", "is on record", "every region had it",
		"refused a second claimant", "1 of 3 buyers got it",
	} {
		step := fmt.Sprintf("#tour ol > li:nth-child(%d)", i+1)
		p.click("#tour-next")
		p.until(step+" ends", fmt.Sprintf(`['kept', 'broken'].includes(document.querySelector('%s').dataset.state) || !!document.querySelector('#tour .said').innerText`, step), 3*time.Minute)
		p.t.Log(evaluate[string](p, fmt.Sprintf(`document.querySelector('%s [role=status]').innerText`, step)))
		p.says(step, "✓ kept")
		p.says(step, saw)
		p.beside(i + 1)
		p.until("the page fits", fmt.Sprintf(`document.documentElement.scrollWidth <= %d`, width), time.Second)
		if i+1 == 3 {
			p.portrait(width, scheme)
			p.accessible()
		} else {
			p.accessibleIn("#tour, #world")
		}
	}
	p.click("#tour-end")
	p.says("#tour-next", "Start load")
	p.says("#load", "Start load")
	p.accessible()
	p.quiet()
}

// portrait takes a picture of the top of the page.
func (p *page) portrait(width int64, scheme string) {
	evaluate[bool](p, `scrollTo(0, 0); true`)
	if width == 1440 {
		// If the last entry that crossed a link depends on one that did not, the link shows that wait instead of its silence.
		p.until("the regions have noticed all four cut links",
			`[...document.querySelectorAll("#world tr")].filter(r => /no contact|waits for writes of/.test(r.textContent)).length === 4`, 10*time.Second)
		p.view(images + "console-" + scheme + ".png")
	} else {
		p.picture(filepath.Join(p.t.ArtifactDir(), "phone.png"))
	}
}

// beside checks what the rest of the page shows after a step.
func (p *page) beside(step int) {
	switch step {
	case 1:
		p.says("#load", "Stop load")
		p.says("#verdict", "all regions hold the same data")
	case 2:
		p.says("#links", "cut, relayed by ap")
		p.until("the lag is that of the writes", lag("us", "eu")+` < 2`, stepTimeout)
	case 3:
		p.until("us and ap miss eu", `document.querySelector('#links').innerText.split('no contact for').length > 2`, stepTimeout)
		p.says("#record", "regions differ")
	case 6:
		p.says("#links", "is down")
	}
}
