// Package problem writes error responses as problem details (RFC 9457).
package problem

import (
	"encoding/json"
	"net/http"
)

// Write sends a problem response. name becomes the last element of the problem type, on which clients may rely. detail
// should say how to fix the problem.
func Write(w http.ResponseWriter, status int, name, detail string) {
	w.Header().Set("Content-Type", "application/problem+json")
	if status == http.StatusServiceUnavailable {
		w.Header().Set("Retry-After", "1")
	}
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(map[string]any{ // fails only if the client has disconnected
		"type": "/problems/" + name, "title": http.StatusText(status), "status": status, "detail": detail,
	})
}
