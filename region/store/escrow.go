package store

import (
	"context"
	"errors"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/region"
)

// upsertEscrowAccount stores which escrow account (share of the stock) the region sells from. To fence a stale writer,
// it changes nothing unless the database's commit count is still $3.
const upsertEscrowAccount = `insert into till (epoch, opened, sure) select epoch, $1, $2 from log_head where cycle = $3
	on conflict (only_row) do update set epoch = excluded.epoch, opened = excluded.opened, sure = excluded.sure`

// loadEscrowAccount reads which escrow account the region sells inventory from. If none is stored for the current
// epoch, it uses that epoch's default account, with an unverified balance.
func (w *Session) loadEscrowAccount(ctx context.Context) error {
	if err := w.conn.QueryRow(ctx, "select exists (select from stock)").Scan(&w.hadStockAtOpen); err != nil {
		return wrapUnavailable("look for stock", err)
	}
	w.escrowAccount = region.EscrowAccount{Name: w.head.Origin}
	err := w.conn.QueryRow(ctx, "select opened, sure from till where epoch = $1", w.head.Origin.Epoch).Scan(&w.escrowAccount.Name.Epoch, &w.escrowAccount.BalanceVerified)
	if errors.Is(err, pgx.ErrNoRows) {
		return nil
	}
	return wrapUnavailable("read the escrow account", err)
}

// EscrowAccount returns the account from which this region sells stock.
func (w *Session) EscrowAccount() region.EscrowAccount { return w.escrowAccount }

// HadStockAtOpen reports whether the database had any stock when the session opened.
func (w *Session) HadStockAtOpen() bool { return w.hadStockAtOpen }

// SetEscrowVerified stores whether the database is known to hold every sale from its escrow account. It returns
// region.ErrFenced if another process has written.
func (w *Session) SetEscrowVerified(ctx context.Context, verified bool) error {
	tag, err := w.conn.Exec(ctx, upsertEscrowAccount, w.escrowAccount.Name.Epoch, verified, w.head.CommitCount)
	if err := checkFencedUpdate("save the escrow account", tag, err); err != nil {
		return err
	}
	w.escrowAccount.BalanceVerified = verified
	return nil
}
