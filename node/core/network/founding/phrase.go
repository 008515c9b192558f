package founding

import (
	"crypto/sha256"
	"encoding/binary"
	"strings"

	"github.com/libp2p/go-libp2p/core/peer"
)

// nonce is each side's random contribution to a phrase.
type nonce [32]byte

// digest hashes texts with length prefixes, so that the encoding is unambiguous.
func digest(texts ...string) [sha256.Size]byte {
	h := sha256.New()
	for _, text := range texts {
		var size [8]byte
		binary.BigEndian.PutUint64(size[:], uint64(len(text)))
		_, _ = h.Write(size[:])
		_, _ = h.Write([]byte(text))
	}
	return [sha256.Size]byte(h.Sum(nil))
}

// commit returns the commitment that binds a guest to its nonce and name before it sees the
// founder's nonce.
func commit(founder, guest peer.ID, party string, n nonce) [sha256.Size]byte {
	return digest("pyvnode invitation/1 commitment", string(founder), string(guest), party, string(n[:]))
}

// Phrase is a short authentication string of four words, which two people compare by phone.
type Phrase string

// Words splits the phrase into its words.
func (p Phrase) Words() []string { return strings.Fields(string(p)) }

// phraseOf derives the phrase. It matches only if both sides saw the same keys, names and nonces.
func phraseOf(i *Invitation, guest peer.ID, party string, guests, founders nonce) Phrase {
	sum := digest("pyvnode invitation/1 phrase", i.Network, i.From, string(i.Node), string(guest), party, string(guests[:]), string(founders[:]))
	const count = 4
	chosen := make([]string, count)
	for n := range chosen {
		chosen[n] = words[sum[n]]
	}
	return Phrase(strings.Join(chosen, " "))
}

// words lists 256 words that are easy to say and differ in their first four letters.
var words = strings.Fields(`
acorn actor album amber anchor angel animal ankle apple april arrow artist atlas autumn award bacon badge
baker balcony bamboo banana barrel basket beaver bedroom bicycle biscuit blanket blossom bottle bridge bronze
bucket button cabin cactus camel candle canyon carpet castle ceiling cherry chicken chimney circus cinema
clover coffee collar comet copper coral cotton cousin cradle crystal cushion daisy dancer december dentist
desert diamond dinner doctor dolphin donkey dragon drummer eagle eleven elbow elephant emerald engine envelope
evening factory falcon farmer feather fiddle finger flower forest fountain friday galaxy garden garlic ginger
giraffe glacier golden grandma guitar hammer harbour harvest hazel helmet hockey honey horizon hotel hunter
iceberg igloo island ivory jacket jasmine jelly jewel jigsaw journey judge juggler jungle kangaroo kettle
kitchen kiwi koala ladder lagoon lantern lavender lemon leopard lettuce library lizard lobster magnet marble
meadow melon mermaid midnight mirror monkey morning mountain museum mustard napkin needle nephew nickel
nineteen noodle nurse oasis ocean october olive onion opera orange orchid ostrich oven oxygen oyster paddle
palace pancake parrot peanut pebble pelican pencil pepper piano pigeon pillow pirate planet pocket potato
pumpkin puzzle pyramid quarter quilt rabbit radio railway raven ribbon river robin rocket rooster ruby saddle
sailor salmon sandal saturn scarf school shadow shepherd silver sister slipper snail soldier spider spoon
squirrel stadium sugar summer sunday tailor teapot temple tennis thunder tiger timber toffee tomato tortoise
tractor trumpet tulip turtle twelve umbrella uncle unicorn valley vanilla velvet village violin volcano waffle
wagon walnut waterfall weather whistle willow window winter wizard yellow yogurt zebra zipper
`)
