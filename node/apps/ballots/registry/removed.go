package registry

import (
	"context"
	"fmt"
	"slices"

	"github.com/google/uuid"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/roll"
	"pyvnode/node/base/vault"
)

// WithoutRemoved returns a request that leaves out everybody who was removed from the ballot.
// [Registry.AddMember] puts such a person back. Other requests add them again, with a warning.
func WithoutRemoved(ask EnterRoll) EnterRoll {
	ask.skipRemoved = true
	return ask
}

// Removed returns the names of the people whom a [WithoutRemoved] request leaves out.
func (e *Entered) Removed() []string { return e.removed }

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
		// A newcomer may have inherited the number or the address of a removed voter.
		if pair.Known >= 0 && !roll.Unrelated(removed[pair.Known], people[i]) {
			rows[i].removed = laterRegistration(rows[i].removed, registrations[pair.Known])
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
func (e *importer) leavesOut(row *importRow) bool { return e.ask.skipRemoved && row.removed != nil }

// reportRemoved names each removed voter on the list, and says what happens to them.
func (e *importer) reportRemoved() {
	for i := range e.rows {
		row := &e.rows[i]
		if e.leavesOut(row) {
			e.out.removed = append(e.out.removed, row.Person.Name)
			continue
		}

		if row.removed != nil {
			e.report(row, roll.At, false, "off-the-roll", "this voter was taken off the roll, and would be added again", "check that this is intended")
			e.out.Warnings = append(e.out.Warnings, row.Person.Name+" was removed from this vote, and this list adds them again")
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
