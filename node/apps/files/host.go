package files

import (
	"crypto/ed25519"
	"log/slog"

	"github.com/libp2p/go-libp2p/core/host"

	"pyvnode/ledger"
	"pyvnode/ledger/count/livecount"
	"pyvnode/node/core/readers"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
	"pyvnode/node/core/records/keyindex"
)

// Host is the part of core.Host that this package uses. Front ends import this package, and must not
// depend on the whole core.
type Host struct {
	Node
	Data    string
	Key     ed25519.PrivateKey
	Log     *slog.Logger
	Reader  *records.Reader
	Live    *livecount.Ledger
	Keys    *keyindex.Index
	Access  *readers.Cache
	Streams host.Host

	// LastCopy is the newest ledger of a node that has copied nothing since a change of parties, or nil. Keys is
	// then an index of it.
	LastCopy *records.Reader
}

// Node has the methods of a [Host].
type Node interface {
	Genesis() *ledger.Genesis
	AutomaticWriter() *intake.Writer
	MayWrite() error
	Observer() bool
	Behind() bool
	Reachable(party ledger.Origin) bool
}
