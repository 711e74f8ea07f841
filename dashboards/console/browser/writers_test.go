//go:build browser

package browser

import (
	"path/filepath"
	"testing"
)

func TestConsole_ShowsTheLoadOfEachWriter(t *testing.T) {
	s := world(t)
	defer load(t, s)()
	p := open(t, "http://"+s.Topology().Regions[0].Router+"/console")
	p.look(1440, 900, "light")
	p.until("each writer spends time on requests, and has cache hits", `[...document.querySelectorAll('#writers article')]
		.filter(e => /requests\s+[1-9]\d*%\s+[\d.,]+ ms/.test(e.innerText) && /cache hit rate [1-9]/.test(e.innerText)).length === 3`, stepTimeout)
	p.says(`[aria-label="Writer of eu"]`, "index builds")
	p.picture(filepath.Join(t.ArtifactDir(), "writers.png"))

	p.look(360, 800, "dark")
	if evaluate[bool](p, `[...document.querySelectorAll('#writers article')].some(e => e.scrollWidth > e.clientWidth)`) {
		t.Error("the tables are too wide for a phone")
	}
	p.quiet()
}
