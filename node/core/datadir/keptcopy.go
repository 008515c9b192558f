package datadir

import (
	"context"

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

	entries, missing, err := d.inspectCopy(ctx, d.Path)
	if err != nil || missing == nil || entries > 0 && (refused || !missing.Certified) {
		return ""
	}
	for i := chain.Index(missing.Network); i >= 0; i-- {
		dir := store.EarlierData(d.Path, chain.At(i).Network())
		if entries, _, err := d.inspectCopy(ctx, dir); err == nil && entries > 0 {
			return dir
		}
	}
	return ""
}

// inspectCopy returns the size of a data directory's ledger, and the newest earlier one that it lacks.
func (d Dir) inspectCopy(ctx context.Context, dir string) (entries uint64, missing *records.MissingError, err error) {
	l, err := d.Open(ctx, Options{Data: dir, CacheBytes: records.EarlierCache, Frugal: true})
	if err != nil {
		return 0, nil, err
	}
	entries = l.Holding().Entries
	missing = records.Missing(ctx, l.Reader)
	return entries, missing, l.Close()
}
