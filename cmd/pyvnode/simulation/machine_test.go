//go:build unix

package simulation

import (
	"cmp"
	"context"
	"maps"
	"os"
	"regexp"
	"slices"
	"time"

	"github.com/google/uuid"

	"pyvnode/node/core/health"
)

type status struct {
	ID, Network, Digest, Signing string
	Paused                       string
	Frozen                       int
	OwnMissing                   int `json:"own_missing"`
	Confirmable                  bool
	Warnings                     []health.Warning
	Vouched                      struct {
		Events struct{ Entries, Confirmed int }
	}
	Backups struct {
		Last  struct{ Time time.Time }
		Error string
	}
}

func (m *machine) status() status { return decode[status](m.run("status")) }

func (s status) warns(reason string) bool {
	return slices.ContainsFunc(s.Warnings, func(w health.Warning) bool { return w.Reason == reason })
}

func (m *machine) startNode() {
	args := []string{"run", "--legacy-listen", "off", "--web-listen", cmp.Or(m.console, "off"), "--mail-ca", m.w.smtp.CAFile}
	if m.w.unscheduled {
		args = append(args, "--backup-every", "0")
	}
	if m != m.w.office && m != m.w.auditor {
		m.w.loneNote = uuid.Nil
		m.w.loneVote = false
	}
	m.spawn(args...)
}

// start starts each of the given nodes that is stopped. If it started any, it checks the assurances
// at once, and then waits until the running nodes can write.
func (w *world) start(nodes ...*machine) {
	started := false
	for _, m := range nodes {
		if m.process == nil {
			m.startNode()
			started = true
		}
	}
	if !started {
		return
	}
	w.askAtOnce()

	if len(w.partners) > 0 && len(w.online()) == 1 {
		s := w.office.status()
		require(s.Signing == "waiting", "the office writes without asking anybody")
		w.office.follow(s.hint("not-writing"))
	}
	w.settle()
}

// settle waits until the running nodes can write and have the same ledger. No honest party may
// have forked its log.
func (w *world) settle() {
	online := w.online()
	if w.office.process == nil {
		return
	}
	w.eventually("the nodes write and agree", func() {
		digest := ""
		for _, m := range online {
			s := m.status()
			digest = cmp.Or(digest, s.Digest)
			require(s.Frozen == w.frozen, "%s knows of %d forked logs, want %d", m.party, s.Frozen, w.frozen)
			require(s.Signing == "ready", "%s is %s: %v", m.party, s.Signing, s.Warnings)
			require(s.Digest == digest, "%s has another ledger: %v", m.party, s.Warnings)
			if len(online) == len(w.parties()) {
				require(s.Vouched.Events.Confirmed == s.Vouched.Events.Entries, "%s has unconfirmed entries", m.party)
			}
		}
	})
	if len(online) > 1 {
		w.replicated = maps.Clone(w.facts)
	}
	if w.allRun() {
		for _, m := range online {
			m.knownNotes = len(w.confirmed)
		}
	}
}

func (w *world) stopOffice([]string) { w.office.stop() }

func (w *world) stopPartner([]string) {
	if len(w.partners) == 0 {
		w.ensure(everyone)
		w.addParty(nil)
	}
	if i := slices.IndexFunc(w.partners, func(m *machine) bool { return m.process != nil }); i >= 0 {
		w.partners[i].stop()
	}
}

// workAlone has the office store a note, take a vote and restart while all of its partners are stopped.
func (w *world) workAlone([]string) {
	w.growTo(2)
	w.openBallot(nil)
	for _, m := range w.partners {
		m.stop()
	}

	w.note(w.office)
	w.castNextVote()
	w.loneVote = true
	w.askAtOnce()
	w.restart(nil)

	w.start(w.partners...) // the tally has the vote only once they have backed it
}

func (w *world) restart([]string) {
	w.office.stop()
	w.snapshot = w.copyOf(w.office.data)
	w.start(w.office)
}

// crash kills the office's node and a command that is booking a gift, as soon as the vault grows.
// The treasurer then enters the gift again, unless it is in the book.
func (w *world) crash([]string) {
	vaultSize := func() int64 { return must(os.Stat(w.office.path("vault/sealed"))).Size() }
	before := vaultSize()
	id := w.newGiftID()

	ctx, kill := context.WithTimeout(w.ctx, *patience)
	defer kill()
	done := make(chan error, 1)
	go func() { done <- w.office.command(ctx, donateArgs(id)...).Run() }()
	for len(done) == 0 && vaultSize() == before {
		time.Sleep(2 * time.Millisecond)
	}
	w.office.kill()
	kill()
	acknowledged := <-done == nil

	w.start(w.office)
	if _, booked := w.office.gifts()[id]; !booked {
		require(!acknowledged, "the crash lost an acknowledged gift")
		w.office.run(donateArgs(id)...)
	}
	require(w.office.gifts()[id].Who == donorOf(id), "the crash left a gift without its donor")
	w.completeGift(id)
}

var timestamp = regexp.MustCompile(`\d{4}-\d\d-\d\dT[\d:.]+Z`)

// nextDay makes the scheduled backup due. A child's clock cannot be moved, so it backdates the
// node's record of its backups.
func (w *world) nextDay([]string) {
	w.office.stop()
	w.unscheduled = false
	record := w.office.path("last-backup.json")
	if raw, err := os.ReadFile(record); err == nil {
		aged := timestamp.ReplaceAllStringFunc(string(raw), func(text string) string {
			return must(time.Parse(time.RFC3339, text)).Add(-25 * time.Hour).Format(time.RFC3339)
		})
		check(os.WriteFile(record, []byte(aged), 0o600))
	}

	w.start(w.office)
	w.eventually("the scheduled backup runs, or fails loudly without its disk", func() {
		s := w.office.status()
		if w.unplugged {
			require(s.warns("backup-failed"), "no warning: %+v", s)
		} else {
			require(s.Backups.Error == "" && time.Since(s.Backups.Last.Time) < 24*time.Hour, "%+v", s.Backups)
		}
	})
	if !w.unplugged {
		w.backedUp()
	}
}
