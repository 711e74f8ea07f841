package node_test

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// recreateDatabase replaces the database of a stopped region by an empty one with these options.
func recreateDatabase(t *testing.T, w *regiontest.World, name, options string) {
	t.Helper()
	w.Exec(t, name, "postgres", "drop database "+w.DatabaseName(name)+" with (force)")
	w.Exec(t, name, "postgres", "create database "+w.DatabaseName(name)+" template template0 "+options)
}

// The collation of eu ignores punctuation and sorts digits as numbers, unlike the order of bytes.
func TestDatabases_WithDifferentSettingsConverge(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us", "eu"}, ManualStart: true})
	recreateDatabase(t, w, "us", "encoding SQL_ASCII")
	recreateDatabase(t, w, "eu", "locale_provider icu icu_locale 'de-u-ka-shifted-kn'")
	w.Exec(t, "eu", w.DatabaseName("eu"), "alter database "+w.DatabaseName("eu")+" set default_transaction_isolation = serializable")
	w.StartAll(t)
	waitForPacking(t, w)
	w.Exec(t, "eu", w.DatabaseName("eu"), "create publication cdc for all tables")
	for i, key := range []string{"a10", "a9", "B", "a-z", "ä", "€"} {
		at := w.RegionNames()[i%2]
		w.OK(t, at, "PUT", "/profile/"+key, `"Zo\u00eb"`)
		w.OK(t, at, "PATCH", "/prefs/p", fmt.Sprintf(`{%q:"\u20ac"}`, key))
		w.OK(t, at, "POST", "/text/"+key+"/splice", splice(key))
	}
	w.OK(t, "us", "DELETE", "/profile/B", "")
	w.WaitConverged(t)
	for _, name := range w.RegionNames() {
		if w.QueryInt(t, name, "select count(*) from report.prefs where value->>'ä' = '€'") != 1 {
			t.Errorf("report.prefs of %s lacks a field", name)
		}
		list := w.OK(t, name, "GET", "/profile", "").Body
		for _, key := range []string{"a-z", "a10", "a9", "ä", "€"} {
			var found bool
			if _, list, found = strings.Cut(list, `"key":"`+key+`"`); !found {
				t.Fatalf("%s does not list %s in the order of bytes", name, key)
			}
		}
	}
}

// TestGuide converts such a database.
func TestDatabases_AReleaseInLatin1OpensWithAProblem(t *testing.T) {
	t.Parallel()
	release, err := os.ReadFile("testdata/210faf3.sql")
	if err != nil {
		t.Fatal(err)
	}
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us"}, ManualStart: true})
	recreateDatabase(t, w, "us", "encoding LATIN1")
	w.Exec(t, "us", w.DatabaseName("us"), strings.ReplaceAll(string(release), `"Ada"`, `"Zoë"`))
	w.Start(t, "us")
	w.OK(t, "us", "PUT", "/profile/price", `"5 £"`)
	if a := w.OK(t, "us", "GET", "/profile/kept", ""); !strings.Contains(a.Body, "Zoë") {
		t.Errorf("the profile is %s", a.Body)
	}
	if problems := w.Status(t, "us").Problems; !slices.ContainsFunc(problems, func(p region.Problem) bool { return p.Kind == "encoding" }) {
		t.Errorf("the problems are %v, want one about the encoding", problems)
	}
}
