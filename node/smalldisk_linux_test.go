package node

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/needtest"
	"pyvnode/ledger/store"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/backup"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/records"
	"pyvnode/node/maintenance/recovery"
)

// smallDiskEnv names the directory on which [TestSmallDisk] mounts a file system, in a process of its
// own: the file system goes with it.
const smallDiskEnv = "PYVNODE_TEST_SMALL_DISK"

// TestSmallDisk runs a node on a small file system that something else fills and empties again, and that
// is read-only for a while. It refuses records in time, serves what it holds, goes on by itself, and loses nothing that it
// acknowledged.
func TestSmallDisk(t *testing.T) {
	if dir := os.Getenv(smallDiskEnv); dir != "" {
		smallDisk(t, dir)
		return
	}
	t.Parallel()
	needtest.Root(t)
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestSmallDisk$")
	cmd.Env = append(os.Environ(), smallDiskEnv+"="+shortTemp(t))
	cmd.SysProcAttr = &syscall.SysProcAttr{Unshareflags: syscall.CLONE_NEWNS}
	out, err := cmd.CombinedOutput()
	if errors.Is(err, syscall.EPERM) {
		needtest.Skip(t, "permission to mount a file system")
	}
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
}

func smallDisk(t *testing.T, disk string) {
	const size, step = "size=250m", 8 << 20
	must(t, syscall.Mount("none", disk, "tmpfs", 0, size))
	dir := filepath.Join(disk, "node")
	c, err := settings.Load(settings.Sources{Flags: map[string]string{settings.Data: dir}})
	must(t, err)
	o := datadir.OptionsOf(c, nil)
	if set, err := settings.Load(settings.Sources{Flags: map[string]string{settings.Data: dir, settings.MinFree: "200"}}); err != nil || datadir.OptionsOf(set, nil).MinFree != 200<<20 {
		t.Errorf("the reserve that was asked for does not hold: %v", err)
	}
	_, _, err = FoundNetwork(t.Context(), dir, ledger.GenesisDoc{Strength: 1})
	must(t, err)
	r, _ := running(t, RunOptions{Options: o})
	var acks []store.Ack
	n := 0
	put := func() error {
		n++
		wait, err := r.host.Writer.Submit(t.Context(), ledgertest.Draft(t, r.host.Genesis(), "vote", n))
		if err != nil {
			return err
		}
		done := wait(t.Context())[0]
		if done.Err == nil {
			acks = append(acks, done.Ack)
		}
		return done.Err
	}
	held := func(s *store.Store) {
		t.Helper()
		for _, ack := range acks {
			if e, err := s.Get(context.Background(), ack.Ref); err != nil || e.Hash != ack.Hash {
				t.Fatalf("entry %v was acknowledged and cannot be read: %v", ack.Ref, err)
			}
		}
	}
	for round := range 3 {
		other, err := os.Create(filepath.Join(disk, "other"))
		must(t, err)
		before := len(acks)
		for filled := int64(0); err == nil; filled += step {
			must(t, syscall.Fallocate(int(other.Fd()), 0, filled, step))
			err = put()
		}
		must(t, other.Close())
		if p := explain.Error(err); p.Reason != "disk-full" || len(acks) == before {
			t.Fatalf("round %d, after %d records: %v", round, len(acks)-before, err)
		}
		held(r.host.Reader.Store())
		if s := r.Status(); s.Stopped != "" || !s.Space.Short() || s.Warnings[0].Reason != "disk-full" {
			t.Fatalf("round %d: %q, %+v, %+v", round, s.Stopped, s.Space, s.Warnings)
		}
		if r.ready() == nil {
			t.Errorf("round %d: the node is ready although its disk is full", round)
		}
		must(t, os.Remove(other.Name()))
		if err := put(); err != nil {
			t.Fatalf("round %d, when there is room again: %v", round, err)
		}
		must(t, r.ready())
	}
	fullBackup(t, r.host.Reader, dir)
	must(t, r.Close())

	// The disk is read-only for a while, as after an error: all is read, and nothing is written.
	must(t, syscall.Mount("", disk, "", syscall.MS_REMOUNT|syscall.MS_RDONLY, size))
	if _, err := OpenForWriting(t.Context(), Options{Data: dir}, nil); explain.Error(err).Reason != "read-only" {
		t.Errorf("on a read-only disk: %v", err)
	}
	reader, err := OpenForReading(t.Context(), Options{Data: dir})
	must(t, err)
	held(reader.Store())
	must(t, reader.Close())
	must(t, syscall.Mount("", disk, "", syscall.MS_REMOUNT, size))
	held(openNode(t, dir).Store())
}

// fullBackup backs up to a disk that is full, and has room again.
func fullBackup(t *testing.T, n *records.Reader, data string) {
	t.Helper()
	disk := filepath.Join(data, "backups")
	must(t, os.Mkdir(disk, 0o700))
	must(t, syscall.Mount("none", disk, "tmpfs", 0, "size=1m"))
	o := recovery.BackupOptions{Stores: Stores, Dir: filepath.Join(disk, "b"), Data: data, LegacyDir: filepath.Join(data, "legacy"), MinFree: 1 << 40}
	o.Passphrase = "four words"
	o.WorkFactor = 2
	first, err := recovery.Backup(t.Context(), n, o)
	must(t, err)
	_, err = n.Store().Append(t.Context(), ledgertest.Draft(t, n.Genesis(), "vote", 1<<20))
	must(t, err)
	other := filepath.Join(disk, "other")
	if err := os.WriteFile(other, make([]byte, 2<<20), 0o600); !errors.Is(err, syscall.ENOSPC) {
		t.Fatal(err)
	}
	if _, err := recovery.Backup(t.Context(), n, o); explain.Error(err).Reason != "disk-full" {
		t.Errorf("to a full disk: %v", err)
	}
	restored, err := recovery.Restore(t.Context(), o.Dir, recovery.RestoreOptions{Stores: Stores, Options: Options{Data: filepath.Join(data, "new")}, Unlock: backup.UnlockWith(o.Passphrase)})
	if err != nil || restored.Number != first.Number {
		t.Errorf("the last good one: %+v, %v", restored, err)
	}
	must(t, os.Remove(other))
	_, err = recovery.Backup(t.Context(), n, o)
	must(t, err)
	must(t, syscall.Unmount(disk, 0))
	o.New = true
	if _, err := recovery.Backup(t.Context(), n, o); explain.Error(err).Reason != "disk-full" {
		t.Errorf("to the ledger's own disk, where it would take its room: %v", err)
	}
}
