//go:build unix

package simulation

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync/atomic"

	"golang.org/x/sync/errgroup"
)

// maxPartners limits the size of the network in random sequences.
const maxPartners = 2

// invite starts a new node and has it answer an invitation.
func (w *world) invite(role string) *machine {
	m := w.newMachine(role)
	m.startNode()
	invitation := w.office.run("network", "invite", m.party, "--format", "text")
	m.run("network", "answer", w.write("invitation", string(invitation)))
	return m
}

// impatientGuest adds a party whose node is restarted and asked to write while it waits to join.
func (w *world) impatientGuest([]string) {
	if len(w.partners) == maxPartners {
		w.removeParty(nil)
	}
	m := w.invite("Partner")
	refusesRecords := func() {
		_, err := m.try("put", "--kind", "note", "text=early")
		require(hasReason(err, "not-ready"), "%s did not refuse a record before it joined: %v", m.party, err)
	}

	refusesRecords()
	m.stop()
	refusesRecords()
	m.startNode()
	refusesRecords()
	w.changeParties(append(w.parties(), m), "--add", m.party)
}

// changeParties proposes and approves a change, and waits until the book continues. next lists the
// parties afterwards, with the office first.
func (w *world) changeParties(next []*machine, flags ...string) {
	w.closeBallot(nil)
	w.settle()
	w.switchTo(next, flags...)
}

// switchTo is like changeParties, for parties that are in sync and have no open ballot.
func (w *world) switchTo(next []*machine, flags ...string) {
	old := w.office.status()
	unsigned := w.unsignedMinutes()
	proposal := decode[struct {
		ID       string
		Needed   int
		Warnings []string
	}](w.office.run(append([]string{"network", "propose"}, flags...)...))
	for _, title := range unsigned {
		require(strings.Contains(fmt.Sprint(proposal.Warnings), title), "no warning that %s is unsigned: %q", title, proposal.Warnings)
	}
	for _, m := range w.partners[:proposal.Needed-1] {
		w.eventually("the proposal can be approved", func() { m.run("network", "approve", proposal.ID) })
	}
	w.askAtOnce()

	for _, m := range next {
		w.eventually("the parties change", func() {
			s := m.status()
			require(s.Network != old.Network && s.Network == next[0].status().Network, "%s has not switched: %v", m.party, s.Warnings)
		})
	}

	former := w.parties()
	w.office = next[0]
	w.partners = next[1:]
	w.replicated = nil
	w.frozen = 0
	w.network = w.office.status().Network
	w.eventually("the book is carried forward", func() {
		w.office.run("book", "donate", book, "1.00", "--to", "Bank", "--dry-run")
	})
	for _, m := range next {
		w.eventually("every party has the earlier ledgers", func() { m.audit() })
	}
	w.settle()
	if w.facts[observerFact] == admitted && w.office.status().ID != old.ID {
		w.set(observerFact, lapsed)
	}
	for _, m := range w.partners { // a partner backs up only when it joins, or loses a peer
		if !slices.Contains(former, m) || len(next) <= len(former) {
			check(m.backUpTo(m.ownBackup()))
		}
	}
	for _, m := range former {
		if !slices.Contains(next, m) {
			m.stop()
		}
	}
}

// addParty adds a party. If the office has [maxPartners] already, it removes one first.
func (w *world) addParty([]string) {
	if len(w.partners) == maxPartners {
		w.removeParty(nil)
	}
	w.grow(nil)
}

// grow adds a party in a single change, even beyond [maxPartners].
func (w *world) grow([]string) { w.growTo(len(w.parties()) + 1) }

func (w *world) removeParty([]string) {
	if len(w.partners) == 0 {
		w.addParty(nil)
	}
	w.changeParties(slices.Delete(w.parties(), 1, 2), "--remove", w.partners[0].party)
	w.backupDue = true
}

func (w *world) rotateKey([]string) {
	w.closeBallot(nil) // the next key starts a backup, and the model has no half-closed ballots
	w.office.run("identity", "--next")
	w.changeParties(w.parties(), "--replace", w.office.party)
	w.backupDue = true
}

// busySwitch rotates the key while the treasurer books gifts. None may fail, or be booked twice.
func (w *world) busySwitch([]string) {
	office := w.office
	w.closeBallot(nil)
	office.run("identity", "--next")
	w.settle()

	var switched atomic.Bool
	var booked []string
	var treasurer errgroup.Group
	old := office.status().Network
	treasurer.Go(func() error {
		return attempt(func() {
			for !switched.Load() && office.status().Network == old {
				id := w.newGiftID()
				office.run("book", "donate", book, id, "--to", "Bank", "--ref", "G"+id, "--date", giftDate)
				booked = append(booked, id)
			}
		})
	})
	err := attempt(func() { w.switchTo(w.parties(), "--replace", office.party) })
	w.backupDue = true
	switched.Store(true)
	check(errors.Join(err, treasurer.Wait()))
	for _, id := range booked {
		w.set(fact{kindGift, id}, giftDate)
	}
}

// newTreasurer replaces the office by a new party, which takes over the book and the vault.
func (w *world) newTreasurer([]string) {
	old := w.office
	archive := fmt.Sprint("people", w.next(), ".tar")
	passphrase := w.writeSecret(old.unlocked("vault", "export", book, "--output", archive))
	m := w.invite("Office")
	w.changeParties(append([]*machine{m}, w.partners...), "--add", m.party, "--remove", old.party, "--book-writer", book+"="+m.party)

	m.run("vault", "import", archive, "--passphrase-file", passphrase)
	m.run("vault", "rotate", "--passphrase-file", passphrase, "--new-key-file", "vault.key")
	_, err := m.try("vault", "import", "--passphrase-file", passphrase, "--own-key-file", "vault.key")
	require(hasReason(err, "no-vault"), "a second vault remains: %v", err)

	maps.DeleteFunc(w.facts, func(f fact, _ string) bool {
		return f.kind == kindUser || f.kind == kindSetting || f.kind == kindMinutes
	})
	m.stop()
	w.equipOffice()
	w.backUp(nil)
	if w.auditorReads() {
		w.briefAuditor()
	}
}
