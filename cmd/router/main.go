// Command router proxies client requests to the nearest ready region. It is a standalone build of `pangea router`.
package main

import (
	"github.com/pangea-db/pangea/cli/program"
	"github.com/pangea-db/pangea/cmd/router/command"
)

func main() { program.Main(command.New()) }
