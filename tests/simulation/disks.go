package simulation

import (
	"context"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region/store"
)

// destroyDisks stops a region and deletes its database and its stream.
func (w *World) destroyDisks(words []string) {
	m := w.machine(words[0])
	if m.voteFile != nil {
		m.stop()
		m.voteFile.replace(nil)
		return
	}
	if w.isLastSurvivingRegion(m) || w.hasLastCopyOfEntry(m) && !w.isForceRemoved(m.name) { // only stop the region: destroying the last copy of replicated data is outside the guarantees
		m.stop()
		return
	}
	m.vectorOfDestroyedDisks = m.database.currentTables().storedVector()
	m.noteAppliedVector()
	w.noteDiskLoss(m, !m.decommissioned)
	log := m.database.logHead().Origin
	for _, other := range w.machines {
		if other.runningProcess != nil && other.runningProcess.knowsLog(log) {
			w.processesAwareOfDestroyedLog[log] = append(w.processesAwareOfDestroyedLog[log], other.runningProcess)
		}
	}
	m.stop()
	m.knownRegions = nil
	m.database.restart(false, func() { m.database.tables = nil; m.database.instanceID++ })
	_ = m.stream.updateState(func(h *streamState) error { *h = streamState{incarnation: h.incarnation + 1}; return nil })
}

// isDestroyed reports whether the region has lost its disks, and has not come back.
func (m *machine) isDestroyed() bool {
	return m.runningProcess == nil && m.database.logHead() == (store.LogHead{})
}

// isLastSurvivingRegion reports whether there are regions other than m, and all of them are destroyed.
func (w *World) isLastSurvivingRegion(m *machine) bool {
	for _, other := range w.machines {
		if other != m && !other.isDestroyed() {
			return false
		}
	}
	return len(w.machines) > 1
}

// hasLastCopyOfEntry reports whether m stores the only copy of an entry that another region has lost with its disks.
func (w *World) hasLastCopyOfEntry(m *machine) bool {
	elsewhere, perished := crdt.Vector{}, crdt.Vector{}
	for _, other := range w.machines {
		if other != m && other.voteFile == nil {
			elsewhere.Join(other.database.currentTables().storedVector())
			perished.Join(other.vectorOfDestroyedDisks)
		}
	}
	for log, seq := range m.database.currentTables().storedVector() {
		if min(seq, perished[log]) > elsewhere[log] {
			return true
		}
	}
	return false
}

// noteDiskLoss records which logs are affected by the loss of the machine's database. The checker ignores their event
// counts. If streamLost is true, it also accepts the loss of their last entries.
func (w *World) noteDiskLoss(m *machine, streamLost bool) {
	for _, p := range w.dataSubjects {
		if p.logsPurgedByRegion[m.name] {
			p.logsPurgedByRegion[m.name] = false
		}
	}
	w.skipHandleChecks = w.skipHandleChecks || streamLost && (w.hadQuorumWithWitnessOnly(m) || w.hasUnreplicatedSingleRegionWrites(m))
	for log, gone := range w.lostLogs { // if an earlier fault took the database, the stream held the last copy of the region's log
		w.lostLogs[log] = gone || streamLost && log.Region == m.name
	}
	m.database.mu.Lock()
	defer m.database.mu.Unlock()
	t := m.database.tables
	if t == nil {
		return
	}
	w.lostLogs[t.logHead.Origin] = w.lostLogs[t.logHead.Origin] || streamLost
	for log, p := range t.logPositions {
		if log.Region == m.name || w.isSoleHolderOfLog(m, log, p.Stored) {
			w.lostLogs[log] = w.lostLogs[log] || streamLost
		}
	}
}

// isSoleHolderOfLog reports whether only machine m has a decommissioned region's log up to storedSeq. That can happen
// because decommissioning does not wait for de-registered peers.
func (w *World) isSoleHolderOfLog(m *machine, log crdt.Origin, storedSeq uint64) bool {
	if from := w.machines[log.Region]; from == nil || !from.decommissioned {
		return false
	}
	for _, other := range w.machines {
		if other == m || other.decommissioned {
			continue
		}
		if t := other.database.currentTables(); t != nil && t.logPositions[log].Stored >= storedSeq {
			return false
		}
	}
	return true
}

// takeBackup takes a consistent backup of a region's database and stream.
func (w *World) takeBackup(words []string) {
	m := w.machine(words[0])
	if m.voteFile != nil {
		v, revision, _ := m.voteFile.LoadVote(context.Background())
		m.voteFile.backup = &voteFile{vote: v, revision: revision}
		return
	}
	h, _ := m.stream.snapshot()
	m.database.mu.Lock()
	defer m.database.mu.Unlock()
	m.backup = &backup{m.database.tables, h}
}

// restoreBackup restores a region's backup: the database's files, a dump of the database, or the whole machine. The region's
// process keeps running unless the machine is restored.
func (w *World) restoreBackup(words []string) {
	m := w.machine(words[0])
	if m.voteFile != nil {
		runs := m.runningProcess != nil
		m.stop()
		m.voteFile.replace(m.voteFile.backup)
		if runs {
			m.start()
		}
		return
	}
	if m.backup == nil || m.backup.tables == nil || w.restoreTakesLastCopy(m) {
		return
	}
	m.vectorBeforeRestore = m.database.currentTables().storedVector()
	runs := m.runningProcess != nil
	restored := m.restoredTables(words[1])
	w.permitOverselling(m, words[1])
	w.noteBackupOnlyEntries(m.backup.tables)
	w.noteDiskLoss(m, words[1] == "machine" || m.restoreLosesWrites())
	if words[1] == "machine" {
		w.lastMachineRestore = time.Now()
		m.stop()
		made := m.stream.state.incarnation
		_ = m.stream.updateState(func(h *streamState) error { *h = m.backup.stream; h.incarnation = made + 1; return nil })
	}
	m.database.restart(false, func() {
		m.database.tables = restored
		if words[1] == "dump" {
			m.database.instanceID++
		}
	})
	if runs {
		m.start()
	}
}

// restoreTakesLastCopy reports whether a restore of m would lose a replicated entry that the other databases have lost
// in their restores, and that follows a gap in its region's stream. The loss of all copies is outside the guarantees.
func (w *World) restoreTakesLastCopy(m *machine) bool {
	kept, replicated := m.backup.tables.storedVector(), crdt.Vector{}
	for _, other := range w.machines {
		if other != m && other.voteFile == nil {
			kept.Join(other.database.currentTables().storedVector())
			replicated.Join(other.vectorBeforeRestore)
		}
	}
	for log, seq := range m.database.currentTables().storedVector() {
		if h, _ := w.machine(log.Region).stream.snapshot(); min(seq, replicated[log]) > kept[log] && h.origin == log && h.firstSeq > kept[log]+1 {
			return true
		}
	}
	return false
}

// restoreLosesWrites reports whether the region wrote entries that are in neither its stream nor the backup of its
// database.
func (m *machine) restoreLosesWrites() bool {
	h, _ := m.stream.snapshot()
	was := m.backup.tables.storedVector()
	for log, seq := range m.database.currentTables().storedVector() {
		if log.Region == m.name && seq > was[log] && (log != h.origin || h.firstSeq > was[log]+1 || h.nextSeq() <= seq) {
			return true
		}
	}
	return false
}

// isLogLost reports whether a database that stored log was destroyed or restored.
func (w *World) isLogLost(log crdt.Origin) bool {
	_, lost := w.lostLogs[log]
	return lost
}

// disksReplaced reports whether the named region has ever lost its disks or been restored.
func (w *World) disksReplaced(name string) bool {
	for log := range w.lostLogs {
		if log.Region == name {
			return true
		}
	}
	return false
}
