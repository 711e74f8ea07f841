package openapi_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/openapi"
	"github.com/pangea-db/pangea/tests/kit/openapitest"
)

// A response has no members and no headers but those in the file: so its objects are closed,
// and each response has a list of headers to compare with.
func TestResponsesAreClosed(t *testing.T) {
	eachObject(t, func(at string, o map[string]any) {
		_, closed := o["additionalProperties"]
		if o["type"] == "object" && !closed && !strings.Contains(at, "/requestBody/") {
			t.Errorf("%s has no additionalProperties", at)
		}
		_, content := o["content"]
		if _, headers := o["headers"]; content && !headers && strings.Contains(at, "/responses/") {
			t.Errorf("%s has no headers", at)
		}
	})
}

func TestTypes(t *testing.T) {
	f := openapitest.Read(t)
	f.CheckType(t, "Status", region.Status{})
	f.CheckType(t, "Digest", region.Digest{})
	f.CheckType(t, "LedgerRow", region.LedgerRow{})
	f.CheckType(t, "Conflict", region.Conflict{})
	f.CheckType(t, "ErasureStatus", region.ErasureStatus{})
}

func TestClasses(t *testing.T) {
	var named any
	eachObject(t, func(at string, o map[string]any) {
		if at == "/components/schemas/Class" {
			named = o["enum"]
		}
	})
	if got, want := fmt.Sprint(named), fmt.Sprint(region.Classes()); got != want {
		t.Errorf("the schema Class has %s, want %s", got, want)
	}
}

// problemsInCode returns the names of the problem types that regions and routers return.
func problemsInCode(t *testing.T) (code []string) {
	t.Helper()
	for pattern, named := range map[string]string{
		"../api/problem.go":             `{\d+, "([a-z-]+)"`,
		"../../router/*.go":             `(?:{\s*[45]\d\d,\s*"|"/problems/)([a-z-]+)"`,
		"../../dashboards/console/*.go": `problem\.Write\(w, \w+(?:\.\w+)?, "([a-z-]+)"`,
	} {
		found := inFiles(t, pattern, regexp.MustCompile(named))
		if len(found) == 0 {
			t.Errorf("no problem in %s: has %s changed?", pattern, named)
		}
		code = append(code, found...)
	}
	return set(code)
}

func TestProblemsAreDocumented(t *testing.T) {
	page := inFiles(t, "../../docs/problems.md", regexp.MustCompile("(?m)^\\| `([a-z-]+)` \\|"))
	slices.Sort(page)
	if diff := cmp.Diff(problemsInCode(t), page); diff != "" {
		t.Errorf("problem types in the code and in docs/problems.md (-code +page):\n%s", diff)
	}
}

// TestProblems checks that openapi.yaml has exactly the problem types of the code, both in the schema Problem and
// in its responses.
func TestProblems(t *testing.T) {
	code := problemsInCode(t)
	names := map[bool][]string{} // of the responses, and of the schema Problem
	eachObject(t, func(at string, o map[string]any) {
		all, _ := o["enum"].([]any)
		for _, name := range all {
			if name, ok := strings.CutPrefix(name.(string), "/problems/"); ok {
				whole := strings.HasPrefix(at, "/components/schemas/Problem/")
				names[whole] = append(names[whole], name)
			}
		}
	})
	for whole, got := range names {
		if diff := cmp.Diff(code, set(got)); diff != "" {
			t.Errorf("names in the schema Problem: %v; code and openapi.yaml (-code +file):\n%s", whole, diff)
		}
	}
}

// eachObject calls visit with every object of the file, and where it is.
func eachObject(t *testing.T, visit func(at string, object map[string]any)) {
	t.Helper()
	var file any
	if err := json.Unmarshal([]byte(openapi.JSON()), &file); err != nil {
		t.Fatal(err)
	}
	var each func(at string, value any)
	each = func(at string, value any) {
		switch v := value.(type) {
		case map[string]any:
			visit(at, v)
			for name, member := range v {
				each(at+"/"+name, member)
			}
		case []any:
			for _, element := range v {
				each(at, element)
			}
		}
	}
	each("", file)
}

func inFiles(t *testing.T, pattern string, named *regexp.Regexp) (names []string) {
	t.Helper()
	files, err := filepath.Glob(pattern)
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range files {
		if strings.HasSuffix(file, "_test.go") {
			continue
		}
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range named.FindAllStringSubmatch(string(text), -1) {
			names = append(names, match[1])
		}
	}
	return names
}

func set(names []string) []string { return slices.Compact(slices.Sorted(slices.Values(names))) }
