package node

import (
	"encoding/json"
	"os"
	"time"

	"github.com/pangea-db/pangea/internal/atomicfile"
	"github.com/pangea-db/pangea/region/store"
)

// maxShutdownAge limits how long a shutdownRecord counts. An older one may have come back with a backup of the data directory.
const maxShutdownAge = 5 * time.Minute

// shutdownRecord lets the next process verify that a failover of the database has lost no sale (I18).
type shutdownRecord struct {
	store.LastCommit
	StoppedAt time.Time `json:"stopped_at"`
}

// writeShutdownRecord must be called after the writer and the election have stopped.
func (n *Node) writeShutdownRecord() {
	if n.cfg.ShutdownFile == "" || !n.writer.StoppedWithAllSales() {
		return
	}
	text, err := json.Marshal(shutdownRecord{n.store.LastCommit(), time.Now()})
	if err == nil {
		err = atomicfile.Write(n.cfg.ShutdownFile, text, 0o600)
	}
	if err != nil {
		n.cfg.Logger.Warn("cannot record the shutdown; a failover of the database before the next start will freeze the region's stock", "err", err)
	}
}

// takeShutdownRecord returns the last commit of the previous process, or zero if it is unknown. It erases the record,
// which the first commit of this process outdates.
func (n *Node) takeShutdownRecord() store.LastCommit {
	text, err := os.ReadFile(n.cfg.ShutdownFile)
	if err != nil || len(text) == 0 {
		return store.LastCommit{}
	}
	var record shutdownRecord
	if atomicfile.Write(n.cfg.ShutdownFile, nil, 0o600) != nil {
		_ = os.Remove(n.cfg.ShutdownFile) // This is not durable, but works on a full disk.
	} else if json.Unmarshal(text, &record) == nil && time.Since(record.StoppedAt).Abs() < maxShutdownAge {
		return record.LastCommit
	}
	return store.LastCommit{}
}
