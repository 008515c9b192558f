package node

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"pyvnode/node/core/backup"

	"filippo.io/age"

	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/node/apps/ballots/trustee"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/records"
	"pyvnode/node/maintenance/recovery"
)

// TestBackup backs up a node while it stores records, by itself and through its socket. Nothing that was
// acknowledged before is missing in what is restored, which signs nothing by itself.
func TestBackup(t *testing.T) {
	t.Parallel()
	dir := founded(t)
	key, err := backup.NewIdentity()
	must(t, err)
	secret, err := vault.Passphrase("correct horse battery staple")
	must(t, err)
	g, err := records.OwnGenesis(dir)
	must(t, err)
	must(t, vault.Create(t.Context(), dir, g.Network(), secret))
	card := filepath.Join("cards", "ballot", "card")
	must(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, card)), 0o700))
	must(t, os.WriteFile(filepath.Join(dir, card), nil, 0o600))
	must(t, trustee.In(dir).Keep(t.Context(), trustee.New(g.Network(), record.ContentID{1}, 1)))
	o := recovery.BackupOptions{Stores: Stores, Dir: filepath.Join(dir, "..", "backup"), Data: dir, LegacyDir: filepath.Join(dir, "legacy")}
	o.Recipients = []age.Recipient{key.Recipient()}
	r, _ := running(t, RunOptions{Options: Options{Data: dir}, Backup: o, BackupEvery: time.Hour})
	ended := make(chan struct{})
	var writing sync.WaitGroup
	acked := make(chan store.Ack, 2000)
	writing.Go(func() {
		defer close(acked)
		for n := 0; n < cap(acked); n++ {
			ack, err := r.host.Reader.Store().Append(t.Context(), ledgertest.Draft(t, g, "vote", n))
			if err != nil {
				t.Error(err)
				return
			}
			acked <- ack
			select {
			case <-ended:
				return
			default:
			}
		}
	})
	for r.Status().Backups.Last == nil { // it begins with one
		if why := r.Status().Backups.Error; why != "" {
			t.Fatal(why)
		}
		time.Sleep(time.Millisecond)
	}
	var before []store.Ack
	for range 3 {
		before = append(before, <-acked)
		n, err := OpenForReading(t.Context(), Options{Data: dir})
		must(t, err)
		_, err = recovery.Backup(t.Context(), n.Reader, o)
		must(t, err)
		must(t, n.Close())
	}
	close(ended)
	writing.Wait()

	to := filepath.Join(shortTemp(t), "new")
	_, err = recovery.Restore(t.Context(), o.Dir, recovery.RestoreOptions{Stores: Stores, Options: Options{Data: to}, Unlock: func(bool) ([]age.Identity, error) { return []age.Identity{key}, nil }})
	must(t, err)
	if v, err := vault.Open(t.Context(), to, g.Network(), secret); err != nil {
		t.Errorf("the vault: %v", err)
	} else {
		must(t, v.Close())
	}
	if _, err := os.Stat(filepath.Join(to, card)); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("a card that can vote is in the backup: %v", err)
	}
	if share, err := trustee.In(to).Of(record.ContentID{1}); err != nil || !share.Restored {
		t.Errorf("the key share is %+v, %v", share, err)
	}
	var asks *problem.NeedsNodeError
	if _, err := OpenForWriting(t.Context(), Options{Data: to}, nil); !errors.As(err, &asks) || !asks.Restored {
		t.Errorf("writing after a restore: %v", err)
	}
	n, err := OpenForWriting(t.Context(), Options{Data: to, Alone: true}, nil)
	must(t, err)
	for _, ack := range before {
		if e, err := n.Store().Get(t.Context(), ack.Ref); err != nil || e.Hash != ack.Hash {
			t.Errorf("%v was acknowledged, and is not in the backup: %v", ack.Ref, err)
		}
	}
	must(t, n.Close())
	openNode(t, to) // whoever wrote alone has said that nothing newer exists
}
