package simulation

import (
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/gen/audit"
	"github.com/pangea-db/pangea/gen/history"
	"github.com/pangea-db/pangea/gen/measure"
	"github.com/pangea-db/pangea/gen/workload"
	"github.com/pangea-db/pangea/internal/request"
)

// checkAvailability checks that every region eventually serves every client's session, and accepts writes, text edits
// and claims.
func (w *World) checkAvailability() error {
	w.recorder.pendingRequests.Wait()
	w.withLock(w.trimClientVectors)
	for i, name := range w.regions() {
		for _, who := range slices.Sorted(maps.Keys(w.clients)) {
			if len(w.clients[who].seenVector) == 0 {
				continue
			}
			if err := w.retryUntilServed(who, name, "read counter a"); err != nil {
				return err
			}
		}
		write := "incr a 1 peer"
		if len(w.regions()) == 1 {
			write = "incr a 1" // a lone region cannot wait for a peer's acknowledgement
		}
		if err := w.retryUntilServed("last", name, write); err != nil {
			return err
		}
		if len(w.regions()) > 1 || len(parseTopologyArgs(w.latestTopologyArgs).Regions) == 1 { // skip text edits if all peers are lost: a region may refuse edits until it has synced with a peer
			if err := w.retryUntilServed("last", name, "splice t 0 0 last"); err != nil {
				return err
			}
		}
		for n := range 2 {
			handle := fmt.Sprintf("last%d-%d", i, n)
			if w.permanentlyLostRegions[parseTopologyArgs(w.latestTopologyArgs).Handles.Owner(handle)] || w.lacksQuorum(name) {
				continue
			}
			if err := w.retryUntilServed("last", name, "claim "+handle+" last"); err != nil {
				return err
			}
		}
		if err := w.checkNoStuckLoop(name); err != nil {
			return err
		}
	}
	return w.checkNoReservations()
}

// retryUntilServed retries a request until it succeeds, and reports a violation after a minute.
func (w *World) retryUntilServed(clientName, region, words string) error {
	var r history.Record
	for begun := time.Now(); time.Since(begun) < time.Minute; time.Sleep(time.Second) {
		if r = w.sendAndRecord(w.client(clientName), region, parseRequest(strings.Fields(words))); r.Outcome == measure.OK {
			return nil
		}
	}
	return audit.GuaranteeViolationf("served again", "after all faults have ended, client %s is refused by %s: %s: %d %s %s", clientName, region, words, r.Status, r.Response, r.Error)
}

// readFinalState reads the vectors, ledgers and records of all regions.
func (w *World) readFinalState() (*audit.FinalState, error) {
	state := &audit.FinalState{Regions: w.regions(), Ledgers: history.LedgersByRegion{}, Epochs: map[string]uint32{}, LogMayBeTruncated: w.isLogLost, MaxClockSkew: w.maxExpirySkew(), ReadStart: time.Now(), HasOtherWriters: len(w.dataSubjects)+len(w.stockCheckers)+w.checkCounts["valid probe"] > 0}
	for _, name := range state.Regions {
		m := w.machines[name]
		t, err := m.database.readTables()
		if err != nil {
			return nil, err
		}
		state.Vector, state.Epochs[name] = t.appliedVector(), t.logHead.Origin.Epoch
		for _, c := range t.conflicts {
			if c.Name == "" && c.Winner.Null {
				state.AddLossToDeletion(c.Class.String(), c.Key)
			}
		}
		if state.Ledgers[name], err = m.runningProcess.store.Ledger(context.Background()); err != nil {
			return nil, err
		}
		if err := w.readRecords(state, name); err != nil {
			return nil, err
		}
	}
	state.ReadEnd = time.Now()
	return state, nil
}

// checkHistory compares the clients' history with the final state. It must run outside the synctest bubble, because the
// checker's timeouts need real time.
func (w *World) checkHistory() error {
	if w.finalState == nil {
		return nil
	}
	report, err := audit.Check(w.historyWithoutPermittedAnomalies(), w.finalState, io.Discard)
	if err != nil {
		return err
	}
	if report.NumViolations() > 0 {
		var b strings.Builder
		report.Print(&b)
		wrong := slices.IndexFunc(report.Properties, func(p audit.Property) bool { return p.NumViolations > 0 })
		return audit.GuaranteeViolationf(report.Properties[wrong].Name, "%s", b.String())
	}
	for _, gone := range report.LostWrites {
		if log := servingLogOf(&gone.Record); !w.lostLogs[log] {
			return audit.GuaranteeViolationf("I1", "a write is lost, though only the database of %s was restored, and not its stream: %s", log.Region, gone.Response)
		}
	}
	return nil
}

// servingLogOf returns the log that the serving region was writing when it sent the recorded response.
func servingLogOf(r *history.Record) (log crdt.Origin) {
	for origin, seq := range responseVector(r.Response) {
		if origin.Region == r.ServedBy && seq > 0 && origin.Epoch > log.Epoch {
			log = origin
		}
	}
	return log
}

// readRecords reads every record of the history from region and adds the responses to state.
func (w *World) readRecords(state *audit.FinalState, region string) error {
	asked := map[string]bool{}
	var records []history.Record
	for i := range w.recorder.records {
		parts, err := w.recorder.records[i].SplitBatch()
		if err != nil {
			return err
		}
		records = append(records, parts...)
	}
	for _, r := range records {
		ask := request.Read(r.Class.String(), r.Key)
		if r.Class == workload.Handle {
			ask = request.ReadHandleLocally(r.Key)
		}
		if home := pinnedRegionOf(r.Key); asked[ask.Path] || home != "" && home != region {
			continue
		}
		asked[ask.Path] = true
		resp, body, err := ask.Send(context.Background(), w.httpClient(region), "http://"+region)
		if err != nil {
			return err
		}
		response, err := audit.NewFinalRead(region, r.Class, r.Key, resp.StatusCode, body)
		if err != nil {
			return err
		}
		state.FinalReads = append(state.FinalReads, response)
	}
	return nil
}
