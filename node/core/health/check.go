package health

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/audit"
	"pyvnode/node/base/problem"
)

// suggestedAgeDays is the --max-age that a hint suggests, in days.
const suggestedAgeDays = 7

// The results of a [Check].
const (
	CheckPassed    = "passed"
	CheckWrong     = "wrong"
	CheckUnchecked = "could-not-check"
)

// Answers describes the parties' answers to a sync, and how recent an auditor needs them to be.
type Answers struct {
	Parties []PartySync
	Self    peer.ID       // the node that asked
	Rules   *ledger.Rules // of the current network; nil if they are unreadable
	// Digest is the digest of the audited copy, or zero if the audit could not compute it.
	Digest      ledger.Hash
	Needed      int              // see [AnswersNeeded]
	Oldest      time.Time        // the time of the oldest answer that counts
	Failure     *problem.Problem // why the node could not ask the parties, or nil
	Disk        *Warning         // see [Status.DiskWarning]
	Withholding *Warning         // see [SyncState.WithholdingWarning]
	Files       []Warning        // see [FileSync]
}

// AnswersNeeded returns how many other parties must report the same ledger so that at least one of
// them is honest. A node's own ledger does not count as an answer, so the result is limited to
// others, the number of other parties. It is at least 1.
func AnswersNeeded(r *ledger.Rules, others int) int {
	byzantine, _ := r.Liars()
	return max(1, min(byzantine+1, others))
}

// Matching returns the number of parties whose answers count.
func (a Answers) Matching() int { return len(a.matches()) }

// Unanimous reports whether there are several other parties, and the answers of all of them count. A
// single party could still show another ledger to somebody else.
func (a Answers) Unanimous() bool { return len(a.Parties) > 1 && a.Matching() == len(a.Parties) }

// matches returns the times at which parties were found to have the same ledger as this node,
// newest first. It includes every accepted match from the current sync. It adds older matches only
// while there are fewer than a.Needed, because the check's result is dated by the oldest time in
// the list, and a needless old match would make it look stale.
func (a Answers) matches() (times []time.Time) {
	fresh := 0
	for _, p := range a.Parties {
		if !a.accepts(p) {
			continue
		}
		times = append(times, p.Matched)
		if p.Same {
			fresh++
		}
	}

	slices.SortFunc(times, func(x, y time.Time) int { return y.Compare(x) })
	return times[:min(len(times), max(fresh, a.Needed))]
}

// accepts reports whether a party has reported the same ledger as this node's, recently enough. A
// report from before this check's sync counts only if it has the audited copy's digest, and no
// later answer shows that the party is ahead or different.
func (a Answers) accepts(p PartySync) bool {
	notContradicted := p.Result == ResultSame || p.Result == ResultBehind
	matchesCopy := p.Same || (notContradicted && a.hadCopy(p))
	return matchesCopy && isSince(p.Matched, a.Oldest)
}

// hadCopy reports whether a party's last match was with exactly the audited copy.
func (a Answers) hadCopy(p PartySync) bool { return !a.Digest.IsZero() && p.MatchedDigest == a.Digest }

// CopyGrew reports whether enough parties matched, but some of them only before the audited copy got
// its last entries. That happens if the parties write during a check.
func (a Answers) CopyGrew() bool {
	exact := 0
	for _, p := range a.Parties {
		if a.accepts(p) && a.hadCopy(p) {
			exact++
		}
	}
	return exact < a.Needed && a.Matching() >= a.Needed
}

// Check is the result of an auditor's whole routine: a sync, an audit and a recount.
type Check struct {
	Result  string    `json:"result"`
	Summary string    `json:"summary"` // one line, with a date
	Time    time.Time `json:"time"`
	// AsOf is the time of the oldest answer among the Matching ones. It is zero if there are too few.
	AsOf     time.Time   `json:"as_of,omitzero"`
	Needed   int         `json:"needed"`
	Matching int         `json:"matching"`
	Parties  []PartySync `json:"parties"`
	// Unchecked lists the reasons why the check cannot pass, apart from anything that is wrong.
	Unchecked []string `json:"unchecked"`

	verdict *Verdict
	// hint is the advice for the first reason in Unchecked.
	hint         string
	toDo         *problem.ToDo
	disk         *Warning // why the node cannot store entries; nil if Unchecked already has that reason
	withholding  *Warning // see [Answers.Withholding]
	halted       *Warning // see haltedWarning
	files        []Warning
	acknowledged int // the number of uncounted ballots and books that the user has acknowledged
}

// Conclude combines the verdict on a copy with the parties' answers.
func Conclude(v *Verdict, answers Answers, now time.Time) *Check {
	c := &Check{
		Time:        now.UTC(),
		Needed:      max(1, answers.Needed),
		Parties:     answers.Parties,
		Unchecked:   []string{},
		verdict:     v,
		disk:        answers.Disk,
		withholding: answers.Withholding,
		files:       answers.Files,
		halted:      haltedWarning(answers.Rules, v.checks.Report.Frontier),
	}
	c.checkAnswers(answers)
	c.checkCoverage(v)

	switch {
	case v.Outcome == OutcomeDamaged, v.Outcome == OutcomeForked, v.Outcome == OutcomeRecountFailed:
		c.fail(CheckWrong, v.Summary)
	case len(c.Unchecked) > 0:
		c.fail(CheckUnchecked, strings.Join(c.Unchecked, "; "))
	default:
		c.Result = CheckPassed
		c.Summary = fmt.Sprintf("PASSED as of %s, compared with %d of %s; %s",
			dateAndTime(c.AsOf), c.Matching, problem.Plural(len(c.Parties), "party", "parties"), v.passedSummary())
		if c.acknowledged > 0 {
			c.Summary += "; not counted: " + problem.Plural(c.acknowledged, "ballot or book", "ballots or books") + " that you acknowledged"
		}
	}

	if part := v.checks.Report.Incremental; part != nil {
		c.Summary += "; last full audit on " + dateAndTime(part.FullAudit) + ", and older entries were not read again"
	}
	return c
}

// Abandon returns the result of a check that failed with p before it had a [Verdict]. The result is
// [CheckWrong] if p reports invalid data, such as an unexpected network, and otherwise
// [CheckUnchecked].
func Abandon(p *problem.Problem, now time.Time) *Check {
	c := &Check{Time: now.UTC(), Parties: []PartySync{}, Unchecked: []string{}}
	if p.Class == problem.ClassBad {
		c.fail(CheckWrong, p.Message)
		return c
	}

	c.Unchecked = append(c.Unchecked, p.Message)
	c.fail(CheckUnchecked, p.Message)
	return c
}

func (c *Check) fail(result, why string) {
	label := "COULD NOT CHECK"
	if result == CheckWrong {
		label = "WRONG"
	}
	c.Result = result
	c.Summary = label + " on " + dateAndTime(c.Time) + ": " + why
}

// cannot adds a reason why the check cannot pass. option, if given, is the command-line option that
// carries out the hint, with its value. Only the first reason's hint and option are kept.
func (c *Check) cannot(why, hint string, option ...string) {
	c.Unchecked = append(c.Unchecked, why)
	if len(c.Unchecked) > 1 {
		return
	}

	c.hint = hint
	if len(option) > 0 {
		c.toDo = problem.Do(problem.GiveOption, option...)
	}
}

func (c *Check) checkAnswers(a Answers) {
	times := a.matches()
	c.Matching = len(times)

	switch {
	case a.Failure != nil:
		c.cannot("the sync failed: "+a.Failure.Message, a.Failure.Hint)
		c.toDo = a.Failure.ToDo
	case c.Matching >= c.Needed:
		c.AsOf = times[c.Matching-1]
	case len(a.Parties) == 0:
		c.cannot("the network has no other party to compare with", "run the check on an auditor's node, or only audit this copy")
	case len(a.Parties) < c.Needed:
		others := problem.Plural(len(a.Parties), "other party", "other parties")
		c.cannot(fmt.Sprintf("%d parties must answer, but the network has only %s", c.Needed, others),
			"ask for fewer", "parties", "NUMBER")
	case a.Disk != nil: // honest parties look different to a node that cannot store their entries
		c.cannot("this node cannot store the parties' entries: "+a.Disk.Message, a.Disk.Hint)
		c.disk = nil
	default:
		c.explainShortfall(a)
	}
}

// movedHint is the advice about parties that did not answer. A relay routes by key, so a party's
// address there changes with its key.
const movedHint = "ask those parties why, and add their new address to the peer list if they have moved or replaced their key"

// explainShortfall records that the check is inconclusive, because too few parties were recently
// found to have the same ledger as this node. The message quotes the last answer of each other
// party.
//
// The hint suggests a larger --max-age only if enough answers would then count.
func (c *Check) explainShortfall(a Answers) {
	missing := slices.DeleteFunc(slices.Clone(a.Parties), a.accepts)
	var answers []string
	for _, p := range missing {
		answer := p.Sentence()
		if !p.Matched.IsZero() && !a.hadCopy(p) {
			answer += ", but this copy has changed since"
		}
		answers = append(answers, answer)
	}
	why := fmt.Sprintf("%d of the %s needed had this ledger recently enough (%s)",
		c.Matching, problem.Plural(c.Needed, "party", "parties"), strings.Join(answers, "; "))

	lenient := a
	lenient.Oldest = c.Time.AddDate(0, 0, -suggestedAgeDays)
	hidden := slices.IndexFunc(missing, PartySync.isHidden)

	switch {
	case slices.ContainsFunc(missing, func(p PartySync) bool { return p.Result == ResultRefused }):
		c.cannot(why, AdmissionHint)
	case slices.ContainsFunc(missing, func(p PartySync) bool { return p.Result == ResultOtherNetwork }):
		c.cannot(why, "ask those parties why: they may have founded a successor network, or gone back to an old copy")
	case slices.ContainsFunc(missing, PartySync.Declined):
		c.cannot(why, "ask those parties why, and whether they have gone back to an old copy")
	case hidden >= 0:
		p := missing[hidden]
		c.cannot(why, fmt.Sprintf("ask %s to add /p2p/%s to its peer list and to restart its node, "+
			"or ask %s for an address of its own and add that to this node's peer list", p.Behind, a.Self, p.label()))
	case lenient.Matching() >= c.Needed:
		c.cannot(why, movedHint+"; if they are only often offline, allow older answers",
			"max-age", fmt.Sprintf("%dd", suggestedAgeDays))
	default:
		c.cannot(why, movedHint+"; then check again while they are online")
	}
}

// checkCoverage notes the parts of the ledger that the audit and the recount had to leave out.
func (c *Check) checkCoverage(v *Verdict) {
	if isRefused(v.checks.Report) {
		c.cannot(NotAdmitted, AdmissionHint)
	}
	if v.Outcome == OutcomeEmpty {
		c.cannot("the ledger has no entries", "check again once this node has records")
	}
	if skippedSignatures(v.checks.Report) {
		c.cannot("the signatures were not checked", "check again")
	}
	for _, w := range v.checks.Report.Warnings {
		switch w.Reason {
		case warnIncomplete, audit.WarnNotAudited:
			c.cannot(w.Message, "check again while a party is online")
		case warnShortLog:
			c.cannot(w.Message, problem.HintShortLog)
		}
	}

	if v.checks.Recount == nil {
		if v.Outcome == OutcomePassed { // any other outcome already explains the missing recount
			c.cannot("nothing was recounted", "check again")
		}
		return
	}
	for _, u := range v.checks.Recount.Uncounted {
		if _, ok := v.checks.Acknowledged[u.ID]; ok {
			c.acknowledged++
		} else {
			c.cannot(u.Message, "upgrade pyvnode, or accept that it is not counted", "acknowledge", u.ID.Short())
		}
	}
}

// haltedWarning returns a warning if so many logs are frozen that the network's ledger can never gain
// a confirmed record again. Acknowledging the evidence does not end this warning, because the parties
// will continue in another network, which checks of this one would never see.
func haltedWarning(rules *ledger.Rules, frontier ledger.Frontier) *Warning {
	if rules == nil {
		return nil
	}
	unfrozen := func(parties []ledger.Origin) (count int) {
		for _, party := range parties {
			if row, _ := frontier.Row(party); row.Frozen == nil {
				count++
			}
		}
		return count
	}

	w := &Warning{Reason: "network-halted", Hint: "ask the parties for the network that succeeds this one, and join it"}
	switch parties := rules.Named(); {
	case len(parties) > 0 && unfrozen(parties) == 0:
		w.Message = "no party can write to this network any more, because every party's log is frozen"
	case unfrozen(rules.Cosigners) < rules.Quorum:
		w.Message = "this network can confirm no more records, because too many cosigners' logs are frozen"
	default:
		return nil
	}
	return w
}

// Warnings returns everything that deserves an alert without failing the check. It includes every
// warning that the verdict counts.
func (c *Check) Warnings() (all []Warning) {
	for _, w := range []*Warning{c.disk, c.withholding, c.halted} {
		if w != nil {
			all = append(all, *w)
		}
	}
	return slices.Concat(all, c.files, c.verdict.warnings())
}

// Alerts returns the [Check.Warnings] that a passed check prints when it prints no report. Cron mails
// them at every run, so each must have a way to end.
func (c *Check) Alerts() (all []Warning) {
	for _, w := range c.Warnings() {
		switch w.Reason {
		case audit.WarnUncertified: // a node never follows such a successor unless its user joins it
			continue
		case audit.WarnAlarm: // the fork behind it fails every check until it is acknowledged
			continue
		case warnRecount: // a closed ballot or a past transaction keeps its warnings for ever
			id := RecountWarningID(w.Message)
			if _, acknowledged := c.verdict.checks.Acknowledged[id]; acknowledged {
				continue
			}
			w.Hint = "once you have looked into it, end this alert by running the check with this option"
			w.ToDo = problem.Do(problem.GiveOption, "acknowledge", id.Short())
		}
		all = append(all, w)
	}
	return all
}

// RecountWarningID returns the ID under which one of [RecountSummary.Warnings] is acknowledged. It depends
// on the whole text, so a warning comes back if its amounts or names change.
func RecountWarningID(message string) ledger.Hash {
	return sha256.Sum256([]byte("pyvnode/recount-warning\n" + message))
}

// WarningsAfterReport returns the [Check.Warnings] that are worth printing after the whole report. It
// omits those without a hint, which would only repeat a line of the report.
func (c *Check) WarningsAfterReport() []Warning {
	return slices.DeleteFunc(c.Warnings(), func(w Warning) bool { return w.Hint == "" })
}

// Err returns an error unless the check passed. name identifies the checked ledger in the message.
func (c *Check) Err(name string) error {
	switch c.Result {
	case CheckPassed:
		return nil
	case CheckWrong:
		return c.verdict.Err(name)
	}
	return &problem.Problem{
		Class:   problem.ClassUnreachable,
		Reason:  CheckUnchecked,
		Message: "could not check " + name + ": " + strings.Join(c.Unchecked, "; "),
		Hint:    c.hint,
		ToDo:    c.toDo,
	}
}
