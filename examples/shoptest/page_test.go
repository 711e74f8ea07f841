//go:build shop

package shoptest

import (
	"flag"
	"fmt"
	"path/filepath"
	"regexp"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
)

var pictures = flag.String("pictures", "", "write the tutorial's picture to this `folder`")

const (
	us = iota
	eu
	ap
)

// TestShop_InChromium has two customers use all of the shop, each in a browser. Neither reloads a page to see what the other does.
func TestShop_InChromium(t *testing.T) {
	root := newRoot(t)
	_, stop := start(t, root, "go run ./examples/shop")
	ada, bob := newBrowser(t, us), newBrowser(t, eu)
	for _, step := range []func(ada, bob *browser){signUp, stayText, orderOnce, followAndBlock, cutOff, heal, turnPages, erase} {
		step(ada, bob)
	}
	bob.do(chromedp.EmulateViewport(360, 700))
	if wider := bob.evaluate("String(document.documentElement.scrollWidth)"); wider != "360" {
		t.Errorf("on a phone of 360 pixels the page has %s", wider)
	}
	bob.picture(filepath.Join(t.ArtifactDir(), "phone.png"))
	ada.picture(filepath.Join(t.ArtifactDir(), "guest.png"))

	stop()
	start(t, root, "go run ./examples/shop -login 10s")
	ada.open(ap)
	ada.submit("login", "Welcome back", "name", "bob", "password", "other-secret")
	ada.shows("#me", "bob@example.com")
	for begun := time.Now(); time.Since(begun) < 12*time.Second; time.Sleep(time.Second) { // each action extends the login
		ada.submit("account", "Saved", "about", "Still here")
	}
	ada.shows("form[action=login]", "Password") // the login has ended
}

func signUp(ada, bob *browser) {
	ada.submit("signup", "Welcome, ada", "name", "Ada", "email", "ada@example.com", "password", "first-secret")
	bob.shows("#people", "^ada$")
	bob.submit("signup", "That name is taken", "name", "ada", "email", "bob@example.com", "password", "other-secret")
	bob.submit("signup", "That e-mail address is taken", "name", "bob", "email", "ADA@example.com", "password", "other-secret")
	bob.submit("signup", "Welcome, bob", "name", "bob", "email", "bob@example.com", "password", "other-secret")
	ada.shows("#accounts", "^ada ada@example.com bob bob@example.com$")
	ada.submit("logout", "Goodbye")
	ada.submit("login", "is wrong", "name", "ada", "password", "other-secret")
	ada.submit("login", "is wrong", "name", "nobody", "password", "first-secret")
	ada.submit("login", "Welcome back", "name", "ada", "password", "first-secret")
}

func stayText(ada, bob *browser) {
	const markup = `<i>tea</i> & "bikes" %s`
	ada.submit("account", "Saved", "about", markup)
	bob.shows("#people", regexp.QuoteMeta(markup))
	ada.submit("account", "Saved", "about", "Rides to work")
}

func (b *browser) add(item string, units int) {
	b.t.Helper()
	for n := range units {
		b.press("#"+item+" button", "cart is saved")
		b.shows("#cart", fmt.Sprint(n+1, " × ", item))
	}
}

// orderOnce orders one cart in two regions at once, and then more than is left.
func orderOnce(ada, bob *browser) {
	ada.add("teapot", 2)
	pressInTwoRegions(ada)
	bob.shows("#teapot", "58 left")
	ada.add("bike", 4)
	ada.submit("checkout", "too few are left")
	for _, left := range []string{"3", "2"} {
		ada.press("#cart button", "cart is saved")
		ada.shows("#cart", "^"+left+" × bike")
	}
	ada.submit("checkout", "order is placed")
	ada.shows("#orders", `^2 × bike \$1,280 2 × teapot \$56$`)
	bob.shows("#bike", "1 left")
}

func followAndBlock(ada, bob *browser) {
	bob.press("#people button:first-of-type", "Saved")
	ada.shows("#people", "bob follows you Follow Block$")
	ada.shows("#followers", "^bob$")
	ada.shows("#me", "Followers: 1$")
	ada.press("#people button:last-of-type", "Saved")
	ada.shows("#people", "bob Follow Unblock$")
	ada.press("#people button:last-of-type", "Saved")
	ada.press("#people button:first-of-type", "Saved")
	bob.shows("#people", "^ada follows you Rides to work Unfollow Block")
}

func cutOff(ada, bob *browser) {
	bob.press("#cut", "eu is cut off")
	bob.shows("#alarm", "This region is cut off")
	bob.add("lamp", 1)
	bob.submit("checkout", "order is placed")
	bob.shows("#lamp", "29 left")
	bob.add("lamp", 10)
	bob.submit("checkout", "region that we cannot reach")
	ada.shows("#missing", "^Europe: sales since .* are missing.$")
	ada.shows("#sold", `^2 × bike \$1,280 2 × teapot \$56$`)
	ada.shows("#lamp", "30 left")
	bob.shows("#missing", "Asia-Pacific.*Americas")
	folder := *pictures
	if folder == "" {
		folder = bob.t.ArtifactDir()
	}
	bob.picture(filepath.Join(folder, "shop.png"))

	ada.add("teapot", 1)
	ada.open(eu) // she travels
	ada.shows("#message", "does not have your latest changes")
	ada.shows("#cart", "^$")
	ada.submit("logout", "cannot confirm") // no second region has it
	ada.submit("signup", "cannot confirm", "name", "eve", "email", "eve@example.com", "password", "third-secret")
	ada.submit("login", "Welcome back", "name", "ada", "password", "first-secret")
	// A login that cannot arrive does not prevent a new one.
	post(ada.t, eu, "/login", "name=ada&password=first-secret", post(ada.t, us, "/login", "name=ada&password=first-secret", ""))
}

func heal(ada, bob *browser) {
	bob.press("#cut", "All regions are connected")
	ada.shows("#cart", "^1 × teapot")
	bob.submit("checkout", "order is placed")
	ada.open(ap)
	ada.shows("#lamp", "19 left")
	ada.shows("#sold", `^2 × bike \$1,280 11 × lamp \$495 2 × teapot \$56$`)
	ada.shows("#missing", "not visible")
}

func turnPages(ada, _ *browser) {
	for n := range 9 {
		cookies := post(ada.t, ap, "/signup", fmt.Sprintf("name=user%d&email=%[1]d@example.com&password=any-secret", n), "")
		post(ada.t, ap, "/follow", "name=ada", cookies)
	}
	post(ada.t, ap, "/follow", "name=ada", post(ada.t, ap, "/login", "name=ada&password=first-secret", ""))
	ada.shows("#me", "Followers: 11$")
	ada.shows("#followers", `^(\w+ ){10}More$`)
	ada.evaluate(`document.querySelector('#followers button').click(); ''`)
	ada.shows("#followers", `^\w+ First$`)
	ada.shows("#accounts", "^ada .* user7 7@example.com More$")
	ada.evaluate(`document.querySelector('#accounts button').click(); ''`)
	ada.shows("#accounts", "^user8 8@example.com First$")
}

func erase(ada, bob *browser) {
	ada.submit("erase", "We are erasing")
	bob.shows("#accounts", "^bob ")
	ada.shows("#erasure", "erased everywhere")
	ada.submit("login", "is wrong", "name", "ada", "password", "first-secret")
	bob.shows("#sold", "^2 × bike")
	post(ada.t, eu, "/signup", "name=ada&email=ada@example.com&password=new-secret", "")
	bob.shows("#people", "^ada Follow Block bob ") // another person, whom nobody follows
}
