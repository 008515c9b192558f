package p2p

import (
	"slices"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/p2p/netstatus"
)

const (
	maxBacklogReports = 32          // peers whose reports are kept
	backlogInterval   = time.Second // minimum time between writes of the backlog file
)

// backlogTracker remembers which peers were ahead, even after they disconnect or the node restarts.
// Frontiers are not signed, so only parties and configured peers count, and each can affect only its
// own report.
type backlogTracker struct {
	n *Network

	mu      sync.Mutex
	file    netstatus.BacklogFile
	unsaved bool
	written time.Time
}

func newBacklogTracker(n *Network) *backlogTracker {
	t := &backlogTracker{n: n}
	if n.o.BacklogFile == "" {
		return t
	}

	var err error
	if t.file, err = netstatus.ReadBacklogFile(n.o.BacklogFile); err != nil {
		n.log.Warn("ignoring the backlog file", "error", err)
	}
	t.unsaved = err != nil
	t.remove(func(r netstatus.BacklogReport) bool { return !n.known[r.Peer] })
	return t
}

// note replaces a peer's report after a comparison. entries is the size of the peer's ledger.
func (t *backlogTracker) note(id peer.ID, w *want, entries uint64) {
	ahead := !w.satisfied(t.n) && t.n.isTrusted(id)

	t.mu.Lock()
	defer t.mu.Unlock()
	if t.file.NeverSynced {
		t.file.NeverSynced = false
		t.unsaved = true
		t.written = time.Time{}
	}
	t.remove(func(r netstatus.BacklogReport) bool { return r.Peer == id })

	if ahead && len(t.file.Reports) < maxBacklogReports {
		r := netstatus.BacklogReport{Peer: id, Logs: map[ledger.Origin]uint64{}}
		for _, row := range w.missing {
			r.Logs[row.Origin] = row.Size()
		}
		if w.sampled() {
			r.Entries = entries
		}
		t.file.Reports = append(t.file.Reports, r)
		t.unsaved = true
	}

	if t.file.Empty() || w.entries > fewEntries || time.Since(t.written) >= backlogInterval {
		t.save()
	}
}

// discard forgets the report of a peer that violated the protocol.
func (t *backlogTracker) discard(id peer.ID) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.remove(func(r netstatus.BacklogReport) bool { return r.Peer == id })
	t.save()
}

// flush writes any unsaved changes.
func (t *backlogTracker) flush() { t.discard("") }

// remove deletes the matching reports, and those whose entries have arrived. The caller holds mu.
func (t *backlogTracker) remove(match func(netstatus.BacklogReport) bool) {
	t.file.Reports = slices.DeleteFunc(t.file.Reports, func(r netstatus.BacklogReport) bool {
		gone := match(r) || r.Missing(t.n.store.Row, t.n.view().Entries) == 0
		t.unsaved = t.unsaved || gone
		return gone
	})
}

// save writes the file if it has changed. The caller holds mu.
func (t *backlogTracker) save() {
	if !t.unsaved || t.n.o.BacklogFile == "" {
		return
	}
	if err := t.file.Write(t.n.o.BacklogFile); err != nil {
		t.n.log.Warn("cannot save the backlog file", "error", err)
	}
	t.unsaved = false
	if !t.file.Empty() {
		t.written = time.Now()
	}
}

// current returns the backlog of the ledger, which has the given size.
func (t *backlogTracker) current(entries uint64) netstatus.Backlog {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.file.Backlog(t.n.store.Row, entries)
}
