// Command lab runs the local stack and the experiments. All its commands are also available in `pangea`.
package main

import (
	"github.com/pangea-db/pangea/internal/program"
	"github.com/pangea-db/pangea/lab"
)

func main() { program.Main(lab.Command()) }
