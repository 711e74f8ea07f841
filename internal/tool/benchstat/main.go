// Command benchstat launches the version of benchstat that tools/go.mod pins.
package main

import "github.com/pangea-db/pangea/internal/tool"

func main() { tool.Exec("golang.org/x/perf/cmd/benchstat") }
