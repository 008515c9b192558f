package p2p

import (
	"time"

	pubsub "github.com/libp2p/go-libp2p-pubsub"
	"github.com/libp2p/go-libp2p/core/peer"
)

const (
	// GossipSub keeps a peer with a negative score out of its mesh. Below gossipThreshold it offers
	// the peer no messages, and below publishThreshold it does not even send this node's own
	// messages.
	gossipThreshold  = -50
	publishThreshold = -100

	meshDegree = 4
)

// baseScore returns a peer's score before penalties, which decides what GossipSub sends to it.
func (n *Network) baseScore(id peer.ID) float64 {
	switch {
	case n.isWaiting(id), n.uplink.Mutes(id):
		return publishThreshold - 1
	case n.parties.pollInterval(id) > 0: // the peer has no slot for this node, and would refuse its grafts
		return gossipThreshold - 1
	case n.configured[id]:
		return 10
	}
	return 0
}

// scoreParams makes GossipSub penalise peers that send invalid messages. After a few, the peer is
// ignored until the penalty decays. There are no other penalties, since honest nodes may be on slow
// links.
func scoreParams(n *Network) (*pubsub.PeerScoreParams, *pubsub.PeerScoreThresholds) {
	topic := func() *pubsub.TopicScoreParams {
		return &pubsub.TopicScoreParams{
			SkipAtomicValidation:           true,
			TopicWeight:                    1,
			TimeInMeshQuantum:              time.Second, // used as a divisor even though its weight is zero
			InvalidMessageDeliveriesWeight: -10,
			InvalidMessageDeliveriesDecay:  pubsub.ScoreParameterDecay(time.Hour),
		}
	}
	network := n.genesis.Network().String()
	return &pubsub.PeerScoreParams{
		SkipAtomicValidation: true,
		AppSpecificScore:     n.baseScore,
		AppSpecificWeight:    1,
		DecayInterval:        time.Second,
		DecayToZero:          0.01,
		RetainScore:          time.Hour,
		Topics: map[string]*pubsub.TopicScoreParams{
			runsTopic + network:     topic(),
			entriesTopic + network:  topic(),
			evidenceTopic + network: topic(),
		},
	}, &pubsub.PeerScoreThresholds{
		SkipAtomicValidation: true,
		GossipThreshold:      gossipThreshold,
		PublishThreshold:     publishThreshold,
		GraylistThreshold:    -200,
	}
}

// gossipParams returns GossipSub's defaults with three changes. The mesh degree is four instead of
// six, and IDONTWANT is sent only when that is cheaper than a duplicate message, which cuts the cost
// per message by a third for eight nodes on one machine. Messages are kept for three seconds instead
// of five, because a busy writer's messages take up to 6 MB a second. Sync recovers any messages lost as a
// result.
func gossipParams() pubsub.GossipSubParams {
	p := pubsub.DefaultGossipSubParams()
	p.D, p.Dlo, p.Dhi, p.Dscore, p.Dout = meshDegree, 3, 6, 3, 1
	p.IDontWantMessageThreshold = largeMessage
	p.HistoryLength, p.HistoryGossip = 3, 2
	return p
}
