package request

import (
	"encoding/json"
	"net/http"
	"net/url"
	"strings"
)

// ErasuresPath is where erasures are ordered.
const ErasuresPath = "/erasures"

// PreviewPath counts what an erasure would match. It is a path of its own, because older builds ignore unknown parameters.
const PreviewPath = ErasuresPath + "/preview"

// AboutErasure reports whether a path orders an erasure, or asks about one.
func AboutErasure(path string) bool {
	rest, ok := strings.CutPrefix(path, ErasuresPath)
	return ok && (rest == "" || rest[0] == '/')
}

// Erase orders an erasure of the records under the prefixes and with the keys.
func Erase(prefixes, keys []string) Request {
	body, _ := json.Marshal(map[string][]string{"prefixes": prefixes, "keys": keys}) // no text fails
	return Request{Method: http.MethodPost, Path: ErasuresPath, Body: body}
}

// Erasure asks how far one has come.
func Erasure(id string) Request {
	return Request{Method: http.MethodGet, Path: ErasuresPath + "/" + url.PathEscape(id)}
}
