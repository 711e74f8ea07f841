//go:build web && linux

package web

import (
	"net/http"
	"strings"
	"testing"
)

func TestGuide_RecipesWork(t *testing.T) {
	w := startWorld(t)
	for _, framework := range []string{"django", "express"} {
		t.Run(framework, func(t *testing.T) {
			us, ap := startSite(t, w, guideFiles(t), framework, "us", "eu", "ap"), startSite(t, w, guideFiles(t), framework, "ap", "us", "eu")
			checkAccounts(t, us, ap)
			checkRateLimit(t, us)
			if framework == "django" {
				checkFollowersAndErasure(t, us)
			}
		})
	}
}

// checkAccounts follows a user who changes the continent between requests.
func checkAccounts(t *testing.T, us, ap site) {
	ada := us.browser("ada-" + us.framework)
	ada.signUp().want(t, http.StatusCreated)
	ada = ada.copyAt(ap)
	ada.post("Hello").want(t, http.StatusCreated)
	ada = ada.copyAt(us)
	ada.home().want(t, http.StatusOK, ada.name, `"posts":1`)
	ada.post(strings.Repeat("a", 70_000)).want(t, http.StatusRequestEntityTooLarge)

	other := ap.browser(ada.name)
	other.password = "another password"
	other.signUp().want(t, http.StatusConflict)
	other.logIn().want(t, http.StatusUnauthorized)
	us.browser("a/b").signUp().want(t, http.StatusBadRequest)

	old := ada.copyAt(us)
	ada.logOut().want(t, http.StatusNoContent)
	old.home().want(t, http.StatusFound)
	ada.logIn().want(t, http.StatusNoContent)
	ada.home().want(t, http.StatusOK, ada.name)
}

// checkRateLimit allows for attempts that fall into two windows.
func checkRateLimit(t *testing.T, s site) {
	const limit = 10
	for n := range 2*limit + 1 {
		r := s.browser("unknown").logIn()
		if n >= limit && r.status == http.StatusTooManyRequests {
			return
		}
		r.want(t, http.StatusUnauthorized)
	}
	t.Error("log-ins are not limited")
}

func checkFollowersAndErasure(t *testing.T, s site) {
	bob, cy, phone := s.browser("bob"), s.browser("cy"), s.browser("cy")
	bob.signUp().want(t, http.StatusCreated)
	cy.signUp().want(t, http.StatusCreated)
	phone.logIn().want(t, http.StatusNoContent)
	for range 2 {
		cy.send("POST", "/follow/bob", nil).want(t, http.StatusNoContent)
		cy.post("Hello").want(t, http.StatusCreated)
	}
	cy.send("POST", "/follow/unknown", nil).want(t, http.StatusNotFound)
	cy.send("GET", "/top", nil).want(t, http.StatusOK, `"followers":{"bob":1}`, `"posts":{"cy":2,"ada-django":1}`)

	cy.send("POST", "/leave", nil).want(t, http.StatusAccepted)
	phone.home().want(t, http.StatusFound)
	eventually(t, "cy is erased", func() bool { return !strings.Contains(bob.send("GET", "/top", nil).body, "cy") })
	bob.send("GET", "/top", nil).want(t, http.StatusOK, `"followers":{"bob":0}`)
	phone.logIn().want(t, http.StatusUnauthorized)
}
