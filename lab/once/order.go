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
	buyers          = 1000
	abandonOneIn    = 20
	maxAbandonDelay = 300 * time.Millisecond
	attemptTimeout  = 3 * time.Second // timeout in one region; Session.Atomic uses the same timeout and fails over by itself
	giveUpAfter     = time.Minute
)

// order is one order of the shop, with the outcome that its visitor observed.
type order struct {
	n              int
	confirmed      bool
	abandoned      bool // the visitor left before the order was confirmed
	calls          int
	elapsed        time.Duration
	hitReservation bool  // an attempt was refused because an unreachable region had reserved the handle
	err            error // error of the last attempt
}

func (s *shop) key(what string, n int) string { return fmt.Sprintf("%s%s:%d", s.prefix, what, n) }

// placeOrder tries o in one region after another until the order is confirmed or its visitor leaves.
func (s *shop) placeOrder(ctx context.Context, o *order) {
	begun, stay := time.Now(), giveUpAfter
	chance := rand.New(rand.NewPCG(s.Seed(), uint64(o.n)))
	leaves := chance.IntN(abandonOneIn) == 0
	if leaves {
		stay = time.Duration(chance.Int64N(int64(maxAbandonDelay)))
	}
	ctx, cancel := context.WithCancel(context.WithValue(ctx, orderKey{}, o))
	defer cancel()
	defer time.AfterFunc(stay, cancel).Stop()
	for ctx.Err() == nil {
		o.err = s.attemptOrder(ctx, s.clients[(o.n+o.calls)%len(s.clients)], o.n)
		if o.calls++; o.err == nil {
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
	b.PutProfile(name, map[string]int{"buyer": n % buyers, "units": 1})
	b.Add(s.key("units", n), 1)
	b.Add(s.key("sold", 0), 1)
	b.AddTag(s.key("buyer", n%buyers), name)
	b.Delete(client.ClassPrefs, s.key("cart", n))
	if !s.atomic {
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

// orderKey is the context key for the order that is being placed.
type orderKey struct{}

// noteReservation marks the order in ctx if attempt a was refused because its handle is reserved.
func noteReservation(ctx context.Context, a client.Attempt) {
	o, placing := ctx.Value(orderKey{}).(*order)
	if p := (*client.Problem)(nil); placing && errors.As(a.Err, &p) && p.Name() == "reserved" {
		o.hitReservation = true
	}
}
