// Package openapitest checks the OpenAPI description against the implementation.
//
//	description.go  the operations that are described
//	type.go         the Go types that responses are made of
//	check.go        a request that was sent, and its response
package openapitest

import (
	"context"
	"regexp"
	"slices"
	"sync"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"
	"github.com/getkin/kin-openapi/openapi3filter"
	"github.com/getkin/kin-openapi/routers"
	"github.com/getkin/kin-openapi/routers/gorillamux"

	"github.com/pangea-db/pangea/region/openapi"
)

// Description is the parsed OpenAPI description.
type Description struct {
	spec   *openapi3.T
	router routers.Router
}

// loadDescriptionOnce parses the description once per process, because parsing takes longer than most tests.
var loadDescriptionOnce = sync.OnceValues(func() (*Description, error) {
	openapi3filter.RegisterBodyDecoder(ndjsonContentType, decodeNDJSON)
	return parse(openapi.JSON())
})

// Read returns the parsed OpenAPI description that the servers publish.
func Read(t testing.TB) *Description {
	t.Helper()
	d, err := loadDescriptionOnce()
	if err != nil {
		t.Fatal(err)
	}
	return d
}

func parse(text string) (*Description, error) {
	file, err := openapi3.NewLoader().LoadFromData([]byte(text))
	if err != nil {
		return nil, err
	}
	if err := file.Validate(context.Background()); err != nil {
		return nil, err
	}
	router, err := gorillamux.NewRouter(file)
	return &Description{file, router}, err
}

// Routes lists the operations that have one of tags, without parameter names, as in "GET /profile/{}".
func (d *Description) Routes(tags ...string) (all []string) {
	name := regexp.MustCompile(`{\w+}`)
	for path, item := range d.spec.Paths.Map() {
		for method, operation := range item.Operations() {
			if slices.ContainsFunc(operation.Tags, func(tag string) bool { return slices.Contains(tags, tag) }) {
				all = append(all, method+" "+name.ReplaceAllString(path, "{}"))
			}
		}
	}
	slices.Sort(all)
	return all
}

// schema returns the named schema, or fails the test.
func (d *Description) schema(t testing.TB, name string) *openapi3.Schema {
	t.Helper()
	found := d.spec.Components.Schemas[name]
	if found == nil {
		t.Fatalf("openapi.yaml has no schema %q", name)
	}
	return found.Value
}
