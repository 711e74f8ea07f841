//go:build browser

package browser

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/chromedp"

	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

// TestDraft runs the tests of the note's rules. Node takes the page's modules for such beside a package.json.
func TestDraft(t *testing.T) {
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("../page")); err != nil {
		t.Fatal(err)
	}
	tests, err := os.ReadFile("testdata/draft.test.js")
	if err != nil {
		t.Fatal(err)
	}
	for name, text := range map[string][]byte{"draft.test.js": tests, "package.json": []byte(`{"type":"module"}`)} {
		if err := os.WriteFile(filepath.Join(dir, name), text, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	test := exec.CommandContext(t.Context(), tier.Program(t, "node"), "--test", dir)
	if out, err := test.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}

// note is the text that a page shows of a region.
func (p *page) note(region string) string {
	p.t.Helper()
	return evaluate[string](p, "document.querySelector('#note-"+region+"').value")
}

// asksAgain is longer than the page waits until it asks for news.
const asksAgain = time.Second

// together types character by character in two browsers at once, from the same place on. People pause as they type: after the first
// character long enough for each page to show the other one's, which it never does while the regions are cut apart.
func together(at int, us *page, mine string, eu *page, theirs string) {
	for _, p := range []*page{us, eu} {
		evaluate[bool](p, fmt.Sprintf(`document.activeElement.setSelectionRange(%d, %d); true`, at, at))
	}
	for i := range max(len(mine), len(theirs)) {
		us.do(chromedp.KeyEvent(mine[min(i, len(mine)):min(i+1, len(mine))]))
		eu.do(chromedp.KeyEvent(theirs[min(i, len(theirs)):min(i+1, len(theirs))]))
		pause := 100 * time.Millisecond
		if i == 0 {
			pause = asksAgain
		}
		time.Sleep(pause)
	}
}

// TestNote_TwoPeopleTypeAtOnce: at the same place, with the same first characters, each in his region and his browser; at first
// connected, and then cut apart. Both see the words of both, whole.
func TestNote_TwoPeopleTypeAtOnce(t *testing.T) {
	s := world(t)
	us, eu := open(t, "http://"+s.Topology().Regions[0].Router+"/console"), open(t, "http://"+s.Topology().Regions[1].Router+"/console")
	us.look(1440, 900, "light")
	eu.look(390, 844, "dark", chromedp.EmulateMobile)
	eu.click("#note-eu") // also puts it on the screen: what nobody sees asks nothing
	us.click("#note-us")
	us.do(chromedp.KeyEvent("()"))
	eu.shows("eu", "()")
	together(1, us, "that other thing ", eu, "then this thing ")
	both := "(then this thing that other thing )"
	us.shows("us", both)
	eu.shows("eu", both)

	us.click("#note button")
	us.until("they are cut apart", `document.querySelector('#note .state').dataset.state === 'cut'`, 10*time.Second)
	us.click("#note-us")
	together(0, us, "Hello Mary ", eu, "Hello John ")
	for _, p := range []*page{us, eu} {
		p.shows("us", "Hello Mary "+both)
		p.shows("eu", "Hello John "+both)
		p.accessible()
	}
	us.picture(filepath.Join(t.ArtifactDir(), "note.png"))
	eu.picture(filepath.Join(t.ArtifactDir(), "note-phone.png"))

	us.click("#note button")
	us.shows("us", "Hello John Hello Mary "+both)
	us.until("that is reported", `document.querySelector('#note .state').dataset.state === 'same'`, 10*time.Second)
	eu.shows("eu", "Hello John Hello Mary "+both)
	eu.do(chromedp.KeyEvent("! ")) // his caret is still behind his words
	us.shows("us", "Hello John ! Hello Mary "+both)
	us.quiet()
	eu.quiet()
}

// send gives Chromium a command of its input domain.
func send[P any](p *page, command cdp.Command[P, cdp.Empty], params P) {
	p.t.Helper()
	p.do(chromedp.Func(func(ctx context.Context, t *chromedp.Target) error {
		_, err := cdp.Call(ctx, t, command, params)
		return err
	}))
}

// command does what the browser's menu has.
func (p *page) command(names ...string) {
	p.t.Helper()
	for _, name := range names {
		send(p, input.DispatchKeyEvent, input.DispatchKeyEventParams{Type: "rawKeyDown", Key: "Unidentified", Commands: []string{name}})
	}
}

// shows waits for a text in the editor of a region. It scrolls there, because only a visible editor polls.
func (p *page) shows(region, text string) {
	p.t.Helper()
	evaluate[bool](p, fmt.Sprintf("document.querySelector('#note-%s').scrollIntoView({block: 'nearest'}); true", region))
	p.until(fmt.Sprintf("%s shows %.40q", region, text), fmt.Sprintf("document.querySelector('#note-%s').value === %q", region, text), 30*time.Second)
}

// TestNote_IsEditedAsPeopleDo: with an input method, emoji, undo, cut and a long paste, while others write and a region is away.
func TestNote_IsEditedAsPeopleDo(t *testing.T) {
	s := world(t)
	us := s.Topology().Regions[0]
	write := func(at int, insert string) {
		t.Helper()
		if _, err := request.Do(t.Context(), request.NewClientWithoutProxy(), "http://"+us.HTTP, request.Splice("console:note", request.Edit{At: at, Insert: insert})); err != nil {
			t.Fatal(err)
		}
	}
	write(request.End, "a\r\n😀 ")
	p := open(t, "http://"+us.Router+"/console")
	p.look(1440, 900, "dark")
	p.click("#note-us")
	p.shows("us", "a\n😀 ")
	evaluate[bool](p, `document.activeElement.setSelectionRange(5, 5); true`)

	send(p, input.ImeSetComposition, input.ImeSetCompositionParams{Text: "か", SelectionStart: 1, SelectionEnd: 1})
	write(0, "X")
	p.shows("eu", "Xa\n😀 か")
	time.Sleep(asksAgain) // The page has now received X, and must not show it yet.
	send(p, input.ImeSetComposition, input.ImeSetCompositionParams{Text: "かん", SelectionStart: 2, SelectionEnd: 2})
	if got := p.note("us"); got != "a\n😀 かん" {
		t.Errorf("while a word is composed, us has %q, want what others wrote to come later", got)
	}
	send(p, input.InsertText, input.InsertTextParams{Text: "漢"})
	p.shows("us", "Xa\n😀 漢")
	p.shows("eu", "Xa\n😀 漢")
	p.do(chromedp.KeyEvent("z", chromedp.KeyModifiers(chromedp.ModifierCtrl)))
	p.shows("eu", "Xa\n😀 ")
	p.do(chromedp.KeyEvent("Z", chromedp.KeyModifiers(chromedp.ModifierCtrl, chromedp.ModifierShift)))
	p.shows("eu", "Xa\n😀 漢")
	p.command("undo")
	p.shows("eu", "Xa\n😀 ")

	long := strings.Repeat("a long text 😀\n", 5000)
	evaluate[bool](p, fmt.Sprintf(`document.body.append(document.createElement('textarea')); document.body.lastChild.value = %q; document.body.lastChild.focus(); true`, long))
	p.command("selectAll", "cut")
	evaluate[bool](p, `document.body.lastChild.remove(); true`)
	p.click("#note-us")
	p.command("selectAll", "paste")
	p.shows("eu", long)
	p.command("selectAll", "cut")
	p.shows("eu", "")

	p.click(`[data-fault="kill eu"]`)
	p.until("eu is unreachable", `document.querySelector('[aria-label="Region eu"]').dataset.state === 'silent'`, 10*time.Second)
	p.click("#note-eu")
	p.do(chromedp.KeyEvent("kept"))
	p.until("that is reported", `document.querySelector('#note-eu-trouble').innerText.includes('What you typed is kept')`, 5*time.Second)
	p.accessible()
	p.picture(filepath.Join(t.ArtifactDir(), "note-away.png"))
	p.click(`[data-fault="start eu"]`)
	p.until("eu is back", `document.querySelector('[aria-label="Region eu"]').dataset.state === 'ready'`, time.Minute)
	p.click("#note-eu")
	p.shows("us", "kept")
	if asked := evaluate[[]int](p, hiddenFor2s); asked[0] > 0 || asked[1] == 0 {
		t.Errorf("%d requests while the page is hidden, and %d afterwards, want none and some", asked[0], asked[1])
	}
}

// hiddenFor2s counts what the page asks of the note while it is hidden, and in the 2 s after that.
const hiddenFor2s = `(async () => {
	const hide = hidden => Object.defineProperty(document, 'hidden', { value: hidden, configurable: true })
	const asked = async () => {
		await new Promise(done => setTimeout(done, 1000)) // what was under way is over
		performance.clearResourceTimings()
		await new Promise(done => setTimeout(done, 2000))
		return performance.getEntriesByType('resource').filter(e => e.name.includes('/console/note/')).length
	}
	hide(true)
	const hidden = await asked()
	hide(false)
	return [hidden, await asked()]
})()`
