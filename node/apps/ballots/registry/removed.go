package registry

import (
	"context"
	"fmt"
	"slices"

	"github.com/google/uuid"

	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/roll"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

// readEarlierRemovals adds the voters who were removed before the ballot was amended. An amendment
// copies only the active registrations.
func (e *importer) readEarlierRemovals(ctx context.Context) error {
	if len(e.ballot.Amends) == 0 {
		return nil
	}

	q := ballots.VotersQuestion{Ballot: e.ballot.ID.String(), Superseded: true}
	err := e.Elections.Voters(ctx, q, e.p, func(v *ballots.Voter) error {
		if v.Class == election.OffRoll {
			e.noteRemoval(*v)
		}
		return nil
	})
	if err != nil {
		return fmt.Errorf("read the rolls of the ballot's earlier versions: %w", err)
	}
	return nil
}

// noteRemoval records the registration of a removed voter.
func (e *importer) noteRemoval(v ballots.Voter) {
	e.gone[v.Commit] = laterRegistration(e.gone[v.Commit], &v)
}

// laterRegistration returns the later of two registrations, of which the first may be nil. A voter can
// be removed several times, with different weights.
func laterRegistration(a, b *ballots.Voter) *ballots.Voter {
	if a != nil && a.At.Seq > b.At.Seq {
		return a
	}
	return b
}

// recogniseRemoved marks the unregistered rows that describe a removed voter, even if the person's
// details have changed since.
func (e *importer) recogniseRemoved() {
	var removed []*vault.Person
	var registrations []*ballots.Voter       // in the same order as removed
	byMember := map[uuid.UUID]int{}          // positions in removed
	lastOf := map[uuid.UUID]*ballots.Voter{} // each member's last registration
	for _, commit := range e.sortedCommitments() {
		if e.voters[commit] == nil {
			member := e.vault[commit].Member
			byMember[member] = len(removed)
			lastOf[member] = laterRegistration(lastOf[member], e.gone[commit])
			removed = append(removed, &e.vault[commit].Person)
			registrations = append(registrations, e.gone[commit])
		}
	}
	delete(byMember, uuid.Nil)
	if len(removed) == 0 {
		return
	}

	var rows []*importRow
	var people []*vault.Person
	linked := map[int]int{}
	for i := range e.rows {
		row := &e.rows[i]
		if row.voter != nil {
			row.removed = nil // they were added again, with other details
			continue
		}
		if at, ok := byMember[e.memberOf(i)]; ok {
			linked[len(rows)] = at
			row.removed = laterRegistration(row.removed, lastOf[e.memberOf(i)])
		}
		rows = append(rows, row)
		people = append(people, &row.Person)
	}

	pairs, _ := roll.Match(removed, people, linked)
	for i, pair := range pairs {
		// A removed voter may have a new number, but a newcomer may have inherited their number or address.
		if at := max(pair.Known, pair.Like); at >= 0 && !roll.Unrelated(removed[at], people[i]) {
			rows[i].removed = laterRegistration(rows[i].removed, registrations[at])
		}
	}
}

// memberOf returns the member of the row at an index, or uuid.Nil if the rows are from a file.
func (e *importer) memberOf(row int) uuid.UUID {
	if e.members == nil {
		return uuid.Nil
	}
	return e.members[row]
}

// leavesOut reports whether the request skips a row.
func (e *importer) leavesOut(row *importRow) bool {
	return row.removed != nil && !row.readmitted && !e.ask.readmitAll
}

// readmit marks the rows of the removed voters whom the request names.
func (e *importer) readmit() error {
	for _, name := range e.ask.Readmit {
		var removed []*importRow
		isKnown := e.ids[name] // a repeated request finds the voter registered
		for i := range e.rows {
			if row := &e.rows[i]; row.isCalled(name) {
				isKnown = true
				if row.removed != nil {
					removed = append(removed, row)
				}
			}
		}

		switch {
		case !isKnown:
			return problem.Refuse(problem.ClassNotFound, "not-registered", "check the spelling",
				"nobody on the list has the name, number or voter ID %q", record.Shorten(name))
		case len(removed) > 1:
			return problem.Refuse(problem.ClassUsage, "ambiguous", "give the member's number",
				"%d removed voters are called %q", len(removed), record.Shorten(name))
		case len(removed) == 1:
			removed[0].readmitted = true
		}
	}
	return nil
}

// isCalled reports whether text is the person's name or number, or the voter ID from which they were removed.
func (row *importRow) isCalled(text string) bool {
	hasNumber := text != "" && text == row.Person.Number
	hadID := row.removed != nil && text == row.removed.VoterID
	return hasNumber || hadID || vault.PersonKey(text) == vault.PersonKey(row.Person.Name)
}

// reportRemoved names the removed voters who are left out, and refuses them as proxies.
func (e *importer) reportRemoved() {
	for i := range e.rows {
		row := &e.rows[i]
		if e.leavesOut(row) {
			e.out.Removed = append(e.out.Removed, row.Person.Name)
			continue
		}
		if row.voter == nil && row.Holder > 0 && e.leavesOut(&e.rows[row.Holder-1]) {
			e.report(row, roll.Proxy, true, roll.BadProxy, "this voter's proxy was removed from this vote", "name another proxy, or add that member again first")
		}
	}
}

// dropRows removes rows from the import, and renumbers the proxy holders of the others.
func (e *importer) dropRows(drop func(*importRow) bool) {
	position := make([]int, len(e.rows)+1) // both are counted from 1, like roll.Row.Holder
	var members []uuid.UUID
	kept := 0
	for i := range e.rows {
		if drop(&e.rows[i]) {
			continue
		}
		kept++
		position[i+1] = kept
		if e.members != nil {
			members = append(members, e.members[i])
		}
	}

	e.members = members
	e.rows = slices.DeleteFunc(e.rows, func(row importRow) bool { return drop(&row) })
	for i := range e.rows {
		e.rows[i].Holder = position[e.rows[i].Holder]
	}
}
