package p2p

import (
	"fmt"
	"slices"
	"sync"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
	"pyvnode/p2p/netstatus"
)

// withholding keeps the end of a restored node's log from its peers.
//
// A backup can hold entries that the node has since replaced: an earlier restore lost them, and the
// node then signed others at the same positions. Any peer that saw both would have evidence of a
// fork. So a node that starts paused as a copy serves only the entries that are known to have left
// it: those that another log cites, that another party has cosigned, or that a party shows. The rest
// is missing from its frontier, and from every answer, until the pause ends.
//
// headcheck_replaced.go decides what happens if a peer contradicts the withheld entries.
type withholding struct {
	store *store.Store
	own   ledger.Origin

	mu       sync.Mutex
	active   bool
	released uint64 // the number of entries that peers may see while active

	// The remaining fields are guarded by headCheck.mu.
	searched   map[ledger.Origin]uint64 // for each log, the number of entries searched for citations
	searchedAt *store.Held              // the ledger at the end of the last search
}

// citationChunk is the number of entries that the search for a log's newest citation reads at once.
const citationChunk = 256

func newWithholding(n *Network) *withholding {
	return &withholding{
		store:    n.store,
		own:      n.own,
		active:   netstatus.MayLackOwnEntries(n.o.Paused) && n.genesis.MayWrite(n.own) && len(n.otherParties()) > 0,
		released: n.o.Cosigned,
		searched: map[ledger.Origin]uint64{},
	}
}

// limit returns the number of entries at the start of a log that peers may see. It is [newest] if
// there is no limit. A frozen log has none, because withholding can no longer protect it.
func (w *withholding) limit(o ledger.Origin) uint64 {
	if o != w.own {
		return newest
	}

	w.mu.Lock()
	defer w.mu.Unlock()
	if !w.active || w.store.EvidenceOf(o) != nil {
		return newest
	}
	return w.released
}

func (w *withholding) isActive() bool { return w.limit(w.own) != newest }

// hides reports whether peers may not see the entry at a position.
func (w *withholding) hides(o ledger.Origin, seq uint64) bool { return seq >= w.limit(o) }

// release lets peers see the first entries of this node's log.
func (w *withholding) release(size uint64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.released = max(w.released, size)
}

// stop releases all entries, and reports whether any had been withheld.
func (w *withholding) stop() bool {
	row, _ := w.store.Row(w.own)

	w.mu.Lock()
	defer w.mu.Unlock()
	withheld := w.active && w.released < row.Size()
	w.active = false
	return withheld
}

// releaseCited releases the entries that other logs cite. It reads only the entries that have
// arrived since its last call. The caller holds headCheck.mu.
func (n *Network) releaseCited() error {
	w := n.withheld
	held := n.store.Held()
	limit := w.limit(n.own)
	if held == w.searchedAt || limit >= held.Undisputed(n.own) {
		return nil
	}

	firstWithheld, err := n.store.Get(n.ctx, store.Ref{Origin: n.own, Seq: limit})
	if err != nil {
		return fmt.Errorf("read the first withheld entry: %w", err)
	}
	for _, log := range n.store.Logs() {
		if log.Origin == n.own {
			continue
		}
		cited, err := n.newestCitation(log, w.searched[log.Origin], firstWithheld.Header.Height)
		if err != nil {
			return fmt.Errorf("search the log of %v for citations: %w", log.Origin, err)
		}
		w.release(cited)
		w.searched[log.Origin] = log.Seq + 1
	}

	w.searchedAt = held
	return nil
}

// newestCitation returns how many of this node's entries a log cites, or 0 if it finds no citation.
// It searches backwards, and stops at the position from or at the given height, because an entry can
// cite only lower ones.
func (n *Network) newestCitation(log store.LogInfo, from, height uint64) (cited uint64, err error) {
	lowest := log.Height
	for end := log.Seq + 1; end > from && cited == 0 && lowest > height; {
		begin := end - min(end-from, citationChunk)
		for e, err := range n.store.Log(n.ctx, log.Origin, begin, end) {
			if err != nil {
				return 0, err
			}
			lowest = min(lowest, e.Header.Height)
			for _, c := range e.Header.Seen {
				if c.Origin == n.own {
					cited = max(cited, c.Seq+1)
				}
			}
		}
		end = begin
	}
	return cited, nil
}

// DeliverableLedger returns the part of the ledger that a sync can expect its peers to get. It lacks the
// withheld entries, unless the connected parties are about to end the pause.
func (n *Network) DeliverableLedger() *store.Held {
	held := n.store.Held()
	if !n.withheld.isActive() || !n.headCheck.isStuck() {
		return held
	}
	return n.withoutWithheld(held, n.withheld.limit(n.own))
}

// isStuck reports whether the answers of the connected parties cannot end the pause.
func (s *headCheck) isStuck() bool {
	var offline []peer.ID
	for _, party := range s.expectedParties() {
		if b := s.n.neighbour(party.PeerID()); b == nil || b.lastError() != "" {
			offline = append(offline, party.PeerID())
		}
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	return s.twinBelieved || (!s.decided() && slices.ContainsFunc(offline, s.mustAnswer))
}

// withoutWithheld returns held as peers may see it, with at most limit entries of this node's log.
func (n *Network) withoutWithheld(held *store.Held, limit uint64) *store.Held {
	if limit >= held.Undisputed(n.own) {
		return held
	}

	shown := *held
	shown.Frontier = slices.DeleteFunc(slices.Clone(held.Frontier), func(row ledger.Row) bool { return row.Origin == n.own })
	if limit > 0 {
		last, err := n.store.Get(n.ctx, store.Ref{Origin: n.own, Seq: limit - 1})
		if err == nil {
			shown.Frontier = append(shown.Frontier, ledger.Row{Citation: last.Citation()})
			shown.Frontier.Sort()
		} else if n.ctx.Err() == nil {
			n.log.Error("cannot read this node's log, so it is left out of the frontier", "error", err)
		}
	}
	shown.Digest = shown.Frontier.Digest(n.genesis.Network())
	shown.Entries = shown.Frontier.Entries()
	return &shown
}
