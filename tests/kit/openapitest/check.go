package openapitest

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"
	"github.com/getkin/kin-openapi/openapi3filter"
	"github.com/getkin/kin-openapi/routers"
)

// invalidRequestProblem matches the problem types with which a server rejects a request that violates the OpenAPI
// description.
var invalidRequestProblem = regexp.MustCompile(`"/problems/(malformed|bad-key|cross-origin|foreign-host|no-route|no-region|wrong-method|too-slow|too-large|wrong-type|impossible|head-too-large)"`)

const ndjsonContentType = "application/x-ndjson"

// decodeNDJSON decodes an NDJSON body as a list of values.
func decodeNDJSON(body io.Reader, _ http.Header, _ *openapi3.SchemaRef, _ openapi3filter.EncodingFn) (any, error) {
	decoder, all := json.NewDecoder(body), []any{}
	for {
		var line any
		if err := decoder.Decode(&line); errors.Is(err, io.EOF) {
			return all, nil
		} else if err != nil {
			return nil, err
		}
		all = append(all, line)
	}
}

// CheckValue fails the test if the JSON in text does not match the named schema.
func (d *Description) CheckValue(t testing.TB, schema, text string) {
	t.Helper()
	var value any
	err := json.Unmarshal([]byte(text), &value)
	if err == nil {
		err = d.schema(t, schema).VisitJSON(value, openapi3.EnableJSONSchema2020(), openapi3.MultiErrors())
	}
	if err != nil {
		t.Errorf("%.500s: not as %s in openapi.yaml: %.2000v", text, schema, fmt.Sprint(err))
	}
}

// Check fails the test if the response violates the OpenAPI description, or if the server did not reject a request that
// violates it. The parameter body is the body of resp. A request with a body must have GetBody.
func (d *Description) Check(t testing.TB, sent *http.Request, resp *http.Response, body []byte) {
	t.Helper()
	if err := d.validateExchange(sent, resp, body); err != nil {
		t.Errorf("%s %.200s, %d %.300s: not as in openapi.yaml: %.2000v", sent.Method, sent.URL.RequestURI(), resp.StatusCode, body, err)
	}
}

func (d *Description) validateExchange(sent *http.Request, resp *http.Response, body []byte) error {
	req, err := normalizeRequest(sent)
	if err != nil {
		return err
	}
	// The schemas reject undocumented JSON members. Undocumented headers and query parameters are checked separately
	// below.
	in := &openapi3filter.RequestValidationInput{Request: req, Options: &openapi3filter.Options{
		MultiError: true, SkipSettingDefaults: true, RejectWhenRequestBodyNotSpecified: true,
		IncludeResponseStatus: true, ExcludeResponseBody: sent.Method == http.MethodHead,
	}}
	in.Route, in.PathParams = d.findRoute(req, resp.StatusCode, body)
	if resp.StatusCode != http.StatusMethodNotAllowed && !invalidRequestProblem.Match(body) {
		err = errors.Join(openapi3filter.ValidateRequest(req.Context(), in), checkUndocumentedRequest(in))
	}
	out := &openapi3filter.ResponseValidationInput{RequestValidationInput: in, Status: resp.StatusCode, Header: resp.Header, Options: in.Options}
	return errors.Join(err, openapi3filter.ValidateResponse(req.Context(), out.SetBodyBytes(body)), checkUndocumentedResponse(out))
}

// normalizeRequest returns a copy of sent in the form that the description uses: HEAD becomes GET, a blank body is
// dropped, and the Content-Type, which regions do not require, is set.
func normalizeRequest(sent *http.Request) (*http.Request, error) {
	req := sent.Clone(sent.Context())
	if req.Method == http.MethodHead {
		req.Method = http.MethodGet
	}
	var body []byte
	if sent.GetBody != nil {
		r, err := sent.GetBody()
		if err != nil {
			return nil, err
		}
		if body, err = io.ReadAll(r); err != nil {
			return nil, err
		}
	}
	body = bytes.TrimSpace(body)
	req.GetBody = func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(body)), nil }
	req.Body, req.ContentLength = io.NopCloser(bytes.NewReader(body)), int64(len(body))
	switch said := req.Header.Get("Content-Type"); {
	case req.URL.Path == "/batch", req.URL.Path == "/read":
		req.Header.Set("Content-Type", ndjsonContentType)
	case len(body) == 0: // With a Content-Type, the validator would decode the missing body.
		req.Header.Del("Content-Type")
	case said == "" || said == "application/x-www-form-urlencoded": // curl sends this Content-Type by default
		req.Header.Set("Content-Type", "application/json")
	}
	return req, nil
}

// findRoute returns the operation that req addresses, and its path parameters. If there is none, it returns an operation
// that allows only the responses for an unknown route, a wrong method and a missing key.
func (d *Description) findRoute(req *http.Request, status int, body []byte) (*routers.Route, map[string]string) {
	route, params, err := d.router.FindRoute(req)
	noRoute := status == http.StatusNotFound && bytes.Contains(body, []byte(`"/problems/no-route"`))
	if err != nil || noRoute || status == http.StatusMethodNotAllowed {
		all := d.spec.Components.Responses
		return &routers.Route{Spec: d.spec, PathItem: &openapi3.PathItem{}, Operation: &openapi3.Operation{
			Responses: openapi3.NewResponses(openapi3.WithStatus(400, all["Malformed"]), openapi3.WithStatus(404, all["NoRoute"]), openapi3.WithStatus(405, all["WrongMethod"])),
		}}, nil
	}
	for name, value := range params {
		if key, err := url.PathUnescape(value); err == nil {
			params[name] = key
		}
	}
	return route, params
}

// checkUndocumentedRequest returns an error for request headers and query parameters that the description lacks.
func checkUndocumentedRequest(in *openapi3filter.RequestValidationInput) error {
	known := map[string][]string{}
	for _, p := range slices.Concat(in.Route.PathItem.Parameters, in.Route.Operation.Parameters) {
		known[p.Value.In] = append(known[p.Value.In], p.Value.Name)
	}
	return errors.Join(checkKnownNames("request header", in.Request.Header, append(known["header"], standardHeaders()...)), checkKnownNames("part of the query", in.Request.URL.Query(), known["query"]))
}

// checkUndocumentedResponse returns an error for response headers that the description lacks.
func checkUndocumentedResponse(out *openapi3filter.ResponseValidationInput) error {
	response := out.RequestValidationInput.Route.Operation.Responses.Status(out.Status)
	if response == nil {
		return nil // ValidateResponse reports the undocumented status
	}
	known := slices.AppendSeq(standardHeaders(), maps.Keys(response.Value.Headers))
	return checkKnownNames("header", out.Header, known)
}

func checkKnownNames(what string, got map[string][]string, known []string) (err error) {
	for name := range got {
		if !slices.ContainsFunc(known, func(k string) bool { return strings.EqualFold(k, name) }) {
			err = errors.Join(err, fmt.Errorf("there is no %s %s", what, name))
		}
	}
	return err
}

// standardHeaders returns the generic HTTP and browser headers, which need not be documented.
func standardHeaders() []string {
	return []string{
		"Accept", "Accept-Encoding", "Accept-Ranges", "Connection", "Content-Length", "Content-Type", "Date", "Trailer", "Transfer-Encoding", "User-Agent", "Vary",
		"Access-Control-Allow-Origin", "Access-Control-Expose-Headers", "Cache-Control", "Content-Security-Policy", "Origin", "Referrer-Policy", "Sec-Fetch-Site", "X-Content-Type-Options",
	}
}
