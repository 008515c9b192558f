package datadir

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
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
	"pyvnode/node/base/settings"
	"pyvnode/p2p"
)

// FingerprintFile is the file that reveals a copied data directory. It holds its own file ID, which
// survives a reboot, a rename and a change of owner, but which no copying tool can preserve.
//
// The file is replaced at each start and as the node's log grows, and so gets a new ID. An older
// version therefore stands out even if it is written over the current one.
const FingerprintFile = "fingerprint.json"

const (
	maxFingerprint  = 4 << 10     // bytes
	fingerprintRest = time.Second // between renewals, each of which costs two fsyncs
)

// fingerprint is the content of [FingerprintFile].
type fingerprint struct {
	File fileID `json:"file,omitzero"`

	// The size of the node's own log reveals a ledger that was put back without this file.
	Network ledger.Hash   `json:"network,omitzero"`
	Origin  ledger.Origin `json:"origin,omitzero"`
	Entries uint64        `json:"entries,omitempty"`
}

// fileID identifies a file within its file system. It is zero unless the file system is known to keep
// IDs across mounts. Device numbers are left out, because they change at a reboot.
type fileID struct {
	Inode uint64 `json:"inode"`
	Born  int64  `json:"born,omitempty"` // in Unix nanoseconds, if known; needed because inodes are reused
}

// differs reports whether two IDs are known to belong to different files.
func (id fileID) differs(other fileID) bool {
	if id.Inode == 0 || other.Inode == 0 {
		return false
	}
	return id.Inode != other.Inode || id.Born != 0 && other.Born != 0 && id.Born != other.Born
}

// readFingerprint returns the fingerprint of a data directory, and reports whether the file is a copy.
// A damaged file counts as one. A missing file does not, because releases up to 0.4.0 wrote none.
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

// Copied reports whether the node in a data directory will pause when it starts, because its files
// were copied.
func Copied(data string, g *ledger.Genesis, own ledger.Origin) bool {
	_, copied := readFingerprint(data)
	return copied && othersMayHoldLog(data, g, own)
}

// othersMayHoldLog reports whether a node writes a log, and knows of another node that may hold it.
func othersMayHoldLog(data string, g *ledger.Genesis, own ledger.Origin) bool {
	if !g.MayWrite(own) {
		return false
	}
	return g.Open || len(g.Named()) > 1 ||
		exists(filepath.Join(data, settings.BootstrapFile)) || p2p.RemembersPeers(filepath.Join(data, RememberedFile))
}

// pauseIfCopied pauses the node of an open ledger if its files were copied or put back.
func pauseIfCopied(data string, s *store.Store, own ledger.Origin, hasPeers bool) error {
	saved, copied := readFingerprint(data)
	now := fingerprintOf(s, own)
	sameLog := saved.Network == now.Network && saved.Origin == own
	shrunk := sameLog && now.Entries < saved.Entries && s.EvidenceOf(own) == nil
	if !copied && !shrunk {
		return nil
	}

	if g := s.Genesis(); othersMayHoldLog(data, g, own) || hasPeers && g.MayWrite(own) {
		if err := SetPause(data, p2p.PauseCopied); err != nil {
			return fmt.Errorf("record that the data directory is a copy: %w", err)
		}
	}
	return nil
}

// keepFingerprint renews the fingerprint of an open ledger now, and whenever its node has signed,
// until stop is called. It does not wait for a clean stop, because copies are often put back after a crash.
// Failures are only logged: the old file stays valid, and a node must be able to start
// on a full disk.
func keepFingerprint(data string, s *store.Store, own ledger.Origin, log *slog.Logger) (stop func()) {
	var written fingerprint
	renew := func() bool {
		now := fingerprintOf(s, own)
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
