package datadir

import (
	"context"
	"path/filepath"

	"pyvnode/ledger/durable"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/health"
	"pyvnode/node/core/readers"
	"pyvnode/node/core/records"
	"pyvnode/p2p"
)

// SharedFile exists in a data directory once another node has synced with this one. [RememberedFile]
// cannot show that, because it is a cache, and omits peers without an address.
const SharedFile = "ledger-shared"

// MarkShared records that another node has a copy of the ledger.
func MarkShared(data string) error {
	file := filepath.Join(data, SharedFile)
	if durable.Exists(file) {
		return nil
	}
	return durable.WriteFile(file, []byte("Another node has a copy of this ledger.\n"), 0o600)
}

// othersMayHoldLog reports whether a node writes a log, and knows of another node that may hold it.
func othersMayHoldLog(ctx context.Context, data string, r *records.Reader) bool {
	g := r.Genesis()
	own, _ := r.Own()
	switch {
	case !g.MayWrite(own):
		return false
	case g.Open, len(g.Named()) > 1, health.HasMarker(data, SharedFile):
		return true
	case health.HasMarker(data, settings.BootstrapFile), p2p.RemembersPeers(filepath.Join(data, RememberedFile)):
		return true
	}

	// An admitted observer may have synced for the first time after this directory was copied.
	access, err := readers.Read(ctx, r)
	return err != nil || len(access.Observers()) > 0
}
