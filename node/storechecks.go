package node

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"time"
	"unicode/utf8"

	"pyvnode/ledger/durable"
	"pyvnode/node/backup"
	"pyvnode/node/ballots/registry"
	"pyvnode/node/books"
	"pyvnode/node/health"
	"pyvnode/node/logo"
	"pyvnode/node/mail"
	"pyvnode/node/network/unconfirmed"
	"pyvnode/node/problem"
	"pyvnode/node/settings"
	"pyvnode/node/vault"
)

// maxCheckedJSON exceeds the size limit of every JSON store, in bytes.
const maxCheckedJSON = 64 << 20

func checkJSON(path string) error {
	raw, err := durable.ReadFile(path, maxCheckedJSON)
	if err == nil && (!json.Valid(raw) || !utf8.Valid(raw)) {
		return &durable.DamageError{Path: path, Detail: "it is not valid JSON"}
	}
	return err
}

func checkKey(path string) error {
	raw, err := durable.ReadFile(path, maxIdentity)
	if err != nil {
		return err
	}
	if _, err := parseIdentity(raw); err != nil {
		return &IdentityError{Path: path, Detail: err.Error()}
	}
	return nil
}

func checkChain(path string) error {
	_, err := readStoredChain(filepath.Dir(path))
	return err
}

func checkDeriver(path string) error {
	_, err := DeriverOf(filepath.Dir(path))
	return err
}

func checkLogo(path string) error {
	_, err := logo.Thumbnail(filepath.Dir(path))
	return err
}

func checkPeerList(path string) error {
	_, err := settings.ReadPeerList(path)
	return err
}

func checkMailbox(path string) error {
	key, err := ReadIdentity(filepath.Dir(path))
	if err != nil {
		return fmt.Errorf("it cannot be checked without the node's key: %w", err)
	}
	return mail.CheckFile(filepath.Dir(path), key.Seed())
}

// unchanging returns the snapshot function of a key that is never replaced. A flipped bit would give
// another valid key, so any change counts as damage.
func unchanging(check func(path string) error) func(context.Context, string) (*backup.Snapshot, error) {
	return func(ctx context.Context, path string) (*backup.Snapshot, error) {
		if err := check(path); err != nil {
			return nil, err
		}
		return backup.AppendOnly(ctx, path)
	}
}

func snapshotVault(ctx context.Context, dir string) (*backup.Snapshot, error) {
	v, err := vault.Inspect(ctx, dir)
	if errors.Is(err, vault.ErrNoVault) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}

	s := &backup.Snapshot{
		ID:      v.ID.String(),
		KeyID:   v.KeyID,
		Version: v.Version(),
		Extends: v.Extends,
		Files:   v.Files,
		Main:    vault.Sealed,
	}
	if !v.Checked {
		s.Unchecked = "its checksums are out of date until it is next unlocked"
	}
	return s, nil
}

// hasUnconfirmed reports whether records may be waiting that missed the end of an earlier network.
func hasUnconfirmed(ctx context.Context, n *Node) bool {
	waiting, err := unconfirmed.List(ctx, n.Reader, books.NewBooks(n.Reader, nil, nil, nil))
	return err != nil || len(waiting) > 0
}

// storeMonitor checks a running node's stores for its status, which pages ask for all the time. So it
// checks a store again only after a change, and not soon after a slow check.
type storeMonitor struct {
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

func (m *storeMonitor) check(s *Store, path string, info fs.FileInfo) error {
	if s.Check == nil || s.Cache || !info.IsDir() && !info.Mode().IsRegular() { // a pipe would block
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

// warnings reports the stores that are damaged, unencrypted, or open to other users of the machine.
func (m *storeMonitor) warnings(data string) (all []health.Warning) {
	for _, s := range storeTable {
		if s.Check == nil && !s.Private {
			continue
		}
		for name, path := range matches(data, s.Path) {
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
			if err == nil || !exists(path) {
				continue
			}

			w := health.Warning{
				Reason:  "damaged-store",
				Message: "the store " + name + " cannot be used: " + problem.MessageOf(err),
				Hint:    "stop the node, and move the file away",
			}
			if s.Backup != BackupNever {
				w.Hint = "stop the node, and restore the store"
				w.ToDo = problem.Do(problem.RestoreStore, "", name)
			}
			all = append(all, w)
		}
	}
	return append(all, registry.PlainCardWarnings(data)...)
}
