package registry

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/cards"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/records"
)

// Moving is a request to move voters to cards or to another desk.
type Moving struct {
	Ballot string
	// Voters selects voters, named as in [Reissue]. If empty, From alone selects them.
	Voters []string
	From   string // only voters who use "card" or the named desk; empty for any
	To     string // "card" or the name of the new desk
	// Cards is the directory for the moved voters' cards and letters. It is optional for moves to a
	// desk.
	Cards  string
	DryRun bool
	// StoreCodes is as in [EnterRoll].
	StoreCodes bool
}

// Moved is the outcome of moving voters, or of a dry run.
type Moved struct {
	Status    string             `json:"status"` // "checked" (nothing written), "begun" (partly written) or "moved"
	Ballot    ballots.BallotName `json:"ballot"`
	To        string             `json:"to"`
	Voters    election.Amount    `json:"voters"`    // the voters being moved
	Voted     int                `json:"voted"`     // those who have voted; their votes count until they vote again
	Held      int                `json:"held"`      // voters who already use that method
	Withdrawn int                `json:"withdrawn"` // withdrawn voters, who are not moved
	Warnings  []string           `json:"warnings,omitempty"`
	Cards     string             `json:"cards,omitempty"`  // path of the cards file
	Sheets    []string           `json:"sheets,omitempty"` // paths of the files to print
	Last      *records.Place     `json:"last,omitempty"`   // the last registration; confirming it confirms them all
}

// mover holds the state of moving voters to another desk or to cards.
type mover struct {
	importer
	asked  Moving
	desk   ledger.Origin // zero for cards
	chosen []NamedVoter  // the voters to move
	done   *Moved
}

// Move changes how voters vote. Cards are saved to a file before they are registered. A move
// interrupted at any point can be repeated, and gives nobody two cards.
//
// Once a ballot is open, an earlier vote counts until the voter casts a new one.
func (r *Registry) Move(ctx context.Context, ask Moving, p problem.Progress) (*Moved, error) {
	m := &mover{importer: importer{Registry: r, ask: EnterRoll{Ballot: ask.Ballot, Cards: ask.Cards, StoreCodes: ask.StoreCodes}, p: p, out: new(Entered)}, asked: ask}
	if len(ask.Voters) == 0 && ask.From == "" {
		return nil, problem.Refuse(problem.ClassUsage, "usage", "name voters, or the desk at which they vote", "no voters were given")
	}
	if err := m.readBallot(ctx); err != nil {
		return nil, err
	}
	if err := m.choose(ctx); err != nil {
		return nil, err
	}
	if err := m.check(ctx); err != nil || ask.DryRun {
		return m.done, err
	}
	if ask.StoreCodes {
		return m.done, m.moveWithCards(ctx)
	}
	if ask.Cards == "" {
		return m.done, m.move(ctx, nil)
	}
	if m.desk == (ledger.Origin{}) {
		if err := r.verifyPage(ctx); err != nil {
			return nil, err
		}
	}
	return m.done, withCards(ask.Cards, func() error { return m.moveWithCards(ctx) })
}

// choose selects the voters to move.
func (m *mover) choose(ctx context.Context) error {
	m.done = &Moved{Status: "checked", Ballot: m.ballot.BallotName, To: byCard}
	if !strings.EqualFold(m.asked.To, byCard) {
		at := slices.IndexFunc(m.ballot.Desks, func(d ballots.DeskStatus) bool {
			return strings.EqualFold(m.asked.To, m.label(d.Origin)) || m.asked.To == d.Origin.String()
		})
		if at < 0 {
			return m.isDesk(ctx, OfVoters{Ballot: m.asked.Ballot, Desk: m.asked.To}, m.p)
		}
		m.desk = m.ballot.Desks[at].Origin
		m.done.To = m.label(m.desk)
	}
	wanted := newNames(m.asked.Voters)
	err := m.EachVoter(ctx, OfVoters{Ballot: m.asked.Ballot, Desk: m.asked.From}, m.p, func(v *NamedVoter) {
		switch {
		case len(m.asked.Voters) > 0 && !wanted.matches(v):
		case v.Stands == election.ActionWithdraw:
			m.done.Withdrawn++
		case v.Desk == nil && m.desk == ledger.Origin{}, v.Desk != nil && *v.Desk == m.desk:
			m.done.Held++
		default:
			m.chosen = append(m.chosen, *v)
			m.done.Voters.Add(election.Amount{Number: 1, Weight: v.Weight})
			if v.Stands == election.ActionCast {
				m.done.Voted++
			}
		}
	})
	if err != nil {
		return err
	}
	sortByName(m.chosen, func(v NamedVoter) *vault.Person { return v.Person }) // for the letters
	return wanted.check(m.asked.Ballot)
}

// check refuses an impossible move before any card is generated, and collects warnings.
func (m *mover) check(ctx context.Context) error {
	if len(m.chosen) == 0 {
		return nil
	}
	first := &ballots.Registering{Replaces: m.chosen[0].Reg.String(), NewCard: m.desk == ledger.Origin{}}
	if !first.NewCard {
		first.Desk = m.desk.String()
	}
	if _, err := m.Elections.Act(ctx, ballots.Act{Action: election.ActionRegister, Ballot: m.ballot.ID.String(), DryRun: true, Register: first}, m.p); err != nil {
		return err
	}
	warn := func(text string) { m.done.Warnings = append(m.done.Warnings, text) }
	for _, d := range m.ballot.Desks {
		if d.Origin == m.desk && d.Frozen {
			return problem.Refuse(problem.ClassFailure, "not-a-desk", "choose another desk, or give the voters cards",
				"the log of %s is frozen, so nobody could vote there", m.done.To)
		}
		if d.Origin == m.desk && !d.Serves && m.ballot.Opened != nil {
			warn(m.done.To + " does not serve the ballot yet, as far as this node knows")
		}
	}
	if more := m.ballot.Held.Voted.Number - m.ballot.Roll.Voted.Number; m.done.Voted > 0 && more > 0 {
		warn(problem.Plural(uint64(more), "vote", "votes") + " of the ballot are not confirmed yet; if they do not reach the other parties, those voters have to vote again")
	}
	printsNothing := m.desk != (ledger.Origin{}) && m.asked.Cards == ""
	dryRunWithoutVault := m.asked.DryRun && m.Vault == nil
	if printsNothing || dryRunWithoutVault {
		return nil
	}
	nameless := 0
	for i := range m.chosen {
		if m.chosen[i].Person == nil {
			nameless++
		}
	}
	switch {
	case nameless > 0:
		return problem.Refuse(problem.ClassFailure, "unknown-voters", "open the vault from which they were registered, or give each of them a new card by voter ID",
			"%s not in the vault of this node, so nobody could give them their cards", problem.Plural(nameless, "voter is", "voters are")).Try(problem.ReissueCard, m.ballot.Short())
	case m.asked.Cards == "" && !m.asked.StoreCodes && !m.asked.DryRun:
		return problem.Refuse(problem.ClassUsage, "no-cards", "name a directory that only you can read, and run it again with the same one if it is interrupted",
			"%s a card, but no directory for the cards was given", problem.Plural(len(m.chosen), "voter gets", "voters get"))
	}
	return nil
}

// moveWithCards saves the new cards and letters, moves the voters and writes the printable sheets.
func (m *mover) moveWithCards(ctx context.Context) error {
	file, err := m.readCards()
	if err != nil {
		return err
	}
	held, place := heldCards(file), map[uuid.UUID]int{}
	for i, h := range file {
		place[h.Entry] = i - len(file) // before the new ones
	}
	made := map[string]cards.Voter{} // by voter ID
	all := make([]cards.Voter, 0, len(m.chosen)+len(held))
	for i := range m.chosen {
		v := &m.chosen[i]
		card := cards.Voter{VoterID: v.VoterID, Weight: v.Weight}
		if v.Person != nil {
			card.Person, card.Entry = *v.Person, *v.Entry
		}
		h := held[card.Entry]
		card.Language, card.Code = h.Language, h.Code
		switch {
		case m.desk != ledger.Origin{}:
			card.Desk, card.Code = m.done.To, election.Code{}
		case m.asked.StoreCodes, h.VoterID != v.VoterID || h.Code.IsZero() || h.Ballot != m.ballot.ID || slices.Contains(v.FormerCards, m.about.CardKey(&card)): // a former card may have been lost
			card.Code = election.NewCode()
		}
		delete(held, card.Entry)
		all = append(all, card)
		made[v.VoterID] = card
	}
	all = append(all, m.othersIn(file, held)...) // voters moved by an earlier run
	slices.SortStableFunc(all, func(a, b cards.Voter) int { return cmp.Compare(place[a.Entry], place[b.Entry]) })
	if err := m.sayProxies(ctx, m.ballot, all, nil, m.p); err != nil {
		return err
	}
	if err := m.writeCards(ctx, all); err != nil {
		return err
	}
	if err := m.move(ctx, made); err != nil {
		return err
	}
	err = m.writeSheets(ctx)
	m.done.Cards, m.done.Sheets = m.out.Cards, m.out.Sheets
	return err
}

// move replaces the voters' registrations.
func (m *mover) move(ctx context.Context, made map[string]cards.Voter) error {
	m.done.Status = "begun"
	voters := make([]ballots.Registering, 0, len(m.chosen))
	for i := range m.chosen {
		v := &m.chosen[i]
		in := ballots.Registering{VoterID: v.VoterID, Replaces: v.VoterID}
		if m.desk != (ledger.Origin{}) {
			in.Desk = m.desk.String()
		} else {
			card := made[v.VoterID]
			in.Card = m.about.CardKey(&card).String()
		}
		voters = append(voters, in)
	}
	last, err := m.enroll(ctx, voters)
	if m.done.Last = last; err == nil {
		m.done.Status = "moved"
	}
	return err
}
