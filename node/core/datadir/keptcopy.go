package datadir

import (
	"context"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/store"
	"pyvnode/node/core/health"
	"pyvnode/node/core/records"
)

// KeptCopy returns the data directory of an older ledger to read in place of the current one, or ""
// if there is no need or no such ledger.
//
// It is meant for an observer that has followed a handover to a new network, but lacks the final
// ledger of the network that ended. Either the parties refuse to serve the observer, or the
// observer has not fetched that ledger yet. The directory holds the last ledger that the observer
// copied before the handover.
func (d Dir) KeptCopy(ctx context.Context) string {
	refused := health.HasMarker(d.Path, health.RefusedFile)
	if !refused && !health.HasMarker(d.Path, health.FetchingFile) {
		return ""
	}
	chain, err := ReadChain(d.Path)
	if err != nil {
		// Opening the ledger reports the error.
		return ""
	}
	if own := ownOrigin(d.Path); !refused && own != nil && chain.Last().Names(*own) {
		return "" // a party's pages must show the current network, in which it writes
	}

	current, err := d.Open(ctx, copyOptions(d.Path))
	if err != nil {
		return ""
	}
	entries := current.Holding().Entries
	missing := current.Reader.Missing(ctx)
	if current.Close() != nil || missing == nil {
		return ""
	}
	// A current ledger with entries gives way only while a certified final ledger is on its way.
	if awaitsFinal := !refused && missing.Certified; entries > 0 && !awaitsFinal {
		return ""
	}

	kept := OpenLastCopy(ctx, d.Path, chain, missing.Network)
	if kept == nil || kept.Close() != nil {
		return ""
	}
	return store.EarlierData(d.Path, kept.Genesis().Network())
}

// OpenLastCopy opens a node's newest non-empty ledger of a past network. home is the node's data
// directory. The search starts at the network whose ID is given as "ended", and goes backwards
// through chain. OpenLastCopy returns nil if it finds no such ledger.
func OpenLastCopy(ctx context.Context, home string, chain *handover.Chain, ended ledger.Hash) *Ledger {
	for i := chain.Index(ended); i >= 0; i-- {
		l, err := OpenCopy(ctx, home, chain.At(i).Network())
		if err != nil {
			continue // the node never had this ledger, or an audit reports the damage
		}
		if l.Holding().Entries > 0 {
			return l
		}
		_ = l.Close() // nothing was written
	}
	return nil
}

// OpenCopy opens the copy that the node in home has of an ended network, whether or not it is the final
// ledger.
func OpenCopy(ctx context.Context, home string, ended ledger.Hash) (*Ledger, error) {
	return OpenForReading(ctx, copyOptions(store.EarlierData(home, ended)))
}

func copyOptions(data string) Options {
	return Options{Data: data, CacheBytes: records.EarlierCache, Frugal: true}
}
