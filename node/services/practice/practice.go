// Package practice fills a throw-away node with invented members, a meeting and a book.
//
// This package is internal to pyvnode, and can change with every release.
package practice

import (
	"context"
	"strings"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/base/vault"
)

// Passphrase opens a practice node's vault, which holds only invented people.
const Passphrase = "just practising"

const memberList = `name,number,email
Amira Sample,1,amira@example.org
Ben Example,2,ben@example.org
Chloe Mockford,3,chloe@example.org
Dev Testa,4,dev@example.org
Elsie Fable,5,elsie@example.org
`

// Meeting is the sample meeting.
type Meeting struct {
	ID         string
	Cards      []Card
	Passphrase string // of the vault with its members
}

// Card is a sample member's link to the voting page.
type Card struct{ Name, Link string }

// AddMeeting starts a meeting at which all members are present, and opens its first item.
func AddMeeting(ctx context.Context, r *registry.Registry) (*Meeting, error) {
	draft := &ballots.BallotDraft{Title: "Practice meeting", Meeting: &ballots.DraftMeeting{Quorum: 3}}
	defined, err := r.Elections.Act(ctx, ballots.Act{Action: election.ActionDefine, Draft: draft}, nil)
	if err != nil {
		return nil, err
	}
	m := &Meeting{ID: defined.Ballot.ID.String(), Passphrase: Passphrase}

	roll := registry.EnterRoll{Ballot: m.ID, KeepMembers: true, StoreCodes: true}
	if _, err := r.EnterRoll(ctx, strings.NewReader(memberList), roll, nil); err != nil {
		return nil, err
	}
	codes, err := registry.Codes(r.Vault, defined.Ballot.ID)
	if err != nil {
		return nil, err
	}
	out, err := r.Reprint(ctx, m.ID, codes, nil)
	if err != nil {
		return nil, err
	}

	present := ballots.Attending{Meeting: m.ID}
	for _, v := range out.Voters {
		m.Cards = append(m.Cards, Card{v.Person.Name, out.About.Link(&v)})
		present.In = append(present.In, v.VoterID)
	}
	return m, openFirstItem(ctx, r.Elections, present)
}

func openFirstItem(ctx context.Context, e ballots.Elections, present ballots.Attending) error {
	agenda := []ballots.BallotDraft{
		{Title: "A new shed", Recorded: true, Questions: []ballots.DraftQuestion{{Text: "Shall we build a new shed?", Motion: true}}},
		{Title: "Election of the chair", Questions: []ballots.DraftQuestion{
			{Text: "Who shall be the chair?", Options: []ballots.DraftOption{{Label: "Amira Sample"}, {Label: "Ben Example"}}},
		}},
	}
	id, meetings := present.Meeting, ballots.MeetingsOf(e)
	if _, err := meetings.Chair(ctx, ballots.Chairing{Meeting: id, Action: ballots.ChairAdd, Drafts: agenda}, nil); err != nil {
		return err
	}
	if _, err := e.Act(ctx, ballots.Act{Action: election.ActionOpen, Ballot: id}, nil); err != nil {
		return err
	}
	if _, err := meetings.Attend(ctx, present, nil); err != nil {
		return err
	}
	_, err := meetings.Chair(ctx, ballots.Chairing{Meeting: id, Action: ballots.ChairOpen}, nil)
	return err
}

// AddBook creates a book with an opening balance, a donation and a payment.
func AddBook(ctx context.Context, t *treasury.Treasury) error {
	const title = "Practice book"
	if _, err := books.Start(ctx, t.Books, books.Setup{NewBook: books.NewBook{Title: title}, Currency: "GBP", Opening: "1200"}, nil); err != nil {
		return err
	}

	gift := &books.NewTransaction{Type: "donation", Amount: "50", From: "Donations", To: books.BankAccount, Purpose: "For the shed"}
	if _, err := t.Act(ctx, books.BookAct{Book: title, Post: gift}, treasury.Private{Donor: &vault.Person{Name: "Farid Figment"}}, nil); err != nil {
		return err
	}
	payment := &books.NewTransaction{Type: "payment", Amount: "18.50", From: books.BankAccount, Purpose: "Seeds"}
	_, err := t.Act(ctx, books.BookAct{Book: title, Post: payment}, treasury.Private{Recipient: &vault.Person{Name: "Sample Nursery"}}, nil)
	return err
}
