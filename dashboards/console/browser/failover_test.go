//go:build browser

package browser

import (
	"path/filepath"
	"testing"

	"github.com/chromedp/chromedp"
)

// The console shows that the clients of a killed region fail over, and return after its restart. CI runs the tests of
// this file as the suite console, so they must be short.
func TestConsole_KillsAndStartsARegion(t *testing.T) {
	s := world(t)
	p := open(t, "http://"+s.Topology().Regions[0].Router+"/console")
	p.look(390, 844, "dark", chromedp.EmulateMobile)
	p.until("three regions serve", `document.querySelectorAll('.card[data-state=ready]').length === 3`, stepTimeout)
	p.until("the page fits a phone", `document.documentElement.scrollWidth <= 390`, stepTimeout)
	p.accessible()

	p.click(`[data-fault="kill eu"]`)
	p.until("eu is unreachable", `document.querySelector('[aria-label="Region eu"]').dataset.state === 'silent'`, stepTimeout)
	p.until("its clients are moved", `document.querySelector('#events ol').innerText.includes('clients near eu go to us')`, stepTimeout)
	p.says("#links", "eu is down")
	p.picture(filepath.Join(t.ArtifactDir(), "phone.png"))

	p.click(`[data-fault="start eu"]`)
	p.until("eu serves", `document.querySelector('[aria-label="Region eu"]').dataset.state === 'ready'`, stepTimeout)
	p.until("its clients are back", `document.querySelector('#events ol').innerText.includes('clients near eu go to eu')`, stepTimeout)
	p.look(1440, 900, "dark")
	p.accessible()
	p.picture(filepath.Join(t.ArtifactDir(), "dark.png"))
	p.quiet()
}
