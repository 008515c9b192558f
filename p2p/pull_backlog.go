package p2p

import (
	"errors"
	"io/fs"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/durable/jsonfile"
)

const (
	maxBacklogFile    = 1 << 20     // bytes
	maxBacklogReports = 32          // peers whose reports are kept
	backlogInterval   = time.Second // minimum time between writes of the backlog file
)

// Backlog says how far a node knows that it is behind its peers. The zero value means that it knows
// of no missing entry.
type Backlog struct {
	// Missing is a lower bound on the entries that Peer reported and the node lacks.
	Missing uint64
	Peer    peer.ID
	// NeverSynced means that the node has not compared its ledger with any peer since it joined.
	NeverSynced bool
}

// backlogFile is the stored form of a backlog. It holds log sizes instead of a count, so it stays
// correct however the entries arrive later.
type backlogFile struct {
	NeverSynced bool         `json:"never_synced,omitempty"`
	Reports     []peerReport `json:"reports,omitempty"`
}

// peerReport is the part of a peer's frontier that was ahead of the local one.
type peerReport struct {
	Peer peer.ID                  `json:"peer"`
	Logs map[ledger.Origin]uint64 `json:"logs"` // sizes
	// Entries is the size of the peer's ledger. It is set only if Logs is a sample.
	Entries uint64 `json:"entries,omitempty"`
}

// missing returns how many of the reported entries are not in held, which has the given size.
func (r *peerReport) missing(held func(ledger.Origin) (ledger.Row, bool), entries uint64) uint64 {
	var sum uint64
	for origin, size := range r.Logs {
		own, _ := held(origin)
		sum += missing(&own, size)
	}
	return max(sum, r.Entries-min(r.Entries, entries))
}

// backlog returns the largest gap to any peer.
func (f *backlogFile) backlog(held func(ledger.Origin) (ledger.Row, bool), entries uint64) Backlog {
	b := Backlog{NeverSynced: f.NeverSynced}
	for _, r := range f.Reports {
		if n := r.missing(held, entries); n > b.Missing {
			b.Missing = n
			b.Peer = r.Peer
		}
	}
	return b
}

func readBacklogFile(name string) (backlogFile, error) {
	var f backlogFile
	if _, err := jsonfile.Read(name, maxBacklogFile, &f); err != nil {
		return backlogFile{}, err
	}
	return f, nil
}

func (f *backlogFile) empty() bool { return !f.NeverSynced && len(f.Reports) == 0 }

// write stores the file, or removes it if it is empty.
func (f *backlogFile) write(name string) error {
	if f.empty() {
		if err := os.Remove(name); !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		return nil
	}
	return jsonfile.Write(name, f, 0o644)
}

// ReadBacklog compares a node's [Options.BacklogFile] with the frontier of its ledger. The node may
// be running or stopped.
func ReadBacklog(name string, held ledger.Frontier) (Backlog, error) {
	f, err := readBacklogFile(name)
	return f.backlog(held.Row, held.Entries()), err
}

// MarkNeverSynced creates the backlog file of a node that has just joined.
func MarkNeverSynced(name string) error { return (&backlogFile{NeverSynced: true}).write(name) }

// backlogTracker remembers which peers were ahead, even after they disconnect or the node restarts.
// Frontiers are not signed, so only parties and configured peers count, and each can affect only its
// own report.
type backlogTracker struct {
	n *Network

	mu      sync.Mutex
	file    backlogFile
	unsaved bool
	written time.Time
}

func newBacklogTracker(n *Network) *backlogTracker {
	t := &backlogTracker{n: n}
	if n.o.BacklogFile == "" {
		return t
	}

	var err error
	if t.file, err = readBacklogFile(n.o.BacklogFile); err != nil {
		n.log.Warn("ignoring the backlog file", "error", err)
	}
	t.unsaved = err != nil
	t.remove(func(r peerReport) bool { return !n.known[r.Peer] })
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
	t.remove(func(r peerReport) bool { return r.Peer == id })

	if ahead && len(t.file.Reports) < maxBacklogReports {
		r := peerReport{Peer: id, Logs: map[ledger.Origin]uint64{}}
		for _, row := range w.missing {
			r.Logs[row.Origin] = row.Size()
		}
		if w.sampled() {
			r.Entries = entries
		}
		t.file.Reports = append(t.file.Reports, r)
		t.unsaved = true
	}

	if t.file.empty() || w.entries > fewEntries || time.Since(t.written) >= backlogInterval {
		t.save()
	}
}

// discard forgets the report of a peer that violated the protocol.
func (t *backlogTracker) discard(id peer.ID) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.remove(func(r peerReport) bool { return r.Peer == id })
	t.save()
}

// flush writes any unsaved changes.
func (t *backlogTracker) flush() { t.discard("") }

// remove deletes the matching reports, and those whose entries have arrived. The caller holds mu.
func (t *backlogTracker) remove(match func(peerReport) bool) {
	t.file.Reports = slices.DeleteFunc(t.file.Reports, func(r peerReport) bool {
		gone := match(r) || r.missing(t.n.store.Row, t.n.view().Entries) == 0
		t.unsaved = t.unsaved || gone
		return gone
	})
}

// save writes the file if it has changed. The caller holds mu.
func (t *backlogTracker) save() {
	if !t.unsaved || t.n.o.BacklogFile == "" {
		return
	}
	if err := t.file.write(t.n.o.BacklogFile); err != nil {
		t.n.log.Warn("cannot save the backlog file", "error", err)
	}
	t.unsaved = false
	if !t.file.empty() {
		t.written = time.Now()
	}
}

// current returns the backlog of the ledger, which has the given size.
func (t *backlogTracker) current(entries uint64) Backlog {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.file.backlog(t.n.store.Row, entries)
}
