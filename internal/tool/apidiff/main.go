// Command apidiff launches the version of apidiff that tools/go.mod pins.
package main

import "github.com/pangea-db/pangea/internal/tool"

func main() { tool.Exec("golang.org/x/exp/cmd/apidiff") }
