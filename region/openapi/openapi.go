// Package openapi embeds the OpenAPI 3.1 description of the HTTP interface, which regions and routers serve at
// /openapi.json.
//
// openapi.yaml is written by hand. Tests use package openapitest to check it against the routes and types in the code,
// and against real requests and responses.
package openapi

import (
	"bytes"
	_ "embed"
	"encoding/json"
	"sync"

	"github.com/goccy/go-yaml"
)

//go:embed openapi.yaml
var source []byte

// JSON returns the description as indented JSON, with its members in the order of the source. The first call converts
// it, which takes about 0.1 s.
func JSON() string { return convertOnce() }

var convertOnce = sync.OnceValue(func() string {
	var indented bytes.Buffer
	compact, err := yaml.YAMLToJSON(source)
	if err == nil {
		err = json.Indent(&indented, compact, "", " ")
	}
	if err != nil {
		panic("the embedded openapi.yaml is invalid: " + err.Error())
	}
	return indented.String()
})
