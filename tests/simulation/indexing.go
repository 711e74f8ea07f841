package simulation

import (
	"slices"
	"strings"

	"github.com/pangea-db/pangea/gen/audit"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/index"
	"github.com/pangea-db/pangea/region/state"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/memrows"
)

// defineIndex implements the command "index". The index stays in the region's later topologies.
func (w *World) defineIndex(words []string) {
	m := w.machine(words[0])
	m.indexes = slices.DeleteFunc(slices.Clone(m.indexes), func(d index.Definition) bool { return d.Name == words[1] })
	if len(words) > 2 {
		d, err := parseIndex(words[1], words[2], words[3], words[4:])
		if err != nil {
			panic(err)
		}
		m.indexes = append(m.indexes, d)
	}
	if !m.decommissioning {
		m.reloadTopology(m.topology)
	}
}

// parseIndex defines an index of the keys PREFIX*SUFFIX. The fields are JSON Pointers if the first begins with a slash.
func parseIndex(name, class, keys string, by []string) (index.Definition, error) {
	prefix, suffix, _ := strings.Cut(keys, "*")
	d, err := index.Define(name, class, prefix, by)
	if d.Suffix = suffix; err == nil && len(by) > 0 && strings.HasPrefix(by[0], "/") {
		return d.WithPointers()
	}
	return d, err
}

// withIndexes returns a copy of t with the machine's indexes.
func (m *machine) withIndexes(t topology.Topology) *topology.Topology {
	t.Indexes = m.indexes
	return &t
}

// checkIndexEntries checks that no entry outlives its rows, that a ready index lacks none, and that only those of expired
// records are parked.
func (w *World) checkIndexEntries(name string, t *tables) {
	for _, ix := range t.indexes {
		got, want := t.indexEntries[ix.ID], t.rows.ScanIndexEntries(ix.Definition)
		for sortKey, e := range got {
			sortKey, parked := strings.CutPrefix(sortKey, index.ParkedPrefix(e.Key))
			if e.SortKey = sortKey; parked && !ix.Stale {
				expiry := t.rows[memrows.RowID{Class: ix.Class, Key: e.Key, LifecyclePart: state.ExpiryRowName}].Register.Value
				w.check("parked index entry", ix.MayBeParked(region.Expiry(expiry)), "%+v in %s has parked %q, which expires at %q", ix, name, e, expiry)
			}
			w.check("index entry of "+ix.Class.String(), ix.Stale || want[sortKey] == e, "%s in %s has %q, but the rows give %q", ix.Name, name, e, want)
		}
		w.check("complete index", ix.Stale || !ix.Build.Done || len(got) == len(want), "%s in %s has %q, but the rows give %q", ix.Name, name, got, want)
	}
}

// checkIndexesReady checks that each region has built the indexes of its topology, and has dropped all others.
func (w *World) checkIndexesReady() error {
	for _, name := range w.regions() {
		m := w.machines[name]
		stored := m.database.currentTables().indexes
		if len(stored) != len(m.indexes) || slices.ContainsFunc(m.indexes, func(d index.Definition) bool { return !stored.Find(d).Build.Done }) {
			return audit.GuaranteeViolationf("indexes ready", "%s has %+v instead of %+v", name, stored, m.indexes)
		}
	}
	return nil
}
