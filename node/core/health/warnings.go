package health

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
	"pyvnode/p2p/netstatus"
)

// Warning is a problem that needs the operator's attention, with a hint.
type Warning struct {
	Reason  string `json:"reason"`  // machine-readable code
	Message string `json:"message"` // the problem
	Hint    string `json:"hint"`    // how to fix it
	// ToDo is the hint as a task for programs and pages; see [Status.With].
	ToDo *problem.ToDo `json:"to_do,omitempty"`
	// Grave means that something does not work until this is fixed: nothing is written or
	// confirmed, or the ledger cannot be trusted.
	Grave bool `json:"grave,omitempty"`
	// FromRollback marks the consequences of a [Rollback], which pages join in one notice.
	FromRollback bool `json:"-"`
}

// onDay is the date layout in messages.
const onDay = "2 January 2006"

// Thresholds for warnings.
const (
	// auditAge is the maximum age of the last audit.
	auditAge = 30 * 24 * time.Hour
	// clockSlack is the tolerated clock skew.
	clockSlack = time.Minute
	// clockPast is the maximum age of an entry used to estimate skew.
	clockPast = 24 * time.Hour
	// maxClocks is the maximum number of clocks compared.
	maxClocks = 64
	// behindEntries is the backlog at which a node counts as behind. A small one is normal.
	behindEntries = 100
)

// WarningsOf returns a running node's warnings, grave ones first. Commands and pages both show this
// list. own is the origin of the node's key, or nil if it has none.
func WarningsOf(ctx context.Context, held *store.Store, own *ledger.Origin, s *Status, audits *Audits, now time.Time) []Warning {
	w := &warnings{parties: held.Genesis().Parties, named: s.Named, now: now, all: []Warning{}}
	isParty := own != nil && held.Genesis().Names(*own) // an observer needs no open port
	unreachable := isParty && w.checkListening(s)
	w.checkWriting(s)
	if s.Stopped == "" {
		w.checkDiskSpace(s.Space)
	}
	w.checkCounting(s.Vouched)
	w.checkForks(held, s.Vouched, audits.dir)
	w.checkCosigners(s.Vouched, w.checkOfflineParties(s.Away, &held.Genesis().Rules))
	w.checkPeers(s, held.Genesis())
	if !unreachable {
		w.checkNoPeers(s, held.Genesis(), isParty)
	}
	w.checkBacklog(s)
	w.checkRoutes(s)
	w.checkObserverSlots(s, held.Genesis())
	w.checkReleases(s)
	w.checkClocks(measured(s.Named, clocks(ctx, held, own, now)))
	w.checkAudit(audits)
	w.checkBackups(s.Backups)
	w.checkAddress(s.Address)
	SortWarnings(w.all)
	return w.all
}

// SortWarnings moves the grave warnings to the front.
func SortWarnings(all []Warning) {
	slices.SortStableFunc(all, func(a, b Warning) int { return cmp.Compare(rank(a), rank(b)) })
}

func rank(w Warning) int {
	if w.Grave {
		return 0
	}
	return 1
}

type warnings struct {
	parties ledger.Parties
	named   []Party // may be nil
	now     time.Time
	all     []Warning
}

func (w *warnings) warn(reason, hint, format string, args ...any) *Warning {
	w.all = append(w.all, Warning{Reason: reason, Message: fmt.Sprintf(format, args...), Hint: hint})
	return &w.all[len(w.all)-1]
}

func (w *warnings) grave(reason, hint, format string, args ...any) *Warning {
	is := w.warn(reason, hint, format, args...)
	is.Grave = true
	return is
}

// try adds a task to the hint.
func (w *Warning) try(t problem.Task, on ...string) { w.ToDo = problem.Do(t, on...) }

// SpaceWarnings warns of a disk that is full, or nearly so.
func SpaceWarnings(s *store.Space) []Warning {
	var w warnings
	w.checkDiskSpace(s)
	return w.all
}

func (w *warnings) checkDiskSpace(s *store.Space) {
	const hint = "move other files off the disk, or the data directory to a larger one"
	switch {
	case s.Short():
		w.grave("disk-full", hint+"; the node notices when there is room", "%v", &store.SpaceError{Space: *s})
	case s != nil && s.Free < 2*s.Least:
		w.warn("disk-low", hint, "the disk is filling up: %d MiB are free, and below %d MiB nothing more is stored", s.Free>>20, s.Least>>20)
	}
}

// partyName returns the party name for a peer ID.
func (w *warnings) partyName(id string) string {
	o, err := ledger.ParseOrigin(id)
	if err != nil {
		return id
	}
	return w.parties.Of(o)
}

// checkOfflineParties warns of offline parties that do not cosign. It returns the offline cosigners, whose
// effect depends on their number.
func (w *warnings) checkOfflineParties(away []netstatus.OfflineParty, rules *ledger.Rules) (cosigners []ledger.Origin) {
	var others []ledger.Origin
	for _, a := range away {
		o, err := ledger.ParseOrigin(a.ID.String())
		switch {
		case err != nil: // not a party
		case slices.Contains(rules.Cosigners, o):
			cosigners = append(cosigners, o)
		default:
			others = append(others, o)
		}
	}
	if len(others) > 0 {
		w.warn("party-away", awayHint, "%s %s offline", w.parties.List(others), problem.PluralWord(len(others), "is", "are"))
	}
	return cosigners
}

const awayHint = "call them: is their computer on and connected?"

// checkCosigners warns of silent or offline cosigners. The offline cosigners, listed in gone, count
// as missing even if there is no entry to vouch for yet.
func (w *warnings) checkCosigners(v *Vouched, gone []ledger.Origin) {
	if v == nil {
		return
	}
	if v.CutOff != nil {
		w.grave("cut-off", "compare the digest with another party, by telephone; see who is connected",
			"possibly cut off: nobody has vouched for this node's entries %s", Lasting(*v.CutOff, w.now)).try(problem.ShowPeers)
	} else {
		for _, s := range v.Silent {
			if !slices.Contains(gone, s.Origin) {
				gone = append(gone, s.Origin)
			}
		}
	}
	who := w.parties.List(gone)
	state := problem.PluralWord(len(gone), "is", "are") + " " + w.absence(gone)
	switch away, spare := len(gone), v.Cosigners-v.Quorum; {
	case away == 0:
	case away > spare:
		w.grave("cosigner-away", awayHint, "%s %s: nothing more is confirmed until %d of them %s again", who, state, away-spare, problem.PluralWord(away-spare, "vouches", "vouch"))
	case away == spare:
		w.warn("cosigner-away", awayHint, "%s %s: one more and nothing is confirmed", who, state)
	default:
		w.warn("cosigner-away", awayHint, "%s %s: %d more may be", who, state, spare-away)
	}
}

// absence describes cosigners that confirm nothing. One that answers from another network is not offline.
func (w *warnings) absence(cosigners []ledger.Origin) string {
	for _, p := range w.named {
		if p.Declines() && slices.Contains(cosigners, p.Origin) {
			return "not confirming"
		}
	}
	return "offline"
}

func (w *warnings) checkPeers(s *Status, g *ledger.Genesis) {
	if len(s.RefusedBy) > 0 {
		hint := "ask a party to admit this node as an observer, with the peer ID " + s.ID.String() +
			". A party that was restored from a backup must first import any copy that this node has"
		if slices.ContainsFunc(g.Members, func(o ledger.Origin) bool { return o.PeerID() == s.ID }) {
			hint = "ask them why: a party is refused once its key is revoked or its log is frozen, and then needs a new key"
		}
		hint += ". Compare the list of observers with theirs"
		w.grave("not-admitted", hint, "the network is private, and this node is refused by %s", w.partyNames(s.RefusedBy)).try(problem.ListObservers)
	}
	if n := len(s.OtherNetwork); n > 0 {
		w.warn("other-network", "correct the peer list, or have the node that is in the wrong network join the right one; compare the network IDs",
			"%s %s to another network: nothing is exchanged with them", w.partyNames(s.OtherNetwork), problem.PluralWord(n, "belongs", "belong")).try(problem.ShowPeers)
	}
	for _, p := range s.Named {
		if p.Declines() && p.Result == ResultRetiredKey {
			w.warn(ResultRetiredKey, "ask them whether they have gone back to an old copy", "%s answers with its former key", w.parties.Of(p.Origin))
		}
	}
}

const peerListHint = "ask another node's operator for a peer list, save it as bootstrap.json in the data directory, and restart this node"

// checkNoPeers warns of a node that has no peer.
func (w *warnings) checkNoPeers(s *Status, g *ledger.Genesis, isParty bool) {
	lacksPeerList := s.NoPeers && (len(s.Named) > 1 || g.Open)
	switch {
	case s.Peers > 0, len(s.Full) > 0, s.Signing == netstatus.SigningInvited:
	case len(s.OtherNetwork) > 0 && len(s.OtherNetwork) >= s.Absent:
		w.warn("alone", "its peers belong to another network", "alone: no other node is connected").try(problem.ShowPeers)
	case lacksPeerList && listensOnLoopback(s):
		w.warn("alone", listenHint+". Or "+peerListHint, "alone: no other node is connected, and no peers are configured. Also, "+onLoopback)
	case lacksPeerList:
		w.warn("alone", peerListHint, "alone: no other node is connected, and no peers are configured")
	case isolated(s) && isParty:
		w.warn("alone", "the others may be running but unreachable. Start the machine through which the parties connect; or forward port 4711 "+
			"to this one, and have them enter its address on their Network page. See why dialling fails", "alone: no other node is connected").try(problem.ShowPeers)
	case !isParty || s.Absent > 0 || len(g.Members) > 1 || g.Open:
		w.warn("alone", "the others may be off, behind a firewall, or at another address by now; see why", "alone: no other node is connected").try(problem.ShowPeers)
	default:
		w.warn("alone", "invite somebody else to run a node that holds it too", "alone: nobody else holds what is here").try(problem.Invite)
	}
}

// checkReleases warns of peers whose release is incompatible with this one.
func (w *warnings) checkReleases(s *Status) {
	if len(s.TooNew) > 0 {
		w.grave("upgrade", "upgrade this node, as the manual describes",
			"this node's release of pyvnode is too old for %s: nothing is exchanged with them", w.partyNames(s.TooNew)).
			try(problem.ReadManual, "upgrading")
	}
	if len(s.TooOld) > 0 {
		w.warn("old-release", "ask them to upgrade: nodes of two successive releases work together, older ones need not",
			"nothing is exchanged with %s: their release of pyvnode is too old", w.partyNames(s.TooOld))
	}
}

// partyNames returns the sorted party names for peer IDs.
func (w *warnings) partyNames(ids []peer.ID) string {
	names := make([]string, len(ids))
	for i, id := range ids {
		names[i] = w.partyName(id.String())
	}
	slices.Sort(names)
	return strings.Join(names, ", ")
}

func (w *warnings) checkForks(held *store.Store, v *Vouched, data string) {
	var alarms []livecount.Alarm
	if v != nil {
		alarms = v.Alarms
	}
	w.all = append(w.all, ForkWarnings(data, ForksIn(held, alarms))...)
}

// clock is a lower bound on another party's clock skew. ahead is negative if that clock is behind.
type clock struct {
	of    ledger.Origin
	ahead time.Duration
}

// clocks estimates the clock skew of named origins from their newest entries. An entry is always
// made after those it cites, so a timestamp earlier than a cited entry of this node, or in the
// future, reveals skew.
func clocks(ctx context.Context, held *store.Store, own *ledger.Origin, now time.Time) (all []clock) {
	if own == nil {
		return nil
	}
	f := held.Frontier()
	for _, o := range slices.SortedFunc(slices.Values(held.Genesis().Named()), ledger.Origin.Compare) {
		row, ok := f.Row(o)
		if !ok || o == *own || len(all) == maxClocks {
			continue
		}
		head, err := held.Get(ctx, store.Ref{Origin: o, Seq: row.Seq})
		if err != nil {
			continue // an audit will report this
		}
		made := ledger.EntryTime(&head.Header)
		if now.Sub(made) > clockPast {
			continue
		}
		c := clock{of: o, ahead: max(0, made.Sub(now))}
		for _, cited := range head.Header.Seen {
			if cited.Origin != *own {
				continue
			}
			if mine, err := held.Get(ctx, store.Ref{Origin: cited.Origin, Seq: cited.Seq}); err == nil {
				c.ahead = min(c.ahead, made.Sub(ledger.EntryTime(&mine.Header)))
			}
		}
		all = append(all, c)
	}
	return all
}

// measured replaces estimates with the skew measured on live connections. Estimates are only lower
// bounds, and miss a clock that is a day or more behind.
func measured(parties []Party, all []clock) []clock {
	for _, p := range parties {
		if p.Own || p.Peer == nil || p.Peer.Ahead == nil {
			continue
		}
		all = slices.DeleteFunc(all, func(c clock) bool { return c.of == p.Origin })
		all = append(all, clock{p.Origin, *p.Peer.Ahead})
	}
	return all
}

func (w *warnings) checkClocks(all []clock) {
	const hint = "let the system set its clock by the network (NTP); the order of entries does not depend on clocks, but people read times"
	for _, ahead := range []bool{true, false} {
		var off []ledger.Origin
		least := time.Duration(0)
		for _, c := range all {
			if c.ahead.Abs() > clockSlack && (c.ahead > 0) == ahead {
				if off = append(off, c.of); least == 0 || c.ahead.Abs() < least {
					least = c.ahead.Abs()
				}
			}
		}
		how := map[bool]string{true: "ahead of", false: "behind"}
		switch {
		case len(off) == 0:
		case len(off) > 1 && len(off) == len(all):
			w.warn("clock", hint, "this machine's clock is wrong: it is %v or more %s those of all others", least.Round(time.Second), how[!ahead])
		default:
			w.warn("clock", hint, "clocks differ: that of %s is %v or more %s this machine's", w.parties.List(off), least.Round(time.Second), how[ahead])
		}
	}
}

func (w *warnings) checkAudit(audits *Audits) {
	last, err := audits.Last()
	switch {
	case err != nil, last != nil && !last.Report.Clean():
		w.all = append(w.all, DamageWarnings(audits)...)
	case last != nil && w.now.Sub(last.Time) > auditAge:
		w.warn("old-audit", "run an audit", "the last audit was %d days ago", int(w.now.Sub(last.Time).Hours()/24)).try(problem.Audit)
	case last == nil && w.now.Sub(audits.founded) > auditAge:
		w.warn("old-audit", "run an audit", "nothing was ever audited here").try(problem.Audit)
	}
}

// DamageWarnings returns a warning if the last stored audit found damage, or its result cannot be read.
func DamageWarnings(audits *Audits) []Warning {
	last, err := audits.Last()
	if err != nil {
		var w warnings
		w.warn("old-audit", "run an audit", "the result of the last audit cannot be read: %v", err).try(problem.Audit)
		return w.all
	}
	if last == nil || last.Report.Clean() {
		return nil
	}

	findings := problem.Plural(last.Report.FindingsAll, "finding", "findings")
	hint, toDo := repairHint(last.Report.Findings)
	return []Warning{{
		Reason:  "audit-findings",
		Message: fmt.Sprintf("the audit of %s found damage: %s", last.Time.UTC().Format(onDay), findings),
		Hint:    hint,
		ToDo:    toDo,
		Grave:   true,
	}}
}

// WarningsError returns an error if there are any warnings.
func WarningsError(all []Warning) error {
	if len(all) == 0 {
		return nil
	}
	var reasons []string
	for _, w := range all {
		reasons = append(reasons, w.Reason)
	}
	return &problem.Problem{Class: problem.ClassFailure, Reason: "warnings", Message: problem.Plural(len(all), "warning", "warnings") + ": " + strings.Join(reasons, ", "), Hint: "each warning says what to do"}
}
