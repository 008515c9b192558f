package health

import (
	"cmp"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
	"pyvnode/p2p/netstatus"
)

// The reasons of the warnings after a [Rollback].
const (
	MayBeBehind = "may-be-behind" // the node is paused, and peers may still return its records
	MayHaveLost = "may-have-lost" // nobody has said yet whether the node lost records
)

// Rollback is an event through which a node may have lost its recent past: a restore, files that were
// put back, a rebuilt ledger, or a new directory with a key that has signed before.
type Rollback struct {
	Cause  string    // such as [netstatus.PauseCopied]
	Since  time.Time // nothing older is lost; zero if unknown
	Signed LogSize   // the former size of the node's log, if that is known to be larger
	Alone  bool      // no other node can hold the node's log, so there is nobody to wait for
	Reader bool      // the node writes no log, and so takes no votes either
}

// LogSize is the size of a node's own log in one network.
type LogSize struct {
	Network ledger.Hash   `json:"network"`
	Origin  ledger.Origin `json:"origin,omitzero"`
	Entries uint64        `json:"entries"`
}

// In returns the size if it belongs to the network g, and otherwise 0.
func (l LogSize) In(g *ledger.Genesis) uint64 {
	if l.Network != g.Network() {
		return 0
	}
	return l.Entries
}

// Gap is the period whose records a [Rollback] may have lost.
type Gap struct {
	From  time.Time `json:"from"` // zero if unknown
	Until time.Time `json:"until"`
}

// IsZero reports whether there is no gap.
func (g Gap) IsZero() bool { return g.Until.IsZero() }

// Union returns the shortest gap that covers both.
func (g Gap) Union(other Gap) Gap {
	if g.IsZero() || other.IsZero() {
		return cmp.Or(g, other)
	}
	if other.From.Before(g.From) {
		g.From = other.From
	}
	if other.Until.After(g.Until) {
		g.Until = other.Until
	}
	return g
}

// RollBack turns on the safeguards after a rollback in the network g. The node pauses, suspends the
// readers of a private network, and warns of lost votes in its unfinished ballots.
func (s *RestoreState) RollBack(g *ledger.Genesis, r Rollback) {
	s.Unreviewed = g.Private
	if r.Reader {
		return
	}
	if r.Signed.Entries > s.Signed.In(g) {
		s.Signed = r.Signed
	}
	// If no other node can hold this node's log, there is usually nobody to wait for. But if the
	// log is known to have lost entries, pause anyway, because a backup may still have them.
	if !r.Alone || r.Signed.Entries > 0 {
		s.SetPause(r.Cause)
	} else if !s.Waiting {
		s.SkippedPause = r.Cause
	}

	gap := Gap{From: r.Since, Until: time.Now().UTC()}
	if gap.Until.Before(gap.From) { // the clock went back too
		gap.Until = gap.From
	}
	if len(g.Named()) > 1 {
		s.Behind = s.Behind.Union(gap)
	}
	if r.Cause == netstatus.PauseRestored {
		s.Gap = s.Gap.Union(gap)
		return
	}

	s.Doubt = s.Doubt.Union(gap)
}

// BeginPause records a pause that a running node has begun by itself. If the node has only now learnt of
// a rollback, it tells the other parties of that until they have ruled out a loss.
func (s *RestoreState) BeginPause(cause string) {
	isNewRollback := !s.Waiting && s.Behind.IsZero() && s.Doubt.IsZero()
	if netstatus.MayLackOwnEntries(cause) && isNewRollback {
		s.Behind = Gap{Until: time.Now().UTC()}
	}
	s.SetPause(cause)
}

// GiveUp records that the node continues without a number of entries that its ledger once had. file
// is the path of the file to which the intact ones were exported, or "" if there is none.
func (s *RestoreState) GiveUp(entries uint64, file string) {
	s.openReport()
	s.Signed = LogSize{}

	s.Add(store.LedgerDir, "the node went on without %s that its ledger once had", problem.Plural(entries, "entry", "entries"))
	if file != "" {
		s.Add(store.LedgerDir, "the intact entries that were given up are in %s", file)
	}
}

// Contradict records that an import has shown other entries in place of the newest ones of the node's log.
func (s *RestoreState) Contradict() {
	if s.SkippedPause != "" {
		s.SetPause(s.SkippedPause)
	}

	s.openReport()
	if !s.Contradicted {
		s.Contradicted = true
		s.Add(store.LedgerDir, "an imported file has other entries in place of this node's newest ones, so it must not connect to anybody")
	}
}

// LastRollback returns the time of the last rollback through which the node may lack other parties'
// entries, or zero if there was none. If its time is unknown, it returns started, the start of the
// running node. The result must not change by itself, because peers take each new time for a new rollback.
func (s RestoreState) LastRollback(started time.Time) time.Time {
	gap := s.Behind.Union(s.Doubt)
	if gap.IsZero() && netstatus.MayLackOwnEntries(s.Pause()) {
		return started
	}
	return gap.Until
}

// AnswerDoubt records whether the node has lost records. It does nothing unless s.Doubt is set, and
// it never ends a pause or withdraws the notice of a restore.
func (s *RestoreState) AnswerDoubt(lost bool) error {
	switch {
	case s.Doubt.IsZero():
	case lost:
		// An older copy has an older vault too. A rebuild leaves the vault as it is.
		vaultIsOlder := s.RestoreReport == nil && s.Pause() != netstatus.PauseRebuilt
		lastKept := s.Doubt.From
		s.confirmLoss()
		if vaultIsOlder {
			s.Vault = lastKept.Add(time.Millisecond)
		}
	case s.Signed.Entries > 0:
		return problem.Refuse(problem.ClassFailure, "entries-lost", problem.HintShortLog,
			"entries are missing: this node's log once had %d", s.Signed.Entries).Try(problem.RebuildLedger)
	default:
		if s.Behind.From.Equal(s.Doubt.From) { // otherwise an earlier loss remains
			s.Behind = Gap{}
		}
		s.Doubt = Gap{}
		s.Unreviewed = s.Unreviewed && s.RestoreReport != nil // an earlier restore still needs its review
	}
	return nil
}

// openReport makes sure that there is a report to which a certain loss can be added.
func (s *RestoreState) openReport() {
	if s.RestoreReport == nil || !s.Doubt.IsZero() { // otherwise the operator has reported the loss already
		s.confirmLoss()
	}
}

// confirmLoss treats the period in doubt like the gap of a restore, and opens a report.
func (s *RestoreState) confirmLoss() {
	if s.RestoreReport == nil {
		noticed := cmp.Or(s.Doubt.Until, time.Now().UTC())
		s.RestoreReport = &RestoreReport{Restored: noticed, Vault: noticed}
	}
	s.Add(store.LedgerDir, "the node went back to an earlier state, so its newest records and votes are lost unless another node has them. "+
		"Repeat recent card replacements, and removals of voters, observers and member links")

	s.Gap = s.Gap.Union(s.Doubt)
	s.Doubt = Gap{}
}

// ReadWarning returns the reason why reads may lack records after a rollback, or nil.
func (s RestoreState) ReadWarning() *Warning {
	if !netstatus.MayLackOwnEntries(s.Pause()) {
		return s.DoubtWarning()
	}
	w := &Warning{
		Reason:  MayBeBehind,
		Message: "this node may lack newer records, because " + netstatus.DescribePause(s.Pause()),
		Hint:    "keep it running, and see in its status what it waits for. Meanwhile, read from another node if there is one",
	}
	if s.Signed.Entries > 0 {
		w.Hint, w.ToDo = s.ShortLogAdvice()
	}
	return w
}

// DoubtWarning returns the question whether the node has lost records, or nil if it is not open.
func (s RestoreState) DoubtWarning() *Warning {
	if s.Doubt.IsZero() {
		return nil
	}
	w := &Warning{
		Reason:  MayHaveLost,
		Message: "this node's data was moved, put back or rebuilt, so its newest records and votes may be missing",
		Hint:    "unfinished ballots show a notice, which becomes permanent when voting closes. If you are sure that nothing was lost, say so",
		ToDo:    problem.Do(problem.ConfirmNothingLost),
	}
	if s.Signed.Entries > 0 { // the node knows that something is missing
		w.Hint = "unfinished ballots show a notice. Get the missing entries back first"
		w.ToDo = nil
	}
	return w
}
