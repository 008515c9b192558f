package p2p

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/libp2p/go-libp2p/core/peer"
	ma "github.com/multiformats/go-multiaddr"
)

func TestSinglePoints(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name      string
		cosigners string
		quorum    int
		links     string // a-b is direct, a~b is relayed; r and s are relays
		want      string
	}{
		{"all direct", "abc", 2, "a-b a-c b-c", ""},
		{"through the founder", "abc", 2, "a-b a-c b~c", "a"},
		{"an old release does not report its circuit", "abc", 2, "a-b a-c b~c c-b", "a"},
		{"no party may fail anyway", "ab", 2, "a-b", ""},
		{"through one relay", "ab", 2, "a-r b-r a~b", "r"},
		{"through two relays", "ab", 2, "a-r b-r a-s b-s a~b", ""},
		{"one of four is relayed", "abcd", 3, "a-b a-c a-d b-c b~d c~d", "a"},
		{"the spare is offline already", "abcd", 3, "a-b a-c b~c", ""},
	} {
		graph := linkGraph{}
		for link := range strings.FieldsSeq(c.links) {
			graph.add(peer.ID(link[:1]), peer.ID(link[2:]), link[1] == '-')
		}
		ids := func(names string) (all []peer.ID) {
			for _, name := range names {
				all = append(all, peer.ID(name))
			}
			return all
		}
		if got := graph.singlePoints(ids(c.cosigners), c.quorum); !slices.Equal(got, ids(c.want)) {
			t.Errorf("%s: single points are %q, want %q", c.name, got, c.want)
		}
	}
}

// Party records and invitations keep only the first addresses.
func TestBestAddressFirst(t *testing.T) {
	t.Parallel()
	want := []string{
		"/dns4/node.example.org/tcp/4711", "/ip4/192.0.0.81/tcp/4711", "/ip4/192.0.0.82/tcp/4711/p2p-circuit",
		"/ip6/3fff::1/tcp/4711", "/ip4/192.168.1.20/tcp/4711", "/ip4/127.0.0.1/tcp/4711",
	}
	var addrs []ma.Multiaddr
	for _, text := range slices.Backward(want) {
		addrs = append(addrs, ma.StringCast(text))
	}
	if got := bestFirst(addrs[len(addrs)-1:], addrs); fmt.Sprint(got) != fmt.Sprint(want) {
		t.Errorf("the order is %v, want %v", got, want)
	}
}
