package client_test

import (
	"context"
	"crypto/rand"
	"errors"

	"github.com/pangea-db/pangea/client"
)

// signUp gives a name to a new account. There is never one without the other.
func signUp(ctx context.Context, s *client.Session, name, email string) (account string, err error) {
	account = "account:" + rand.Text() // new for each attempt
	var b client.Batch
	b.Claim(name, account)
	b.PatchPrefs(account, map[string]any{"name": name, "email": email})
	_, err = s.Atomic(context.WithoutCancel(ctx), &b)
	return account, err // ErrTaken: choose another name
}

// checkOut makes an order of a cart, once, however often the button is pressed. The page with the button has the order's number.
func checkOut(ctx context.Context, s *client.Session, user, number string, cart map[string]int64) (placed bool, err error) {
	var b client.Batch
	b.Claim("order:"+number, rand.Text())
	b.PutProfile("order:"+number, cart)
	for item, n := range cart {
		b.TakeStock(item, n)
	}
	b.Delete(client.ClassPrefs, "cart:"+user)
	_, err = s.Atomic(context.WithoutCancel(ctx), &b)
	if errors.Is(err, client.ErrTaken) { // another press has placed it
		return false, nil
	}
	return err == nil, err // ErrSoldOut: the LineError names the item. ErrEscrowUnavailable, ErrUnknown: press again
}
