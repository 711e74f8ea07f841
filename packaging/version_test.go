package packaging

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/internal/build"
)

// The clients and the chart can be installed straight from a checkout, so they repeat the version.
func TestVersionsAgree(t *testing.T) {
	const npmVersion = `"name": "@pangea-db/client",\s+"version": "(.*)"`
	const fileName = `pangea(?:[-_]db(?:-client)?)?[-_:](\d+\.\d+\.\d+)`
	for file, pattern := range map[string]string{
		"internal/build/build.go":               `^const Release = "(\d+\.\d+\.\d+)"$`, // as common.sh reads it
		"clients/python/src/pangea/__init__.py": `^__version__ = "(.*)"`,
		"clients/typescript/package.json":       npmVersion,
		"clients/typescript/package-lock.json":  npmVersion,
		"clients/typescript/src/index.ts":       `^export const VERSION.* = "(.*)"`,
		"clients/typescript/README.md":          `pangea-db-client-(\S+)\.tgz`,
		"packaging/helm/Chart.yaml":             `^(?:version|appVersion): ["']?([^"'\s]+)`,
		"docs/releases.md":                      fileName,
		"docs/kubernetes.md":                    fileName,
		"README.md":                             `\[release ([\d.]+)\]`,
		"examples/social/package-lock.json":     npmVersion,
	} {
		text, err := os.ReadFile(filepath.Join("..", file))
		if err != nil {
			t.Fatal(err)
		}
		matches := regexp.MustCompile("(?m)"+pattern).FindAllStringSubmatch(string(text), -1)
		if len(matches) == 0 {
			t.Errorf("%s has no version that matches %s", file, pattern)
		}
		for _, match := range matches {
			if match[1] != build.Release {
				t.Errorf("%s has version %s, want %s", file, match[1], build.Release)
			}
		}
	}
	if got := build.Version(); !strings.HasPrefix(got, build.Release+", commit ") {
		t.Errorf("--version prints %q, want %s and the commit", got, build.Release)
	}
}
