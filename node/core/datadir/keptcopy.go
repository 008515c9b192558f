package datadir

import (
	"context"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/store"
	"pyvnode/node/core/health"
	"pyvnode/node/core/records"
)

// KeptCopy returns the data directory of the last ledger that an observer copied before it followed a
// handover. It does so only while the observer lacks the ended network's final ledger, because the
// parties refuse it or it has not fetched the ledger yet. Otherwise it returns "".
func (d Dir) KeptCopy(ctx context.Context) string {
	refused := health.HasMarker(d.Path, health.RefusedFile)
	if !refused && !health.HasMarker(d.Path, health.FetchingFile) {
		return ""
	}
	chain, err := ReadChain(d.Path)
	if err != nil {
		return "" // reported when the ledger is opened
	}
	if own := ownOrigin(d.Path); !refused && own != nil && chain.Last().Names(*own) {
		return "" // a party's pages must show the current network, in which it writes
	}

	current, err := d.Open(ctx, copyOptions(d.Path))
	if err != nil {
		return ""
	}
	entries := current.Holding().Entries
	missing := records.Missing(ctx, current.Reader)
	if current.Close() != nil || missing == nil || entries > 0 && (refused || !missing.Certified) {
		return ""
	}

	kept := OpenLastCopy(ctx, d.Path, chain, missing.Network)
	if kept == nil || kept.Close() != nil {
		return ""
	}
	return store.EarlierData(d.Path, kept.Genesis().Network())
}

// OpenLastCopy opens the newest non-empty ledger that the node in home has of an ended network. It
// tries the network ended first, and then the earlier ones in the chain. It returns nil if there is
// none.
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
