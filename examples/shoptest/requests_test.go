//go:build shop

package shoptest

import (
	"io"
	"net/http"
	"strings"
	"sync"
	"testing"
)

// post sends a form to the shop of a region, which must accept it or find the cart empty. It returns the cookies of the response.
func post(t *testing.T, region int, path, form, cookies string) (set string) {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), "POST", "http://"+address(region)+path, strings.NewReader(form))
	if err != nil {
		t.Error(err)
		return ""
	}
	r.Header = http.Header{"Content-Type": {"application/x-www-form-urlencoded"}, "Cookie": {cookies}}
	response, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Error(err)
		return ""
	}
	defer response.Body.Close()
	if body, _ := io.ReadAll(response.Body); response.StatusCode != http.StatusOK && !strings.Contains(string(body), "cart is empty") {
		t.Errorf("POST %s: %s %s", path, response.Status, body)
	}
	for _, c := range response.Cookies() {
		set += c.Name + "=" + c.Value + "; "
	}
	return set
}

// pressInTwoRegions checks Ada's cart out in two regions at once, when both have it.
func pressInTwoRegions(ada *browser) {
	t := ada.t
	cookies := post(t, us, "/login", "name=ada&password=first-secret", "")
	post(t, ap, "/account", "about=Rides+to+work", cookies)
	var presses sync.WaitGroup
	for _, region := range []int{us, ap} {
		presses.Go(func() { post(t, region, "/checkout", "", cookies) })
	}
	presses.Wait()
}
