package core

import (
	"context"
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/node/core/health"
	"pyvnode/node/core/readers"
	"pyvnode/p2p/netstatus"
)

// Suspension returns which readers the node must refuse for now. A node suspends readers when its
// ledger may be out of date, as after a restore, because it may have missed a record that revokes
// somebody's access. Holders of voting cards are refused only while the node can neither store nor
// forward their votes.
func (a *Access) Suspension() readers.Suspension {
	waiting, unreviewed := a.stale.restore()
	switch {
	case a.stale.refused.isSet(), a.reader.Genesis().MayWrite(a.own) && waiting:
		return readers.SuspendAll
	case unreviewed:
		return readers.SuspendAllButCards
	}
	return readers.SuspendNone
}

// isSuspended implements [p2p.Options.Suspended]. Parties are exempt, or two restored nodes would
// wait for each other.
func (a *Access) isSuspended(id peer.ID) bool {
	if a.Suspension() == readers.SuspendNone {
		return false
	}
	key, err := ledger.ParseOrigin(id.String())
	return err != nil || (key != a.own && !a.reader.Genesis().Names(key))
}

// accessCheck is the interval at which a private node looks whether its access records are current.
const accessCheck = 250 * time.Millisecond

// watch keeps a.stale up to date until ctx is done.
func (a *Access) watch(ctx context.Context, net Network, log *slog.Logger) {
	for a.reader.Genesis().Private {
		pause := accessCheck
		if err := a.update(ctx, net); err != nil && ctx.Err() == nil {
			log.Error("cannot record whether this node's access records are current", "error", err)
			pause = time.Minute
		}
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			// Check once more. A sync may have finished since the last check, and commands that run
			// after the node has stopped rely on the stored result.
			if err := a.update(context.WithoutCancel(ctx), net); err != nil {
				log.Debug("the last check of this node's access records failed", "error", err)
			}
			return
		}
	}
}

func (a *Access) update(ctx context.Context, net Network) error {
	state, err := a.Records.State(ctx)
	if err != nil {
		return err
	}
	party := state.IsParty(a.own)
	if party && a.Suspension() == readers.SuspendNone {
		return nil
	}

	var served, caughtUp bool
	for _, p := range net.Peers() {
		if key, err := ledger.ParseOrigin(p.ID.String()); err == nil && state.IsParty(key) && p.Syncs && p.LastError == "" {
			served, caughtUp = true, caughtUp || p.Agrees
		}
	}
	switch {
	case caughtUp:
		return a.stale.caughtUp()
	case party:
		// A party never counts as refused. Otherwise another party could refuse it, and so make it
		// suspend all its readers and pages.
		return a.stale.refused.set(false)
	case !served && len(net.Overview().RefusedBy) > 0:
		return a.stale.refused.set(true)
	}
	return nil
}

// staleAccess holds the reasons why a private node's access records may lack removals.
type staleAccess struct {
	safeguards *safeguards
	refused    marker
}

// restore returns the parts of the [health.RestoreState] that suspend readers.
func (a *staleAccess) restore() (waiting, unreviewed bool) {
	s := a.safeguards.state()
	// A node also pauses when another node is seen using its key. That kind of pause suspends no
	// readers, because it does not mean that this node has lost any access records.
	return netstatus.MayLackOwnEntries(s.Pause()), s.Unreviewed
}

// caughtUp records that the node has the same access records as another party.
func (a *staleAccess) caughtUp() error {
	if _, unreviewed := a.restore(); unreviewed {
		if err := a.safeguards.update(func(s *health.RestoreState) { s.Unreviewed = false }); err != nil {
			return err
		}
	}
	return a.refused.set(false)
}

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
