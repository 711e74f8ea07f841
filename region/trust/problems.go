package trust

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"
	"time"

	"github.com/pangea-db/pangea/region"
)

// Problems returns what an operator has to correct in the credentials of this process.
func (t *Trust) Problems() []region.Problem {
	if !t.TLSEnabled() {
		return nil
	}
	problems := t.configProblems()
	if k := t.keys.Load(); k.Leaf != nil && time.Now().After(k.RenewAt) {
		problems = append(problems, region.Problem{
			Kind: "certificate", Detail: fmt.Sprintf("the certificate of %q is valid only until %s", k.FirstToExpire.Subject, k.FirstToExpire.NotAfter.Format(time.RFC3339)),
			Remedy: "run `pangea cert renew`, and copy the files that it names; if the certificate is an authority's, replace that first",
		})
	}
	return problems
}

// configProblems returns the problems with this process's credentials, other than an approaching expiry.
func (t *Trust) configProblems() (problems []region.Problem) {
	add := func(kind string, err error, remedy string) {
		if err != nil {
			problems = append(problems, region.Problem{Kind: kind, Detail: strings.ReplaceAll(err.Error(), "\n", "; "), Remedy: remedy})
		}
	}
	add("credentials", *t.loadErr.Load(), "correct the file: the process uses what it had read before, and would not start again")
	add("credentials", t.policy.Load().parseErr, "correct or delete that entry on every machine: it has no effect")
	if k := t.keys.Load(); k.Leaf != nil {
		renew := fmt.Sprintf("run `pangea cert renew %s`, and copy the file to its machine", t.cfg.Self)
		add("certificate", k.CheckHost(t.cfg.Host), renew)
		if k.Revoked {
			add("certificate", ErrRevoked, renew)
		}
	}
	return problems
}

// withOperatorAdvice adds advice for the operator to an error from reading a credential file.
func withOperatorAdvice(err error) error {
	switch {
	case errors.Is(err, fs.ErrPermission):
		return fmt.Errorf("%w: give the file to the user of this process (uid %d) with chown", err, os.Getuid())
	case errors.Is(err, fs.ErrNotExist):
		return fmt.Errorf("%w: topology.yaml has the key trust, so make the file with `pangea cert`, or copy it here", err)
	}
	return err
}
