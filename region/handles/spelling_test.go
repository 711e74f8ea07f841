package handles_test

import (
	"net/url"
	"testing"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/tests/kit/fakeregion"
)

// Spellings of a name that look the same: with the accent apart, in one character, and with an invisible character.
const apart, composed, unseen = "zoe\u0308", "zo\u00eb", "zo\u200b\u00eb"

func handleOf(name string) string { return " /handle/" + url.PathEscape(name) }

// A handle is one name in all spellings.
func TestSpelling_IsOneName(t *testing.T) {
	us, eu := twoRegions(t, "")
	eu.want(t, 201, `{"name":"`+composed+`","claimant":"ada"`, "PUT"+handleOf(apart), ada, "Idempotency-Key", "k")
	us.want(t, 201, `{"name":"`+composed+`","claimant":"ada"`, "PUT"+handleOf(apart), ada, "Idempotency-Key", "k") // the same request there
	for _, spelling := range []string{apart, composed, unseen} {
		us.want(t, 200, `{"name":"`+composed+`","claimant":"ada"`, "GET"+handleOf(spelling), "")
		us.want(t, 200, `"claimant":"ada"`, "PUT"+handleOf(spelling), ada)
		eu.want(t, 409, `"claimant":"ada"`, "PUT"+handleOf(spelling), bob)
		us.want(t, 200, `"claimant":"ada"`, "GET"+handleOf(spelling)+"?consistency=eventual", "")
	}
	us.want(t, 404, "absent", "GET"+handleOf("Zo\u00eb"), "") // case is significant
	us.want(t, 409, `"claimant":"ada"`, "DELETE"+handleOf(unseen)+"?claimant=bob", "")
	us.want(t, 200, `"claimant":null`, "DELETE"+handleOf(unseen)+"?claimant=ada", "")
	us.want(t, 201, `"claimant":"bob"`, "PUT"+handleOf(composed), bob)
}

// Names that an older build has given to two people stay with both. One that it gave to one person is that person's.
func TestSpelling_OfHandlesClaimedBefore(t *testing.T) {
	us, _ := twoRegions(t, "")
	claim := func(name, claimant string) {
		if _, err := us.Do(t.Context(), region.Write{Op: region.ClaimHandle, Key: name, Value: claimant}); err != nil {
			t.Fatal(err)
		}
	}
	claim(apart, "ada")
	us.want(t, 409, `"claimant":"ada"`, "PUT"+handleOf(composed), bob)
	us.want(t, 200, `{"name":"`+apart+`","claimant":"ada"`, "GET"+handleOf(unseen), "")
	us.want(t, 200, `{"name":"`+apart+`","claimant":"ada"`, "PUT"+handleOf(apart), ada)
	claim(composed, "bob")
	us.want(t, 200, `{"name":"`+apart+`","claimant":"ada"`, "GET"+handleOf(apart), "")
	us.want(t, 200, `{"name":"`+composed+`","claimant":"bob"`, "GET"+handleOf(composed), "")
	us.want(t, 200, `{"name":"`+composed+`","claimant":"bob"`, "GET"+handleOf(unseen), "")
	us.want(t, 200, `"claimant":null`, "DELETE"+handleOf(apart)+"?claimant=ada", "")
	us.want(t, 409, `"claimant":"bob"`, "PUT"+handleOf(apart), ada)
}

// While a region runs an older build, which stores names as they are written, all do so.
func TestSpelling_BesideAnOlderBuild(t *testing.T) {
	us, _ := twoRegions(t, "")
	us.SetFaults(fakeregion.Faults{PeerRunsOlderBuild: true})
	us.want(t, 201, `{"name":"`+apart+`","claimant":"ada"`, "PUT"+handleOf(apart), ada)
	us.want(t, 404, "absent", "GET"+handleOf(composed), "")
	us.SetFaults(fakeregion.Faults{})
	us.want(t, 200, `{"name":"`+apart+`","claimant":"ada"`, "GET"+handleOf(composed), "")
}
