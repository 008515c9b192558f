package registry

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/google/uuid"

	"pyvnode/node/apps/ballots/members"
	"pyvnode/node/apps/ballots/roll"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

// Candidate is somebody on the member list who cannot vote in a ballot.
type Candidate struct {
	members.Member
	Removed bool // an officer removed them from the ballot
}

// Candidates returns the members who are not on a ballot's roll, sorted by name.
func (r *Registry) Candidates(ctx context.Context, ballot string) ([]Candidate, error) {
	e, list, err := startAddition(ctx, r, ballot)
	if err != nil {
		return nil, err
	}
	if err := e.matchMembers(list, ""); err != nil {
		return nil, err
	}

	var all []Candidate
	for i, row := range e.rows {
		if row.voter == nil {
			all = append(all, Candidate{list[i], row.removed != nil})
		}
	}
	return all, nil
}

// Addition is a request to add one person to a ballot.
type Addition struct {
	Ballot string
	// Member is somebody on the member list, given by ID. Without an ID, it has the typed details of a
	// person, who joins the member list too unless they are on it. In both cases, its Weight is the
	// typed one, if any.
	Member members.Member
	Way    string // "card" or a desk's name; empty if the ballot has only one way to vote
	// Confirmed adds the person in spite of any doubts.
	Confirmed bool
}

// Added is the outcome of an [Addition].
type Added struct {
	Name      string
	VoterID   string   // empty if nothing was written, because there are unconfirmed doubts
	Emailable bool     // they vote with a card, and have an email address
	Doubts    []string // things that the officer should check first, such as the risk of a second vote
}

// AddMember registers one person, even if they were removed from the ballot, and stores the code of
// their card in the vault. It changes no other voter. Calls must not overlap.
func (r *Registry) AddMember(ctx context.Context, ask Addition) (*Added, error) {
	e, list, err := startAddition(ctx, r, ask.Ballot)
	if err != nil {
		return nil, err
	}
	at, err := findMember(list, ask.Member)
	if err != nil {
		return nil, err
	}
	if at < 0 {
		at = len(list)
		list = append(list, ask.Member)
	}
	member := list[at]

	// The whole list is matched to the roll, because that tells namesakes apart.
	if err := e.matchMembers(list, ask.Way); err != nil {
		return nil, err
	}
	row := e.rows[at]
	if row.voter != nil {
		return nil, problem.Refuse(problem.ClassFailure, "duplicate-registration", "if they have no card, open their page in the list of voters",
			"%s can already vote", e.vault[row.as].Person.Name)
	}

	added := &Added{Name: member.Person.Name, Doubts: e.doubtsAbout(list, at)}
	if e.about.Weights {
		added.Doubts = append(added.Doubts, chooseWeight(&row, member.Weight, ask.Member.Weight)...)
	}
	added.Emailable = row.Desk == "" && member.Person.Email != ""
	if ask.Member.ID == uuid.Nil {
		added.Doubts = append(added.Doubts, e.doubtsAboutTyped(&row, ask.Member.Person.Email)...)
	}
	e.dropRows(func(other *importRow) bool { return other.Row != row.Row })
	e.out.New = 1
	if err := e.mayEnter(); err != nil {
		return nil, err
	}
	if len(added.Doubts) > 0 && !ask.Confirmed {
		return added, nil
	}

	if member.ID == uuid.Nil {
		if e.members[0], err = members.Save(ctx, r.Vault, member); err != nil {
			return nil, fmt.Errorf("save the new member: %w", err)
		}
	}
	chosen := &e.rows[0] // enter releases the rows
	if err := e.enter(ctx); err != nil {
		return nil, err
	}
	added.VoterID = chosen.voterID()
	return added, nil
}

// chooseWeight gives a row the weight from the member list, or else the person's earlier weight in the
// ballot, or else the typed one. A weight of 0 means none. It returns any doubts about the choice.
func chooseWeight(row *importRow, listed, typed int64) (doubts []string) {
	var earlier int64
	if row.removed != nil {
		earlier = row.removed.Weight
	}
	weight := cmp.Or(listed, earlier, typed)
	row.Weight = cmp.Or(weight, 1)

	switch {
	case weight == 0:
		return []string{"this member has no weight, and would count once"}
	case typed != 0 && typed != weight:
		return []string{fmt.Sprintf("this member would keep the weight %d, although you typed %d; to change it, edit the member list", weight, typed)}
	}
	return nil
}

// startAddition loads a ballot's roll and the member list.
func startAddition(ctx context.Context, r *Registry, ballot string) (*importer, []members.Member, error) {
	if r.Vault == nil {
		return nil, nil, vault.ErrLocked
	}
	list, err := members.List(r.Vault)
	if err != nil {
		return nil, nil, fmt.Errorf("read the member list: %w", err)
	}

	// Voters who are not in the vault are a doubt here, and no reason to refuse.
	e := &importer{Registry: r, ask: EnterRoll{Ballot: ballot, StoreCodes: true, BesideOthers: true, readmitAll: true, trustContact: true}}
	return e, list, e.readBallot(ctx)
}

// matchMembers matches members to the roll. If way is empty, they get cards or the ballot's only desk.
func (e *importer) matchMembers(list []members.Member, way string) error {
	e.ask.Read.Otherwise = way
	e.ask.DryRun = true // keeps the names in the findings
	defer func() { e.ask.DryRun = false }()

	return e.read(func(e *importer, o roll.Options) (*roll.Roll, error) {
		o.Otherwise = cmp.Or(o.Otherwise, roll.Card)
		return e.rollOfMembers(list, o)
	})
}

// findMember returns the index of the wanted member, or -1 for a newcomer. A typed name means a member
// of that name, unless another address is typed too.
func findMember(list []members.Member, wanted members.Member) (int, error) {
	if wanted.ID != uuid.Nil {
		at := slices.IndexFunc(list, func(m members.Member) bool { return m.ID == wanted.ID })
		if at < 0 {
			return 0, vault.ErrNoEntry
		}
		return at, nil
	}

	fits := func(m members.Member) bool {
		sameAddress := wanted.Person.Email == "" || strings.EqualFold(wanted.Person.Email, m.Person.Email)
		return sameAddress && sameName(m, wanted)
	}
	at := slices.IndexFunc(list, fits)
	if at >= 0 && slices.ContainsFunc(list[at+1:], fits) {
		return 0, problem.Refuse(problem.ClassUsage, "ambiguous", "choose one of them from the member list", "several members have this name")
	}
	return at, wanted.Person.Check()
}

func sameName(a, b members.Member) bool {
	return vault.PersonKey(a.Person.Name) == vault.PersonKey(b.Person.Name)
}

// doubtsAbout returns the things that an officer should check before adding the member at an index.
func (e *importer) doubtsAbout(list []members.Member, at int) (doubts []string) {
	member := list[at]
	isNamesake := func(other members.Member) bool { return other.ID != member.ID && sameName(other, member) }
	if member.ID == uuid.Nil && slices.ContainsFunc(list, isNamesake) {
		doubts = append(doubts, "somebody of this name is on the member list already; go on only if they are two people")
	}

	for _, f := range e.out.Findings {
		mayVoteTwice := f.Reason == roll.UnsureMatch || f.Reason == roll.SameName
		if mayVoteTwice && f.Line == e.rows[at].Line {
			doubts = append(doubts, fmt.Sprintf("%s (%s); go on only if they are two people", f.Message, f.Cell))
		}
	}

	if e.strangers() > 0 {
		doubts = append(doubts, "the names of some voters are not stored here; go on only if this person is none of them")
	}
	return doubts
}

// doubtsAboutTyped returns the doubts about a person who was typed in. An officer who chooses from the
// candidates sees who was removed, and cannot mistype an address.
func (e *importer) doubtsAboutTyped(row *importRow, email string) (doubts []string) {
	if row.removed != nil {
		name := e.vault[row.removed.Commit].Person.Name
		doubts = append(doubts, fmt.Sprintf("this person seems to be %s, who was removed from this vote; go on only if they may vote again", name))
	}
	if email == "" {
		return doubts
	}

	for _, commit := range e.sortedCommitments() {
		entry := e.vault[commit]
		if e.voters[commit] != nil && strings.EqualFold(email, cmp.Or(entry.CorrectedEmail, entry.Person.Email)) {
			return append(doubts, fmt.Sprintf("the voter %s has this email address too; go on only if they share it", entry.Person.Name))
		}
	}
	return doubts
}
