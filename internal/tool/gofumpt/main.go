// Command gofumpt launches the version of gofumpt that tools/go.mod pins.
package main

import "github.com/pangea-db/pangea/internal/tool"

func main() { tool.Exec("mvdan.cc/gofumpt") }
