// Package openapi embeds the OpenAPI 3.1 description of the HTTP interface, which regions and routers serve at
// /openapi.json.
//
// openapi.yaml is written by hand, and `go generate` converts it to the embedded JSON. Tests use package openapitest to
// check the description against the routes and types in the code, and against real requests and responses.
package openapi

import _ "embed"

//go:generate go run ./convert

//go:embed openapi.json
var document string

// JSON returns the OpenAPI document.
func JSON() string { return document }
