// Command lab runs the local stack and the experiments. All its commands are also available in `pangea`.
package main

import (
	"github.com/pangea-db/pangea/cli/program"
	"github.com/pangea-db/pangea/lab"
)

func main() { program.Main(lab.Command()) }
