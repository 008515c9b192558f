package core

import (
	"context"
	"fmt"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
	"pyvnode/node/core/readers"
	"pyvnode/node/core/records"
)

// Access decides who may read a private network. It is safe for concurrent use.
type Access struct {
	// Records holds the observers, member links and audiences that the ledger names.
	Records *readers.Cache

	data   string
	reader *records.Reader
	own    ledger.Origin
	stale  *staleAccess
}

func newAccess(guards *safeguards, reader *records.Reader, own ledger.Origin) *Access {
	return &Access{
		Records: readers.NewCache(reader),
		data:    guards.data,
		reader:  reader,
		own:     own,
		stale:   &staleAccess{safeguards: guards, refused: marker{data: guards.data, name: health.RefusedFile}},
	}
}

// Access returns the node's rules for readers.
func (n *Node) Access() *Access { return n.access }

// ReadingPeers implements [p2p.Options.Readers]. It admits nobody if the access records are
// unreadable.
func (a *Access) ReadingPeers() map[peer.ID]bool {
	s, err := a.Records.State(context.Background())
	if err != nil {
		return nil // Access.warnings reports the error
	}
	return s.Peers
}

// mayFetchEarlier reports whether a peer may fetch the ledger of an earlier network, or a cut (the
// ledger proposed as final during a handover). A former party may fetch the ledgers of the networks
// that it belonged to, unless its key was frozen.
func (a *Access) mayFetchEarlier(id peer.ID, wanted ledger.Hash) bool {
	switch {
	case !a.reader.Genesis().Private:
		return true
	case a.isSuspended(id):
		return false
	case a.ReadingPeers()[id]:
		return true
	}
	key, err := ledger.ParseOrigin(id.String())
	if err != nil {
		return false
	}

	named := false
	for _, l := range a.reader.Ledgers(context.Background()) {
		if l.Store().EvidenceOf(key) != nil {
			return false
		}
		named = named || (l.Genesis().Network() == wanted && l.Genesis().Names(key))
	}
	return named
}

// warnings warns of readers who are locked out although nobody removed them.
func (a *Access) warnings() (all []health.Warning) {
	s, err := a.Records.State(context.Background())
	if err != nil {
		return []health.Warning{{Reason: "access-unreadable", Message: "every reader is refused: " + err.Error(), Hint: "audit the ledger"}}
	}
	for _, o := range s.Observers() {
		if o.Lapsed && s.IsParty(a.own) {
			all = append(all, health.Warning{
				Reason:  "observer-lapsed",
				Message: fmt.Sprintf("the observer %q is refused, because the key that admitted it was replaced, removed or frozen", o.Name),
				Hint:    "admit it again if you know it, or remove it",
				ToDo:    problem.Do(problem.ListObservers),
			})
		}
	}
	return append(all, health.SuspendedWarnings(a.data)...)
}
