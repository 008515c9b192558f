package netstatus

import (
	"errors"
	"io/fs"
	"os"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/durable/jsonfile"
)

const maxBacklogFile = 1 << 20 // bytes

// Backlog says how far a node knows that it is behind its peers. The zero value means that it knows
// of no missing entry.
type Backlog struct {
	// Missing is a lower bound on the entries that Peer reported and the node lacks.
	Missing uint64
	Peer    peer.ID
	// NeverSynced means that the node has not compared its ledger with any peer since it joined.
	NeverSynced bool
}

// BacklogFile is the stored form of a backlog. It holds log sizes instead of a count, so it stays
// correct however the entries arrive later.
type BacklogFile struct {
	NeverSynced bool            `json:"never_synced,omitempty"`
	Reports     []BacklogReport `json:"reports,omitempty"`
}

// BacklogReport is the part of a peer's frontier that was ahead of the local one.
type BacklogReport struct {
	Peer peer.ID                  `json:"peer"`
	Logs map[ledger.Origin]uint64 `json:"logs"` // sizes
	// Entries is the size of the peer's ledger. It is set only if Logs is a sample.
	Entries uint64 `json:"entries,omitempty"`
}

// Missing returns how many of the reported entries are not in held, which has the given size.
func (r *BacklogReport) Missing(held func(ledger.Origin) (ledger.Row, bool), entries uint64) uint64 {
	var sum uint64
	for origin, size := range r.Logs {
		own, _ := held(origin)
		sum += MissingEntries(&own, size)
	}
	return max(sum, r.Entries-min(r.Entries, entries))
}

// Backlog returns the largest gap between any peer and the ledger held, which has the given size.
func (f *BacklogFile) Backlog(held func(ledger.Origin) (ledger.Row, bool), entries uint64) Backlog {
	b := Backlog{NeverSynced: f.NeverSynced}
	for _, r := range f.Reports {
		if n := r.Missing(held, entries); n > b.Missing {
			b.Missing = n
			b.Peer = r.Peer
		}
	}
	return b
}

// ReadBacklogFile reads a backlog file. A missing file is empty.
func ReadBacklogFile(name string) (BacklogFile, error) {
	var f BacklogFile
	if _, err := jsonfile.Read(name, maxBacklogFile, &f); err != nil {
		return BacklogFile{}, err
	}
	return f, nil
}

// Empty reports whether the file records no backlog.
func (f *BacklogFile) Empty() bool { return !f.NeverSynced && len(f.Reports) == 0 }

// Write stores the file, or removes it if it is empty.
func (f *BacklogFile) Write(name string) error {
	if f.Empty() {
		if err := os.Remove(name); !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		return nil
	}
	return jsonfile.Write(name, f, 0o644)
}

// ReadBacklog compares a node's [pyvnode/p2p.Options.BacklogFile] with the frontier of its ledger.
// The node may be running or stopped.
func ReadBacklog(name string, held ledger.Frontier) (Backlog, error) {
	f, err := ReadBacklogFile(name)
	return f.Backlog(held.Row, held.Entries()), err
}

// MarkNeverSynced creates the backlog file of a node that has just joined.
func MarkNeverSynced(name string) error { return (&BacklogFile{NeverSynced: true}).Write(name) }

// MissingEntries returns how many of a log's first limit entries are neither stored nor disputed locally.
func MissingEntries(own *ledger.Row, limit uint64) uint64 {
	if own.Frozen != nil {
		limit = min(limit, own.Frozen.Seq)
	}
	return limit - min(limit, own.Size())
}
