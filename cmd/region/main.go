// Command region runs the server process of one region. It is a standalone build of `pangea region`.
package main

import (
	"github.com/pangea-db/pangea/cmd/region/command"
	"github.com/pangea-db/pangea/internal/program"
)

func main() { program.Main(command.New()) }
