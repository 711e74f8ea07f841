package node

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"syscall"
	"time"

	"github.com/dustin/go-humanize"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/position"
	"github.com/pangea-db/pangea/region/store"
	"github.com/pangea-db/pangea/region/topology"
)

// storageMeasurement holds the region's storage sizes and the peers' progress at one point in time.
type storageMeasurement struct {
	ownLog                  crdt.Origin
	stored                  crdt.Vector
	firstRetained           crdt.Vector
	logBytes                map[crdt.Origin]int64 // size of each log in bytes
	rows                    store.RowCounts
	sizes                   store.DiskUsage
	peers                   []position.PeerState
	retainedBytesByPeer     map[string]int64   // log bytes retained for each peer
	retainedBytesGrowthRate map[string]float64 // growth of retainedBytesByPeer per second, by peer
}

// measureStorage measures storage, updates the peers' registrations, and publishes the result for /status and the metrics.
func (k *monitor) measureStorage(ctx context.Context) error {
	m, err := k.takeMeasurement(ctx)
	if err != nil {
		return err
	}
	// Publish the bytes retained for each peer first, so that the metrics already show the cause when a peer is
	// de-registered.
	k.latestSpaceUsage.Store(&spaceUsage{k.latestSpaceUsage.Load().stores, m.retainedBytesByPeer, m.sizes.WALBytesWritten})
	k.updatePeerLogRetention(m)
	m.peers = k.node.tracker.View().Peers()
	stores, err := k.spaceUsageOfStores(m)
	if err != nil {
		return err
	}
	k.appliedAtLastMeasurement = k.node.tracker.Local().Applied
	k.latestSpaceUsage.Store(&spaceUsage{stores, m.retainedBytesByPeer, m.sizes.WALBytesWritten})
	return nil
}

func (k *monitor) takeMeasurement(ctx context.Context) (_ *storageMeasurement, err error) {
	local := k.node.tracker.Local()
	m := &storageMeasurement{
		ownLog: local.Origin, stored: local.Stored, logBytes: map[crdt.Origin]int64{},
		peers: k.node.tracker.View().Peers(), retainedBytesByPeer: map[string]int64{}, retainedBytesGrowthRate: map[string]float64{},
	}
	if m.firstRetained, err = k.node.store.FirstRetainedSeqs(ctx); err != nil {
		return nil, err
	}
	for log := range local.Stored {
		if m.logBytes[log], err = k.node.store.LogSize(ctx, log); err != nil {
			return nil, err
		}
	}
	if m.rows, err = k.node.store.RowCounts(ctx); err != nil {
		return nil, err
	}
	if m.sizes, err = k.node.store.DiskUsage(ctx); err != nil {
		return nil, err
	}
	for _, p := range m.peers {
		m.retainedBytesByPeer[p.Region] = m.retainedBytes(p.Applied)
		behind := k.peerBacklogs[p.Region]
		m.retainedBytesGrowthRate[p.Region] = behind.recordAndGetRate(time.Now(), m.retainedBytesByPeer[p.Region])
		k.peerBacklogs[p.Region] = behind
	}
	return m, nil
}

// spaceUsageOfStores returns the size, limit and growth forecast of each kind of storage, such as the logs, the stream and
// the disk. A time until space runs out is forecast only for the logs and the disk.
func (k *monitor) spaceUsageOfStores(m *storageMeasurement) ([]region.StorageUsage, error) {
	limits, unsettled := k.node.cfg.Topology.Retention, ""
	if m.rows.Tombstones > 0 && k.appliedAtLastMeasurement != nil {
		unsettled = k.node.tracker.View().PeerDelayingStability(k.appliedAtLastMeasurement)
	}
	stores := []region.StorageUsage{
		k.spaceUsageOfLogs(m, "outbox", func(log crdt.Origin) bool { return log == m.ownLog }),
		k.spaceUsageOfLogs(m, "inbox", func(log crdt.Origin) bool { return log != m.ownLog }),
		{
			Name: "stream", Size: k.node.stream.Size(), Unit: "bytes", Limit: limits.MaxStreamBytes,
			LimitDescription: "purging its oldest entries, which the outbox keeps",
		},
		{
			Name: "conflicts", Size: m.rows.Conflicts, Unit: "rows", Limit: limits.MaxConflicts,
			LimitDescription: "deleting the oldest; the ledger keeps their sums",
		},
		{
			Name: "idempotency", Size: m.rows.IdempotencyKeys, Unit: "rows",
			LimitDescription: fmt.Sprintf("deleting keys after %s", limits.IdempotencyKeyTTL),
		},
		{
			Name: "tombstones", Size: m.rows.Tombstones, Unit: "rows", CleanupBlockedBy: unsettled,
			LimitDescription: "deleting those that every region has, de-registered ones too; the last field of an object is kept",
		},
		{
			Name: "database", Size: m.sizes.DatabaseBytes, Unit: "bytes",
			LimitDescription: "what clients store, and the limits of outbox and inbox, which are part of it",
		},
	}
	if dir := k.node.stream.Dir(); dir != "" {
		disk, err := diskUsage(dir)
		if err != nil {
			return nil, err
		}
		stores = append(stores, disk)
	}
	if m.sizes.WALBytes >= 0 {
		stores = append(stores, region.StorageUsage{
			Name: "wal", Size: m.sizes.WALBytes, Unit: "bytes",
			LimitDescription: "checkpoints, by max_wal_size of Postgres; not while a replication slot or an archiver lags",
		})
	}
	for i := range stores {
		k.forecastGrowth(&stores[i], m)
	}
	return stores, nil
}

func diskUsage(dir string) (region.StorageUsage, error) {
	var s syscall.Statfs_t
	if err := syscall.Statfs(dir, &s); err != nil {
		return region.StorageUsage{}, fmt.Errorf("measure the disk of %s: %w", dir, err)
	}
	free, block := int64(s.Bavail), int64(s.Bsize) //nolint:unconvert // the field types differ between operating systems
	used := (int64(s.Blocks) - int64(s.Bfree)) * block
	return region.StorageUsage{
		Name: "disk", Size: used, Unit: "bytes", Limit: used + free*block,
		LimitDescription: "the file system of the stream; when a disk is full, writes are refused until space is freed",
	}, nil
}

// spaceUsageOfLogs returns the total space used by the logs that includeLog selects, labelled with name.
func (k *monitor) spaceUsageOfLogs(m *storageMeasurement, name string, includeLog func(crdt.Origin) bool) region.StorageUsage {
	limits := k.node.cfg.Topology.Retention
	s := region.StorageUsage{
		Name: name, Unit: "bytes", Limit: limits.MaxBytesPerPeer, CleanupBlockedBy: m.peerBlockingLogDeletion(k.appliedAtLastMeasurement, includeLog),
		LimitDescription: fmt.Sprintf("de-registering a peer for which %s of outbox and inbox are kept, or that is away for %s",
			humanize.IBytes(uint64(limits.MaxBytesPerPeer)), limits.MaxPeerAbsence),
	}
	for log, bytes := range m.logBytes {
		if includeLog(log) {
			s.Size += bytes
		}
	}
	return s
}

// peerBlockingLogDeletion returns the lagging peer for which the most log bytes are retained, or "". A peer lags if it
// is registered, and is behind the applied vector in a log that includeLog selects.
func (m *storageMeasurement) peerBlockingLogDeletion(applied crdt.Vector, includeLog func(crdt.Origin) bool) string {
	logs := slices.Collect(maps.Keys(applied))
	behind := slices.DeleteFunc(slices.Clone(m.peers), func(p position.PeerState) bool {
		return !p.Registered || !slices.ContainsFunc(logs, func(log crdt.Origin) bool { return includeLog(log) && p.Applied[log] < applied[log] })
	})
	if len(behind) == 0 {
		return ""
	}
	return slices.MaxFunc(behind, func(a, b position.PeerState) int {
		return cmp.Or(cmp.Compare(m.retainedBytesByPeer[a.Region], m.retainedBytesByPeer[b.Region]), cmp.Compare(a.SinceReport, b.SinceReport))
	}).Region
}

// forecastGrowth fills in the growth rate of the store s, and the time until that store reaches its size limit.
func (k *monitor) forecastGrowth(s *region.StorageUsage, m *storageMeasurement) {
	growth := k.growthByStore[s.Name]
	s.GrowthPerSecond, s.SecondsUntilFull = growth.recordAndGetRate(time.Now(), s.Size), -1
	k.growthByStore[s.Name] = growth
	switch s.Name {
	case "outbox", "inbox":
		s.SecondsUntilFull = m.secondsUntilDeregistered(k.node.cfg.Topology.Retention, s.CleanupBlockedBy)
	case "disk":
		s.SecondsUntilFull = secondsUntilFull(s.Limit-s.Size, s.GrowthPerSecond)
	}
}

// secondsUntilDeregistered estimates when peer will exceed the byte limit or the age limit of retention. It returns -1
// if neither is expected.
func (m *storageMeasurement) secondsUntilDeregistered(limits topology.Retention, peer string) float64 {
	i := slices.IndexFunc(m.peers, func(p position.PeerState) bool { return p.Region == peer })
	if i < 0 {
		return -1
	}
	left := secondsUntilFull(limits.MaxBytesPerPeer-m.retainedBytesByPeer[peer], m.retainedBytesGrowthRate[peer])
	if p := m.peers[i]; !p.Reachable {
		age := max(0, limits.MaxPeerAbsence-timeSinceReport(p)).Seconds()
		if left < 0 || age < left {
			left = age
		}
	}
	return left
}
