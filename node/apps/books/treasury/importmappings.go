package treasury

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"io"
	"reflect"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

// readingsNote names the vault's copies of the node's [bank.Readings].
const readingsNote = "how to read bank statements"

// ReadingsKey is the [vault.Entry.Ballot] of those copies, which belong to no single book.
var ReadingsKey = ledger.Hash(sha256.Sum256([]byte("pyvnode/vault/readings/1\n"))).String()

// ImportAndRemember is like [Treasury.Import], but adds the account's remembered mapping to m, and
// remembers the result unless it is a dry run.
func (t *Treasury) ImportAndRemember(ctx context.Context, in Importing, file io.Reader, m bank.Mapping, d *vault.Deriver, p problem.Progress) (*ImportedStatement, error) {
	b, of, err := t.findAccount(ctx, &in, p)
	if err != nil {
		return nil, err
	}
	account := b.StableIDOf(of.OfID)
	kept, err := t.keptMapping(account)
	if err != nil {
		return nil, err
	}
	turns := func(m bank.Mapping) bool { return m.Out == "+" }
	in.signRemembered = m.Out == "" && (turns(kept) || slices.ContainsFunc(kept.Layouts, turns))
	m = m.Recalling(kept)

	in.keepRules = true
	out, err := t.Import(ctx, in, file, m, d, p)
	m.Fees, m.Transfers = nil, nil // they are rules now
	refused, _ := errors.AsType[*problem.RefusedError](err)
	hasWrongOptions := refused != nil && refused.Class == problem.ClassUsage
	if out == nil || in.DryRun || hasWrongOptions {
		return out, err
	}
	m.Assumed = cmp.Or(out.cardSign, m.Assumed)
	m.LastAccount = cmp.Or(out.ownAccount, m.LastAccount)
	if failed := bank.Keep(t.Vault.DataDir(), account.String(), out.importID, m, account.Keys()...); failed != nil {
		return out, errors.Join(failed, err)
	}
	return out, errors.Join(CopyReadings(ctx, t.Vault), err)
}

// keptMapping returns an account's remembered mapping.
func (t *Treasury) keptMapping(account books.StableID) (kept bank.Mapping, err error) {
	all, err := bank.Mappings(t.Vault.DataDir())
	for _, key := range account.Keys() {
		if later, ok := all[key]; ok { // the newest is the one by which the latest lines were read
			kept = later
		}
	}
	return kept, err
}

// forgetMapping undoes what an import added to its account's mapping.
func (t *Treasury) forgetMapping(ctx context.Context, importID string) error {
	if err := bank.Forget(t.Vault.DataDir(), importID); err != nil {
		return err
	}
	return CopyReadings(ctx, t.Vault)
}

// PreviewLayout returns the layout with which [Treasury.ImportAndRemember] would read a file, or nil if the
// file has no table.
func (t *Treasury) PreviewLayout(ctx context.Context, in Importing, file []byte, m bank.Mapping) (*bank.Layout, error) {
	b, of, err := t.findAccount(ctx, &in, nil)
	if err != nil || !of.Account {
		return nil, err
	}
	kept, err := t.keptMapping(b.StableIDOf(of.OfID))
	if err != nil {
		return nil, err
	}
	account := b.Accounts[slices.IndexFunc(b.Accounts, func(a books.BookAccount) bool { return a.ID == of.OfID })]
	m.Card = account.Class == book.Payable
	return bank.Preview(file, account.Asset, m.Recalling(kept)), nil
}

// CopyReadings updates the vault's copy of the node's readings. A treasurer who takes over the vault
// needs them: a statement that is read differently would be booked again.
func CopyReadings(ctx context.Context, v *vault.Vault) error {
	now, err := bank.LoadReadings(v.DataDir())
	if err != nil {
		return err
	}
	copied, err := copiedReadings(v)
	if err != nil || reflect.DeepEqual(copied, now) {
		return err
	}
	return v.PutDocument(ctx, ReadingsKey, readingsNote, now)
}

func copiedReadings(v *vault.Vault) (bank.Readings, error) {
	all, err := vault.Documents[bank.Readings](v, readingsNote, ReadingsKey)
	if len(all) == 0 {
		return bank.Readings{}, err
	}
	return all[len(all)-1], nil
}

// AdoptReadings adds the readings in another vault to those of v's node.
func AdoptReadings(v, other *vault.Vault) error {
	readings, err := copiedReadings(other)
	if err != nil {
		return err
	}
	return readings.AddTo(v.DataDir())
}
