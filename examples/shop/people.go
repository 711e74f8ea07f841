package main

import (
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

// showPeople lists the ten accounts after the form's name "after", each with its relation to the visitor.
func showPeople(ctx context.Context, v *visit) (any, error) {
	const size, sets = 10, 3
	refs := []client.Ref{v.ownRef(client.ClassTags, "following"), v.ownRef(client.ClassTags, "followers"), v.ownRef(client.ClassTags, "blocked")}
	var ids []string
	for name, err := range v.List(ctx, client.ClassHandle, client.Range{Prefix: "name/", After: "name/" + v.form("after"), PageSize: size}) {
		if err != nil {
			return nil, err
		}
		refs = append(refs, client.Ref{Class: client.ClassPrefs, Key: "account/" + name.Claimant})
		if ids = append(ids, name.Claimant); len(ids) == size {
			break
		}
	}
	records, err := v.Read(ctx, refs...)
	people := []person{}
	for i := 0; i < len(ids) && err == nil; i++ {
		in := func(set int) bool { return slices.Contains(records[set].Tags, ids[i]) }
		// A follow and a block may be concurrent in two regions, so blocks are applied on reading, not on writing.
		p := person{Followed: in(0), Follower: in(1) && !in(2), Blocked: in(2)}
		if records[sets+i].Decode(&p) != nil {
			continue // the account is being erased
		}
		if v.r.URL.Path != "/admin/accounts" {
			p.Email = ""
		}
		people = append(people, p)
	}
	return people, err
}

// showMe returns the visitor's account, cart and last orders.
func showMe(ctx context.Context, v *visit) (any, error) {
	r, err := v.Read(ctx, client.Ref{Class: client.ClassPrefs, Key: "account/" + v.me}, v.ownRef(client.ClassPrefs, "cart"))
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
