package once

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/pangea-db/pangea/chaos"
	"github.com/pangea-db/pangea/client"
)

const (
	buyerCount              = 1000
	ordersPerAbandonedOrder = 20
	maxAbandonDelay         = 300 * time.Millisecond
	attemptTimeout          = 3 * time.Second // timeout of a plain batch; the client library uses the same for atomic batches
	giveUpAfter             = time.Minute
)

// order is one purchase in the simulated shop, with the outcome that the customer observed.
type order struct {
	number               int
	confirmed            bool
	abandoned            bool // whether the simulated customer gave up before the order was confirmed
	attempts             int
	elapsed              time.Duration
	blockedByReservation bool  // whether an attempt was refused because an unreachable region had reserved the order's unique name
	err                  error // error of the last attempt
}

func (s *shop) key(kind string, n int) string { return fmt.Sprintf("%s%s:%d", s.keyPrefix, kind, n) }

// placeOrder tries the order o in one region after another, until it is confirmed or the simulated customer gives up.
func (s *shop) placeOrder(ctx context.Context, o *order) {
	begun, stay := time.Now(), giveUpAfter
	chance := rand.New(rand.NewPCG(s.Seed(), uint64(o.number)))
	leaves := chance.IntN(ordersPerAbandonedOrder) == 0
	if leaves {
		stay = time.Duration(chance.Int64N(int64(maxAbandonDelay)))
	}
	ctx, cancel := context.WithCancel(context.WithValue(ctx, orderContextKey{}, o))
	defer cancel()
	defer time.AfterFunc(stay, cancel).Stop()
	for ctx.Err() == nil {
		o.err = s.attemptOrder(ctx, s.clients[(o.number+o.attempts)%len(s.clients)], o.number)
		if o.attempts++; o.err == nil {
			o.confirmed = true
			break
		}
		_ = chaos.Sleep(ctx, 100*time.Millisecond) // the loop condition checks for cancellation
	}
	o.abandoned, o.elapsed = leaves && !o.confirmed, time.Since(begun)
}

// attemptOrder sends order n through c, and returns nil if the order took effect.
func (s *shop) attemptOrder(ctx context.Context, c *client.Client, n int) error {
	session, err := c.Session("")
	if err != nil {
		return err
	}
	name, claimant := s.key("order", n), s.key("cart", n)
	var b client.Batch
	b.PutProfile(name, map[string]int{"buyer": n % buyerCount, "units": 1})
	b.Add(s.key("units", n), 1)
	b.Add(s.key("sold", 0), 1)
	b.AddTag(s.key("buyer", n%buyerCount), name)
	b.Delete(client.ClassPrefs, s.key("cart", n))
	if !s.usesAtomicBatches {
		ctx, cancel := context.WithTimeout(ctx, attemptTimeout)
		defer cancel()
		if _, err := session.Claim(ctx, name, claimant); err != nil {
			return err
		}
		return firstError(session.Do(ctx, &b))
	}
	b.Claim(name, claimant)
	_, err = session.Atomic(ctx, &b)
	if p := (*client.Problem)(nil); errors.As(err, &p) && errors.Is(err, client.ErrTaken) && p.Claimant == claimant {
		return nil // an earlier attempt already placed the order
	}
	return err
}

// firstError returns err if it is not nil, and otherwise the first error among results.
func firstError(results []client.Result, err error) error {
	for i := 0; err == nil && i < len(results); i++ {
		err = results[i].Err
	}
	return err
}

// orderContextKey is the context key for the order that is being placed.
type orderContextKey struct{}

// markIfBlockedByReservation flags the order in ctx if the attempt failed because its unique name was reserved.
func markIfBlockedByReservation(ctx context.Context, a client.Attempt) {
	o, placing := ctx.Value(orderContextKey{}).(*order)
	if p := (*client.Problem)(nil); placing && errors.As(a.Err, &p) && p.Name() == "reserved" {
		o.blockedByReservation = true
	}
}
