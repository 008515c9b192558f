package recovery

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"sync"

	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/node/apps/ballots/trustee"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/backup"
	"pyvnode/node/core/records"
	"pyvnode/node/core/stores"
)

// KeyShares returns the key shares of all networks in a data directory. It leaves out those of meetings'
// items, because the chair can open an item again.
func KeyShares(data string) backup.Shares {
	shares := backup.Shares{Store: trustee.Dir}
	earlier, _ := durable.Glob(data, stores.EarlierPattern+trustee.Dir) // the pattern is valid
	for _, dir := range append(earlier, filepath.Join(data, trustee.Dir)) {
		shares.Damage = errors.Join(shares.Damage, addShares(&shares, trustee.In(filepath.Dir(dir))))
	}
	return shares
}

// addShares adds the key shares of one network.
func addShares(shares *backup.Shares, secrets *trustee.Secrets) error {
	// The secrets are read first, so that one which is destroyed meanwhile is found on the list.
	ballots, failed := secrets.Ballots()
	unreadable := map[string]error{}
	for _, id := range ballots {
		secret, err := secrets.Of(id)
		var content []byte
		if err == nil {
			content, err = secret.Bytes()
		}
		switch {
		case errors.Is(err, fs.ErrNotExist):
		case err != nil:
			unreadable[id.String()] = err
		case !secret.Item:
			shares.Live = append(shares.Live, backup.LiveShare{Ballot: id.String(), Content: content, Opened: secret.Opened})
		}
	}

	destroyed, err := secrets.Destroyed()
	for _, ballot := range destroyed {
		delete(unreadable, ballot)
		if !slices.ContainsFunc(shares.Live, func(l backup.LiveShare) bool { return l.Ballot == ballot }) {
			shares.Destroyed = append(shares.Destroyed, ballot)
		}
	}
	for _, ballot := range slices.Sorted(maps.Keys(unreadable)) {
		failed = errors.Join(failed, unreadable[ballot])
	}
	return errors.Join(failed, err)
}

// countedIn returns the [backup.Shares.IsCounted] of a ledger. A node that has lost a share, or was restored from
// a copy without it, never destroys it, so only the ledger can tell that the backup's copy is spent.
func countedIn(ctx context.Context, data string, reader *records.Reader) func(ballot string) bool {
	own, _ := reader.Own()
	load := sync.OnceValues(func() (*livetally.Elections, error) {
		elections := livetally.New(reader.Store(), livecount.New(reader.Store(), own), own)
		return elections, elections.Update(ctx)
	})

	return func(ballot string) bool {
		id, parseErr := record.ParseContentID(ballot)
		elections, err := load()
		if parseErr != nil || err != nil {
			return false
		}
		isSpent, _ := trustee.IsSpent(ctx, trustee.Options{Secrets: trustee.In(data), Elections: elections, Own: own}, id)
		return isSpent // After an error, the share stays.
	}
}

// destroyUndownloadedShares destroys the copies of destroyed key shares that still wait to be downloaded
// from the console.
func destroyUndownloadedShares(data string) error {
	dirs, err := durable.Glob(data, backup.ConsoleDirs)
	for _, dir := range dirs {
		waiting, listErr := backup.SharesIn(dir)
		err = errors.Join(err, listErr)
		for _, ballot := range waiting {
			if slices.Contains(KeyShares(data).Destroyed, ballot) {
				err = errors.Join(err, backup.DestroyShare(dir, ballot))
			}
		}
	}
	return err
}

// installShare stores a key share from a backup, unless the data directory has an intact one for its ballot.
func installShare(ctx context.Context, data string, content []byte) (installed bool, err error) {
	secret, err := trustee.Parse(content)
	if err != nil {
		return false, err
	}
	if earlier := store.EarlierData(data, secret.Network); durable.Exists(earlier) {
		data = earlier
	}

	err = trustee.In(data).Restore(ctx, secret)
	if errors.Is(err, fs.ErrExist) {
		return false, nil
	}
	return err == nil, err
}

// installShares stores the key shares of a backup that a data directory lacks, and returns their number.
func installShares(ctx context.Context, data string, r *backup.Result) (n int, err error) {
	for _, content := range r.KeyShares {
		installed, err := installShare(ctx, data, content)
		if err != nil {
			return n, fmt.Errorf("restore a key share: %w", err)
		}
		if installed {
			n++
		}
	}
	return n, nil
}

// restoreShares restores the key shares that a node has lost.
func restoreShares(ctx context.Context, from string, o RestoreOptions, accept func(*backup.Manifest) error) (*backup.Result, error) {
	r, err := backup.ReadShares(ctx, from, o.backup(), accept)
	if err != nil {
		return nil, err
	}
	installed, err := installShares(ctx, o.Data, r)
	if err == nil && installed == 0 {
		return nil, problem.Refuse(problem.ClassNotFound, "no-backup", "name a backup that was made during the vote",
			"the backup has no key share that this node lacks")
	}
	return r, cmp.Or(err, durable.GiveAll(filepath.Join(o.Data, trustee.Dir)))
}
