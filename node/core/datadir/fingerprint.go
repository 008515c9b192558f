package datadir

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/store"
	"pyvnode/node/base/chores"
	"pyvnode/node/core/health"
	"pyvnode/node/core/records"
	"pyvnode/p2p/netstatus"
)

// FingerprintFile is the file that reveals a copied data directory. It holds its own file ID, which
// survives a reboot, a rename and a change of owner, but which no copying tool can preserve.
//
// The file is replaced at each start and as the node's log grows, and so gets a new ID. An older
// version therefore stands out even if it is written over the current one.
const FingerprintFile = "fingerprint.json"

const (
	maxFingerprint = 4 << 10 // bytes
	// fingerprintRest is the pause between renewals, each of which costs two fsyncs.
	fingerprintRest = time.Second
)

// fingerprint is the content of [FingerprintFile].
type fingerprint struct {
	File fileID `json:"file,omitzero"`

	// The size of the node's own log reveals a ledger that was put back without this file. These
	// fields are zero in a new directory, which must not have any entries of its own key.
	Network ledger.Hash   `json:"network,omitzero"`
	Origin  ledger.Origin `json:"origin,omitzero"`
	Entries uint64        `json:"entries,omitempty"`
}

// fileID identifies a file within its file system. It is zero unless the file system is known to keep
// IDs across mounts. Device numbers are left out, because they change at a reboot.
type fileID struct {
	Inode uint64 `json:"inode"`
	// Born is the file's creation time in Unix nanoseconds, or 0 if that is unknown.
	Born int64 `json:"born,omitempty"`
}

// differs reports whether two IDs are known to belong to different files.
func (id fileID) differs(other fileID) bool {
	if id.Inode == 0 || other.Inode == 0 {
		return false
	}
	if id.Inode != other.Inode {
		return true
	}

	// A new file can reuse an inode, which only its time of creation reveals.
	birthsKnown := id.Born != 0 && other.Born != 0
	return birthsKnown && id.Born != other.Born
}

// readFingerprint returns the fingerprint of a data directory, and reports whether the file is a
// copy. A damaged file counts as a copy. A missing file does not, because releases up to 0.4.0 wrote
// none.
func readFingerprint(data string) (saved fingerprint, copied bool) {
	f, err := os.Open(filepath.Join(data, FingerprintFile))
	if err != nil {
		return saved, !errors.Is(err, fs.ErrNotExist)
	}
	defer func() { _ = f.Close() }()

	if json.NewDecoder(io.LimitReader(f, maxFingerprint)).Decode(&saved) != nil {
		return fingerprint{}, true
	}
	return saved, saved.File.differs(fileIDOf(f))
}

// write replaces the fingerprint atomically. It cannot use [durable.WriteFile], because the content
// depends on the new file.
func (p fingerprint) write(data string) error {
	f, err := os.CreateTemp(data, FingerprintFile+durable.Unfinished+"*")
	if err != nil {
		return err
	}
	p.File = fileIDOf(f)

	err = errors.Join(durable.Give(f.Name(), data), json.NewEncoder(f).Encode(p), f.Sync(), f.Close())
	if err == nil {
		err = durable.Rename(f.Name(), filepath.Join(data, FingerprintFile))
	}
	if err != nil {
		return errors.Join(err, os.Remove(f.Name()))
	}
	return durable.SyncDir(data)
}

// fingerprintOf describes a node's own log in an open ledger.
func fingerprintOf(s *store.Store, own ledger.Origin) fingerprint {
	row, _ := s.Row(own)
	return fingerprint{Network: s.Genesis().Network(), Origin: own, Entries: row.Size()}
}

// fingerprintedSize returns the size of the node's log in the network g according to its fingerprint.
func fingerprintedSize(data string, g *ledger.Genesis, own ledger.Origin) uint64 {
	if saved, _ := readFingerprint(data); saved.Network == g.Network() && saved.Origin == own {
		return saved.Entries
	}
	return 0
}

// Copied reports whether the node in a data directory writes a log, and its files were copied since it
// last ran.
func Copied(data string, g *ledger.Genesis, own ledger.Origin) bool {
	_, copied := readFingerprint(data)
	return copied && g.MayWrite(own)
}

// detectRollback compares a node's open ledger with its directory's fingerprint. It returns nil if they
// match, or if the difference is recorded already.
func detectRollback(ctx context.Context, data string, r *records.Reader) *health.Rollback {
	own, _ := r.Own()
	saved, copied := readFingerprint(data)
	var former health.LogSize
	if saved.Origin == own && saved.Network == r.Genesis().Network() {
		former = formerSizeIfShort(r.Store(), own, saved.Entries)
	}

	shrunk := former.Entries > health.ReadRestoreState(data).Signed.In(r.Genesis())
	imported := saved.Origin != own && fingerprintOf(r.Store(), own).Entries > 0 && durable.Exists(filepath.Join(data, FingerprintFile))
	if !copied && !shrunk && !imported {
		return nil
	}

	rollback := newRollback(ctx, data, r, netstatus.PauseCopied)
	rollback.Signed = former
	if !copied && !shrunk {
		rollback.Cause = netstatus.PauseRebuilt
	}
	return rollback
}

// resetUnusedFingerprint prepares an import into a directory whose node has never signed. If the import
// brings entries of the node's own key, detectRollback then notices, even after a crash.
func resetUnusedFingerprint(data string, s *store.Store) error {
	saved, copied := readFingerprint(data)
	if copied || saved.Network.IsZero() || saved.Entries > 0 || fingerprintOf(s, saved.Origin).Entries > 0 {
		return nil
	}
	return new(fingerprint).write(data)
}

// keepFingerprint renews the fingerprint of an open ledger now, and whenever its node has signed,
// until stop is called. It does not wait for a clean stop, because copies are often put back after a crash.
// Failures are only logged: the old file stays valid, and a node must be able to start
// on a full disk.
func keepFingerprint(data string, l *Ledger, log *slog.Logger) (stop func()) {
	s := l.Store()
	own, _ := l.Own()
	var written fingerprint
	renew := func() bool {
		now := fingerprintOf(s, own)
		// Keep the former size, so that the log is still known to be short if the restore state is
		// damaged.
		now.Entries = max(now.Entries, l.FormerSize)
		if now == written {
			return false
		}

		written = now
		if err := now.write(data); err != nil {
			log.Warn("cannot renew the data directory's fingerprint", "error", err)
		}
		return true
	}

	changed, unwatch := s.Watch()
	_ = durable.RemoveUnfinished(data, FingerprintFile) // leftovers do no harm
	renew()

	tasks := chores.New(context.Background())
	tasks.Go(func(ctx context.Context) {
		for {
			select {
			case <-changed:
			case <-ctx.Done():
				return
			}
			if !renew() {
				continue
			}

			select {
			case <-time.After(fingerprintRest):
			case <-ctx.Done():
				return
			}
		}
	})
	return func() {
		tasks.Stop()
		unwatch()
		renew()
	}
}
