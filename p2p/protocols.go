package p2p

import (
	"strconv"
	"strings"

	"github.com/libp2p/go-libp2p/core/protocol"
)

// All that nodes say to each other goes by one of these names. A name stands for its bytes: what
// goes by it is never changed, since nodes of several releases run in one network. To say more, add
// a field that older nodes pass over, or a new name beside the old one. Serve the old name as long as
// a release that speaks only it may be about, and ask by the newest name that both sides know.
// docs/formats.md has the rules and the bytes; scripts/releases runs released nodes beside today's.
const (
	// ProtocolID is the protocol by which nodes compare what they hold and fetch what they lack.
	ProtocolID = "/pyvnode/sync/2"
	// OlderProtocolID is what releases before that speak: see older.go.
	OlderProtocolID = "/pyvnode/sync/1"
	// LinkProtocolID is the protocol of replication links: one side sends push frames (hops, 1 byte,
	// and an entry), the other answers each with done, once the entry is durable there or held
	// already, or with refused and a reason.
	LinkProtocolID = "/pyvnode/link/1"
	// GenesisProtocolID is the protocol by which a node gives any other the genesis document of its
	// network. The side that opens a stream sends nothing, and gets the document, to the end of the
	// stream. It is public, and known by its hash.
	GenesisProtocolID = "/pyvnode/genesis/1"
	// PartiesProtocolID is the protocol by which nodes tell each other where the parties of their
	// network are reached. Each side of a stream sends one JSON object: the side that opened it first.
	PartiesProtocolID = "/pyvnode/parties/1"
	// CastProtocolID is the protocol by which cards vote: see package casting.
	CastProtocolID = "/pyvnode/cast/1"
	// BallotsProtocolID says that a node counts ballots by rules 3, those of motions. Nothing goes by it: nodes hear of
	// it as of all names, when they connect.
	BallotsProtocolID = "/pyvnode/ballots/3"
	// BooksProtocolID says likewise that a node counts books by rules 2, those with accounts for what is owed.
	BooksProtocolID = "/pyvnode/books/2"
	// CosignProtocolID is the protocol by which checkpoints get signed: see package cosigning.
	CosignProtocolID = "/pyvnode/cosign/1"
	// InviteProtocolID is the protocol by which parties answer an invitation to a network that is not founded yet: see
	// package founding.
	InviteProtocolID = "/pyvnode/invite/1"
	// EarlierProtocolID is the protocol by which a node gets the ledger of the network that its own one succeeds. It sends the hash
	// of that network, 32 bytes, and gets an entry file, or nothing.
	EarlierProtocolID = "/pyvnode/earlier/1"

	entriesTopic  = "/pyvnode/entries/1/"  // and the network in hex: runs of entries
	evidenceTopic = "/pyvnode/evidence/1/" // likewise: evidence
)

// rulesProtocols are the names by which nodes hear what another one counts.
var rulesProtocols = []protocol.ID{BallotsProtocolID, BooksProtocolID}

// syncProtocols are the names by which this node compares, the one that it prefers first.
var syncProtocols = []protocol.ID{ProtocolID, OlderProtocolID}

const syncName = "/pyvnode/sync/"

// syncVersion is the number in the name of a protocol by which nodes compare; 0 if it is another.
func syncVersion(id protocol.ID) int {
	number, ok := strings.CutPrefix(string(id), syncName)
	if !ok {
		return 0
	}
	version, err := strconv.Atoi(number)
	if err != nil {
		return 0
	}
	return max(0, version)
}

// sameService reports whether two protocols are one thing in several versions.
func sameService(a, b protocol.ID) bool {
	return a == b || syncVersion(a) > 0 && syncVersion(b) > 0
}
