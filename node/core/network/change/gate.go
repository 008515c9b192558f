package change

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/handover/livehandover"
	"pyvnode/ledger/store"
	"pyvnode/p2p/netstatus"
)

// Submit queues records for the node's own log.
type Submit func(context.Context, ...*ledger.Draft) (store.Pending, error)

// Gate enforces R3: a node that has sealed, or holds a justified seal, accepts no writes. Nor does a
// newcomer that waits to join; see [Gate.Hold]. Every write except those of the protocol itself must
// pass through it.
type Gate struct {
	store  *store.Store
	reader *livehandover.Reader
	own    ledger.Origin
	// order is held exclusively while a handover record is written, so that no other write can pass
	// the check before a seal and be queued after it.
	order sync.RWMutex
	ended atomic.Bool
	held  atomic.Pointer[error]
}

// NewGate returns the gate for the log of own in s.
func NewGate(s *store.Store, own ledger.Origin) *Gate {
	return &Gate{store: s, reader: livehandover.New(s), own: own}
}

// End closes the gate for good, because the network has a certified successor.
func (g *Gate) End() { g.ended.Store(true) }

// Hold closes the gate with a refusal, or lifts the hold if that is nil. When it returns, every write
// that has passed the gate is stored or has failed.
func (g *Gate) Hold(refusal error) {
	if refusal == nil {
		g.held.Store(nil)
		return
	}

	g.order.Lock()
	defer g.order.Unlock()
	g.held.Store(&refusal)
	// The store completes requests in order. One that refuses an empty request completes no others.
	if barrier, err := g.store.Submit(context.Background()); err == nil {
		_, _ = barrier.Wait(context.Background())
	}
}

// Check returns a [*netstatus.NotReadyError] if the gate is closed.
func (g *Gate) Check(ctx context.Context) error {
	if refusal := g.held.Load(); refusal != nil {
		return *refusal
	}
	s, err := g.reader.State(ctx)
	if err != nil {
		return err
	}
	if g.ended.Load() || s.Justified != nil || s.HasSealed(g.own) {
		return sealedError()
	}
	return nil
}

// Pending reports whether a proposal stands that may yet close the gate. It serves warnings, and so
// returns false if the ledger cannot be read.
func (g *Gate) Pending(ctx context.Context) bool {
	s, err := g.reader.State(ctx)
	if err != nil {
		return false
	}
	return slices.ContainsFunc(s.Proposals, func(p *handover.Proposal) bool { return !p.Withdrawn() })
}

// CheckUnsealed returns a [*netstatus.NotReadyError] once the node's own log has a seal. Later entries of
// that log may be missing from the network's final ledger.
func (g *Gate) CheckUnsealed(ctx context.Context) error {
	s, err := g.reader.State(ctx)
	if err != nil {
		return err
	}
	if s.HasSealed(g.own) {
		return sealedError()
	}
	return nil
}

func sealedError() error {
	return &netstatus.NotReadyError{State: netstatus.SigningSealed, Why: "the network is changing its parties"}
}

// Submit calls submit unless the gate is closed.
func (g *Gate) Submit(ctx context.Context, submit Submit, drafts ...*ledger.Draft) (store.Pending, error) {
	g.order.RLock()
	defer g.order.RUnlock()
	if err := g.Check(ctx); err != nil {
		return store.Pending{}, err
	}
	return submit(ctx, drafts...)
}
