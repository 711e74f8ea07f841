package chaos

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/jedib0t/go-pretty/v6/table"
	"github.com/jedib0t/go-pretty/v6/text"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/region"
)

// String renders s as two tables, one of regions and one of links.
func (s Status) String() string {
	if s.LinksError != "" {
		return s.renderRegionTable() + "\n\nlinks unknown: " + s.LinksError + "\n"
	}
	return s.renderRegionTable() + "\n\n" + s.renderLinkTable() + "\n"
}

func (s Status) renderRegionTable() string {
	t := table.NewWriter()
	t.SetStyle(table.StyleLight)
	t.AppendHeader(table.Row{"region", "process", "postgres", "router", "clock", "ready", "entries it lacks", "vector"})
	for _, r := range s.Regions {
		row := table.Row{r.Name, r.Process, r.Postgres, r.Router}
		switch {
		case r.HasNoDatabase:
			row = append(row, "", "no data: destroyed, or never started")
		case r.StatusError != "":
			row = append(row, "", text.WrapSoft("no: "+r.StatusError, 40))
		default:
			row = append(row, formatClockOffset(r.ClockOffset), r.formatReadiness(), r.formatLag(), r.VersionVector)
		}
		t.AppendRow(row)
	}
	if s.Witness != "" {
		t.AppendRow(table.Row{region.Witness, s.Witness})
	}
	return t.Render()
}

func (r RegionStatus) formatReadiness() string {
	switch {
	case !r.Ready:
		return text.WrapSoft(strings.TrimSuffix("no: "+r.NotReadyReason, ": "), 40)
	case r.ReadyWithoutPeers:
		return "yes, isolated"
	}
	return "yes"
}

func (r RegionStatus) formatLag() string {
	var parts []string
	for _, o := range r.MissingEntries.Origins() {
		parts = append(parts, fmt.Sprintf("%d of %s", r.MissingEntries[o], o))
	}
	return cmp.Or(strings.Join(parts, ", "), "none")
}

func (s Status) renderLinkTable() string {
	t := table.NewWriter()
	t.SetStyle(table.StyleLight)
	t.AppendHeader(table.Row{"data", "dialed as", "round trip", "limit", "state"})
	for _, l := range s.Links {
		rtt, limit, state := fmt.Sprintf("%v ± %v", l.RTT, l.Jitter), "", l.State
		if l.NATS.Health == links.ProxyMissing {
			rtt = ""
		}
		if l.BandwidthLimitKBps > 0 {
			limit = formatBandwidth(l.BandwidthLimitKBps)
		}
		if state != string(links.Healthy) {
			state = "✂ " + state
		}
		dialed := l.NATS.Name()
		if l.HTTP.Dialer != "" {
			dialed = strings.TrimSuffix(dialed, "nats") + "{nats,http}"
		}
		t.AppendRow(table.Row{l.From + " ──▶ " + l.To, dialed, rtt, limit, state})
	}
	return t.Render()
}
