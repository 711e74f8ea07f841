package command

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"os"
	"strings"
	"unicode"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/cli/program"
	"github.com/pangea-db/pangea/gen"
	"github.com/pangea-db/pangea/region/trust"
)

func topologyFlag() cli.Flag {
	return &cli.StringFlag{Name: "topology", Value: "topology.yaml", Usage: "the description of the world"}
}

func outputDirFlag() cli.Flag {
	return &cli.StringFlag{Name: "out", Value: ".pangea/gen", Usage: "folder of the results of runs"}
}

func caFlag() cli.Flag {
	return &cli.StringFlag{
		Name: "ca", Usage: "`FILE` of the authority of an https -target; the token is in " + trust.TokenEnvVar,
		DefaultText: "the authority and a token of -topology if it has trust, else the system's authorities",
	}
}

// endpointsFromFlags returns one endpoint for each -target URL.
func endpointsFromFlags(cmd *cli.Command) (list []gen.Endpoint, err error) {
	for _, url := range cmd.StringSlice("target") {
		e := gen.Endpoint{Name: url, URL: url}
		if strings.HasPrefix(strings.ToLower(url), "https:") {
			if e.Credentials, err = loadCredentials(cmd); err != nil {
				return nil, err
			}
		}
		list = append(list, e)
	}
	return list, nil
}

// loadCredentials returns the TLS configuration and bearer token for an https target. To prevent leaks, a token from
// the deployment's credentials directory is sent only to servers certified by that deployment's CA.
func loadCredentials(cmd *cli.Command) (*trust.CLIAccess, error) {
	file, token := cmd.String("ca"), strings.TrimSpace(os.Getenv(trust.TokenEnvVar))
	if top, err := program.LoadTopology(cmd); file == "" && err == nil && top.TrustPath != "" {
		file, token = trust.AuthorityFile(top.TrustDir()), cmp.Or(token, trust.MostPrivilegedToken(top.TrustDir()))
	}
	config := &tls.Config{}
	if file != "" {
		authorities, err := os.ReadFile(file)
		if err != nil {
			return nil, fmt.Errorf("ca: %w", err)
		}
		if config.RootCAs = x509.NewCertPool(); !config.RootCAs.AppendCertsFromPEM(authorities) {
			return nil, fmt.Errorf("ca: %s has no certificate in PEM", file)
		}
	}
	tool := &trust.CLIAccess{Dial: (&tls.Dialer{Config: config}).DialContext}
	if strings.ContainsFunc(token, unicode.IsSpace) {
		return nil, fmt.Errorf("%s has several words: want one token", trust.TokenEnvVar)
	} else if token != "" {
		tool.Authorization = "Bearer " + token
	}
	return tool, nil
}
