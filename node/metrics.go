package node

import (
	"math"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/pangea-db/pangea/internal/metric"
)

// metricsCollector exports the state of the tracker, the monitor and the garbage collector to Prometheus.
type metricsCollector struct{ node *Node }

// Describe implements prometheus.Collector.
func (c metricsCollector) Describe(ch chan<- *prometheus.Desc) { prometheus.DescribeByCollect(c, ch) }

// Collect implements prometheus.Collector.
func (c metricsCollector) Collect(ch chan<- prometheus.Metric) {
	gauge := func(name, help string, value float64, labels prometheus.Labels) {
		ch <- prometheus.MustNewConstMetric(prometheus.NewDesc("pangea_"+name, help, nil, labels), prometheus.GaugeValue, value)
	}
	c.collectRegion(gauge)
	c.collectHealth(gauge)
	c.collectPeers(gauge)
	c.collectLogs(gauge)
	c.collectStorageUsage(gauge)
	for _, job := range c.node.gc.Status() {
		task := prometheus.Labels{"task": job.Name} // named "task" because Prometheus sets the label "job" itself
		gauge("gc_backlog", "Items that a job of the garbage collector has yet to delete. Large numbers are estimates.", float64(job.Backlog), task)
		gauge("gc_oldest_seconds", "For how long the oldest item of that backlog has been garbage.", job.BacklogAgeSeconds, task)
		gauge("gc_waiting", "1 if the job waits for a region, a clock or a retry after an error; /status says for what.", metric.Bool(job.WaitsFor != ""), task)
	}
	if written := c.node.monitor.latestSpaceUsage.Load().walBytesWritten; written > 0 {
		ch <- prometheus.MustNewConstMetric(prometheus.NewDesc("pangea_wal_written_bytes_total",
			"What the database has written to its write-ahead log, since its cluster was made.", nil, nil), prometheus.CounterValue, float64(written))
	}
}

type gaugeFunc func(name, help string, value float64, labels prometheus.Labels)

func (c metricsCollector) collectRegion(gauge gaugeFunc) {
	n := c.node
	ready, _ := n.tracker.Ready()
	gauge("ready", "1 if the region serves clients.", metric.Bool(ready), nil)
	view := n.tracker.View()
	gauge("merge_stalled", "1 if merges of other regions' writes have kept failing for 5 s; /status has the error.", metric.Bool(view.WhyMergeStalled() != ""), nil)
	gauge("topology_differs", "1 if a reachable peer has another topology.yaml; /status names it.", metric.Bool(view.TopologyMismatch() != ""), nil)
	gauge("pins_unlisted", "Pins that the region honours although its topology.yaml lacks them.", float64(len(view.PinsNotInTopology())), nil)
	gauge("handles_decided", "1 if the region can serve claims of the handles that it owns; if not, /status says why.", metric.Bool(n.whyHandlesUnavailable() == ""), nil)
	gauge("clock_lead_seconds", "How far this region's clock, and with it the stamps of its writes, is ahead of the median of all regions' clocks.", view.ClockAheadOfMedian().Seconds(), nil)
}

func (c metricsCollector) collectHealth(gauge gaugeFunc) {
	for _, l := range c.node.watchdog.Status() {
		gauge("loop_stuck", "1 if a background loop hangs or keeps failing; /status has the error.", metric.Bool(l.Stuck), prometheus.Labels{"loop": l.Name})
	}
	gauge("stock_frozen_units", "Units of all stocks that no region sells until an operator releases them.", c.node.frozenStock.Total().Units, nil)
	gauge("database_standbys_asynchronous", "1 if the database has had standbys for a minute, none is synchronous, and that is not declared as intended.", metric.Bool(c.node.standbyWarnings() != nil), nil)
}

func (c metricsCollector) collectPeers(gauge gaugeFunc) {
	for _, p := range c.node.tracker.View().Peers() {
		peer := prometheus.Labels{"peer": p.Region}
		gauge("peer_registered", "1 if the peer's progress holds this region's logs back.", metric.Bool(p.Registered), peer)
		gauge("peer_reachable", "1 if the peer has reported within 5 s.", metric.Bool(p.Reachable), peer)
		gauge("peer_silent_seconds", "Time since the peer's last report.", p.SinceReport.Seconds(), peer)
		gauge("peer_clock_offset_seconds", "How far the peer's clock is ahead of this region's, by the best estimate.", c.node.tracker.View().ClockOffset(p.Region).Seconds(), peer)
	}
}

func (c metricsCollector) collectLogs(gauge gaugeFunc) {
	for log, lag := range c.node.tracker.View().Lag() {
		origin := prometheus.Labels{"origin": log.String()}
		gauge("lag_entries", "Entries of another log that are not applied here.", float64(lag.Entries), origin)
		gauge("lag_writes", "Events of another log that are not applied here.", float64(lag.Writes), origin)
		gauge("lag_seconds", "Age of the oldest entry of another log that is not applied here, corrected for the clocks' difference. If no reachable region has had a report from its origin for 2 s, at least the time since the last contact.", lag.Age.Seconds(), origin)
		gauge("lag_seconds_left", "Time until nothing of another log is missing here, at the recent rates of applying and writing; -1 if that is unknown, as when the lag does not shrink.", lag.TimeToCatchUp.Seconds(), origin)
	}
	local := c.node.tracker.Local()
	if local == nil {
		return
	}
	gauge("log_head_entries", "Last entry of this region's own log.", float64(local.Head.Seq), nil)
	for log, seq := range local.Stored {
		origin := prometheus.Labels{"origin": log.String()}
		gauge("log_stored_entries", "Last entry in the database, applied or not, by log.", float64(seq), origin)
		gauge("log_applied_entries", "Last entry applied here, by log.", float64(local.Applied[log]), origin)
	}
	for log, w := range local.BlockedLogs {
		gauge("blocked_seconds", "How long the next entry of a log has waited for an entry of another that it depends on.",
			time.Since(w.Since).Seconds(), prometheus.Labels{"origin": log.String(), "on": w.MissingDep.Origin.String()})
	}
}

func (c metricsCollector) collectStorageUsage(gauge gaugeFunc) {
	space := c.node.monitor.latestSpaceUsage.Load()
	for peer, bytes := range space.retainedBytesByPeer {
		gauge("peer_held_bytes", "Bytes of the logs that are retained because the peer has not applied them.", float64(bytes), prometheus.Labels{"peer": peer})
	}
	for _, s := range space.stores {
		store := prometheus.Labels{"store": s.Name}
		switch {
		case s.Unit == "rows" && s.Limit > 0:
			gauge("space_limit_rows", "Rows at which a store is cut back.", float64(s.Limit), store)
		case s.Limit > 0:
			gauge("space_limit_bytes", "Size at which a store is cut back, or cannot grow.", float64(s.Limit), store)
		}
		if s.Unit == "rows" {
			gauge("space_rows", "Number of rows in a store; beyond 10,000 an estimate.", float64(s.Size), store)
		} else {
			gauge("space_bytes", "Size of a store in bytes.", float64(s.Size), store)
		}
		for peer := range space.retainedBytesByPeer {
			gauge("space_blocked", "1 if this peer holds back garbage collection of the store.", metric.Bool(s.CleanupBlockedBy == peer), prometheus.Labels{"store": s.Name, "peer": peer})
		}
		left := s.SecondsUntilFull
		if left < 0 {
			left = math.Inf(1)
		}
		gauge("space_runs_out_seconds", "Time until a store reaches its limit, at the growth of the last five minutes; +Inf if it does not.", left, store)
	}
}
