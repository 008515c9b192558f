package ledger_test

import (
	"testing"

	"github.com/ipfs/go-cid"
	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
)

// FuzzParseOrigin compares ParseOrigin with libp2p. Records name parties by peer ID, so any difference
// could change a count.
func FuzzParseOrigin(f *testing.F) {
	alice := ledgertest.Origin("alice").PeerID()
	f.Add(alice.String())
	f.Add(alice.String()[:51])
	f.Add(peer.ToCid(alice).String())
	f.Add(cid.NewCidV1(cid.Raw, []byte(alice)).String())
	f.Add("")

	prefix := alice[:len(alice)-len(ledger.Origin{})]
	f.Fuzz(func(t *testing.T, text string) {
		want, err := peer.Decode(text)
		valid := err == nil && len(text) <= 128 && len(want) == len(alice) && want[:len(prefix)] == prefix

		got, err := ledger.ParseOrigin(text)
		if valid != (err == nil) || (valid && got.String() != want.String()) {
			t.Errorf("ParseOrigin(%q) = %v, %v; libp2p gives %v", text, got, err, want)
		}
	})
}
