package treasury

import (
	"context"
	"crypto/sha256"
	"errors"
	"io"
	"reflect"

	"pyvnode/ledger"
	"pyvnode/node/ballots/registry"
	"pyvnode/node/books"
	"pyvnode/node/books/bank"
	"pyvnode/node/problem"
	"pyvnode/node/vault"
)

// readingsNote names the vault's copies of the node's [bank.Readings].
const readingsNote = "how to read bank statements"

// readingsKey is the [vault.Entry.Ballot] of those copies, which belong to no single book.
var readingsKey = ledger.Hash(sha256.Sum256([]byte("pyvnode/vault/readings/1\n"))).String()

// ImportAndRemember is like [Treasury.Import], but adds the account's remembered mapping to m, and
// remembers the result unless it is a dry run.
func ImportAndRemember(ctx context.Context, t *Treasury, in Importing, file io.Reader, m bank.Mapping, d *vault.Deriver, p problem.Progress) (*ImportedStatement, error) {
	b, of, err := t.findAccount(ctx, &in, p)
	if err != nil {
		return nil, err
	}
	account := books.StableIDOf(b, of.OfID)
	all, err := bank.Mappings(t.Vault.DataDir())
	if err != nil {
		return nil, err
	}
	var kept bank.Mapping
	for _, key := range account.Keys() {
		if later, ok := all[key]; ok { // the newest is the one by which the latest lines were read
			kept = later
		}
	}
	m = kept.With(m)

	out, err := t.Import(ctx, in, file, m, d, p)
	refused, _ := errors.AsType[*problem.RefusedError](err)
	if out == nil || in.DryRun || refused != nil && refused.Class == problem.ClassUsage {
		return out, err
	}
	if failed := bank.Keep(t.Vault.DataDir(), account.String(), m, account.Keys()...); failed != nil {
		return out, errors.Join(failed, err)
	}
	return out, errors.Join(CopyReadings(ctx, t.Vault), err)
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
	return vault.PutDocument(ctx, v, readingsKey, readingsNote, now)
}

func copiedReadings(v *vault.Vault) (bank.Readings, error) {
	all, err := vault.Documents[bank.Readings](v, readingsNote, readingsKey)
	if len(all) == 0 {
		return bank.Readings{}, err
	}
	return all[len(all)-1], nil
}

// AdoptVault copies the entries and readings from the vault in an earlier network's data directory,
// and returns how many entries were new. The same key must open both vaults. A missing vault is
// created with that key.
func AdoptVault(ctx context.Context, data, earlier string, key vault.Key) (added int, err error) {
	old, err := registry.OpenVault(ctx, earlier, key)
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, old.Close()) }()
	readings, err := copiedReadings(old)
	if err != nil {
		return 0, err
	}

	if !vault.Exists(data) {
		if err := registry.CreateVault(ctx, data, key); err != nil {
			return 0, err
		}
	}
	now, err := registry.OpenVault(ctx, data, key)
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, now.Close()) }()

	if err := readings.AddTo(data); err != nil {
		return 0, err
	}
	if added, err = now.Adopt(ctx, old); err != nil {
		return added, err
	}
	return added, CopyReadings(ctx, now)
}
