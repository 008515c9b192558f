//go:build unix

package simulation

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"sync/atomic"

	"github.com/google/uuid"
	"golang.org/x/sync/errgroup"
)

// unschedule turns automatic backups off until the next day, so that backups are late.
func (w *world) unschedule([]string) {
	w.office.stop()
	w.unscheduled = true
	w.start(w.office)
}

// blindBackup runs the nightly backup although its disk is not mounted.
func (w *world) blindBackup([]string) {
	w.unplug(nil)
	w.gift(nil)
	err := w.office.backUpTo(w.backupDir(), "--quiet")
	require(hasReason(err, "no-backup"), "a backup without its disk: %v", err)
}

// overlapping has the events that can take place during a backup.
var overlapping = map[string]func(*world, []string){
	"gift":       (*world).gift,
	"import":     (*world).importLine,
	"rotate-key": (*world).rotateKey,
	"add-party":  (*world).addParty,
}

// backUpDuring makes one backup after another while a second event takes place.
func (w *world) backUpDuring(args []string) {
	w.closeBallot(nil) // the model has no half-closed ballots
	office := w.office
	dir := w.backupDir()

	var done atomic.Bool
	var cron errgroup.Group
	cron.Go(func() error {
		return attempt(func() {
			for !done.Load() {
				_ = office.backUpTo(dir) // it may fail, but the invariants require that it does no harm
			}
		})
	})
	err := attempt(func() { overlapping[args[0]](w, nil) })
	done.Store(true)
	check(errors.Join(err, cron.Wait()))
}

// note has a party store a record. If a quorum is online, the record is confirmed and must stay for good.
func (w *world) note(m *machine) {
	put := []string{"put", "--kind", "note", fmt.Sprint("number=", w.next())}
	if len(w.online()) < 2 {
		id := decodeLines[struct{ Header uuid.UUID }](m.run(put...))[0].Header
		if len(w.partners) > 0 {
			w.loneNote = id
		}
		return
	}
	wait := "receipt"
	if w.upgrades {
		wait = "confirmed"
	}
	out := m.run(append(put, "--wait", wait)...)
	w.confirmed = append(w.confirmed, decodeLines[struct{ Header uuid.UUID }](out)[0].Header)
	m.knownNotes = len(w.confirmed)
}

// growTo adds parties, in one change, until there are at least n.
func (w *world) growTo(n int) {
	if len(w.parties()) >= n {
		return
	}
	w.ensure(everyone)

	next := w.parties()
	var flags []string
	for len(next) < n {
		m := w.invite("Partner")
		next = append(next, m)
		flags = append(flags, "--add", m.party)
	}
	w.changeParties(next, flags...)
}

func (m *machine) ownBackup() string { return m.w.path(m.party + "-backup") }

// restorePartner replaces a partner's computer, whoever is online. Its backup may be much older.
func (w *world) restorePartner(args []string) {
	w.growTo(2)
	m := pick(w.partners, args[0])
	m.kill()
	m.data = w.freshDisk().data
	m.rolledBack = true
	m.run("restore", m.ownBackup(), "--identity", "backup.key")
	w.startRestored(m)

	if title := w.currentBallot(); title != "" {
		w.set(fact{kindGap, title}, "yes")
	}
}

// restoreBehind restores one of three parties, after only one other has received its last record.
func (w *world) restoreBehind(args []string) {
	w.growTo(3)
	m := pick(w.parties(), args[0])
	if m == w.office {
		w.backUp(nil)
	} else {
		check(m.backUpTo(m.ownBackup()))
	}
	w.othersThan(m)[1].stop()
	w.note(m)

	if m == w.office {
		w.restore(nil)
	} else {
		w.restorePartner([]string{strconv.Itoa(slices.Index(w.partners, m))})
	}
}

func (w *world) othersThan(m *machine) []*machine {
	return slices.DeleteFunc(w.parties(), func(other *machine) bool { return other == m })
}

// startRestored starts all parties in the worst order for a restored one: it first meets only a party
// that has been offline, and writes as soon as it may.
func (w *world) startRestored(m *machine) {
	w.tempt(m)
	w.start(w.parties()...)
}

// tempt runs a restored node beside only a party that is behind, if there is one, and has it write if it can.
func (w *world) tempt(m *machine) {
	others := w.othersThan(m)
	behind := slices.IndexFunc(others, func(other *machine) bool { return other.process == nil })
	if behind >= 0 && len(others) > 1 {
		for _, other := range others {
			other.stop()
		}
		others[behind].startNode()
		if m.process == nil {
			m.startNode()
		}
		w.askAtOnce()

		var s status
		w.eventually("the restored node has an answer", func() {
			s = m.status()
			require(s.Signing == "ready" || (s.Paused != "" && s.Confirmable) || s.OwnMissing > 0 || s.Network != w.network, "it is %s", s.Signing)
		})
		if s.Signing == "ready" {
			m.run("put", "--kind", "note", "text=hasty")
		} else if s.Network == w.network {
			w.eventually("a paused node has all safeguards", func() { w.checkSafeguards(m) })
		}
	}
}

// reviveCard cancels a card after the last backup, and restores the office. If the card then counts,
// the result must say that it may.
func (w *world) reviveCard([]string) {
	w.openBallot(nil)
	title := w.currentBallot()
	w.backUp(nil)
	for _, voter := range decodeLines[struct{ Nuuid string }](w.office.unlocked("election", "voters", title)) {
		w.office.unlocked("election", "reissue", title, voter.Nuuid, "--output", fmt.Sprint("card", w.next(), ".html"))
	}
	w.settle()
	w.restore(nil)

	if attempt(func() { w.cast(w.cards[title][0], options[:1]) }) == nil {
		require(len(w.partners) == 0, "a cancelled card votes, although a partner has its replacement")
		w.set(fact{kindVotes, title}, options[:1])
		caveats := decode[tally](w.office.run("election", "tally", title)).Caveats
		require(slices.Contains(caveats, caveat{"roll"}), "a cancelled card counts, and the result says only %v", caveats)
	}
	w.closeBallot(nil)
	w.backUp(nil) // the model does not have the new cards
}

// fork has a partner override the safeguards in an old copy of its node, and contradict a confirmed
// record. The others must report that, keep the record, back up, and remove the partner.
func (w *world) fork([]string) {
	w.growTo(3)
	w.closeBallot(nil)
	cheat := w.partners[0]
	key := cheat.status().ID
	cheat.stop()
	old := w.copyOf(cheat.data)
	w.start(cheat)
	w.note(cheat)
	w.settle()
	cheat.stop()

	cheat.data = old
	cheat.run("put", "--alone", "--kind", "note", "text=forged")
	cheat.startNode()
	w.partners = w.partners[1:]
	w.cheats = append(w.cheats, key)
	w.frozen = 1
	w.settle()
	w.forkExposed = true
	w.askAndSettle()
	w.forkExposed = false
	cheat.stop()

	for _, m := range w.partners {
		_, err := m.try("audit")
		require(hasReason(err, "fork"), "the audit of %s misses the fork: %v", m.party, err)
	}
	w.checkConfirmed()
	if w.followable() {
		w.eventually("the fork stops neither followers nor receipts", w.checkFollower)
	}
	w.backUp(nil)

	w.office.run("evidence", "acknowledge", key) // the other partner goes on without that
	require(!w.office.status().warns("frozen-log"), "acknowledged evidence is still a warning")
	w.backUp(nil)
	restored := w.freshDisk()
	restored.run("restore", w.backupDir(), "--identity", "backup.key")
	restored.run("audit")

	w.switchTo(w.parties(), "--remove", cheat.party)
	w.backupDue = true
}

// audit runs an audit that must pass, once the forks that the sequence caused are acknowledged.
func (m *machine) audit(flags ...string) []byte {
	args := append([]string{"audit"}, flags...)
	out, err := m.try(args...)
	if !hasReason(err, "fork") {
		return must(out, err)
	}
	for _, key := range m.w.cheats {
		m.run("evidence", "acknowledge", key)
	}
	return m.run(args...)
}
