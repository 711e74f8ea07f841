//go:build browser

package browser

import (
	"context"
	"fmt"
	"iter"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	cdpbrowser "github.com/chromedp/cdproto/browser"
	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"

	"github.com/pangea-db/pangea/tests/kit/tier"
)

// page is a tab of Chromium that shows a console.
type page struct {
	t    *testing.T
	ctx  context.Context
	said iter.Seq2[chromedp.ConsoleMessage, error]
}

// open starts Chromium and loads url.
func open(t *testing.T, url string) *page {
	t.Helper()
	ctx, cancel := chromedp.NewContext(context.WithoutCancel(t.Context()), chromedp.WithAllocatorOptions(
		chromedp.ExecPath(tier.Program(t, "chromium")), chromedp.NoSandbox, chromedp.UserDataDir(t.TempDir()),
		chromedp.Flag("no-proxy-server", true), chromedp.Flag("host-resolver-rules", "MAP *.test 127.0.0.1")))
	t.Cleanup(func() {
		if err := chromedp.Cancel(ctx); err != nil {
			t.Errorf("end Chromium: %v", err)
		}
		cancel()
	})
	p := &page{t: t, ctx: ctx, said: chromedp.Console(ctx)}
	p.do(chromedp.Navigate(url))
	return p
}

// stepTimeout bounds one step.
const stepTimeout = time.Minute

func (p *page) do(steps ...chromedp.Action[chromedp.Void]) {
	p.t.Helper()
	ctx, cancel := context.WithTimeout(p.ctx, stepTimeout)
	defer cancel()
	if err := chromedp.Do(ctx, steps...); err != nil {
		p.t.Fatal(err)
	}
}

// evaluate returns what an expression of the page's is, or what it promises.
func evaluate[T any](p *page, expression string) T {
	p.t.Helper()
	ctx, cancel := context.WithTimeout(p.ctx, stepTimeout)
	defer cancel()
	value, err := chromedp.Run(ctx, chromedp.Evaluate[T](expression, chromedp.EvalAwaitPromise))
	if err != nil {
		p.t.Fatal(err)
	}
	return value
}

func (p *page) click(selector string) {
	p.t.Helper()
	p.do(chromedp.Click(chromedp.CSS(selector)))
}

// until polls an expression of the page's until it is true.
func (p *page) until(what, expression string, limit time.Duration) {
	p.t.Helper()
	_, err := chromedp.Run(p.ctx, chromedp.Poll[bool](expression,
		chromedp.WithPollingInterval(100*time.Millisecond), chromedp.WithPollingTimeout(limit)))
	if err != nil {
		p.picture(filepath.Join(p.t.ArtifactDir(), "never.png"))
		p.t.Fatalf("never: %s (%v); the page shows:\n%s", what, err, evaluate[string](p, "document.body.innerText"))
	}
}

// says waits until an element shows a text.
func (p *page) says(selector, text string) {
	p.t.Helper()
	p.until(selector+" says "+text, fmt.Sprintf(`document.querySelector(%q)?.innerText.includes(%q)`, selector, text), stepTimeout)
}

// look sets how the page is looked at.
func (p *page) look(width, height int64, scheme string, options ...chromedp.EmulateViewportOption) {
	p.t.Helper()
	media := emulation.SetEmulatedMediaParams{Features: []*emulation.MediaFeature{
		{Name: "prefers-color-scheme", Value: scheme}, {Name: "prefers-reduced-motion", Value: "reduce"},
	}}
	p.do(chromedp.EmulateViewport(width, height, options...), chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
		_, err := cdp.Call(ctx, t, emulation.SetEmulatedMedia, media)
		return err
	}))
}

// setWindowState minimizes or restores the window, and waits until the page has noticed.
func (p *page) setWindowState(state cdpbrowser.WindowState) {
	p.t.Helper()
	p.do(chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
		window, err := cdp.Call(ctx, t, cdpbrowser.GetWindowForTarget, cdpbrowser.GetWindowForTargetParams{})
		if err != nil {
			return err
		}
		bounds := cdpbrowser.SetWindowBoundsParams{WindowID: window.WindowID, Bounds: &cdpbrowser.Bounds{WindowState: state}}
		_, err = cdp.Call(ctx, t, cdpbrowser.SetWindowBounds, bounds)
		return err
	}))
	p.until("the window is "+string(state), fmt.Sprintf(`document.hidden === %t`, state == cdpbrowser.WindowStateMinimized), stepTimeout)
}

// picture writes the whole page to a file.
func (p *page) picture(file string) {
	p.t.Helper()
	p.shoot(file, chromedp.FullScreenshot(100))
}

// view writes what is in the window to a file.
func (p *page) view(file string) {
	p.t.Helper()
	p.shoot(file, chromedp.CaptureScreenshot())
}

func (p *page) shoot(file string, shot chromedp.Action[[]byte]) {
	p.t.Helper()
	ctx, cancel := context.WithTimeout(p.ctx, stepTimeout)
	defer cancel()
	full, err := chromedp.Run(ctx, shot)
	if err != nil {
		p.t.Fatal(err)
	}
	png, err := small(full)
	if err != nil {
		p.t.Fatal(err)
	}
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		p.t.Fatal(err)
	}
	if err := os.WriteFile(file, png, 0o644); err != nil {
		p.t.Fatal(err)
	}
}

// accessible fails the test for each violation that axe finds.
func (p *page) accessible() {
	p.t.Helper()
	p.accessibleIn("html")
}

// accessibleIn is accessible for a part of the page, which takes less time.
func (p *page) accessibleIn(selector string) {
	p.t.Helper()
	axe, err := os.ReadFile("../charts/node_modules/axe-core/axe.min.js")
	if err != nil {
		p.t.Fatalf("axe is not installed, `go tool task test:browser` does so: %v", err)
	}
	if !evaluate[bool](p, `"axe" in window`) {
		evaluate[bool](p, string(axe)+"; true")
	}
	found := evaluate[[]string](p, `axe.run('`+selector+`', {resultTypes: ['violations']}).then(r => r.violations
		.flatMap(v => v.nodes.map(n => v.id + ': ' + n.html.slice(0, 160) + ' ' + n.failureSummary)))`)
	if len(found) > 0 {
		p.t.Errorf("axe finds:\n%s", strings.Join(found, "\n"))
	}
}

// theEnd is what quiet has the page say last, so that all before it has been read.
const theEnd = "the end"

// quiet fails the test for what a developer would see in red or yellow: errors,
// exceptions, and what the Content-Security-Policy has blocked.
func (p *page) quiet() {
	p.t.Helper()
	evaluate[bool](p, `console.log("`+theEnd+`"); true`)
	for m, err := range p.said {
		if err != nil {
			p.t.Fatal(err)
		}
		switch {
		case m.Text == theEnd:
			return
		case m.Type == chromedp.ConsoleError, m.Type == chromedp.ConsoleWarning, m.IsException():
			p.t.Errorf("the browser says: %s", m)
		}
	}
}
