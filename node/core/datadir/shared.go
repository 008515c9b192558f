package datadir

import (
	"context"
	"path/filepath"

	"pyvnode/ledger"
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

// KnowsPeers reports whether a stopped node knows of another node that may hold its ledger. If the ledger
// does not open, it goes by the node's other files.
func KnowsPeers(ctx context.Context, o Options, g *ledger.Genesis) bool {
	l, err := OpenForReading(ctx, o)
	if err != nil {
		return filesNamePeers(o.Data, g)
	}
	defer func() { _ = l.Close() }() // nothing was written

	own, _ := l.Own()
	return !g.MayWrite(own) || othersMayHoldLog(ctx, o.Data, l.Reader)
}

// filesNamePeers reports whether the genesis document g or the files of a data directory show that there
// are other nodes.
func filesNamePeers(data string, g *ledger.Genesis) bool {
	if g.Open || len(g.Named()) > 1 {
		return true
	}
	return health.HasMarker(data, SharedFile) ||
		health.HasMarker(data, settings.BootstrapFile) ||
		p2p.RemembersPeers(filepath.Join(data, RememberedFile))
}

// othersMayHoldLog reports whether a node writes a log, and knows of another node that may hold it.
func othersMayHoldLog(ctx context.Context, data string, r *records.Reader) bool {
	own, _ := r.Own()
	if !r.Genesis().MayWrite(own) {
		return false
	}
	if filesNamePeers(data, r.Genesis()) {
		return true
	}

	// An admitted observer may have synced for the first time after this directory was copied.
	access, err := readers.Read(ctx, r)
	return err != nil || len(access.Observers()) > 0
}
