package relay

import (
	"bytes"
	"cmp"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/handover/handovertest"
	"pyvnode/ledger/ledgertest"
)

func TestRelayFollowsHandovers(t *testing.T) {
	t.Parallel()
	id := func(name string) peer.ID { return ledgertest.Origin(name).PeerID() }
	first := handover.NewChain(ledgertest.Genesis(t, ledgertest.Doc("old", "oak")))
	extend := func(c *handover.Chain, signers ...string) *handover.Chain {
		return handovertest.Extend(t, c, ledgertest.Doc("new", "oak"), ledger.Hash{1}, signers...)
	}
	rotated, unsigned := extend(first, "old", "oak"), extend(first, "oak")
	// A network of oak's own making, which names the old key only to retire it.
	doc := ledgertest.Cosigned(ledgertest.Doc("oak"))
	doc.Members = append(doc.Members, ledgertest.Origin("old"))
	invented := extend(handover.NewChain(ledgertest.Genesis(t, doc)), "oak")
	stored := fmt.Sprintf(`{%q: [%[1]q, %q]}`, id("old"), id("oak")) // by release 0.2.0

	type call struct {
		from, token string
		chain       *handover.Chain
	}
	before, after := call{"old", testToken, first}, call{"new", testToken, rotated}
	for name, c := range map[string]struct {
		genesis *ledger.Genesis
		file    string
		calls   []call
		want    string
	}{
		"new key":            {calls: []call{before, {"oak", testToken, first}, after}, want: "new oak"},
		"old key returns":    {calls: []call{before, after, before}, want: "new oak"},
		"old key follows":    {calls: []call{before, {"old", testToken, rotated}}, want: "new oak"},
		"without the token":  {calls: []call{before, {"new", "", rotated}}, want: "new oak"},
		"genesis":            {genesis: first.First, calls: []call{{"new", "", rotated}}, want: "new oak"},
		"old file":           {file: stored, calls: []call{after}, want: "new oak"},
		"uncertified":        {calls: []call{before, {"oak", "", unsigned}}, want: "old oak"},
		"invented":           {calls: []call{before, {"oak", "", invented}}, want: "old oak"},
		"invented, old file": {file: stored, calls: []call{{"oak", "", invented}}, want: "old oak"},
		"unenrolled":         {calls: []call{{"new", "", rotated}}},
	} {
		t.Run(name, func(t *testing.T) {
			o := Options{Genesis: c.genesis, Token: func() string { return testToken }, File: filepath.Join(t.TempDir(), "members.json"), Logger: slog.New(slog.DiscardHandler)}
			must(t, os.WriteFile(o.File, []byte(cmp.Or(c.file, "{}")), 0o600))
			h := newHost(t)
			for _, call := range c.calls { // with a restart after each
				s, err := Start(h, o)
				must(t, err)
				raw := call.chain.Bytes()
				request := enrolRequest{call.token, membersAfter(call.chain, id(call.from)), call.chain.Last().Network(), len(raw)}
				must(t, s.enrol(id(call.from), request, bytes.NewReader(raw)))
				must(t, s.Close())
			}
			s, err := Start(h, o)
			must(t, err)
			members := slices.DeleteFunc([]string{"old", "new", "oak"}, func(name string) bool { return !s.IsMember(id(name)) })
			if got := strings.Join(members, " "); got != c.want {
				t.Errorf("the members are %q, want %q", got, c.want)
			}
			must(t, s.Close())
		})
	}

	s, at := start(t, "")
	reader := newHost(t)
	must(t, reader.Connect(t.Context(), at))
	must(t, Enrol(t.Context(), reader, at.ID, testToken, first))
	must(t, Enrol(t.Context(), reader, at.ID, "", rotated))
	if s.IsMember(id("old")) || !s.IsMember(id("new")) || !s.IsMember(reader.ID()) {
		t.Error("the relay did not follow the handover that it received")
	}
}
