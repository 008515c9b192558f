package registry

import (
	"fmt"
	"slices"
	"strings"

	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/roll"
	"pyvnode/node/base/vault"
)

// recognise matches rows to registered voters through the ballot's vault entries. Its findings
// concern the existing roll, whereas package roll checks the list itself.
func (e *importer) recognise() error {
	claimed := map[string]bool{}
	e.recogniseMembers(claimed)
	entries := map[string][]string{} // commitments of registered people, by canonical bytes
	for _, commit := range e.sortedCommitments() {
		if person := besidesLanguage(e.vault[commit].Person); !claimed[commit] {
			entries[person] = append(entries[person], commit)
		}
	}
	for _, exactly := range []bool{true, false} { // among identical people, prefer the one whose registration matches the row
		for i := range e.rows {
			row := &e.rows[i]
			person := besidesLanguage(row.Person)
			at := slices.IndexFunc(entries[person], func(commit string) bool { return !exactly || e.isAsListed(row, e.voters[commit]) })
			if row.voter != nil || at < 0 {
				continue
			}
			commit := entries[person][at]
			entries[person], claimed[commit] = slices.Delete(entries[person], at, at+1), true
			if row.voter = e.voters[commit]; row.voter != nil {
				row.as, row.Person = commit, e.vault[commit].Person
			} else {
				row.removed = e.gone[commit]
			}
		}
	}
	e.recogniseChanged(claimed)
	e.recogniseRemoved()
	if err := e.readmit(); err != nil {
		return err
	}
	e.reportRemoved()
	e.countUnlisted(claimed)
	e.reportPossibleDuplicates()
	if at := slices.IndexFunc(e.rows, func(row importRow) bool { return row.Weight != 1 }); at >= 0 && !e.about.Weights {
		e.report(&e.rows[at], roll.Weight, false, roll.BadWeight, "votes of this ballot do not count by weight, and the list has weights, which are published", "leave the column out, unless everybody may know them")
	}
	byID := map[string]bool{}
	for _, v := range e.voters {
		byID[v.VoterID] = true
	}
	for i := range e.rows {
		row := &e.rows[i]
		if row.voter != nil {
			e.compare(row)
			continue
		}
		if row.Person.Voter != "" && byID[row.Person.Voter] {
			e.report(row, roll.Voter, true, roll.SameVoter, "somebody else on the roll has this voter ID", "correct it, or leave it empty: then one is made")
		}
	}
	return nil
}

// besidesLanguage returns the key by which people are compared. It omits the language, which
// identifies nobody and is missing from older entries.
func besidesLanguage(p vault.Person) string {
	p.Language = ""
	return string(p.Canonical())
}

// sortedCommitments returns the commitments of current and former voters, sorted so that matching
// is deterministic.
func (e *importer) sortedCommitments() []string {
	var commits []string
	for commit := range e.vault {
		if e.voters[commit] != nil || e.gone[commit] != nil {
			commits = append(commits, commit)
		}
	}
	slices.Sort(commits)
	return commits
}

// recogniseChanged matches rows to voters who are registered with different details, such as an old
// address. Registering them again would let them vote twice.
func (e *importer) recogniseChanged(claimed map[string]bool) {
	var commits []string
	var voters []*vault.Person
	// index maps a commitment to its position in commits and voters.
	index := map[string]int{}
	for _, commit := range e.sortedCommitments() {
		if e.voters[commit] != nil {
			index[commit] = len(commits)
			commits = append(commits, commit)
			voters = append(voters, &e.vault[commit].Person)
		}
	}

	rows := make([]*vault.Person, len(e.rows))
	linked := map[int]int{}
	for i := range e.rows {
		rows[i] = &e.rows[i].Person
		if e.rows[i].voter != nil {
			linked[i] = index[e.rows[i].as]
		}
	}
	if len(linked) == len(rows) || len(linked) == len(voters) {
		return
	}

	pairs, renumbered := roll.Match(voters, rows, linked)
	for i, pair := range pairs {
		row := &e.rows[i]
		at := max(pair.Known, pair.Like)
		if row.voter != nil || at < 0 || !e.judge(row, voters[at], pair, renumbered) {
			continue
		}
		claimed[commits[at]] = true
		row.voter, row.as, row.changed = e.voters[commits[at]], commits[at], true
		if e.members != nil {
			row.Desk = e.desk(row.voter) // the member list does not say how a member votes
		}
	}
}

// judge reports whether to treat a row as the registered voter that [roll.Match] found for it, and
// adds a finding that names both people. It requires more evidence than an update of the member list
// does, because a roll's file may list only latecomers, and a second vote cannot be undone.
func (e *importer) judge(row *importRow, voter *vault.Person, pair roll.Pairing, renumbered bool) (same bool) {
	p := &row.Person
	fromMembers := e.members != nil
	sameName := vault.PersonKey(p.Name) == vault.PersonKey(voter.Name)
	numbered := p.Number != "" && voter.Number != ""
	dated := p.Born != "" && voter.Born != ""
	successor := fromMembers && roll.Unrelated(voter, p)
	weakMatch := !sameName && !numbered
	unclear := sameName && !numbered && !dated
	if unclear && e.ask.trustContact && pair.Known >= 0 && sameContact(voter, p) {
		return true
	}

	f := roll.Finding{Line: row.Line, Field: roll.Name, Reason: roll.UnsureMatch, Cell: roll.Transition(voter, p)}
	switch {
	case unclear:
		f.Wrong, f.Reason = true, roll.SameName
		f.Message = "somebody of this name is on the roll already, and it is unclear whether it is the same person"
		f.Hint = "leave the line out if it is; otherwise register this voter separately"
	case pair.Known >= 0 && !fromMembers && roll.NumbersDiffer(voter, p):
		f.Wrong, f.Reason, f.Field = true, roll.SameNumber, roll.Number
		f.Message = "this voter seems to be on the roll already with another number, and one of the two numbers is another voter's"
		f.Hint = "keep the numbers that the voters were registered with, and give new voters unused ones"
	case pair.Known < 0 || successor || weakMatch:
		f.Asks = true
		f.Message = "this person is added as a new voter, but resembles or replaces a voter who is on the roll already"
		f.Hint = "both can vote unless you withdraw the earlier voter, which is possible only before the opening; do so if that voter has left, or is the same person"
	case pair.Unsure:
		same = true
		f.Message = "this person is not added, because they may be on the roll already with other details"
		f.Hint = twoPeopleHint(renumbered, e.out.Open)
	default:
		same = true
		f.Reason = roll.SamePerson
		f.Message = "this voter is on the roll already, with other details; those stay as they are"
		f.Hint = "check that it is the same person"
	}
	e.add(f)
	return same
}

// sameContact reports whether two people have the same email address. If neither has one, it compares
// their postal addresses, which may be empty too.
func sameContact(a, b *vault.Person) bool {
	if a.Email == "" && b.Email == "" {
		return strings.EqualFold(a.Address, b.Address)
	}
	return strings.EqualFold(a.Email, b.Email)
}

// twoPeopleHint says how to add a newcomer who was mistaken for a registered voter. In a renumbered
// list, different numbers do not tell two people apart, so a new number helps only in another file.
func twoPeopleHint(renumbered, open bool) string {
	switch {
	case !renumbered:
		return "if they are two people, give the new one an unused number, and add the list again"
	case open:
		return "if they are two people, add the new one from a file that lists only them, with a number that nobody has had"
	}
	return "if they are two people, remove the earlier voter from this vote, and add the list again"
}

// reportPossibleDuplicates warns about each new voter who may be on the member list twice. Package roll
// reports the duplicates within a file.
func (e *importer) reportPossibleDuplicates() {
	if e.members == nil {
		return
	}

	var seen roll.Duplicates
	for i := range e.rows {
		if row := &e.rows[i]; row.voter != nil {
			seen.Add(&row.Person)
		}
	}

	for i := range e.rows {
		row := &e.rows[i]
		if row.voter != nil {
			continue
		}
		if other, shared := seen.Add(&row.Person); other != nil {
			e.add(roll.Finding{
				Line:    row.Line,
				Field:   roll.Name,
				Reason:  roll.UnsureMatch,
				Cell:    roll.Transition(other, &row.Person),
				Message: "another member has the same name and " + shared,
				Hint:    "check that they are two people; otherwise one person gets two votes",
			})
		}
	}
}

// isAsListed reports whether a voter's registration matches the row.
func (e *importer) isAsListed(row *importRow, v *ballots.Voter) bool {
	if v == nil {
		return false
	}
	weightDiffers := e.about.Weights && v.Weight != row.Weight
	return !weightDiffers && e.desk(v) == row.Desk
}

// desk returns the name of a voter's desk, or "" for a card voter.
func (e *importer) desk(v *ballots.Voter) string {
	if v.Desk == nil {
		return ""
	}
	return e.label(*v.Desk)
}

// compare reports differences between a row and its voter's registration.
func (e *importer) compare(row *importRow) {
	v := row.voter
	const hint = "to change it, withdraw the voter from the ballot, and enter the list again"
	if holder := e.heldAs(row); slices.Contains(e.out.Columns, roll.Proxy) && holder != v.Proxy {
		e.askToKeep(row, roll.Proxy, roll.BadProxy, "this voter is on the roll already, and votes in person or through somebody else", "to change who votes for the voter, do it by itself")
	}
	if v.Weight != row.Weight && e.about.Weights {
		e.report(row, roll.Weight, true, roll.BadWeight, fmt.Sprintf("this voter is on the roll already, with the weight %d", v.Weight), hint)
	}
	if e.desk(v) != row.Desk {
		e.askToKeep(row, roll.At, roll.UnknownDesk, "this voter is on the roll already, and votes elsewhere", "to change that, move the voter")
	}
}

// heldAs returns the voter ID of the row's proxy holder, or "" if it has none.
func (e *importer) heldAs(row *importRow) string {
	if row.Holder == 0 {
		return ""
	}
	if holder := e.rows[row.Holder-1].voter; holder != nil {
		return holder.VoterID
	}
	return "not registered yet"
}

// askToKeep asks the user to confirm that registered voters stay unchanged although the list
// differs. All rows with the same reason share one finding.
func (e *importer) askToKeep(row *importRow, field roll.Column, reason roll.FindingReason, message, hint string) {
	e.out.Asked++
	e.out.Doubtful++
	if at, ok := e.kept[reason]; ok {
		f := &e.out.Findings[at]
		if f.Rows == 0 {
			f.Rows, f.Lines = 1, []int{f.Line}
		}
		if f.Rows++; len(f.Lines) < roll.MaxLines {
			f.Lines = append(f.Lines, row.Line)
		}
		return
	}
	if e.kept == nil {
		e.kept = map[roll.FindingReason]int{}
	}
	e.kept[reason] = len(e.out.Findings)
	e.out.Findings = append(e.out.Findings, roll.Finding{Line: row.Line, Field: field, Asks: true, Reason: reason, Message: message, Hint: "agree if that stays so; " + hint})
}

// report adds a finding about a row.
func (e *importer) report(row *importRow, field roll.Column, wrong bool, reason roll.FindingReason, message, hint string) {
	e.add(roll.Finding{Line: row.Line, Field: field, Wrong: wrong, Reason: reason, Message: message, Hint: hint})
}

// add counts a finding, and lists it unless there are too many.
func (e *importer) add(f roll.Finding) {
	if f.Wrong {
		e.out.Wrong++
	} else {
		e.out.Doubtful++
	}
	if f.Asks {
		e.out.Asked++
	}
	if len(e.out.Findings) < roll.MaxFindings {
		e.out.Findings = append(e.out.Findings, f)
	}
}
