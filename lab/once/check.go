package once

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/lab/trend"
)

// orderResults is the result of placing all orders of the simulated shop, with either atomic or plain batches.
type orderResults struct {
	Orders                          int           `json:"orders"`
	Confirmed                       int           `json:"confirmed"`
	Abandoned                       int           `json:"left"`       // orders that the simulated customer gave up before confirmation
	ExampleFailure                  string        `json:"failure"`    // an example error of an order that was neither confirmed nor abandoned
	Retried                         int           `json:"repeated"`   // orders that were attempted more than once, not counting the client library's own retries
	ConfirmationLatency             trend.Summary `json:"took_s"`     // seconds until an order was confirmed
	LatencyWhenBlockedByReservation trend.Summary `json:"reserved_s"` // confirmation latency, in seconds, of orders blocked by a failed region's name reservation
	Faults                          []outage      `json:"faults"`
	CountsByRegion                  []orderCounts `json:"regions"`
}

// outage describes one injected fault and the latency of the orders that it blocked.
type outage struct {
	Fault                           string        `json:"fault"`
	Duration                        time.Duration `json:"lasted_ns"`
	LatencyWhenBlockedByReservation trend.Summary `json:"reserved_s"`
}

// orderCounts counts orders by their final state in one region.
type orderCounts struct {
	Region             string   `json:"region"`
	AppliedExactlyOnce int      `json:"once"`
	AbsentUnconfirmed  int      `json:"absent"` // orders that are absent and were not confirmed
	Lost               int      `json:"lost"`   // orders that are absent although they were confirmed
	Duplicated         int      `json:"doubled"`
	PartiallyApplied   int      `json:"torn"`
	UnitsSold          int64    `json:"sold"`  // value of the counter that all orders increment
	ViolationExamples  []string `json:"wrong"` // descriptions of the first few incorrect orders
}

// orderState says which writes of one order are present in a region.
type orderState struct {
	HandleClaimed, Written, Listed, CartEmptied bool
	Units                                       int64
}

func (t *orderCounts) add(o order, r orderState) {
	whole := orderState{true, true, true, true, 1}
	switch {
	case r == whole:
		t.AppliedExactlyOnce++
		return
	case r == orderState{} && !o.confirmed:
		t.AbsentUnconfirmed++
		return
	case r == orderState{}:
		t.Lost++
	case r.Units > 1:
		t.Duplicated++
	default:
		t.PartiallyApplied++
	}
	if len(t.ViolationExamples) < 3 {
		t.ViolationExamples = append(t.ViolationExamples, fmt.Sprintf("order %d: %+v", o.number, r))
	}
}

// checkOrders summarises the responses that the simulated customers got. It then waits for replication, and checks in
// every region whether each order was applied exactly once.
func (s *shop) checkOrders(ctx context.Context) (orderResults, error) {
	found := summariseOrders(s.orders)
	found.Faults = s.faults
	if _, err := s.AwaitReplication(ctx); err != nil {
		return found, err
	}
	for _, region := range s.Topology.RegionNames() {
		held, err := s.listRecords(ctx, region)
		if err != nil {
			return found, fmt.Errorf("list the orders of %s: %w", region, err)
		}
		t := orderCounts{Region: region, UnitsSold: held.counterValue(s.key("sold", 0))}
		for _, o := range s.orders {
			t.add(o, s.stateOfOrder(o.number, held))
		}
		found.CountsByRegion = append(found.CountsByRegion, t)
	}
	return found, nil
}

func summariseOrders(orders []order) orderResults {
	found := orderResults{Orders: len(orders)}
	var took, reserved []float64
	for _, o := range orders {
		switch {
		case o.abandoned:
			found.Abandoned++
		case !o.confirmed:
			found.ExampleFailure = fmt.Sprintf("order %d: %v", o.number, o.err)
		case o.blockedByReservation:
			reserved = append(reserved, o.elapsed.Seconds())
			fallthrough
		default:
			took = append(took, o.elapsed.Seconds())
		}
		if o.attempts > 1 {
			found.Retried++
		}
	}
	found.Confirmed, found.ConfirmationLatency, found.LatencyWhenBlockedByReservation = len(took), trend.Summarise(took), trend.Summarise(reserved)
	return found
}

// recordsByRef holds the shop's records as read from one region.
type recordsByRef map[client.Ref]client.Record

func (r recordsByRef) get(class client.Class, key string) (client.Record, bool) {
	record, exists := r[client.Ref{Class: class, Key: key}]
	return record, exists
}

func (r recordsByRef) counterValue(key string) (n int64) {
	counter, _ := r.get(client.ClassCounter, key)
	_ = counter.Decode(&n) // an absent counter reads as 0
	return n
}

func (s *shop) stateOfOrder(n int, records recordsByRef) orderState {
	name := s.key("order", n)
	handle, _ := records.get(client.ClassHandle, name)
	_, written := records.get(client.ClassProfile, name)
	list, _ := records.get(client.ClassTags, s.key("buyer", n%buyerCount))
	_, full := records.get(client.ClassPrefs, s.key("cart", n))
	return orderState{handle.Claimant != "", written, slices.Contains(list.Tags, name), !full, records.counterValue(s.key("units", n))}
}

// listRecords reads the shop's records from region, without failing over to another region.
func (s *shop) listRecords(ctx context.Context, region string) (recordsByRef, error) {
	c, err := client.New(client.Config{Addresses: []string{s.Topology.URLs()[region]}, Timeout: time.Minute, OnBehind: client.BehindWait})
	if err != nil {
		return nil, err
	}
	defer c.Close()
	session, err := c.Session("")
	if err != nil {
		return nil, err
	}
	held := recordsByRef{}
	for _, of := range []client.Ref{
		{Class: client.ClassHandle, Key: "order"},
		{Class: client.ClassProfile, Key: "order"},
		{Class: client.ClassCounter, Key: "units"},
		{Class: client.ClassCounter, Key: "sold"},
		{Class: client.ClassTags, Key: "buyer"},
		{Class: client.ClassPrefs, Key: "cart"},
	} {
		for record, err := range session.List(ctx, of.Class, client.Range{Prefix: s.keyPrefix + of.Key + ":", PageSize: 1000}) {
			if err != nil {
				return nil, err
			}
			held[client.Ref{Class: of.Class, Key: record.Key}] = record
		}
	}
	return held, nil
}
