package node

import (
	"context"
	"fmt"

	"github.com/pangea-db/pangea/region"
)

// checksBeforeStandbyWarning is how many consecutive checks must find only asynchronous standbys. They span a minute,
// because a cluster manager such as Patroni makes a standby synchronous only some seconds after it has connected.
const checksBeforeStandbyWarning = 7

// checkStandbys records whether the database has standbys of which none is synchronous.
func (k *monitor) checkStandbys(ctx context.Context) error {
	if k.node.cfg.AllowAsyncStandbys {
		return nil
	}
	n, err := k.node.store.CountAsyncStandbys(ctx)
	switch {
	case err != nil:
	case n == 0:
		k.checksWithAsyncStandbys.Store(0)
	default:
		k.checksWithAsyncStandbys.Add(1)
	}
	return err
}

// standbyWarnings returns a warning if a failover of the database could lose commits. It is not a problem, because the
// region cannot tell whether a standby will ever be promoted (decision 062).
func (n *Node) standbyWarnings() []region.Problem {
	if n.monitor.checksWithAsyncStandbys.Load() < checksBeforeStandbyWarning {
		return nil
	}
	return []region.Problem{{
		Kind:   "async-standbys",
		Detail: fmt.Sprintf("no standby of the database of %s is synchronous, so promoting one can lose acknowledged writes", n.cfg.Region),
		Remedy: "Turn on synchronous replication in Postgres. If these standbys are never promoted, start the region with PANGEA_ALLOW_ASYNC_STANDBYS=true.",
	}}
}
