package p2p

import (
	"testing"

	"pyvnode/p2p/relay"
)

// Released nodes use these names on the wire. Some look like import paths, so a search and replace
// can change them without breaking any test that runs one release only.
func TestProtocolNames(t *testing.T) {
	for _, c := range []struct{ got, want string }{
		{RunsSyncProtocolID, "sync/4"}, {runsTopic, "entries/2/"},
		{PackedSyncProtocolID, "sync/3"}, {SyncProtocolID, "sync/2"}, {LinkProtocolID, "link/1"},
		{GenesisProtocolID, "genesis/1"}, {PartiesProtocolID, "parties/1"}, {CastProtocolID, "cast/1"},
		{BallotsProtocolID, "ballots/3"}, {Ballots4ProtocolID, "ballots/4"}, {Ballots5ProtocolID, "ballots/5"},
		{BooksProtocolID, "books/2"}, {CosignProtocolID, "cosign/1"},
		{HandoverProtocolID, "handover/1"}, {InviteProtocolID, "invite/1"}, {HasEarlierProtocolID, "earlier/1"}, {DisclosureProtocolID, "disclosure/1"},
		{LapseProtocolID, "lapse/1"}, {HurryProtocolID, "hurry/1"},
		{EarlierProtocolID, "earlier/2"}, {IncompleteProtocolID, "incomplete/1"},
		{relay.ProtocolID, "relay/1"}, {entriesTopic, "entries/1/"}, {evidenceTopic, "evidence/1/"},
	} {
		if want := "/pyvnode/" + c.want; c.got != want {
			t.Errorf("protocol name is %q, want %q", c.got, want)
		}
	}
}
