package api

import (
	"context"
	"errors"
	"slices"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/trust"
)

// SetNeedsOperator is the detail of the refusal of counter.set and stock.set to other roles.
const SetNeedsOperator = "Use the credentials of the role operator for counter.set and stock.set."

// IsSetLine reports whether a batch line is a counter.set or a stock.set.
func IsSetLine(text []byte) bool {
	doc, err := compactJSONLine(nil, text)
	if err != nil {
		return false
	}
	in, _ := parseBatchLineFields(doc)
	w, _ := parseBatchOp(in[batchFieldOp], &in)
	return w.Op.SetsValue()
}

func parseCounterSet(value []byte) (w region.Write, err error) {
	n, ok := parseInteger(value)
	if !ok {
		err = problemUnprocessable.withDetail(`Send "value" as an integer from -2^60 to 2^60.`)
	}
	return region.Write{Op: region.SetCounter, Amount: n}, err
}

func parseStockSet(value, restock []byte) (w region.Write, err error) {
	n, ok := parseInteger(value)
	w = region.Write{Op: region.SetStock, Amount: n, Stock: region.StockArgs{Restock: string(restock) == "true"}}
	if !ok || n < 0 || n > region.MaxStockUnitsPerWrite {
		err = problemUnprocessable.withDetail(`Send "value" as a whole number from 0 to %d.`, int64(region.MaxStockUnitsPerWrite))
	} else if isPresentAndNotNull(restock) && !w.Stock.Restock && string(restock) != "false" {
		err = problemUnprocessable.withDetail(`Send "restock" as true or false.`)
	}
	return w, err
}

// prepareSets waits until the region may compute the differences for the chunk's counter.set and stock.set lines, or
// else fails those lines. Pinned keys need no peers. The caller must call end after the commit.
func (b *batchRequest) prepareSets() (end func()) {
	var lines []*batchLine
	for i := range b.chunkLines {
		switch l := &b.chunkLines[i]; {
		case l.err != nil || !l.write.Op.SetsValue():
		case b.caller.Role < trust.RoleOperator:
			l.err = problemForbidden.withDetail(SetNeedsOperator)
		case !b.api.cfg.Topology().Pins.IsPinned(l.write.Class(), l.write.Key):
			lines = append(lines, l)
		}
	}
	if len(lines) == 0 {
		return func() {}
	}
	ctx, cancel := context.WithTimeout(b.ctx, b.options.ackTimeout)
	defer cancel()
	if peer := b.api.Positions.BeginSet(ctx); peer != "" {
		p := problemNotYetWritable.withDetail("Nothing was set: region %s is unavailable, has writes that have not arrived here, or is setting values too. Try again, or wait longer with Prefer: wait.", peer)
		p.blockingRegion = peer
		for _, l := range lines {
			l.err = p
		}
	}
	return func() {
		b.api.Positions.EndSet(slices.ContainsFunc(lines, func(l *batchLine) bool { return errors.Is(l.err, region.ErrUnknownOutcome) }))
	}
}
