package datadir

import (
	"context"
	"slices"

	"pyvnode/ledger/store"
	"pyvnode/node/core/health"
	"pyvnode/node/core/records"
)

// KeptCopy returns the data directory of the last ledger that a refused node copied, if the node has
// followed a handover since and cannot get the final ledger. Otherwise it returns "".
func (d Dir) KeptCopy(ctx context.Context) string {
	if !health.HasMarker(d.Path, health.RefusedFile) {
		return ""
	}
	chain, err := ReadChain(d.Path)
	if err != nil {
		return "" // reported when the ledger is opened
	}
	if entries, complete, err := d.inspectCopy(ctx, d.Path); err != nil || entries > 0 || complete {
		return ""
	}
	for _, link := range slices.Backward(chain.Links) {
		dir := store.EarlierData(d.Path, link.Genesis.Predecessor.Network)
		if entries, _, err := d.inspectCopy(ctx, dir); err == nil && entries > 0 {
			return dir
		}
	}
	return ""
}

// inspectCopy returns the size of a data directory's ledger, and whether it has all earlier ones.
func (d Dir) inspectCopy(ctx context.Context, dir string) (entries uint64, complete bool, err error) {
	l, err := d.Open(ctx, Options{Data: dir, CacheBytes: records.EarlierCache, Frugal: true})
	if err != nil {
		return 0, false, err
	}
	entries, complete = l.Holding().Entries, records.Missing(ctx, l.Reader) == nil
	return entries, complete, l.Close()
}
