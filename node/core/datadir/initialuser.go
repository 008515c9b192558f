package datadir

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/store"
	"pyvnode/node/base/access/users"
)

// createLedger creates an empty ledger for g. Any local program can make itself an administrator with
// the original protocol's uini, so such an account must not follow the node into a private network.
func (d Dir) createLedger(ctx context.Context, g *ledger.Genesis) error {
	if g.Private && !d.hadPrivateNetwork() {
		if err := d.disableInitialUser(ctx); err != nil {
			return fmt.Errorf("disabling the account that an original client created: %w", err)
		}
	}
	return store.CreateDir(ctx, d.Path, g)
}

// hadPrivateNetwork reports whether an earlier network of d was private. Its accounts could read
// already, so a change of parties leaves them alone.
func (d Dir) hadPrivateNetwork() bool {
	earlier, _ := durable.Glob(d.Path, store.EarlierDir+"/*") // in doubt, accounts are disabled
	return slices.ContainsFunc(earlier, func(dir string) bool {
		g, err := store.ReadGenesisFile(dir)
		return err == nil && g.Private
	})
}

func (d Dir) disableInitialUser(ctx context.Context) error {
	if !durable.Exists(filepath.Join(d.Path, users.File)) {
		return nil
	}
	accounts, err := users.Open(d.Path, users.Options{})
	if err != nil {
		return err
	}
	return errors.Join(accounts.DisableInitial(ctx), accounts.Close())
}
