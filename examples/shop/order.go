package main

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/pangea-db/pangea/client"
)

// catalog holds each item's price in dollars, and the number of units that each region starts with.
var catalog = map[string]struct{ price, units int64 }{"bike": {640, 1}, "lamp": {45, 10}, "teapot": {28, 20}}

// cart maps items to quantities. The key "number" holds the time of the last change, which identifies the order.
type cart map[string]int64

type line struct {
	Item   string `json:"item"`
	Units  int64  `json:"pieces"`
	Amount int64  `json:"amount"`
}

func (c cart) lines() (lines []line) {
	for _, item := range slices.Sorted(maps.Keys(catalog)) {
		if n := c[item]; n > 0 {
			lines = append(lines, line{item, n, n * catalog[item].price})
		}
	}
	return lines
}

// addInitialStock adds this region's units. The claim makes that happen only once, however often the shop starts.
func (s *shop) addInitialStock(ctx context.Context) error {
	var b client.Batch
	b.Claim("shelf/"+s.Name, rand.Text())
	for item, c := range catalog {
		b.AddStock("item/"+item, c.units)
	}
	_, err := s.db.Atomic(ctx, &b)
	return ignoreError(err, client.ErrTaken)
}

func showShelf(ctx context.Context, v *visit) (any, error) {
	shelf := object{}
	for r, err := range v.List(ctx, client.ClassStock, client.Range{Prefix: "item/"}) {
		if err != nil {
			return nil, err
		}
		item := strings.TrimPrefix(r.Key, "item/")
		shelf[item] = object{"price": catalog[item].price, "left": r.Left, "here": r.Here}
	}
	return shelf, nil
}

func fillCart(ctx context.Context, v *visit) (any, error) {
	item := v.form("item")
	units, err := strconv.ParseUint(v.form("pieces"), 10, 8)
	if _, sold := catalog[item]; !sold || err != nil {
		return nil, refusal("Choose 0 to 255 units of an item on the shelf.")
	}
	return message("Your cart is saved."), v.PatchPrefs(ctx, v.me+"cart", cart{item: int64(units), "number": time.Now().UnixMilli()})
}

func checkOut(ctx context.Context, v *visit) (any, error) {
	var c cart
	if err := ignoreError(v.Prefs(ctx, v.me+"cart", &c), client.ErrNotFound); err != nil || c.lines() == nil {
		return nil, cmp.Or[error](err, refusal("Your cart is empty."))
	}
	order := fmt.Sprint(v.me, "order/", c["number"])
	b := v.orderOf(c, order)
	b.Claim(order, rand.Text()) // at most one order, even if the button is pressed in two regions
	brief, cancel := context.WithTimeout(ctx, 3*time.Second)
	defer cancel()
	_, err := v.Atomic(brief, b)
	if err != nil && !errors.Is(err, client.ErrTaken) && !errors.Is(err, client.ErrSoldOut) {
		if now := (cart{}); v.Prefs(ctx, v.me+"cart", &now) == nil && !maps.Equal(now, c) {
			return nil, refusal("Your cart has changed meanwhile. Please look at it again.")
		}
		_, err = v.Atomic(ctx, v.orderOf(c, order)) // a partitioned region cannot claim, but can sell its own units
	}
	if errors.Is(err, client.ErrSoldOut) {
		return nil, refusal("Sorry, too few are left.")
	} else if errors.Is(err, client.ErrEscrowUnavailable) {
		return nil, refusal("The rest is in a region that we cannot reach. Please try later.")
	}
	return message("Your order is placed."), ignoreError(ignoreError(err, client.ErrTaken), client.ErrGone) // these errors mean that another request placed the order
}

// orderOf returns the writes of an order. They require and delete the cart, so a region commits them only once.
func (v *visit) orderOf(c cart, order string) *client.Batch {
	var b client.Batch
	b.Next(client.IfExists()).Delete(client.ClassPrefs, v.me+"cart")
	for _, l := range c.lines() {
		b.TakeStock("item/"+l.Item, l.Units)
	}
	b.PutProfile(order+"/"+v.Name, c.lines())
	b.PutProfile("sale/"+rand.Text(), c.lines())
	return &b
}

// monthlySalesQuery sums a month's sales and, from the same snapshot, lists the regions whose sales may be missing.
const monthlySalesQuery = `
with month as (select day at time zone 'UTC' as begins, (day + interval '1 month') at time zone 'UTC' as ends
               from cast($1 || '-01' as timestamp) day),
sold as (select item, sum(pieces) as pieces, sum(amount) as amount
         from month, report.profile, jsonb_to_recordset(value) as line(item text, pieces int, amount int)
         where key like 'sale/%' and not hidden and written_at >= begins and written_at < ends group by item)
select json_build_object(
  'sold', array(select to_json(sold) from sold order by item),
  'missing', array(select to_json(complete) from month, report.complete where until < least(ends, now() - interval '15 s') order by region))`

func report(_ context.Context, v *visit) (any, error) {
	if month, err := time.Parse("2006-01", v.form("month")); err != nil || month.Year() < 1970 {
		return nil, refusal("Give a month such as 2026-12.")
	}
	var response []byte
	err := v.reports.QueryRowContext(v.r.Context(), monthlySalesQuery, v.form("month")).Scan(&response)
	return json.RawMessage(response), err
}
