package repository_test

import (
	"encoding/json"
	"errors"
	"io"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// owners lists the packages that may import a dependency, by its import path's
// prefix. All others reach it through them.
var owners = map[string][]string{
	"github.com/jackc/":                          {"github.com/pangea-db/pangea/region/store", "github.com/pangea-db/pangea/region/dbconn", "github.com/pangea-db/pangea/internal/bulk", "github.com/pangea-db/pangea/tests/kit/regiontest", "github.com/pangea-db/pangea/tests/simulation"},
	"github.com/nats-io/":                        {"github.com/pangea-db/pangea/region/stream", "github.com/pangea-db/pangea/tests/kit/regiontest", "github.com/pangea-db/pangea/lab/meter"},
	"github.com/Shopify/toxiproxy/":              {"github.com/pangea-db/pangea/chaos/links", "github.com/pangea-db/pangea/cmd/toxiproxy/command"},
	"github.com/valyala/fasthttp":                {"github.com/pangea-db/pangea/internal/httpserver", "github.com/pangea-db/pangea/region/api", "github.com/pangea-db/pangea/router", "github.com/pangea-db/pangea/gen/client", "github.com/pangea-db/pangea/tests/simulation"},
	"github.com/compose-spec/compose-go":         {}, // tests of package compose: docker runs the files
	"github.com/lib/pq":                          {"github.com/pangea-db/pangea/local/postgres", "github.com/pangea-db/pangea/examples/shop"},
	"github.com/getkin/":                         {"github.com/pangea-db/pangea/tests/kit/openapitest"},
	"github.com/prometheus/common/":              {"github.com/pangea-db/pangea/internal/scrape"},
	"github.com/chromedp/":                       {"github.com/pangea-db/pangea/dashboards/console/browser"},
	"github.com/fergusstrange/embedded-postgres": {"github.com/pangea-db/pangea/local/postgres"},
}

// layers are the folders from the bottom to the top. A package imports what is below its own
// folder, or within it, and nothing beside it: components meet further up.
var layers = [][]string{
	{"crdt", "internal"},
	{"region"},
	{"shipper", "applier", "router", "gen", "chaos", "dashboards", "client", "compose"},
	{"node", "cli", "examples", "clients", "packaging"},
	{"local"},
	{"lab"},
	{"cmd"},
	{"tests"},
}

type goPackage struct {
	ImportPath string
	Imports    []string
}

func TestDependenciesHaveOneOwner(t *testing.T) {
	for _, p := range packages(t) {
		for _, imported := range p.Imports { // tests may reach deeper, to break things
			for prefix, allowed := range owners {
				if strings.HasPrefix(imported, prefix) && !slices.Contains(allowed, p.ImportPath) {
					t.Errorf("%s imports %s: only %s may", p.ImportPath, imported, strings.Join(allowed, " and "))
				}
			}
		}
	}
}

func TestImportsPointDown(t *testing.T) {
	for _, p := range packages(t) {
		folder, layer := layerOf(p.ImportPath)
		if layer < 0 {
			t.Errorf("%s is in no layer: add its folder to layers", p.ImportPath)
		}
		for _, imported := range p.Imports {
			if below, at := layerOf(imported); at >= 0 && below != folder && at >= layer {
				t.Errorf("%s imports %s, which is not below it", p.ImportPath, imported)
			}
		}
	}
}

// TestRulesAreBelowHTTP: a router shares only the contract with a region, and another protocol could use the service.
func TestRulesAreBelowHTTP(t *testing.T) {
	const fasthttp = "github.com/valyala/fasthttp"
	forbidden := map[string][]string{
		module + "router":          {module + "region/api", module + "region/service"},
		module + "region/service":  {module + "region/api", module + "internal/httpserver", fasthttp, "net/http"},
		module + "region/contract": {module + "internal/httpserver", fasthttp, "net/http"},
	}
	for _, p := range packages(t) {
		for _, imported := range forbidden[p.ImportPath] {
			if slices.Contains(p.Imports, imported) {
				t.Errorf("%s imports %s", p.ImportPath, imported)
			}
		}
		delete(forbidden, p.ImportPath)
	}
	for path := range forbidden {
		t.Errorf("there is no package %s", path)
	}
}

// TestExamplesUseOnlyTheClient: a reader can copy an example into a module of their own.
func TestExamplesUseOnlyTheClient(t *testing.T) {
	for _, p := range packages(t) {
		for _, imported := range p.Imports {
			if strings.HasPrefix(p.ImportPath, module+"examples/") && strings.HasPrefix(imported, module) && !strings.HasPrefix(imported+"/", module+"client/") {
				t.Errorf("%s imports %s, which is not Pangea's API", p.ImportPath, imported)
			}
		}
	}
}

// TestMergesArePure: crdt and its folders have the standard library only, and of that no
// input, output or chance. Times are its arguments.
func TestMergesArePure(t *testing.T) {
	banned := []string{"os", "net", "net/http", "math/rand", "math/rand/v2", "io/fs"}
	for _, p := range packages(t) {
		if folder, _ := layerOf(p.ImportPath); folder != "crdt" {
			continue
		}
		for _, imported := range p.Imports {
			if imported != module+"crdt" && strings.Contains(imported, ".") || slices.Contains(banned, imported) {
				t.Errorf("%s imports %s: a merge is a function of its arguments", p.ImportPath, imported)
			}
		}
	}
}

// TestTypesDoNotKnowTheirUsers: region has the types, and its folders the parts that use them.
func TestTypesDoNotKnowTheirUsers(t *testing.T) {
	for _, p := range packages(t) {
		for _, imported := range p.Imports {
			if p.ImportPath == module+"region" && strings.HasPrefix(imported, module+"region/") {
				t.Errorf("region, the types, imports %s", imported)
			}
		}
	}
}

const module = "github.com/pangea-db/pangea/"

// layerOf is the folder that a package is in, and its place in layers: -1 if it has none.
func layerOf(path string) (folder string, layer int) {
	path, ours := strings.CutPrefix(path, module)
	for i, folders := range layers {
		for _, folder := range folders {
			if ours && (path == folder || strings.HasPrefix(path, folder+"/")) {
				return folder, i
			}
		}
	}
	return "", -1
}

func packages(t *testing.T) []goPackage {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), "go", "list", "-e", "-json=ImportPath,Imports,TestImports,XTestImports", "./...").Output()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}
	var all []goPackage
	for dec := json.NewDecoder(strings.NewReader(string(out))); ; {
		var p goPackage
		if err := dec.Decode(&p); errors.Is(err, io.EOF) {
			return all
		} else if err != nil {
			t.Fatal(err)
		}
		all = append(all, p)
	}
}

// Every application that imports the client inherits the requirements of go.mod.
func TestModuleHasFewRequirements(t *testing.T) {
	out, err := exec.CommandContext(t.Context(), "go", "mod", "edit", "-json").Output()
	if err != nil {
		t.Fatalf("go mod edit: %v", err)
	}
	var mod struct{ Require []struct{} }
	if err := json.Unmarshal(out, &mod); err != nil {
		t.Fatal(err)
	}
	if n := len(mod.Require); n == 0 || n >= 120 {
		t.Errorf("go.mod has %d requirements, want 1 to 119: development tools belong in tools/go.mod", n)
	}
}
