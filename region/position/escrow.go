package position

import (
	"fmt"
	"slices"
	"strings"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/recovery"
)

// EscrowAccounts returns the current escrow account of every region (I18).
func (v View) EscrowAccounts() region.EscrowAccounts {
	t := region.EscrowAccounts{Peers: make([]region.PeerAccount, len(v.peers))}
	if v.local != nil {
		t.Own, t.LogVerified = v.local.EscrowAccount, v.local.OwnLogState.Permits(recovery.MaySellStock)
	}
	for i, p := range v.peers {
		t.Peers[i] = region.PeerAccount{
			Name: crdt.Origin{Region: p.name, Epoch: p.lastReport.EscrowEpoch}, Epoch: p.lastReport.Origin.Epoch, LogVerified: !p.lastReport.LogUnverified,
			Available: v.reachable(p) && p.lastReport.Ready && p.lastReport.EscrowEpoch > 0,
		}
	}
	return t
}

// awaitsStockConfirmation reports whether the region should keep waiting for its peers' reports, because a write would
// freeze its stock.
func (v View) awaitsStockConfirmation() bool {
	if v.local.StockAtRiskSince.IsZero() {
		return false
	}
	awaited, timeout := v.peersYetToAcknowledge(), recovery.ReportingPeerConfirmationTimeout
	if slices.ContainsFunc(awaited, func(name string) bool { return !v.isReporting(v.peer(name)) }) {
		timeout = recovery.SilentPeerConfirmationTimeout
	}
	return len(awaited) > 0 && v.monotonicNow.Sub(v.local.StockAtRiskSince) < timeout
}

// RegionThatReleasesStock returns the only region that may put frozen stock (the units in abandoned escrow accounts) back on
// sale. If two regions could, both might sell the same units.
func (v View) RegionThatReleasesStock() string {
	if len(v.peers) == 0 {
		return v.self
	}
	return min(v.self, v.peers[0].name)
}

// WhyCannotReleaseStock returns why the region must not put frozen stock back on sale now, or "" if it may. All regions must
// be available, because any of them may store a sale or release of those units that this region lacks.
func (v View) WhyCannotReleaseStock() string {
	if away := v.UnavailablePeers(); len(away) > 0 {
		return fmt.Sprintf("a release of stock waits until %s is back, or removed from topology.yaml", strings.Join(away, " and "))
	}
	if v.RegionThatReleasesStock() != v.self {
		return v.RegionThatReleasesStock() + " releases stock"
	}
	for _, p := range v.peers {
		for log, seq := range p.lastReport.Stored {
			if at := v.peer(log.Region); v.local.Applied[log] < seq && (at == nil || at.lastReport.Origin != log) {
				return fmt.Sprintf("a release of stock waits for entries of %s", log)
			}
		}
	}
	return ""
}
