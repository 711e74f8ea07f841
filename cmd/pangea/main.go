// Command pangea contains all of Pangea: the servers, the operator's commands, the local stack, and the tools for load,
// faults and experiments. The packages below cmd are not a stable API.
package main

import (
	"os"
	"path/filepath"

	"github.com/pangea-db/pangea/cli/program"
)

func main() { program.Main(commandForExecutableName(filepath.Base(os.Args[0]))) }
