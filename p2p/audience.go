package p2p

import (
	"slices"

	pubsub "github.com/libp2p/go-libp2p-pubsub"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/libp2p/go-libp2p/p2p/host/autonat"
	circuit "github.com/libp2p/go-libp2p/p2p/protocol/circuitv2/proto"
	"github.com/libp2p/go-libp2p/p2p/protocol/holepunch"
	"github.com/libp2p/go-libp2p/p2p/protocol/identify"
	"github.com/libp2p/go-libp2p/p2p/protocol/ping"

	"pyvnode/p2p/relay"
)

// Audience says who may use a protocol in a private network.
type Audience int

// The audiences of protocols.
const (
	AudienceUndeclared Audience = iota // treated like AudienceReaders, and fails the tests
	AudienceReaders                    // only [Options.Readers]
	AudienceHandler                    // the handler authorises each request
	AudienceAnybody                    // it carries no ledger content
)

// AudienceOf returns the audience of a protocol. Every protocol that a node serves must have one.
func AudienceOf(name protocol.ID) Audience {
	switch name {
	case RunsSyncProtocolID, PackedSyncProtocolID, SyncProtocolID,
		LinkProtocolID, PartiesProtocolID, HurryProtocolID, CosignProtocolID, DisclosureProtocolID, FileProtocolID:
		return AudienceReaders
	case CastProtocolID, PagesProtocolID, EarlierProtocolID, HasEarlierProtocolID, InspectProtocolID, LapseProtocolID:
		return AudienceHandler
	case GenesisProtocolID, HandoverProtocolID, InviteProtocolID, AddressProtocolID, IncompleteProtocolID,
		relay.ProtocolID, circuit.ProtoIDv2Hop, circuit.ProtoIDv2Stop,
		identify.ID, identify.IDPush, ping.ID, holepunch.Protocol, autonat.AutoNATProto:
		return AudienceAnybody
	}
	if slices.Contains(pubsub.GossipSubDefaultProtocols, name) || slices.Contains(rulesProtocols, name) {
		return AudienceReaders
	}
	return AudienceUndeclared
}
