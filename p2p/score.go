package p2p

import (
	"time"

	pubsub "github.com/libp2p/go-libp2p-pubsub"
	"github.com/libp2p/go-libp2p/core/peer"
)

// scoreParams makes GossipSub penalise peers that send invalid messages. After a few, the peer is
// ignored until the penalty decays. There are no other penalties, since honest nodes may be on slow
// links. Configured peers get a bonus.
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
			AppSpecificScore: func(p peer.ID) float64 {
				if n.configured[p] {
					return 10
				}
				return 0
			},
			AppSpecificWeight: 1,
			DecayInterval:     time.Second,
			DecayToZero:       0.01,
			RetainScore:       time.Hour,
			Topics: map[string]*pubsub.TopicScoreParams{
				entriesTopic + network:  topic(),
				evidenceTopic + network: topic(),
			},
		}, &pubsub.PeerScoreThresholds{
			SkipAtomicValidation: true,
			GossipThreshold:      -50,
			PublishThreshold:     -100,
			GraylistThreshold:    -200,
		}
}

// gossipParams returns GossipSub's defaults with three changes. The mesh degree is four instead of six,
// and IDONTWANT is sent only when that is cheaper than a duplicate message, which cuts the cost per
// message by a third for eight nodes on one machine. Messages are kept for three seconds instead of five,
// because a busy writer's take 6 MB a second. Sync recovers any messages lost as a result.
func gossipParams() pubsub.GossipSubParams {
	p := pubsub.DefaultGossipSubParams()
	p.D, p.Dlo, p.Dhi, p.Dscore, p.Dout = 4, 3, 6, 3, 1
	p.IDontWantMessageThreshold = largeMessage
	p.HistoryLength, p.HistoryGossip = 3, 2
	return p
}
