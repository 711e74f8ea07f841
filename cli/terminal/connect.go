package terminal

import (
	"fmt"
	"math"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/region/trust"
)

// WaitForRestarts returns cfg with the settings that make a call wait for a restarting region until the call's deadline.
func WaitForRestarts(cfg client.Config) client.Config {
	cfg.ReconnectTimeout, cfg.OnBehind = math.MaxInt64, client.BehindWait
	return cfg
}

// ConnectionFlags returns the flags that Config reads.
func ConnectionFlags() []cli.Flag {
	return []cli.Flag{
		&cli.StringFlag{
			Name: "address", Usage: "`URL` of a region or router, several with commas, or the name of one region; the token is in " + trust.TokenEnvVar,
			DefaultText: "the regions of topology.yaml", Sources: cli.EnvVars("PANGEA_ADDRESS"),
		},
		&cli.StringFlag{Name: "ca", Usage: "`FILE` of the authority of an https --address", Sources: cli.EnvVars("PANGEA_CA")},
	}
}

// Config returns the configuration of a client for --address or, without it, for the regions of topology.yaml.
func Config(c *cli.Command) (client.Config, error) {
	cfg := WaitForRestarts(client.Config{CAFile: c.String("ca"), Token: strings.TrimSpace(os.Getenv(trust.TokenEnvVar))})
	for address := range strings.FieldsSeq(strings.ReplaceAll(c.String("address"), ",", " ")) {
		switch {
		case strings.Contains(address, "://"):
		case cfg.CAFile != "":
			address = "https://" + address
		default:
			address = "http://" + address
		}
		cfg.Addresses = append(cfg.Addresses, address)
	}
	name := c.String("address")
	if len(cfg.Addresses) > 0 && strings.ContainsAny(name, ":.") {
		return cfg, nil
	}
	topo, _, err := ReadTopology(c.String("root"))
	if err != nil {
		return cfg, fmt.Errorf("%w; or name a region or router with --address URL", err)
	}
	transport := &http.Transport{MaxIdleConnsPerHost: 16, IdleConnTimeout: 15 * time.Second}
	cfg = WaitForRestarts(client.Config{HTTP: trust.NewCLIAccess(topo).Client(transport)})
	if name != "" {
		r, err := topo.Region(name)
		cfg.Addresses = []string{"http://" + r.HTTP}
		return cfg, err
	}
	for _, r := range topo.Regions {
		cfg.Addresses = append(cfg.Addresses, "http://"+r.HTTP) // The dialer adds TLS if the world has it.
	}
	return cfg, nil
}
