package datadir

import (
	"context"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/store"
	"pyvnode/node/core/health"
	"pyvnode/node/core/records"
)

// KeptCopy returns the data directory of the last ledger that an observer copied, if it has followed a
// handover since and is refused the final ledger, or has yet to fetch it. Otherwise it returns "".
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
		return "" // a party must see the records that it writes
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

// OpenLastCopy opens the newest copy with any entries that the node in home has of an ended network, or of
// one before it in the chain. It returns nil if there is none.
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
