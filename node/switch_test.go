package node

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/health"
	"pyvnode/node/core/identity"
	"pyvnode/node/core/network/change"
	"pyvnode/node/services/mail"
)

// shortTempDir returns a directory whose path is short enough for a socket.
func shortTempDir(t *testing.T) string {
	t.Helper()
	dir, err := os.MkdirTemp("", "s")
	must(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	return dir
}

// copyData copies the data directory of a stopped node.
func copyData(t *testing.T, from, to string) {
	t.Helper()
	must(t, os.CopyFS(to, os.DirFS(from)))
	must(t, filepath.WalkDir(to, func(path string, _ os.DirEntry, err error) error { return errors.Join(err, os.Chmod(path, 0o700)) }))
}

// TestSwitchResumes interrupts a key rotation after each step of the switch.
func TestSwitchResumes(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	ctx, dir := t.Context(), shortTempDir(t)
	old, _, err := FoundNetwork(ctx, dir, ledger.GenesisDoc{Name: "Relief", Strength: 1, Parties: ledger.Parties{{}: "Board"}})
	must(t, err)
	putNote(t, dir)
	next, _, err := identity.CreateNext(dir)
	must(t, err)
	deriver, err := identity.Deriver(dir)
	must(t, err)
	p := runParty(t, dir)
	must(t, p.Mail().Configure(mail.Setup{Mailbox: mail.Mailbox{From: "board@example.org", Host: "127.0.0.1", Port: 1}}))
	_, err = p.core.Parties().Propose(ctx, change.Plan{Replace: []string{"Board"}})
	must(t, err)
	if err := p.Wait(ctx); !errors.Is(err, ErrDecided) {
		t.Fatal(err)
	}
	must(t, p.Close())
	chain, err := datadir.ReadStoredChain(dir)
	must(t, err)

	_, _, err = FoundNetwork(ctx, dir, ledger.GenesisDoc{Predecessor: chain.Last().Predecessor})
	if refused, ok := errors.AsType[*problem.RefusedError](err); !ok || refused.Reason != "already-succeeded" {
		t.Errorf("founding another successor: %v", err)
	}

	earlier, cut := store.EarlierData(dir, old.Network()), change.CutDir(dir, chain.Last().Predecessor.Digest)
	move := func(from, to, name string) func() error {
		return func() error { return os.Rename(filepath.Join(from, name), filepath.Join(to, name)) }
	}
	for i, step := range []func() error{
		func() error { return os.MkdirAll(earlier, 0o700) },
		move(dir, earlier, store.WatermarkFile),
		move(dir, earlier, store.LedgerDir),
		func() (err error) {
			for _, s := range DataDir(dir).Stores {
				if !s.Inherited && durable.Exists(filepath.Join(dir, s.Name)) {
					err = errors.Join(err, move(dir, earlier, s.Name)())
				}
			}
			return err
		},
		func() error { return identity.KeepDeriver(dir) },
		func() error { return DataDir(dir).InstallNextKey(chain) },
		func() error { return store.CreateDir(ctx, dir, chain.Last()) },
		func() error {
			return os.Rename(filepath.Join(earlier, store.LedgerDir), filepath.Join(earlier, "ledger.own"))
		},
		move(cut, earlier, store.WatermarkFile),
		move(cut, earlier, store.GenesisFile),
		move(cut, earlier, store.LedgerDir),
	} {
		must(t, step())
		t.Run(fmt.Sprint("after step ", i), func(t *testing.T) {
			killed := filepath.Join(shortTempDir(t), "d")
			copyData(t, dir, killed)
			p := runParty(t, killed)
			if p.host.Genesis().Network() != chain.Last().Network() || p.host.Own != ledger.OriginOf(next) || len(p.core.Earlier()) != 1 {
				t.Fatalf("it runs as %v in %v, with %d earlier ledgers", p.host.Own, p.host.Genesis().Network(), len(p.core.Earlier()))
			}
			if durable.Exists(filepath.Join(killed, identity.NextFile)) || durable.Exists(filepath.Join(killed, change.Dir)) {
				t.Error("files of the handover are left")
			}
			if now, err := identity.Deriver(killed); err != nil || !bytes.Equal(now.Key(), deriver.Key()) {
				t.Errorf("the deriver has changed: %v", err)
			}
			if p.Mail().Status().Mailbox == nil {
				t.Error("the mailbox is lost")
			}
			if text := page(t, p.Status().Public+"/files/"+handover.ChainFile); !strings.HasSuffix(text, string(chain.Bytes())) {
				t.Errorf("the public chain is %s", text)
			}
		})
	}
}

// eventually waits for a condition on running nodes.
func eventually(t testing.TB, what string, holds func() bool) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	for !holds() {
		select {
		case <-time.After(50 * time.Millisecond):
		case <-ctx.Done():
			t.Fatalf("timed out: %s", what)
		}
	}
}

// TestRestoredNodeFollowsTwoHandovers replaces the key of a party and then renames the network, while
// that party's node is lost. Its backup then catches up, through a party that has a new key too.
func TestRestoredNodeFollowsTwoHandovers(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	ctx, home := t.Context(), shortTempDir(t)
	dir := func(name string) string { return filepath.Join(home, name) }
	doc := ledger.GenesisDoc{Name: "Relief", Parties: ledger.Parties{{}: "a"}}
	for _, name := range []string{"b", "c"} {
		key, _, err := identity.Create(dir(name), rand.Reader)
		must(t, err)
		doc.Members, doc.Parties[ledger.OriginOf(key)] = append(doc.Members, ledger.OriginOf(key)), name
	}
	first, _, err := FoundNetwork(ctx, dir("a"), doc)
	must(t, err)
	a := runParty(t, dir("a"))
	join := func(name string) *party {
		_, err := DataDir(dir(name)).Join(ctx, first, a.Status().Listen...)
		must(t, err)
		return runParty(t, dir(name))
	}
	b, c := join("b"), join("c")
	invitation, err := a.core.Parties().Invite(ctx, "c")
	must(t, err)
	answered, err := c.core.Parties().Answer(ctx, invitation)
	must(t, err)
	must(t, c.Close())
	must(t, os.WriteFile(filepath.Join(dir("c"), health.OldWaitingFile), nil, 0o600))
	_, _, err = identity.CreateNext(dir("a"))
	must(t, err)

	for _, plan := range []change.Plan{{Replace: []string{"a", "c"}}, {Name: "Relief 2"}} {
		var proposal *change.Proposal
		eventually(t, "a proposes", func() bool {
			proposal, err = a.core.Parties().Propose(ctx, plan)
			return err == nil
		})
		eventually(t, "b approves", func() bool {
			_, err := b.core.Parties().Approve(ctx, change.Approval{Proposal: proposal.ID.String()})
			return err == nil
		})
		a.again(t)
		b.again(t)
	}

	// Only now is b's address certain: another test can be given its port during a restart.
	must(t, settings.AddPeers(dir("c"), b.Status().Listen...))
	c = runParty(t, dir("c"))
	for len(c.core.Earlier()) < 2 {
		c.again(t)
	}
	status, err := c.core.Parties().Status(ctx)
	must(t, err)
	if c.host.Own != answered.Key || c.host.Genesis().Name != "Relief 2" || status.First != first.Network() || status.State != change.Active {
		t.Errorf("it runs as %v in %q, with the status %+v", c.host.Own, c.host.Genesis().Name, status)
	}
	peers, err := settings.ReadPeers(filepath.Join(dir("c"), settings.BootstrapFile))
	must(t, err)
	want, err := peer.AddrInfoFromString(a.Status().Listen[0])
	must(t, err)
	isWanted := func(p peer.AddrInfo) bool {
		return p.ID == want.ID && slices.ContainsFunc(p.Addrs, want.Addrs[0].Equal)
	}
	if !slices.ContainsFunc(peers, isWanted) {
		t.Errorf("its peers are %v, without the new key of a", peers)
	}
	eventually(t, "c may write", func() bool { return c.host.MayWrite() == nil })
}
