// Command convert generates openapi.json from openapi.yaml in the current directory.
package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"

	"github.com/goccy/go-yaml"
)

func main() {
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, "convert:", err)
		os.Exit(1)
	}
}

func run() error {
	text, err := os.ReadFile("openapi.yaml")
	if err != nil {
		return err
	}
	if text, err = convert(text); err != nil {
		return err
	}
	return os.WriteFile("openapi.json", text, 0o644)
}

// convert turns YAML into indented JSON, preserving the order of members.
func convert(text []byte) ([]byte, error) {
	compact, err := yaml.YAMLToJSON(text)
	if err != nil {
		return nil, err
	}
	var readable bytes.Buffer
	err = json.Indent(&readable, compact, "", " ")
	return readable.Bytes(), err
}
