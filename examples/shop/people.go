package main

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/pangea-db/pangea/client"
)

// findPerson returns the key prefix of the named person. It reads the local copy, so it works during a partition.
func (v *visit) findPerson(ctx context.Context, name string) (string, error) {
	person, err := v.HandleNearby(ctx, "name/"+name)
	if !validName.MatchString(name) || errors.Is(err, client.ErrNotFound) {
		return "", errUnknownName
	}
	return person, err
}

// followOrBlock follows or blocks the person whom the form names, or undoes that.
func followOrBlock(ctx context.Context, v *visit) (any, error) {
	them, err := v.findPerson(ctx, v.form("name"))
	if err != nil {
		return nil, err
	}
	var b client.Batch
	change := b.AddTag
	if v.form("undo") == "true" {
		change = b.RemoveTag
	}
	if v.r.URL.Path == "/block" {
		change(v.me+"blocked", them)
	} else {
		change(v.me+"following", them)
		change(them+"followers", v.me)
	}
	_, err = v.Atomic(ctx, &b)
	return message("Saved."), err
}

type person struct {
	Name     string `json:"name"`
	Email    string `json:"email,omitempty"`
	About    string `json:"about,omitempty"`
	Followed bool   `json:"followed,omitempty"`
	Follower bool   `json:"follower,omitempty"`
	Blocked  bool   `json:"blocked,omitempty"`
}

// showPeople lists the ten accounts after the form's name "after". From is inclusive, so a space is added to skip that name.
func showPeople(ctx context.Context, v *visit) (any, error) {
	var ids []string
	for account, err := range v.Query(ctx, "accounts_by_name", client.IndexQuery{From: v.form("after") + " ", Limit: 10}) {
		if err != nil {
			return nil, err
		}
		ids = append(ids, account.Key[len("account/"):])
	}
	return v.readPeople(ctx, ids)
}

func showFollowers(ctx context.Context, v *visit) (any, error) {
	page, err := v.QueryTags(ctx, v.me+"followers", client.TagQuery{Limit: 10, After: v.form("after")})
	people, failed := v.readPeople(ctx, page.Tags)
	return object{"size": page.Size, "people": people, "next": page.Next}, cmp.Or(err, failed)
}

// readPeople returns the accounts with the given ids, each with its relation to the visitor. It reads no whole set.
func (v *visit) readPeople(ctx context.Context, ids []string) ([]person, error) {
	people, refs, queries := []person{}, []client.Ref{}, map[string]client.TagQuery{}
	for _, set := range []string{v.me + "following", v.me + "followers", v.me + "blocked"} {
		refs, queries[set] = append(refs, client.Ref{Class: client.ClassTags, Key: set}), client.TagQuery{Has: ids}
	}
	for _, id := range ids {
		refs = append(refs, client.Ref{Class: client.ClassPrefs, Key: "account/" + id})
	}
	records, err := v.ReadItems(ctx, queries, refs...)
	for i := 0; i < len(ids) && err == nil; i++ {
		in := func(set int) bool { return slices.Contains(records[set].Tags, ids[i]) }
		// A follow and a block may be concurrent in two regions, so blocks are applied on reading, not on writing.
		p := person{Followed: in(0), Follower: in(1) && !in(2), Blocked: in(2)}
		if records[len(queries)+i].Decode(&p) != nil {
			continue // the account is being erased
		} else if v.r.URL.Path != "/admin/accounts" {
			p.Email = ""
		}
		people = append(people, p)
	}
	return people, err
}

// showMe returns the visitor's account, cart and last orders.
func showMe(ctx context.Context, v *visit) (any, error) {
	r, err := v.Read(ctx, client.Ref{Class: client.ClassPrefs, Key: "account/" + v.me}, client.Ref{Class: client.ClassPrefs, Key: v.me + "cart"})
	if err != nil || v.me == "" {
		return nil, err
	}
	orders := []any{}
	for order, failed := range v.List(ctx, client.ClassProfile, client.Range{Prefix: v.me + "order/", Descending: true, PageSize: 3}) {
		if orders, err = append(orders, order.Value), failed; len(orders) == 3 {
			break
		}
	}
	return object{"account": r[0].Value, "cart": r[1].Value, "orders": orders}, err
}
