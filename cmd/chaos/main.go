// Command chaos injects faults into the local stack and heals them. It is a standalone build of `pangea chaos`.
package main

import (
	"github.com/pangea-db/pangea/cli/program"
	"github.com/pangea-db/pangea/cmd/chaos/command"
)

func main() { program.Main(command.New()) }
