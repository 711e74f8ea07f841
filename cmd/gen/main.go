// Command gen generates a reproducible load and checks the results. It is a standalone build of `pangea gen`.
package main

import (
	"github.com/pangea-db/pangea/cli/program"
	"github.com/pangea-db/pangea/cmd/gen/command"
)

func main() { program.Main(command.New()) }
