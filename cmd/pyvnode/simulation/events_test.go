//go:build unix

package simulation

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"pgregory.net/rapid"
)

// event is something that a user does, or that happens to them.
type event struct {
	name   string
	weight int // relative frequency in random sequences
	needs  need
	apply  func(w *world, args []string)
	args   [][]string // for each argument, the values that random sequences use
}

// need is a set of conditions that are brought about before an event.
type need int

const (
	upgraded need = 1 << iota // the office has the program under test
	intact                    // its data directory has no damage
	running                   // it is intact, and can write
	everyone                  // all parties can write
	plugged                   // the backup disk is connected
)

var (
	// An index picks from a list that depends on the state; see pick.
	index = strings.Fields("0 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17 18 19 20 21 22 23")
	harms = []string{"corrupt", "empty", "remove"}
)

var events = []event{
	{"gift", 4, running, (*world).gift, nil},
	{"attach", 2, running, (*world).attach, [][]string{index}},
	{"import", 2, running, (*world).importLine, nil},
	{"import-refund", 0, running | upgraded, (*world).importRefund, nil},
	{"import-balance", 0, running | upgraded, (*world).importBalance, nil},
	{"review", 1, running | upgraded, (*world).review, nil},
	{"accept", 1, running | upgraded, (*world).accept, nil},
	{"clear-late", 0, running | upgraded, (*world).clearLate, nil},
	{"opening", 0, running | upgraded, (*world).stateOpening, nil},
	{"overlap", 0, running | upgraded, (*world).overlap, nil},
	{"reconcile", 1, running | upgraded, (*world).reconcile, [][]string{{"exact", "cheque", "next-year", "cancelled"}}},
	{"amend", 2, running | upgraded, (*world).amend, [][]string{index}},
	{"refund", 2, running | upgraded, (*world).refund, [][]string{index}},
	{"claim", 0, running | upgraded, (*world).claim, nil},
	{"mail", 2, running | upgraded, (*world).mail, nil},
	{"open", 1, everyone, (*world).openBallot, nil},
	{"vote", 4, everyone, (*world).vote, nil},
	{"work-alone", 1, everyone | upgraded, (*world).workAlone, nil},
	{"close", 1, everyone, (*world).closeBallot, nil},
	{"meeting", 0, everyone | upgraded, (*world).meeting, nil},
	{"minutes", 0, running | upgraded, (*world).writeMinutes, nil},
	{"outage", 0, everyone | upgraded, (*world).outage, nil},
	{"cards", 1, everyone, (*world).emailCards, [][]string{{"none", "limit", "policy", "hang-up"}}},
	{"move", 2, everyone | upgraded, (*world).move, [][]string{index[:len(emailedMembers)], {"list", "card"}}},
	{"deliver", 0, 0, (*world).deliverCards, nil},
	{"setting", 1, intact, (*world).chooseSetting, nil},
	{"user", 2, intact, (*world).toggleUser, [][]string{index[:2]}},
	{"erase", 2, running, (*world).erase, [][]string{index}},
	{"erase-vote", 1, everyone | upgraded, (*world).eraseVote, nil},
	{"share-file", 0, everyone | upgraded, (*world).shareFile, nil},
	{"put-private", 0, everyone | upgraded, (*world).putPrivate, nil},
	{"erase-file", 0, everyone | upgraded, (*world).eraseFile, nil},
	{"recover", 1, intact | upgraded | plugged, (*world).recoverVault, nil},

	{"stop", 1, 0, (*world).stopOffice, nil},
	{"stop-partner", 2, upgraded, (*world).stopPartner, nil},
	{"restart", 2, intact, (*world).restart, nil},
	{"crash", 3, running | upgraded, (*world).crash, nil},
	{"next-day", 2, intact | upgraded, (*world).nextDay, nil},
	{"upgrade", 0, upgraded | running, func(*world, []string) {}, nil},

	{"backup", 4, plugged, (*world).backUpByHand, nil},
	{"purge", 1, intact | upgraded | plugged, (*world).purge, nil},
	{"restore", 3, upgraded, (*world).restore, nil},
	{"restore", 0, upgraded, (*world).restore, [][]string{{"confirm"}}},
	{"repair", 2, upgraded, (*world).repair, nil},
	{"unplug", 1, upgraded, (*world).unplug, nil},
	{"replug", 1, plugged, func(*world, []string) {}, nil},
	{"symlink", 1, intact | upgraded, (*world).symlink, [][]string{{"vault", "identity.pem", "accounts.json", "chosen.json"}}},
	{"damage", 4, upgraded, (*world).damage, [][]string{index, harms}},
	{"damage", 2, upgraded, (*world).damage, [][]string{{"vault", "vault/sealed", "ledger"}, {"rollback", "remove"}}},
	{"damage-backup", 2, intact | upgraded | plugged, (*world).damageBackup, [][]string{index, harms}},
	{"damage-relay", 1, upgraded, (*world).damageRelay, [][]string{harms}},

	{"unschedule", 3, intact | upgraded, (*world).unschedule, nil},
	{"blind-backup", 2, running | upgraded, (*world).blindBackup, nil},
	{"backup-during", 2, everyone | upgraded | plugged, (*world).backUpDuring, [][]string{slices.Sorted(maps.Keys(overlapping))}},
	{"note", 2, running, func(w *world, args []string) { w.note(pick(w.online(), args[0])) }, [][]string{index[:3]}},
	{"order", 2, running | upgraded, (*world).changeOrder, [][]string{index[:3], index[:2]}},
	{"restore-partner", 2, intact | upgraded, (*world).restorePartner, [][]string{index[:2]}},
	{"restore-behind", 2, everyone | upgraded | plugged, (*world).restoreBehind, [][]string{index[:3]}},
	{"restore-twice", 1, everyone | upgraded, (*world).restoreTwice, [][]string{index[:2]}},
	{"roll-back", 2, everyone | upgraded, (*world).rollBack, [][]string{index[:3]}},
	{"put-back", 2, everyone | upgraded | plugged, (*world).putBack, [][]string{{"1", "2", "3"}}},
	{"rot", 1, everyone | upgraded | plugged, (*world).rotLedger, [][]string{{"current", "earlier"}}},
	{"rebuild", 2, everyone | upgraded, (*world).rebuild, [][]string{index[:3], {"*.log", "MANIFEST*", "*"}}},
	{"rebuild-from-backup", 0, everyone | upgraded | plugged, (*world).rebuildFromBackup, nil},
	{"relocate", 1, everyone | upgraded, (*world).relocate, nil},
	{"clone", 1, everyone | upgraded, (*world).clone, [][]string{index[:2]}},
	{"revive-card", 1, everyone | upgraded | plugged, (*world).reviveCard, nil},
	{"fork", 1, everyone | upgraded | plugged, (*world).fork, nil},
	{"rewrite", 1, everyone | upgraded, (*world).rewrite, [][]string{{"none", "rotate-key", "go-private"}}},

	{"add-party", 2, everyone, (*world).addParty, nil},
	{"impatient-guest", 1, everyone, (*world).impatientGuest, nil},
	{"grow", 0, everyone, (*world).grow, nil},
	{"remove-party", 1, everyone, (*world).removeParty, nil},
	{"rotate-key", 2, everyone, (*world).rotateKey, nil},
	{"go-private", 1, everyone | upgraded, (*world).goPrivate, nil},
	{"observer", 1, everyone | upgraded, (*world).toggleObserver, nil},
	{"auditor", 2, everyone | upgraded, (*world).appointAuditor, [][]string{{"timer", "node"}}},
	{"join-late", 0, everyone | upgraded, (*world).joinLate, nil},
	{"hang", 0, everyone | upgraded, (*world).hang, nil},
	{"furnish", 0, everyone | upgraded, (*world).furnish, [][]string{{"1", "3"}}},
	{"many", 0, running, (*world).writeMany, [][]string{{"600"}}},
	{"check", 0, everyone | upgraded, (*world).runCheck, nil},
	{"application", 0, everyone | upgraded | plugged, (*world).runApplication, [][]string{{"600"}}},
	{"busy-switch", 1, everyone | upgraded, (*world).busySwitch, nil},
	{"new-treasurer", 1, everyone | upgraded | plugged, (*world).newTreasurer, nil},
}

// sequence is a list of steps. A step is an event's name and its arguments, joined by colons.
type sequence []string

func (s sequence) String() string { return strings.Join(s, " ") }

// upgrades reports whether the sequence starts on the latest release.
func (s sequence) upgrades() bool { return slices.Contains(s, "upgrade") }

// sequences generates sequences of the given length. With a release, some end in an upgrade, which
// takes place as soon as an event needs it.
func sequences(length int, release bool) *rapid.Generator[sequence] {
	var weighted []event
	for _, e := range events {
		weighted = append(weighted, slices.Repeat([]event{e}, e.weight)...)
	}
	step := rapid.Custom(func(t *rapid.T) string {
		e := uniform(t, weighted)
		words := []string{e.name}
		for _, values := range e.args {
			words = append(words, uniform(t, values))
		}
		return strings.Join(words, ":")
	})
	return rapid.Custom(func(t *rapid.T) sequence {
		s := rapid.SliceOfN(step, length, length).Draw(t, "steps")
		if release && uniform(t, []bool{true, false, false}) {
			s[length-1] = "upgrade"
		}
		return s
	})
}

// uniform draws one of the values. [rapid.SampledFrom] would favour the first ones.
func uniform[T any](t *rapid.T, values []T) T {
	n := 0
	for bit := range 16 {
		if rapid.Bool().Draw(t, "bit") {
			n |= 1 << bit
		}
	}
	return values[n%len(values)]
}

// pick returns the element at an index that wraps around.
func pick[T any](list []T, index string) T {
	require(len(list) > 0, "nothing to pick from")
	return list[must(strconv.Atoi(index))%len(list)]
}

// apply carries out one step.
func (w *world) apply(step string) {
	words := strings.Split(step, ":")
	i := slices.IndexFunc(events, func(e event) bool { return e.name == words[0] && len(e.args) == len(words)-1 })
	require(i >= 0, "unknown step %q", step)

	w.logf("=== %s", step)
	w.justBackedUp = false
	w.ensure(events[i].needs)
	events[i].apply(w, words[1:])
}

// ensure brings about the conditions, as an operator would.
func (w *world) ensure(needs need) {
	if needs&upgraded != 0 && w.onRelease {
		w.office.stop() // partners keep the release until they restart
		w.onRelease = false
	}
	if needs&plugged != 0 {
		w.replug()
	}
	if needs&(intact|running|everyone) != 0 && len(w.damaged) > 0 {
		w.restore(nil)
	}
	if needs&everyone != 0 {
		w.start(w.parties()...)
	} else if needs&running != 0 {
		w.start(w.office)
	}
}
