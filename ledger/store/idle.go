package store

import (
	"context"
	"crypto/sha256"
	"fmt"
	"sync"

	"pyvnode/ledger"
	"pyvnode/ledger/store/cache"
)

// IdleMark remembers, across restarts, that the records of some kinds left a background task nothing to
// do. The task then need not read the ledger until another such record arrives, or a frozen log changes.
// It is safe for concurrent use.
type IdleMark struct {
	s     *Store
	file  cache.File
	kinds []string

	load   sync.Once
	mu     sync.Mutex
	inputs ledger.Hash // for which the task was idle; zero if unknown
}

type savedIdle struct {
	Inputs ledger.Hash
	// Heads holds the newest entry of each log at the time of saving. The hash in Inputs covers the
	// number of records, but not their content. So the heads are needed to detect a ledger that has
	// as many records as before, but different ones.
	Heads []ledger.Citation
}

// NewIdleMark returns the mark of a task that depends on the given kinds of records.
func NewIdleMark(s *Store, task string, kinds ...string) *IdleMark {
	return &IdleMark{s: s, file: cache.File{Name: "idle-" + task, Version: 1}, kinds: kinds}
}

// Inputs returns a fingerprint of the task's current inputs. Call it before looking for work, and pass
// the result to [IdleMark.Set].
func (m *IdleMark) Inputs() ledger.Hash {
	text := fmt.Appendln(nil, m.s.origin)
	for _, kind := range m.kinds {
		text = fmt.Appendln(text, m.s.Count(kind))
	}
	for _, row := range m.s.Held().Frontier {
		if row.Frozen != nil {
			text = fmt.Appendln(text, row.Origin, row.Frozen.Seq, row.Frozen.Cited)
		}
	}
	return sha256.Sum256(text)
}

// Idle reports whether the task is known to have no work.
func (m *IdleMark) Idle() bool {
	m.load.Do(m.restore)
	m.mu.Lock()
	defer m.mu.Unlock()
	return !m.inputs.IsZero() && m.inputs == m.Inputs()
}

// Set records whether the task was idle for the given inputs.
func (m *IdleMark) Set(inputs ledger.Hash, idle bool) {
	if !idle {
		inputs = ledger.Hash{}
	}

	m.load.Do(m.restore)
	m.mu.Lock()
	defer m.mu.Unlock()

	if inputs != m.inputs {
		m.inputs = inputs
		CacheOf(m.s).Save(m.file, savedIdle{inputs, m.s.newestEntries()})
	}
}

func (m *IdleMark) restore() {
	var saved savedIdle
	if !CacheOf(m.s).Load(m.file, &saved) {
		return
	}
	if ok, _ := OnMainBranch(context.Background(), m.s, saved.Heads...); ok { // the task reports read errors
		m.inputs = saved.Inputs
	}
}
