// Command toxiproxy simulates the network between regions. It is a standalone build of `pangea toxiproxy-server`.
package main

import (
	"github.com/pangea-db/pangea/cli/program"
	"github.com/pangea-db/pangea/cmd/toxiproxy/command"
)

func main() { program.Main(command.New()) }
