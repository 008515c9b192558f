package core_test

import (
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/legacy/legacytest"
	"pyvnode/node/core/identity"
	"pyvnode/node/core/network/change"
	"pyvnode/node/core/records/compare"
	"pyvnode/p2p/netstatus"
)

// TestCoreAlone takes a record from an original client to every node's audit, across a change of
// parties. No application is attached, or even linked.
func TestCoreAlone(t *testing.T) {
	t.Parallel()
	c := &cluster{t: t}
	all := c.found("Office", "North", "South")
	office, north, south := all[0], all[1], all[2]
	office.serveOriginals(t)
	south.serveOriginals(t)
	c.start(all...)

	note := legacytest.Record(t, 1)
	header, _ := note.Get(record.Text(record.KeyHeader))
	if reply := office.dial(t).Call(t, "rput", "note", note); !legacytest.IsOK(reply) {
		t.Fatalf("rput answers %s", legacytest.Show(reply))
	}
	c.awaitConfirmed()
	readBack := func() {
		t.Helper()
		if reply := south.dial(t).Call(t, "rget", "note", header); !legacytest.IsOK(reply) {
			t.Errorf("at another node, rget answers %s", legacytest.Show(reply))
		}
	}
	readBack()

	west := c.addParty("West", office, north)
	west.writeNote(t, "hello")
	c.awaitConfirmed()
	readBack()

	for _, p := range c.running {
		must(t, p.Close())
		report, err := compare.Audit(t.Context(), p.dir.Path, compare.Auditing{})
		must(t, err)
		if !report.Clean() || len(report.Networks) != 2 {
			t.Errorf("the audit covers %d networks, and finds %v", len(report.Networks), report.Findings)
		}
	}
}

// To change its key, a network's only party seals its log and then switches to a new network. A
// request for the log between those two steps must not make it lose the old log's last checkpoint.
// Receipts for old records need that checkpoint, and the new key cannot sign it again.
func TestReceiptsSurviveARequestDuringAKeyChange(t *testing.T) {
	t.Parallel()
	c := &cluster{t: t}
	office := c.found("Office")[0]
	c.start(office)
	c.await("the node writes", func() bool { return office.Host().MayWrite() == nil })
	office.writeNote(t, "hello")

	network := office.Host().Genesis().Network().String()
	origin := office.Host().Own
	_, _, err := identity.CreateNext(office.dir.Path)
	must(t, err)
	_, err = office.Parties().Propose(t.Context(), change.Plan{Replace: []string{"Office"}})
	must(t, err)

	<-office.Restarts()
	_, err = office.Tiles().Outline(t.Context(), network, origin, true)
	must(t, err)
	must(t, office.Close())
	c.open(office)
	c.await("the node has switched", func() bool { return len(office.Earlier()) == 1 })

	if _, err := office.Tiles().ReceiptAt(t.Context(), network, origin.String(), "0"); err != nil {
		t.Errorf("a record of the earlier network has no receipt: %v", err)
	}
}

// The records written just before a handover need their checkpoints before the switch, because the
// replaced key can sign none afterwards.
func TestLastRecordsGetReceiptsWhenAKeyIsReplaced(t *testing.T) {
	t.Parallel()
	for _, names := range [][]string{{"Office"}, {"Office", "North"}} {
		t.Run(strings.Join(names, " and "), func(t *testing.T) {
			t.Parallel()
			testLastRecordsGetReceipts(t, names)
		})
	}
}

func testLastRecordsGetReceipts(t *testing.T, names []string) {
	c := &cluster{t: t}
	all := c.found(names...)
	office := all[0]
	for _, p := range all {
		p.options.WitnessAfter = time.Hour // the last records stay unconfirmed
		c.start(p)
	}

	network := office.Host().Genesis().Network().String()
	_, _, err := identity.CreateNext(office.dir.Path)
	must(t, err)
	var proposal string
	propose := func() bool {
		p, err := office.Parties().Propose(t.Context(), change.Plan{Replace: []string{"Office"}})
		if err == nil {
			proposal = p.ID.String()
		}
		return err == nil
	}

	lastStep := propose // a sole party's proposal needs no approval
	if len(all) > 1 {
		c.await("the change is proposed", propose)
		lastStep = func() bool {
			_, err := all[1].Parties().Approve(t.Context(), change.Approval{Proposal: proposal})
			return err == nil
		}
	}

	// The parties write until the handover stops them.
	last := make([]store.Ref, len(all))
	var writing sync.WaitGroup
	for i, p := range all {
		h := p.Host()
		write := func() bool { return h.Write(t.Context(), "note", ledgertest.Texts("text", "late"), nil) == nil }
		c.await("the party has a record", write) // The handover may come before the goroutine starts.
		writing.Go(func() {
			for write() {
			}
			for e, err := range h.Reader.Store().Log(t.Context(), h.Own, 0, ledger.MaxSeq) {
				if err == nil && e.Header.Kind == "note" {
					last[i] = store.Ref{Origin: h.Own, Seq: e.Header.Seq}
				}
			}
		})
	}
	c.await("the change is approved", lastStep)
	writing.Wait()

	// Like separate programs, the nodes stop at the same time.
	var stopping sync.WaitGroup
	for _, p := range all {
		stopping.Go(func() {
			<-p.Restarts()
			p.Stop()
		})
	}
	stopping.Wait()
	for _, p := range all {
		p.Restart()
	}
	for _, p := range all {
		c.await("the node has switched", func() bool { return len(p.Earlier()) == 1 })
	}

	for _, p := range all {
		for _, at := range last {
			if _, err := p.Tiles().ReceiptAt(t.Context(), network, at.Origin.String(), fmt.Sprint(at.Seq)); err != nil {
				t.Errorf("record %v has no receipt: %v", at, err)
			}
		}
	}
}

// addParty invites a new node, and waits until all nodes are in the successor network.
func (c *cluster) addParty(name string, proposer, approver *party) *party {
	t, ctx := c.t, c.t.Context()
	newcomer, _ := c.newParty()
	_, err := newcomer.dir.FoundProvisional(ctx)
	must(t, err)
	c.start(newcomer)

	invitation, err := proposer.Parties().Invite(ctx, name)
	must(t, err)
	_, err = newcomer.Parties().Answer(ctx, invitation)
	must(t, err)
	proposal, err := proposer.Parties().Propose(ctx, change.Plan{Add: []string{name}})
	must(t, err)
	c.await("the proposal is approved", func() bool {
		_, err := approver.Parties().Approve(ctx, change.Approval{Proposal: proposal.ID.String()})
		return err == nil
	})

	for _, p := range c.running {
		c.await("every node has switched", func() bool { return len(p.Earlier()) == 1 && p.Host().MayWrite() == nil })
	}
	return newcomer
}

func TestHasteShortensTheWitnessDelay(t *testing.T) {
	t.Parallel()
	c := &cluster{t: t}
	all := c.found("Office", "North")
	for _, p := range all {
		p.options.WitnessAfter = time.Hour
		p.options.HastyWitnessAfter = 50 * time.Millisecond
		c.start(p)
		p.Host().Haste.Until(time.Now().Add(time.Hour))
	}
	all[0].writeNote(t, "urgent")
	c.awaitConfirmed()
}

// An application must not be able to fork the node's log.
func TestHostWritesOnlyAfterTheHeadCheck(t *testing.T) {
	t.Parallel()
	c := &cluster{t: t}
	office := c.found("Office", "North")[0]
	office.options.Patience = 0
	c.start(office)

	err := office.Host().Write(t.Context(), "note", ledgertest.Texts("text", "early"), nil)
	if !errors.As(err, new(*netstatus.NotReadyError)) {
		t.Errorf("before any peer has answered, the write returns %v", err)
	}
}
