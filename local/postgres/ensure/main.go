// Command ensure finds or installs PostgreSQL. It runs before the tests, so that parallel test packages do not all wait
// for the installation.
package main

import (
	"context"
	"fmt"
	"os"

	"github.com/pangea-db/pangea/local/postgres"
)

func main() {
	bin, err := postgres.EnsureInstalled(context.Background(), func(note string) { fmt.Fprintln(os.Stderr, note) })
	if err != nil {
		fmt.Fprintln(os.Stderr, "ensure:", err)
		os.Exit(1)
	}
	fmt.Printf("PostgreSQL %d is in %s\n", bin.Version, bin.Dir)
}
