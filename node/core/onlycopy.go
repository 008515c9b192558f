package core

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"pyvnode/node/base/problem"
	"pyvnode/p2p"
	"pyvnode/p2p/netstatus"
)

// ConfirmOnlyCopy ends the wait for peers, and returns an error if the node still cannot write. It
// refuses while there are [Node.ObserversToAsk], unless the operator has asked them.
func (n *Node) ConfirmOnlyCopy(ctx context.Context, observersAsked bool) error {
	observers, err := n.ObserversToAsk(ctx)
	if err != nil {
		return err
	}
	if len(observers) > 0 && !observersAsked {
		return problem.Refuse(problem.ClassFailure, "not-ready",
			"have each of them sync with this node, or import their export. Then restart this node, and confirm again",
			"these observers may have newer records, and writing without those would freeze this node's log for good: %s",
			strings.Join(observers, ", ")).Try(problem.GiveOption, "observers-asked")
	}
	return cmp.Or(n.net.ConfirmOnlyCopy(), n.writes.check())
}

// ObserversToAsk names the admitted observers of a sole party that waits for its operator after a restore
// or a copy. Only they can have its newer entries, and most of them connect only from time to time.
func (n *Node) ObserversToAsk(ctx context.Context) (names []string, err error) {
	o := n.net.Overview()
	if !o.Confirmable || !netstatus.MayLackOwnEntries(o.Paused) || !p2p.HasSoleParty(n.ledger.Genesis()) {
		return nil, nil
	}

	readers, err := n.access.Records.State(ctx)
	if err != nil {
		return nil, fmt.Errorf("list the observers: %w", err)
	}
	for _, observer := range readers.Observers() {
		if !observer.Lapsed {
			names = append(names, observer.Name)
		}
	}
	return names, nil
}
