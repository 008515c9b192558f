package node

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/node/access/readers"
	"pyvnode/node/health"
	"pyvnode/node/records"
)

// marker is a file whose existence is checked for every request. Other processes may remove it but
// never create it, so its absence is cached.
type marker struct {
	data, name string

	mu     sync.Mutex
	absent bool
}

func (m *marker) isSet() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.absent = m.absent || !health.HasMarker(m.data, m.name)
	return !m.absent
}

func (m *marker) set(on bool) error {
	if on == m.isSet() {
		return nil
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	path := filepath.Join(m.data, m.name)
	if m.absent = false; on {
		return durable.WriteFile(path, nil, 0o600)
	}
	if err := os.Remove(path); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// staleAccess holds the reasons why a private node's access records may lack removals.
type staleAccess struct {
	data    string
	refused marker
	settled atomic.Bool // no restore suspends anybody; that cannot change while the node runs
}

func newStaleAccess(data string) *staleAccess {
	return &staleAccess{data: data, refused: marker{data: data, name: health.RefusedFile}}
}

// restore returns the parts of the [health.RestoreState] that suspend readers.
func (a *staleAccess) restore() (waiting, unreviewed bool) {
	if a.settled.Load() {
		return false, false
	}
	s := health.ReadRestoreState(a.data)
	a.settled.Store(!s.Waiting && !s.Unreviewed)
	return s.Waiting, s.Unreviewed
}

// caughtUp records that the node has the same access records as another party.
func (a *staleAccess) caughtUp() error {
	if _, unreviewed := a.restore(); unreviewed {
		if err := health.UpdateRestoreState(a.data, func(s *health.RestoreState) { s.Unreviewed = false }); err != nil {
			return err
		}
	}
	return a.refused.set(false)
}

// suspension implements [audience.Gate.Suspended]. It suspends cards only while the node can neither
// store nor forward their votes.
func (r *Running) suspension() readers.Suspension {
	waiting, unreviewed := r.stale.restore()
	switch {
	case r.stale.refused.isSet(), r.node.Genesis().MayWrite(*r.node.own) && waiting:
		return readers.SuspendAll
	case unreviewed:
		return readers.SuspendAllButCards
	}
	return readers.SuspendNone
}

// isSuspended implements [p2p.Options.Suspended]. Parties are exempt, or two restored nodes would
// wait for each other.
func (r *Running) isSuspended(id peer.ID) bool {
	if r.suspension() == readers.SuspendNone {
		return false
	}
	key, err := ledger.ParseOrigin(id.String())
	return err != nil || key != *r.node.own && !r.node.Genesis().Names(key)
}

// watchAccess keeps r.stale up to date until ctx is done.
func (r *Running) watchAccess(ctx context.Context) {
	for r.node.Genesis().Private {
		pause := caughtUpCheck
		if err := r.updateStaleAccess(ctx); err != nil && ctx.Err() == nil {
			r.log.Error("cannot record whether this node's access records are current", "error", err)
			pause = time.Minute
		}
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return
		}
	}
}

func (r *Running) updateStaleAccess(ctx context.Context) error {
	state, err := r.node.readers.State(ctx)
	if err != nil {
		return err
	}
	party := state.IsParty(*r.node.own)
	if party && r.suspension() == readers.SuspendNone {
		return nil
	}

	var served, caughtUp bool
	for _, p := range r.net.Peers() {
		if key, err := ledger.ParseOrigin(p.ID.String()); err == nil && state.IsParty(key) && p.Syncs && p.LastError == "" {
			served, caughtUp = true, caughtUp || p.Agrees
		}
	}
	switch {
	case caughtUp:
		return r.stale.caughtUp()
	case party: // otherwise one party could close another's pages by refusing it
		return r.stale.refused.set(false)
	case !served && len(r.net.Overview().RefusedBy) > 0:
		return r.stale.refused.set(true)
	}
	return nil
}

// KeptCopy returns the data directory of the last ledger that a refused node copied, if the node has
// followed a handover since and cannot get the final ledger. Otherwise it returns "".
func KeptCopy(ctx context.Context, data string) string {
	if !health.HasMarker(data, health.RefusedFile) {
		return ""
	}
	chain, err := ReadChain(data)
	if err != nil {
		return "" // reported when the ledger is opened
	}
	if entries, complete, err := inspectCopy(ctx, data); err != nil || entries > 0 || complete {
		return ""
	}
	for _, link := range slices.Backward(chain.Links) {
		dir := EarlierData(data, link.Genesis.Predecessor.Network)
		if entries, _, err := inspectCopy(ctx, dir); err == nil && entries > 0 {
			return dir
		}
	}
	return ""
}

// inspectCopy returns the size of a data directory's ledger, and whether it has all earlier ones.
func inspectCopy(ctx context.Context, dir string) (entries uint64, complete bool, err error) {
	n, err := OpenForReading(ctx, Options{Data: dir, CacheBytes: records.EarlierCache, Frugal: true})
	if err != nil {
		return 0, false, err
	}
	entries, complete = n.Holding().Entries, records.Missing(ctx, n.Reader) == nil
	return entries, complete, n.Close()
}
