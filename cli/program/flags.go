package program

import (
	"os"
	"strings"

	"github.com/urfave/cli/v3"
)

// ServiceFlags returns the flags that all services have, followed by own. Each setting can also be given by an
// environment variable, such as PANGEA_LOG_LEVEL for -log-level.
func ServiceFlags(own ...cli.Flag) []cli.Flag {
	flags := append([]cli.Flag{
		&cli.StringFlag{Name: "log-format", Usage: "text or json", Value: "text"}, // first, so that it applies to errors in other variables
		&cli.StringFlag{Name: "log-level", Usage: "debug, info, warn or error", Value: "info"},
		&cli.StringFlag{Name: "topology", Usage: "`file` that describes the world", Value: "topology.yaml"},
		&cli.BoolFlag{Name: "watch-topology", Usage: "reload the topology file when it changes; if false, only on SIGHUP", Value: true, DefaultText: "true"},
		&cli.BoolFlag{Name: "named-hosts", Usage: "use process names as host names, such as region-us or links-us, as in containers"},
	}, own...)
	for _, flag := range flags {
		variable := cli.NewValueSourceChain(envVar("PANGEA_" + strings.ToUpper(strings.ReplaceAll(flag.Names()[0], "-", "_"))))
		switch f := flag.(type) {
		case *cli.StringFlag:
			f.Sources = variable
		case *cli.IntFlag:
			f.Sources = variable
		case *cli.DurationFlag:
			f.Sources = variable
		case *cli.BoolFlag:
			if f.Name != "check" { // It selects another action, and is no setting.
				f.Sources = variable
			}
		}
	}
	return flags
}

// envVar is like cli.EnvVar, but treats an empty variable as unset. Templates of deployments often leave one empty.
type envVar string

func (v envVar) Lookup() (string, bool) { return os.Getenv(v.Key()), os.Getenv(v.Key()) != "" }
func (v envVar) Key() string            { return string(v) }
func (v envVar) IsFromEnv() bool        { return true }
func (v envVar) String() string         { return "environment variable " + v.Key() }
func (v envVar) GoString() string       { return v.String() }

// ShutdownDelayFlag returns the flag that makes Serve give load balancers time to notice a shutdown.
func ShutdownDelayFlag() cli.Flag {
	return &cli.DurationFlag{Name: "shutdown-delay", Usage: "after SIGTERM, report not ready and keep serving for this `time`, such as 5s"}
}
