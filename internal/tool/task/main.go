// Command task launches the version of task that tools/go.mod pins.
package main

import "github.com/pangea-db/pangea/internal/tool"

func main() { tool.Exec("github.com/go-task/task/v3/cmd/task") }
