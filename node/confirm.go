package node

import (
	"context"
	"fmt"
	"net/http"

	"github.com/pangea-db/pangea/internal/dial"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/region"
)

// peerProcessIDChecker returns a function that checks a process ID against the ID that the peer returns from GET /status.
// Older builds return no ID, and pass the check.
func (n *Node) peerProcessIDChecker(peer string) func(ctx context.Context, instance string) error {
	via := &http.Client{Transport: &http.Transport{DisableKeepAlives: true, DialContext: n.trust.Dialer((&dial.Dialer{}).DialContext, n.topology.Load)}} // no timeout, because ctx has a deadline
	return func(ctx context.Context, instance string) error {
		var s region.Status
		if err := request.GetJSON(ctx, via, "http://"+n.peerAddress(peer), "/status", &s); err != nil {
			return fmt.Errorf("ask %s for its process: %w", peer, err)
		}
		if s.Instance != "" && s.Instance != instance {
			return fmt.Errorf("it is process %s, and %s reports", s.Instance, instance)
		}
		return nil
	}
}
