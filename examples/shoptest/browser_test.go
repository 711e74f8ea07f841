//go:build shop

package shoptest

import (
	"context"
	"fmt"
	"os"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"github.com/pangea-db/pangea/tests/kit/regiontest"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

// browser is one visitor's Chromium, with cookies of its own.
type browser struct {
	t   *testing.T
	ctx context.Context
}

func newBrowser(t *testing.T, region int) *browser {
	t.Helper()
	ctx, cancel := chromedp.NewContext(context.WithoutCancel(t.Context()), chromedp.WithAllocatorOptions(
		chromedp.ExecPath(tier.Program(t, "chromium")), chromedp.NoSandbox, chromedp.UserDataDir(t.TempDir()), chromedp.Flag("no-proxy-server", true)))
	t.Cleanup(func() {
		if err := chromedp.Cancel(ctx); err != nil {
			t.Errorf("end Chromium: %v", err)
		}
		cancel()
	})
	b := &browser{t, ctx}
	must(t, chromedp.Do(ctx, chromedp.EmulateViewport(1152, 800)))
	b.open(region)
	return b
}

func (b *browser) do(steps ...chromedp.Action[chromedp.Void]) {
	b.t.Helper()
	ctx, cancel := context.WithTimeout(b.ctx, regiontest.Timeout)
	defer cancel()
	must(b.t, chromedp.Do(ctx, steps...))
}

// open loads the shop of a region. The page notes its exceptions, and says yes to each question.
func (b *browser) open(region int) {
	b.t.Helper()
	b.do(chromedp.Navigate("http://" + address(region)))
	b.evaluate(`window.faults = ''; confirm = () => true; onerror = onunhandledrejection = e => { faults += e.reason ?? e }; ''`)
	b.shows("#shelf", "Teapot")
}

// evaluate returns the text that an expression has, or promises.
func (b *browser) evaluate(expression string) string {
	b.t.Helper()
	ctx, cancel := context.WithTimeout(b.ctx, regiontest.Timeout)
	defer cancel()
	text, err := chromedp.Run(ctx, chromedp.Evaluate[string](expression, chromedp.EvalAwaitPromise))
	must(b.t, err)
	return text
}

// shows waits until the visible text of an element, on one line, matches a regular expression.
func (b *browser) shows(selector, pattern string) {
	b.t.Helper()
	regiontest.Eventually(b.t, regiontest.Timeout, func() string {
		return b.evaluate(fmt.Sprintf(`(() => {
			const element = document.querySelector(%q), want = new RegExp(%q)
			const text = element?.checkVisibility() ? element.innerText.replace(/\s+/g, ' ').trim() : '(not visible)'
			return faults || (want.test(text) ? '' : location.host + ' shows "' + text + '", want ' + want + '; it last said: ' + message.innerText)
		})()`, selector, pattern))
	})
}

// press clicks an element with the mouse, and waits for a message. If the page moves or replaces the element meanwhile, it
// clicks again.
func (b *browser) press(selector, message string) {
	b.t.Helper()
	b.shows(selector, "^(?!\\(not visible)")
	b.evaluate(fmt.Sprintf(`message.replaceChildren(); window.hit = ''; onclick = e => { hit = e.target.matches(%q) ? 'yes' : '' }; ''`, selector))
	ctx, cancel := context.WithTimeout(b.ctx, regiontest.Timeout)
	defer cancel()
	for ; b.evaluate("hit") == ""; time.Sleep(100 * time.Millisecond) {
		if err := chromedp.Do(ctx, chromedp.Click(chromedp.CSS(selector))); err != nil && ctx.Err() != nil {
			b.t.Fatalf("click %s: %v", selector, err)
		}
	}
	b.shows("#message", message)
}

// submit types names and values into the fields of a form, and presses its button.
func (b *browser) submit(action, message string, fields ...string) {
	b.t.Helper()
	form := "form[action=" + action + "]"
	b.shows(form, "^(?!\\(not visible)")
	b.evaluate(fmt.Sprintf("document.querySelector(%q).reset(); ''", form))
	for i := 0; i < len(fields); i += 2 {
		b.do(chromedp.SendKeys(chromedp.CSS(form+" [name="+fields[i]+"]"), fields[i+1]))
	}
	b.press(form+" button", message)
}

func (b *browser) picture(file string) {
	b.t.Helper()
	b.evaluate("message.replaceChildren(); document.activeElement.blur(); scrollTo(0, 0); ''")
	png, err := chromedp.Run(b.ctx, chromedp.FullScreenshot(100))
	must(b.t, err)
	must(b.t, os.WriteFile(file, png, 0o644))
}
