package stores

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"pyvnode/ledger/durable"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/health"
	"pyvnode/node/core/identity"
)

// Monitor checks a running node's stores for its status, which pages ask for all the time. So it
// checks a store again only after a change, and not soon after a slow check.
type Monitor struct {
	mu      sync.Mutex
	results map[string]storeResult
}

type storeResult struct {
	stamp string    // see stampOf
	pause time.Time // no new check before this time
	err   error
}

const (
	slowCheck      = 250 * time.Millisecond
	slowCheckPause = 10 * time.Minute
)

// stampOf returns the sizes and modification times of a file, or of a directory's entries.
func stampOf(path string, info fs.FileInfo) string {
	stamp := fmt.Appendln(nil, info.Size(), info.ModTime(), info.Mode())
	if info.IsDir() {
		entries, _ := os.ReadDir(path) // the check reports an unreadable directory
		for _, e := range entries {
			if info, err := e.Info(); err == nil {
				stamp = fmt.Appendln(stamp, info.Size(), info.ModTime())
			}
		}
	}
	return string(stamp)
}

func (m *Monitor) check(s *Store, path string, info fs.FileInfo) error {
	mayBlock := !info.IsDir() && !info.Mode().IsRegular() // Reading a pipe, for example, would block.
	if s.Check == nil || s.Cache || mayBlock {
		return nil
	}
	m.mu.Lock()
	defer m.mu.Unlock()

	began, stamp := time.Now(), stampOf(path, info)
	if last := m.results[path]; last.stamp == stamp || began.Before(last.pause) {
		return last.err
	}
	result := storeResult{stamp: stamp, err: s.Check(path)}
	if time.Since(began) > slowCheck {
		result.pause = began.Add(slowCheckPause)
	}
	if m.results == nil {
		m.results = map[string]storeResult{}
	}
	m.results[path] = result
	return result.err
}

// Warnings reports the stores that are missing, damaged, unencrypted, or open to other users of the machine.
func (m *Monitor) Warnings(t Table, data string) (all []health.Warning) {
	for _, s := range t {
		if s.Warnings != nil {
			all = append(all, s.Warnings(data)...)
		}
		if s.Check == nil && !s.Private {
			continue
		}
		for name, path := range Matches(data, s.Path) {
			info, err := os.Stat(path)
			if err == nil && s.Private && durable.CheckPrivate(path, info) != nil {
				all = append(all, health.Warning{
					Reason:  "exposed-store",
					Message: fmt.Sprintf("the store %s is private, but its mode %#o admits other users of this machine", name, info.Mode().Perm()),
					Hint:    fmt.Sprintf("run: chmod go= %q", path),
				})
			}
			if err == nil {
				err = m.check(&s, path, info)
			}
			if err == nil || !durable.Exists(path) {
				continue
			}

			w := health.Warning{
				Reason:  "damaged-store",
				Message: "the store " + name + " cannot be used: " + problem.MessageOf(err),
				Hint:    "stop the node, and move the file away",
				// A changed key causes other grave warnings, such as refusals by peers, and must come first.
				Grave: errors.As(err, new(*identity.ChangedError)),
			}
			if s.Backup != BackupNever {
				w.Hint = "stop the node, and restore the store"
				w.ToDo = problem.Do(problem.RestoreStore, "", name)
			}
			all = append(all, w)
		}
	}
	return slices.Concat(all, missingWarnings(data), datadir.SetAsideWarnings(data))
}

// missingWarnings reports a key or a vault that the node had at its last backup, and has no longer.
func missingWarnings(data string) (all []health.Warning) {
	log, err := health.ReadBackupLog(data)
	if err != nil || log.Contents == nil {
		return nil
	}

	report := func(name string) {
		all = append(all, health.Warning{
			Reason:  "damaged-store",
			Message: "the store " + name + " is missing, although this node had it at its last backup",
			Hint:    "stop the node, and restore the store",
			ToDo:    problem.Do(problem.RestoreStore, "", name),
		})
	}
	if len(log.Contents.Keys) > 0 && !durable.Exists(filepath.Join(data, identity.File)) {
		report(identity.File)
	}
	if log.Contents.VaultKey != "" && !hasVault(data, log.Contents) {
		report(vault.Dir)
	}
	return all
}

// hasVault reports whether the data directory still has the vault that a backup saved. The vault can
// also be in an earlier network's directory. It is recognised there by its key, or by that network's ID.
func hasVault(data string, saved *health.BackupContents) bool {
	if vault.Exists(data) {
		return true
	}

	for _, path := range Matches(data, EarlierPattern+vault.Dir) {
		earlier := filepath.Dir(path)
		if vault.KeyID(earlier) == saved.VaultKey {
			return true
		}
		if g, err := store.ReadGenesisFile(earlier); err == nil && g.Network() == saved.Network {
			return true
		}
	}
	return false
}
