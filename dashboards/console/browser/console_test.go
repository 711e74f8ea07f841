//go:build browser

package browser

import (
	"flag"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"testing"
	"time"

	cdpbrowser "github.com/chromedp/cdproto/browser"
	"github.com/chromedp/chromedp"

	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
	"github.com/pangea-db/pangea/tests/kit/stacktest"
)

const images = "../../../docs/images/"

// lag is the expression for the lag of one way of the data, as the table of links shows
// it, in seconds.
func lag(from, to string) string {
	return fmt.Sprintf(`(s => parseFloat(s) / (s.endsWith('ms') ? 1000 : 1))([...document.querySelectorAll('#links tr')].find(r => r.cells[0].innerText === '%s → %s').querySelector('[data-label=Behind]').innerText)`, from, to)
}

// TestConsole_ShowsACutAndItsHeal: somebody opens the console of a world without relay under load, cuts
// us from eu with a click, sees the lag climb and writes missing, heals it with another, and sees both end.
func TestConsole_ShowsACutAndItsHeal(t *testing.T) {
	root := apart(t)
	stacktest.EditTopology(t, root, func(top *topology.Topology) { top.Relay.Enabled = false })
	s := start(t, root)
	defer load(t, s)()
	p := open(t, "http://"+s.Topology().Regions[0].Router+"/console")
	p.look(1440, 900, "light")
	p.until("three regions serve", `document.querySelectorAll('.card[data-state=ready]').length === 3`, 20*time.Second)
	p.until("writes are counted in every region", `[...document.querySelectorAll('.card tbody td:nth-child(2)')].every(e => parseFloat(e.innerText) > 5)`, 20*time.Second)
	p.says(`[aria-label="Region eu"]`, "verified · ready")
	p.until("the charts are drawn", `document.querySelectorAll('#charts canvas').length === 6`, 5*time.Second)
	p.until("each link with writes in transit shows their age", `(rows => rows.length > 3 && rows.every(r => /^[1-9]\d* ms$/.test(r.cells[3].innerText)))(
		[...document.querySelectorAll('#links tbody tr')].filter(r => r.cells[4].innerText !== '0'))`, stepTimeout)

	p.click(`[data-fault="partition us eu"]`)
	p.until("both ways are cut", `document.querySelectorAll('.way[data-state=cut]').length === 2`, 10*time.Second)
	p.until("the lag climbs to 10 s on both ways", lag("us", "eu")+` > 10 && `+lag("eu", "us")+` > 10`, 30*time.Second)
	p.until("the cut is reported", `[['us and eu cannot reach each other'], ["us's data does not reach eu", "eu's data does not reach us"]].some(all => all.every(what => document.querySelector('#events ol').innerText.includes(what)))`, time.Second)
	p.says("#links", "cut, not relayed")
	p.says(`[aria-label="Region eu"]`, "writes of us")
	p.says("#agreement", "Some lack writes")
	p.accessible()

	p.click(`[data-fault="heal us eu"]`)
	p.until("no way is cut", `document.querySelectorAll('.way[data-state=cut]').length === 0`, 10*time.Second)
	p.until("the lag falls below 1 s on both ways", lag("us", "eu")+` < 1 && `+lag("eu", "us")+` < 1`, 30*time.Second)
	p.says("#conflicts", "lost to")
	p.says("#verdict", "all regions hold the same data") // the load still runs
	p.quiet()
}

// The script soak, which `task picture:soak` runs, sets these flags.
var (
	watch = flag.String("watch", "", "URL of a console to watch; a stack under a short load if empty")
	stay  = flag.Duration("stay", 10*time.Second, "how long to watch it")
)

// TestConsole_ShowsALongRun: a page that remains open shows all that it has seen of the last
// hour, and not only of the last minutes. The picture of a run of somebody else's goes to
// docs/images.
func TestConsole_ShowsALongRun(t *testing.T) {
	url, file := *watch, images+"console-soak.png"
	if url == "" {
		s := world(t)
		defer load(t, s)()
		url, file = "http://"+s.Topology().Regions[0].Router+"/console", filepath.Join(t.ArtifactDir(), "long.png")
	}
	p := open(t, url)
	p.setWindowState(cdpbrowser.WindowStateMinimized) // Layout and painting would take processor time from the regions.
	p.until("the page has seen enough", fmt.Sprintf(`performance.now() > %d`, stay.Milliseconds()), *stay+time.Minute)
	p.setWindowState(cdpbrowser.WindowStateNormal)
	p.look(1440, 900, "light")
	p.do(chromedp.SendKeys(chromedp.CSS("#span"), "1")) // 1 h
	p.until("an hour is chosen", `document.querySelector('#span').value === '3600'`, 10*time.Second)
	p.until("the charts show all of it", fmt.Sprintf(`document.querySelector('#charts .grid').dataset.seconds > %f`, 0.9*stay.Seconds()), 10*time.Second)
	p.picture(file)
	if shown := evaluate[[]float64](p, hoursOfCharts); !slices.Equal(shown, []float64{300, 3600}) {
		t.Errorf("charts of two hours show %v s, want 300, and 3600 when asked for", shown)
	}
	p.quiet()
}

// hoursOfCharts draws two hours in charts of their own, and reports how much of it they show.
const hoursOfCharts = `(async () => {
	const { Charts } = await import('/console/dist/charts.js')
	const root = document.body.appendChild(document.createElement('div'))
	const span = document.querySelector('#span').cloneNode(true)
	const charts = new Charts({ regions: [] }, root, span)
	for (let s = 0; s <= 7200; s++) charts.show({ at: new Date(1000 * s).toISOString(), regions: [], links: [], events: [] })
	const shown = []
	for (span.value of ['300', '3600']) {
		span.dispatchEvent(new Event('change'))
		shown.push(Number(root.dataset.seconds))
	}
	root.remove()
	return shown
})()`

// TestConsole_ReportsUnreachableRegions: first all regions, then the router itself.
func TestConsole_ReportsUnreachableRegions(t *testing.T) {
	root := stacktest.RootDirWithPrograms(t, "us", "eu")
	top, err := topology.Load(filepath.Join(root, "topology.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	router := exec.CommandContext(t.Context(), filepath.Join(root, ".pangea", "bin", "router"), "-region", "us", "-topology", filepath.Join(root, "topology.yaml"))
	if err := router.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = router.Wait() }) // it is killed with the test's context
	awaitResponse(t, top.Regions[0].Router)
	p := open(t, "http://"+top.Regions[0].Router+"/console")
	p.until("two regions are shown as unreachable", `document.querySelectorAll('.card[data-state=silent]').length === 2`, 10*time.Second)
	p.until("the links are listed", `document.querySelectorAll('#links tbody tr').length === 2`, time.Second)
	p.until("there are no buttons for faults", `![...document.querySelectorAll('[data-fault], [data-verb], #load, #tour')].some(b => b.checkVisibility())`, time.Second)
	p.accessible()
	p.picture(filepath.Join(t.ArtifactDir(), "silent.png"))

	signal(t, router.Process, syscall.SIGSTOP) // its connections stay
	p.until("the hung router is reported", `document.querySelector('#verdict').innerText.startsWith('no update for')`, 20*time.Second)
	signal(t, router.Process, syscall.SIGCONT)
	p.until("it is over", `document.querySelector('#verdict').innerText.includes('us and eu unreachable')`, 10*time.Second)
	p.quiet()
}

func signal(t *testing.T, p *os.Process, s os.Signal) {
	t.Helper()
	if err := p.Signal(s); err != nil {
		t.Fatal(err)
	}
}

func awaitResponse(t *testing.T, address string) {
	t.Helper()
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		conn, err := net.Dial("tcp", address)
		if err != nil {
			return err.Error()
		}
		conn.Close()
		return ""
	})
}
