// Command gotestsum launches the version of gotestsum that tools/go.mod pins.
package main

import "github.com/pangea-db/pangea/internal/tool"

func main() { tool.Exec("gotest.tools/gotestsum") }
