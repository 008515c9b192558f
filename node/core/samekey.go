package core

import (
	"context"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
	"pyvnode/p2p"
)

// SameKeyError reports that another node is running with this node's key.
type SameKeyError struct{ At peer.AddrInfo }

func (e *SameKeyError) Error() string {
	return fmt.Sprintf("a node with this node's key runs already, at %s", e.At.Addrs)
}

// Explain implements [problem.Explained].
func (e *SameKeyError) Explain() *problem.Problem {
	return &problem.Problem{Class: problem.ClassDisagree, Reason: "same-key",
		Hint: "two nodes with one key sign two histories; stop the other one, or give this one another directory and a key of its own",
		ToDo: problem.Do(problem.CreateIdentity)}
}

// ownProbeTimeout limits the probe of this node's own addresses.
const ownProbeTimeout = 3 * time.Second

// checkAlone returns an error if another node is running with the same key, because two signers
// would fork the log. It dials this node's own addresses from the peer lists before listening, so
// any node that authenticates with the key is a duplicate. If this node is not in the lists, its
// peers detect the fork once both have signed.
func checkAlone(ctx context.Context, own peer.ID, configured []peer.AddrInfo) error {
	ctx, cancel := context.WithTimeout(ctx, ownProbeTimeout)
	defer cancel()
	for _, p := range configured {
		if p.ID == own && p2p.IsListening(ctx, p) {
			return &SameKeyError{p}
		}
	}
	return nil
}

// ownLogWatch raises the alarm when entries of a node's own log arrive from elsewhere.
type ownLogWatch struct {
	data  string
	own   ledger.Origin
	log   *slog.Logger
	store atomic.Pointer[store.Store] // nil while the ledger opens

	// restored is set if the node was restored or copied. Until it signs, it expects to get back the
	// entries that it wrote after the copy was made.
	restored bool
	returned uint64 // entries handled so far
	next     uint64 // sequence number after the last entry handled

	// usedKey is called if entries arrive before the node has ever signed. It is nil if the node has
	// signed before.
	usedKey func()
}

// check raises the alarm if entries of the node's own log have arrived unexpectedly since the last
// call. It runs in the store's committer, so the alarm is on disk before anybody can read the
// entries.
func (w *ownLogWatch) check() {
	s := w.store.Load()
	if s == nil {
		return
	}
	own := s.OwnLog()
	if own.Returned == w.returned {
		return
	}
	alarm := health.Foreign{
		Network: s.Genesis().Network(),
		Origin:  w.own,
		First:   max(own.FirstReturned, w.next),
		Last:    own.LastReturned,
	}
	alarm.First = min(alarm.First, alarm.Last)
	w.returned, w.next = own.Returned, own.LastReturned+1
	if w.usedKey != nil && own.Signed == 0 {
		w.usedKey()
	}
	if w.restored && own.Signed == 0 {
		w.log.Info("peers returned entries that this node wrote after its backup or copy", "first", alarm.First, "last", alarm.Last)
		return
	}
	w.log.Error("someone else used this node's key: its log has entries that it did not write", "first", alarm.First, "last", alarm.Last)
	if err := alarm.Raise(w.data); err != nil {
		w.log.Error("cannot store the alarm", "error", err)
	}
}
