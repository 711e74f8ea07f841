// Command region runs the server process of one region. It is a standalone build of `pangea region`.
package main

import (
	"github.com/pangea-db/pangea/cli/program"
	"github.com/pangea-db/pangea/cmd/region/command"
)

func main() { program.Main(command.New()) }
