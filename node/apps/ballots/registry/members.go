package registry

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/google/uuid"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/members"
	"pyvnode/node/apps/ballots/roll"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/locale"
	"pyvnode/node/base/vault"
)

// EnterMembers is like [Registry.EnterRoll], but registers the member list instead of a file. Each
// member gets a fresh voter ID. A member who is already registered stays as they are, even if their
// details have changed since. In findings, a line is a position in the sorted list.
func (r *Registry) EnterMembers(ctx context.Context, ask EnterRoll, p problem.Progress) (*Entered, error) {
	if r.Vault == nil {
		return nil, vault.ErrLocked
	}
	ask.KeepMembers = false
	return r.enterList(ctx, ask, p, (*importer).readMembers)
}

// readMembers turns the member list into a roll.
func (e *importer) readMembers(o roll.Options) (*roll.Roll, error) {
	all, err := members.List(e.Vault)
	if err != nil {
		return nil, err
	}
	if len(all) == 0 {
		return nil, members.ErrEmpty
	}
	return e.rollOfMembers(all, o)
}

// rollOfMembers returns a roll with one row for each member, in the same order.
func (e *importer) rollOfMembers(all []members.Member, o roll.Options) (*roll.Roll, error) {
	desk := o.Otherwise
	if _, ok := e.desks[desk]; !ok && desk != roll.Card {
		return nil, problem.Refuse(problem.ClassUsage, "not-a-desk", "choose cards, or one of the desks", "members can vote in several ways, and none was chosen").Try(problem.GiveOption, "otherwise")
	}
	if desk == roll.Card {
		desk = ""
	}
	list := &roll.Roll{Read: len(all), Columns: []roll.Column{}, Rows: make([]roll.Row, len(all))}
	e.members = make([]uuid.UUID, len(all))
	unweighted := roll.Finding{Field: roll.Weight, Asks: true, Reason: roll.NoWeight, Hint: "give them a weight on the member list; agree only if it is 1"}
	for i, m := range all {
		row := roll.Row{Line: i + 1, Person: m.Person, Weight: 1, Desk: desk}
		if m.Person.Language != "" {
			row.Language, _ = locale.Find(m.Person.Language)
		}
		if o.Weighing == roll.ByWeight {
			row.Weight = cmp.Or(m.Weight, 1)
			if m.Weight == 0 {
				unweighted.Line, unweighted.Rows = cmp.Or(unweighted.Line, row.Line), unweighted.Rows+1
				if len(unweighted.Lines) < roll.MaxLines {
					unweighted.Lines = append(unweighted.Lines, row.Line)
				}
			}
		}
		list.Rows[i], e.members[i] = row, m.ID
	}
	if unweighted.Rows > 0 {
		unweighted.Message = fmt.Sprintf("%s no weight, and would count once", problem.Plural(unweighted.Rows, "member has", "members have"))
		list.Findings, list.Doubtful, list.Asked = []roll.Finding{unweighted}, 1, 1
	}
	list.Seen = list.Rows
	return list, nil
}

// recogniseMembers matches rows to the voters who were registered from the same member, and claims
// their commitments.
func (e *importer) recogniseMembers(claimed map[string]bool) {
	if e.members == nil {
		return
	}
	registered := map[uuid.UUID]string{}
	for commit, entry := range e.vault {
		if entry.Member != uuid.Nil && e.voters[commit] != nil {
			registered[entry.Member] = commit
		}
	}
	for i, id := range e.members {
		if commit, ok := registered[id]; ok {
			row := &e.rows[i]
			row.voter, row.as, row.changed = e.voters[commit], commit, true
			row.Desk = e.desk(row.voter) // the member list does not say how a member votes
			claimed[commit] = true
		}
	}
}

// countUnlisted counts the voters who came from the member list and match nobody on it now.
func (e *importer) countUnlisted(claimed map[string]bool) {
	for commit, entry := range e.vault {
		if e.members != nil && entry.Member != uuid.Nil && e.voters[commit] != nil && !claimed[commit] {
			e.out.Unlisted++
			e.out.leavers = append(e.out.leavers, Leaver{e.voters[commit].Reg.String(), entry.Person.Name})
		}
	}
}

// ReasonStillOnRoll is the reason of the refusal from [Registry.CheckLeavers].
const ReasonStillOnRoll = "still-on-roll"

// CheckLeavers refuses to take members off the member list while they are on the roll of a ballot or
// meeting that has not opened. The opening cannot notice them, because it does not need the vault, and
// afterwards nobody can be removed.
func (r *Registry) CheckLeavers(ctx context.Context, ids []uuid.UUID) error {
	if len(ids) == 0 {
		return nil
	}
	titles, err := r.unopenedRollsOf(ctx, ids)
	if err != nil || len(titles) == 0 {
		return err
	}
	return problem.Refuse(problem.ClassFailure, ReasonStillOnRoll, "remove them from that vote first, or accept that they keep their cards",
		"members who leave the list could still vote in %s", strings.Join(titles, ", ")).Try(problem.GiveOption, "accept-risk")
}

// unopenedRollsOf returns the quoted titles of the unopened ballots in which any of the members can vote.
func (r *Registry) unopenedRollsOf(ctx context.Context, ids []uuid.UUID) (titles []string, err error) {
	all, err := r.Elections.List(ctx, ballots.ListBallots{}, nil)
	if err != nil {
		return nil, fmt.Errorf("list the ballots: %w", err)
	}
	entries, err := r.byCommitment()
	if err != nil {
		return nil, fmt.Errorf("read the voters' names: %w", err)
	}

	for _, b := range all {
		if b.Phase != election.PhaseDefined {
			continue
		}
		found := false
		err := r.Elections.Voters(ctx, ballots.VotersQuestion{Ballot: b.ID.String()}, nil, func(v *ballots.Voter) error {
			if entry := entries[v.Commit]; entry != nil && v.Class != election.OffRoll {
				found = found || slices.Contains(ids, entry.Member)
			}
			return nil
		})
		if err != nil {
			return nil, fmt.Errorf("read the roll of %q: %w", b.Title, err)
		}
		if found {
			titles = append(titles, strconv.Quote(b.Title))
		}
	}
	return titles, nil
}

// Leaver is a voter who is no longer on the member list.
type Leaver struct {
	Reg  string // the ID of their registration
	Name string
}

// Leavers returns the voters whom [Entered.Unlisted] counts, sorted by name.
func (e *Entered) Leavers() []Leaver {
	return slices.SortedFunc(slices.Values(e.leavers), func(a, b Leaver) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Reg, b.Reg))
	})
}

// MemberDoubts returns the doubts that a dry run with [EnterRoll.KeepMembers] has about adding the
// file's people to the member list. They name people.
func (e *Entered) MemberDoubts() []roll.Finding { return e.memberDoubts }

// previewMembers finds the doubts about adding the people of the file to the member list, if that was
// asked for.
func (e *importer) previewMembers() error {
	if !e.ask.KeepMembers || e.Vault == nil {
		return nil
	}
	newcomers, err := e.findNewcomers()
	if err != nil {
		return err
	}
	e.out.memberDoubts = newcomers.Doubts
	return nil
}

// keepMembers adds the file's newcomers to the member list, if that was asked for.
func (e *importer) keepMembers(ctx context.Context) error {
	if !e.ask.KeepMembers {
		return nil
	}
	newcomers, err := e.findNewcomers()
	if err != nil {
		return err
	}
	for _, doubt := range newcomers.Doubts {
		e.add(doubt.Unquoted())
	}
	e.members = newcomers.IDs
	return newcomers.Add(ctx, e.Vault)
}

// findNewcomers compares the people of the file with the member list.
func (e *importer) findNewcomers() (*members.Newcomers, error) {
	voting := map[uuid.UUID]bool{}
	for commit, entry := range e.vault {
		if e.voters[commit] != nil {
			voting[entry.Member] = true
		}
	}

	linked := map[int]uuid.UUID{}
	for i := range e.rows {
		if row := &e.rows[i]; row.voter != nil {
			linked[i] = e.vault[row.as].Member
		}
	}
	return members.FindNewcomers(e.Vault, e.list, voting, linked)
}
