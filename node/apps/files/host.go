package files

import (
	"log/slog"

	"github.com/libp2p/go-libp2p/core/host"

	"pyvnode/ledger"
	"pyvnode/ledger/count/livecount"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
)

// Host is the part of core.Host that this package uses. Front ends import this package, and must not
// depend on the whole core.
type Host struct {
	Node
	Data    string
	Log     *slog.Logger
	Reader  *records.Reader
	Live    *livecount.Ledger
	Streams host.Host
}

// Node has the methods of a [Host].
type Node interface {
	Genesis() *ledger.Genesis
	AutomaticWriter() *intake.Writer
	MayWrite() error
	Behind() bool
	Reachable(party ledger.Origin) bool
}
