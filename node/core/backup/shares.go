package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// A generation lasts for up to 14 months, but the key share of a secret ballot must be gone after the
// count. So each share has one file outside the generations, which is deleted when the node has destroyed
// the share on purpose.

// maxShare is the size limit of a key share, in bytes.
const maxShare = 4 << 10

var shareName = regexp.MustCompile(`^pyvnode-key-share-([0-9a-f]{64})\.age$`)

// ShareFile returns the name of the file with a ballot's key share.
func ShareFile(ballot string) string { return "pyvnode-key-share-" + ballot + ".age" }

var errShareHasOldKey = errors.New("this node has lost a key share, and its copy needs the previous passphrase or key")

// Shares are a node's key shares of secret ballots. They must be read before the snapshot of the ledger
// is taken, so that a backup never loses a share without gaining the count.
type Shares struct {
	Store     string // the name under which failures are reported
	Live      []LiveShare
	Destroyed []string // IDs of the ballots whose shares the node has destroyed on purpose
	Damage    error    // why Live may be incomplete
	// IsCounted reports whether the backup's ledger has all that a ballot needs from the node's share. It is asked
	// about shares that only the directory has, and may be nil.
	IsCounted func(ballot string) bool
}

// LiveShare is a key share that a node holds.
type LiveShare struct {
	Ballot  string
	Content []byte
	Opened  bool // voting has begun
}

// SavedShare describes a key share in the directory at the time of a generation.
type SavedShare struct {
	Ballot string `json:"ballot"`
	Opened bool   `json:"opened,omitempty"`
	Key    string `json:"key"` // see [Item]
	// Digest is like [Item.Digest].
	Digest ledger.Hash `json:"digest"`
	File   File        `json:"file"`
}

// SharesIn returns the ballots whose key shares a backup directory has.
func SharesIn(dir string) (ballots []string, err error) {
	entries, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("look for key shares: %w", err)
	}
	for _, e := range entries {
		if found := shareName.FindStringSubmatch(e.Name()); found != nil {
			ballots = append(ballots, found[1])
		}
	}
	return ballots, nil
}

// share returns the description of a ballot's key share, or a zero value.
func (m *Manifest) share(ballot string) SavedShare {
	if i := slices.IndexFunc(m.Shares, func(s SavedShare) bool { return s.Ballot == ballot }); i >= 0 {
		return m.Shares[i]
	}
	return SavedShare{}
}

// saveShares writes the live key shares that have changed, and lists all that stay in the directory.
func (w *writer) saveShares(ctx context.Context) error {
	for _, live := range w.Shares.Live {
		saved, err := w.saveShare(ctx, live)
		if err != nil {
			return fmt.Errorf("back up a key share: %w", err)
		}
		w.next.Shares = append(w.next.Shares, saved)
	}

	// A node that merely lacks a share may have lost it, and then needs this copy.
	ballots, err := SharesIn(w.dir)
	for _, ballot := range ballots {
		if w.next.share(ballot).Ballot != "" || w.isSpent(ballot) {
			continue
		}
		kept := w.last.share(ballot)
		kept.Ballot = ballot
		w.next.Shares = append(w.next.Shares, kept)
		if kept.Key != "" && kept.Key != w.ownerKey.id {
			w.fail(w.Shares.Store, errShareHasOldKey, kept.File.Time)
		}
	}
	if w.Shares.Damage != nil {
		w.fail(w.Shares.Store, w.Shares.Damage, time.Time{})
	}
	return err
}

func (w *writer) saveShare(ctx context.Context, live LiveShare) (SavedShare, error) {
	mac := w.newDigest()
	mac.Write(live.Content)
	share := SavedShare{Ballot: live.Ballot, Opened: live.Opened, Key: w.ownerKey.id, Digest: ledger.Hash(mac.Sum(nil))}

	last := w.last.share(live.Ballot)
	if last.Key == share.Key && last.Digest == share.Digest && last.File.check(ctx, w.dir) == nil {
		return last, nil
	}
	var err error
	share.File, err = w.writeFile(ctx, ShareFile(live.Ballot), w.ownerKey.encrypted(writeBytes(live.Content)))
	return share, err
}

// isSpent reports whether the new generation makes a ballot's key share unnecessary. A generation whose
// ledger is damaged may lack the count.
func (w *writer) isSpent(ballot string) bool {
	switch {
	case slices.ContainsFunc(w.Shares.Live, func(s LiveShare) bool { return s.Ballot == ballot }):
		return false
	case w.Shares.Store != "" && w.accepts(w.Shares.Store):
		return true
	case w.damage != nil:
		return false
	case slices.Contains(w.Shares.Destroyed, ballot):
		return true
	}
	return w.Shares.IsCounted != nil && w.Shares.IsCounted(ballot)
}

// destroySpentShares runs once the new generation is durable.
func (w *writer) destroySpentShares() error {
	ballots, err := SharesIn(w.dir)
	for _, ballot := range ballots {
		if w.isSpent(ballot) {
			err = errors.Join(err, DestroyShare(w.dir, ballot))
		}
	}
	return err
}

// DestroyShare overwrites and deletes a ballot's key share in a backup directory, if it is there.
func DestroyShare(dir, ballot string) error {
	err := durable.Shred(filepath.Join(dir, ShareFile(ballot)))
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return fmt.Errorf("destroy the backup's copy of a key share: %w", err)
	}
	return durable.SyncDir(dir)
}

// readShares decrypts the key shares in the directory. They belong to no generation, so the newest
// manifest describes them. A backup that was killed may have replaced one, so its hash is not compared.
func (r *restorer) readShares() error {
	if r.NoSecrets || r.newest.NodeKeys == nil {
		return nil
	}
	ballots, err := SharesIn(r.dir)
	if err != nil {
		return err
	}

	for _, ballot := range ballots {
		f := File{Name: ShareFile(ballot), Key: cmp.Or(r.newest.share(ballot).Key, r.newest.NodeKeys.Key)}
		err := r.read(f, func(in io.Reader) error {
			content, err := io.ReadAll(io.LimitReader(in, maxShare))
			if err != nil {
				return damaged("it", err.Error())
			}
			r.shares = append(r.shares, content)
			return nil
		})
		switch {
		case err != nil && r.Salvage:
			r.warn("the key share of the ballot %s is left out: %v", shortID(ballot), err)
		case errors.Is(err, errWrongKey):
			return problem.Refuse(problem.ClassDenied, "wrong-key",
				"restore the store trustees with that one afterwards. To restore the rest now, salvage it",
				"the key share of the ballot %s has another passphrase or key than this generation", shortID(ballot)).
				Try(problem.GiveOption, "salvage")
		case err != nil:
			return fmt.Errorf("the key share of the ballot %s: %w", shortID(ballot), err)
		}
	}

	for _, s := range r.newest.Shares {
		switch {
		case slices.Contains(ballots, s.Ballot):
		case r.Salvage:
			r.warn("the key share of the ballot %s is left out: it is not with the backup", shortID(s.Ballot))
		default:
			return problem.Refuse(problem.ClassNotFound, "no-key-share",
				"if the file was deleted after the count, restore the rest with the option salvage. "+
					"Otherwise add a downloaded backup's second file",
				"the key share of the secret ballot %s is not with this backup", shortID(s.Ballot)).Try(problem.GiveOption, "key-shares")
		}
	}
	return nil
}

// shortID abbreviates a ballot's ID, as commands print it.
func shortID(ballot string) string { return fmt.Sprintf("%.*s", records.ShortBallot, ballot) }

// ReadShares returns the key shares in a backup directory, if accept allows its newest generation.
func ReadShares(ctx context.Context, from string, o RestoreOptions, accept func(*Manifest) error) (*Result, error) {
	r, err := newRestorer(ctx, from, o)
	if err != nil {
		return nil, err
	}
	if err := accept(r.m); err != nil {
		return nil, err
	}
	if err := r.readShares(); err != nil {
		return nil, err
	}
	return r.result(), nil
}
