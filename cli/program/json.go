package program

import (
	"encoding/json"
	"io"

	"github.com/urfave/cli/v3"
)

// JSONFlag returns the -json flag, which makes a command print its result as JSON.
func JSONFlag() cli.Flag {
	return &cli.BoolFlag{Name: "json", Usage: "print the result as JSON, and everything else to stderr"}
}

// ProgressWriter returns the writer for a command's progress messages: stderr with -json, and otherwise stdout.
func ProgressWriter(c *cli.Command) io.Writer {
	if c.Bool("json") {
		return c.Root().ErrWriter
	}
	return c.Root().Writer
}

// PrintResult prints a command's result: as JSON if -json is set, and otherwise by calling printText.
func PrintResult(c *cli.Command, result any, printText func(io.Writer)) error {
	if !c.Bool("json") {
		printText(c.Root().Writer)
		return nil
	}
	out := json.NewEncoder(c.Root().Writer)
	out.SetIndent("", "  ")
	return out.Encode(result)
}
