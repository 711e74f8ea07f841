// Command router proxies client requests to the nearest ready region. It is a standalone build of `pangea router`.
package main

import (
	"github.com/pangea-db/pangea/cmd/router/command"
	"github.com/pangea-db/pangea/internal/program"
)

func main() { program.Main(command.New()) }
