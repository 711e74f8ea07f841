package request

import (
	"encoding/json"
	"net/http"
	"net/url"
	"strings"
)

// ErasuresPath is the route that starts an erasure.
const ErasuresPath = "/erasures"

// ErasurePreviewPath is the route that counts what an erasure would match. It is not a query parameter of ErasuresPath,
// because older builds ignore unknown parameters and would erase the data.
const ErasurePreviewPath = ErasuresPath + "/preview"

// IsErasurePath reports whether path is ErasuresPath or lies below it.
func IsErasurePath(path string) bool {
	rest, ok := strings.CutPrefix(path, ErasuresPath)
	return ok && (rest == "" || rest[0] == '/')
}

// Erase returns a request that erases the records with the given prefixes or keys.
func Erase(prefixes, keys []string) Request {
	body, _ := json.Marshal(map[string][]string{"prefixes": prefixes, "keys": keys}) // strings always encode
	return Request{Method: http.MethodPost, Path: ErasuresPath, Body: body}
}

// ErasureStatus returns a request for the progress of the erasure id.
func ErasureStatus(id string) Request {
	return Request{Method: http.MethodGet, Path: ErasuresPath + "/" + url.PathEscape(id)}
}
