// Command staticcheck launches the version of staticcheck that tools/go.mod pins.
package main

import "github.com/pangea-db/pangea/internal/tool"

func main() { tool.Exec("honnef.co/go/tools/cmd/staticcheck") }
