package ballots

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/node/base/problem"
)

// Caveat is a reason to doubt a result. This file finds all of them, for everything that shows or
// checks a result. verify.html and verify.py repeat [DocumentCaveats], and a test compares them.
type Caveat struct {
	// Kind is alarm, decryption, item, reversed, depends, no-view, no-shut, flags, challenges, later,
	// frozen, restored, roll or late. Show Text for any other.
	Kind  string        `json:"kind"`
	Text  string        `json:"text"`
	Party ledger.Origin `json:"party,omitzero"`
	Count int           `json:"count,omitempty"`
	// From and Until bound the time in which a restored node may have lost votes.
	From  time.Time `json:"from,omitzero"`
	Until time.Time `json:"until,omitzero"`
}

// The kinds of caveats. Package announce words them for pages and emails.
const (
	CaveatAlarm      = "alarm"
	CaveatDecryption = "decryption"
	CaveatItem       = "item"
	CaveatReversed   = "reversed"
	CaveatDepends    = "depends"
	CaveatNoView     = "no-view"
	CaveatNoShut     = "no-shut"
	CaveatFlags      = "flags"
	CaveatChallenges = "challenges"
	CaveatLater      = "later"
	CaveatFrozen     = "frozen"
	CaveatRestored   = "restored"
	CaveatRoll       = "roll"
	CaveatLate       = "late"
)

// IsRestore reports whether a caveat follows from a restore.
func IsRestore(c Caveat) bool { return c.Kind == CaveatRestored || c.Kind == CaveatRoll }

// notInCertificate lists the things that the check of a certificate file leaves open.
const notInCertificate = "the votes themselves, restores from backups, and later challenges, evidence, decisions and proofs: a certificate does not contain them"

type caveats []Caveat

func (all *caveats) add(c Caveat, format string, args ...any) {
	c.Text = fmt.Sprintf(format, args...)
	*all = append(*all, c)
}

// addTexts adds a caveat for each text that is not empty.
func (all *caveats) addTexts(kind string, texts ...string) {
	for _, text := range texts {
		if text != "" {
			*all = append(*all, Caveat{Kind: kind, Text: text})
		}
	}
}

func textsOf(all []Caveat) (texts []string) {
	for _, c := range all {
		texts = append(texts, c.Text)
	}
	return texts
}

// DocumentCaveats returns the caveats that a result document itself contains.
func DocumentCaveats(d *election.Document, parties ledger.Parties) []Caveat {
	return documentCaveats(d, parties, false)
}

// DescribeDoubt says which voters could have changed the outcome of a question.
func DescribeDoubt(q *election.QuestionResult, inMeeting bool) string {
	var events []string
	add := func(group *election.DocumentTotals, one, several string) {
		if n := group.Registered.Number; n == 1 {
			events = append(events, "one member "+one)
		} else if n > 1 {
			events = append(events, fmt.Sprintf("%d members %s", n, several))
		}
	}
	if inMeeting {
		add(&q.Late, "arrived after voting opened", "arrived after voting opened")
	} else {
		add(&q.Late, "was added after voting opened", "were added after voting opened")
	}
	add(&q.Replaced, "got a new card or another way to vote", "got a new card or another way to vote")
	add(&q.Contested, "has a disputed vote", "have disputed votes")

	return cmp.Or(strings.Join(events, " and "), "the roll changed after voting opened") + ", which could have changed the outcome"
}

func documentCaveats(d *election.Document, parties ledger.Parties, inMeeting bool) []Caveat {
	var all caveats
	for _, a := range d.Alarms {
		all.add(Caveat{Kind: CaveatAlarm, Party: a.Origin},
			"ALARM: two branches of the log of %s are both backed: more cosigners lied than the network withstands", parties.Of(a.Origin))
	}
	for i := range d.Questions {
		if q := &d.Questions[i]; q.OutcomeDepends == 1 {
			text := DescribeDoubt(q, inMeeting)
			if len(d.Questions) > 1 {
				text += fmt.Sprintf(" of question %d", i+1)
			}
			all.addTexts(CaveatDepends, text)
		}
	}
	// Before the close, missing cosigners and desks may still answer.
	if d.Close != nil {
		for _, o := range d.Missing.Cosigners {
			all.add(Caveat{Kind: CaveatNoView, Party: o}, "the ballot was closed without the views of %s", parties.Of(o))
		}
		for _, o := range d.Missing.Desks {
			all.add(Caveat{Kind: CaveatNoShut, Party: o}, "the ballot was closed before %s had shut its desk", parties.Of(o))
		}
	}
	if n := len(d.Flags); n > 0 {
		all.add(Caveat{Kind: CaveatFlags, Count: n}, "%s", describeFlags(d.Flags))
	}
	if n := len(d.Challenges); n > 0 {
		all.add(Caveat{Kind: CaveatChallenges, Count: n},
			`%s: voters say that something is not what they did; events with the reason "challenge" say what`,
			problem.Plural(n, "challenge", "challenges"))
	}
	return all
}

// describeFlags describes the first flag, and counts the others.
func describeFlags(flags []election.Flag) string {
	text := fmt.Sprintf("voter ID %q has several electronic IDs", flags[0].ID)
	if flags[0].Kind == election.FlagElectronicID {
		text = fmt.Sprintf("electronic ID %q has several voter IDs", flags[0].ID)
	}
	if len(flags) > 1 {
		text += fmt.Sprintf("; the result document lists %d such IDs", len(flags))
	}
	return text
}

// caveatsOf returns the caveats of a count, including those that this node has learned since. The
// questions are the results that are shown with it, if any.
func (o *OfficeReader) caveatsOf(r *election.Result, questions []election.QuestionResult, item *ItemFacts, beside *election.Beside) []Caveat {
	g := o.reader.Genesis()
	def := r.Definition

	// The whole document would cost a pass over all verdicts.
	d := &election.Document{Questions: questions, Alarms: r.Alarms, Missing: r.Missing, Flags: r.Flags, Challenges: r.Challenges}
	end := "that entry"
	if r.Close != nil {
		d.Close = &r.Close.Hash
		end = "the close"
	}

	var all caveats
	all.addTexts(CaveatDecryption, decryptionWarnings(r, g.Parties)...)
	all.addTexts(CaveatItem, item.Warning())
	all.addTexts(CaveatReversed, DraftOf(def).reversalWarnings()...)
	all = append(all, documentCaveats(d, g.Parties, def.Item != nil)...)
	all = append(all, o.gapCaveats(def.ID)...)
	all = append(all, o.rollCaveats(def, r.Close)...)

	if n := len(beside.Challenges) - len(r.Challenges); n > 0 {
		all.add(Caveat{Kind: CaveatLater, Count: n}, "%s came after %s", problem.Plural(n, "challenge", "challenges"), end)
	}
	for _, ev := range o.reader.Evidence() {
		if origin := ev.Origin(); origin == def.Registrar || slices.Contains(def.Desks, origin) || slices.Contains(g.Cosigners, origin) {
			all.add(Caveat{Kind: CaveatFrozen, Party: origin},
				"there is evidence against %s, whose log is frozen from entry %d on", g.Parties.Of(origin), ev.Seq())
		}
	}
	return all
}

// addCaveats completes a tally that already has its outcomes.
func (o *OfficeReader) addCaveats(ctx context.Context, t *Tally, r *election.Result, p problem.Progress) error {
	beside, err := o.tallies.Beside(ctx, t.ID, p.Counting)
	if err != nil {
		return err
	}
	var questions []election.QuestionResult
	for i := range t.Document.Questions {
		questions = append(questions, *t.ResultOf(i))
	}

	late, err := o.lateCaveats(ctx, r, t.Definition.Closes)
	if err != nil {
		return err
	}
	t.Caveats = append(o.caveatsOf(r, questions, t.Item, beside), late...)
	t.Warnings = textsOf(t.Caveats)
	for _, c := range t.Caveats {
		if c.Kind == CaveatLater || c.Kind == CaveatFrozen {
			t.Beside = append(t.Beside, c.Text)
		}
	}
	return nil
}

// summaryWarnings returns the caveats that the items of a summary contain.
func summaryWarnings(s *election.Summary, parties ledger.Parties) (all []string) {
	for i := range s.Items {
		item := &s.Items[i]
		if item.Document == nil {
			continue
		}
		found := caveats(documentCaveats(item.Document, parties, item.Attendance != nil))
		if item.Attendance != nil {
			found.addTexts(CaveatItem, (&ItemFacts{Attendance: *item.Attendance}).Warning())
		}
		for n := range item.Outcome {
			found.addTexts(CaveatReversed, summaryQuestion(item, n).ReversalWarning())
		}
		all = append(all, titled(item.Title, textsOf(found))...)
	}
	return all
}

// titled puts the title of an item before each of its warnings.
func titled(title string, warnings []string) (all []string) {
	for _, text := range warnings {
		all = append(all, title+": "+text)
	}
	return all
}

// MergeWarnings appends the warnings that a list does not have yet.
func MergeWarnings(list, more []string) []string {
	for _, text := range more {
		if !slices.Contains(list, text) {
			list = append(list, text)
		}
	}
	return list
}
