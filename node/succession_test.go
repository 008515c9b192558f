package node

import (
	"context"
	"errors"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"pyvnode/ledger"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/network/founding"
	"pyvnode/node/frontend/web"
	"pyvnode/p2p"
)

// party is a node that can start again in another network.
type party struct {
	*Running
	options func() (RunOptions, error)
}

func runParty(t *testing.T, dir string) *party {
	t.Helper()
	p := &party{options: func() (RunOptions, error) {
		o := RunOptions{Options: Options{Data: dir, Logger: quietLog}, Network: p2p.Options{Listen: []string{"/ip4/127.0.0.1/tcp/0"}}, Public: &web.Options{Listen: "127.0.0.1:0"}, WitnessAfter: time.Second}
		err := DataDir(dir).Settle(t.Context(), quietLog)
		o.Network.Peers, _ = settings.ReadPeers(filepath.Join(dir, settings.BootstrapFile)) // there are none before
		return o, err
	}}
	o, err := p.options()
	must(t, err)
	p.Running, err = Run(t.Context(), o)
	must(t, err)
	t.Cleanup(func() { must(t, p.Close()) })
	return p
}

// again waits until the node has to start again, and starts it.
func (p *party) again(t *testing.T) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if err := p.Wait(ctx); !errors.Is(err, ErrDecided) {
		t.Fatalf("it does not start again: %v", err)
	}
	var err error
	p.Running, err = p.Again(t.Context(), p.options)
	must(t, err)
}

// TestSucceed has a party of a network found the next one with another that was in none. Both keep the ledger of before.
func TestSucceed(t *testing.T) {
	t.Parallel()
	home, err := os.MkdirTemp("", "s") // short enough for a socket
	must(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(home) })
	board, next := filepath.Join(home, "a"), filepath.Join(home, "b")
	old, _, err := FoundNetwork(t.Context(), board, ledger.GenesisDoc{Name: "Relief 2026", Strength: 1, PrivateKinds: []string{"patient"}, Parties: ledger.Parties{{}: "Board"}})
	must(t, err)
	putNote(t, board)
	_, err = DataDir(next).FoundProvisional(t.Context())
	must(t, err)
	a, b := runParty(t, board), runParty(t, next)
	held := a.host.Reader.Holding()

	must(t, a.core.Founding().Begin("Relief 2027", "Board", []string{"Nadia"}, false))
	guest := a.core.Founding().State().Plan.Guests[0]
	i, err := founding.Parse(a.core.Founding().Invitation(guest.ID()).String())
	must(t, err)
	must(t, b.core.Founding().Answer(t.Context(), i, "Nadia"))
	must(t, b.core.Founding().Compared(true))
	must(t, a.core.Founding().Confirm(guest.ID(), b.core.Founding().State().Joining.Phrase))
	must(t, a.consoleNode().Found(t.Context(), false))
	a.again(t)
	for len(b.core.Earlier()) == 0 { // in the new network, and then with its chain and the earlier ledger
		b.again(t)
	}
	for _, one := range []*party{a, b} {
		g := one.host.Genesis()
		if g.Name != "Relief 2027" || g.Predecessor == nil || *g.Predecessor != (ledger.Predecessor{Network: old.Network(), Digest: held.Digest}) {
			t.Errorf("it is in %q, which succeeds %v", g.Name, g.Predecessor)
		}
		if g.Strength != 1 || !g.IsPrivate("patient") {
			t.Errorf("the successor has strength %d and private kinds %q", g.Strength, g.PrivateKinds)
		}
		if len(one.core.Earlier()) != 1 || one.core.Earlier()[0].Holding().Digest != held.Digest {
			t.Fatalf("it has the ledgers of %d earlier networks", len(one.core.Earlier()))
		}
		for path, want := range map[string]string{"/en": "Relief 2026", "/earlier/" + old.Network().Short() + "/en": "Relief 2027", "/earlier/" + old.Network().Short() + "/en/check": old.Network().String()} {
			if text := page(t, one.Status().Public+path); !strings.Contains(text, want) {
				t.Errorf("%s does not have %q:\n%s", path, want, text)
			}
		}
	}
	if err := b.core.Founding().Answer(t.Context(), &founding.Invitation{Node: a.Status().ID, Network: "Another"}, "Nadia"); !errors.Is(err, founding.ErrInUse) {
		t.Errorf("it would leave for a network that goes on with nothing: %v", err)
	}
}

func page(t *testing.T, url string) string {
	t.Helper()
	answer, err := http.Get(url)
	must(t, err)
	defer func() { _ = answer.Body.Close() }()
	text, err := io.ReadAll(answer.Body)
	must(t, err)
	return answer.Status + "\n" + string(text)
}
