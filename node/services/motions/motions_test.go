package motions_test

import (
	"fmt"
	"strings"
	"testing"

	"pyvnode/ledger/book"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/books"
	"pyvnode/node/core/records"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
	"pyvnode/node/services/motions"
)

// society is a node with the books Main and Other.
type society struct {
	*testing.T
	node  *nodetest.Party
	votes ballots.Elections
	books books.Books
}

func newSociety(t *testing.T) *society {
	t.Helper()
	n := nodetest.NewNode(t)
	s := &society{t, n, ballottest.Elections(n), motions.Books(n.Reader, n.Writer)}
	for _, title := range []string{"Main", "Other"} {
		_, err := books.Start(t.Context(), s.books, books.Setup{NewBook: books.NewBook{Title: title}, Currency: "GBP", Opening: "9000"}, nil)
		nodetest.Must(t, err)
	}
	return s
}

// vote holds a ballot on one motion, and closes it unless choice is empty.
func (s *society) vote(title, text, amount, choice string) record.ContentID {
	draft := &ballots.BallotDraft{Title: title, Recorded: true, Test: title == "Trial", Desks: []string{"this"}, Questions: []ballots.DraftQuestion{{Text: text, Amount: amount, For: "Yes", Against: "No"}}}
	id := ballottest.Act(s.T, s.votes, ballots.Act{Action: election.ActionDefine, Draft: draft}).Ballot.ID
	ballottest.VoteAtDesk(s.T, s.votes, title, ballottest.Choosing(choice)...)
	if choice != "" {
		for _, action := range []election.Action{election.ActionClosing, election.ActionClose} {
			ballottest.Act(s.T, s.votes, ballots.Act{Action: action, Ballot: title})
		}
	}
	return id
}

func (s *society) act(name string, a books.BookAct) (warnings string, err error) {
	a.Book = name
	done, err := s.books.Act(s.Context(), a, nil)
	if err != nil {
		return "", err
	}
	return strings.Join(done.Warnings, "; "), nil
}

func (s *society) must(name string, a books.BookAct) (warnings string) {
	s.Helper()
	warnings, err := s.act(name, a)
	nodetest.Must(s, err)
	return warnings
}

// findings summarises the motions and breaches of Main.
func (s *society) findings() string {
	s.Helper()
	c, err := s.books.Check(s.Context(), books.BookQuestion{Book: "Main"}, nil)
	nodetest.Must(s, err)
	var all []string
	for _, m := range c.Motions {
		all = append(all, fmt.Sprint(m.Title, " ", m.State, " ", m.Amounts))
	}
	for _, b := range c.Breaches {
		all = append(all, b.Ref+" "+string(b.Kind))
	}
	return strings.Join(all, "; ")
}

func pay(ref, amount, motion string) books.BookAct {
	return books.BookAct{Post: &books.NewTransaction{Type: "payment", From: "Bank", Ref: ref, Amount: amount, Motion: motion}}
}

func TestPaymentsStayWithinTheMotion(t *testing.T) {
	t.Parallel()
	s := newSociety(t)
	s.vote("Roof", "Spend up to £1k on the roof in 2027", "1000 GBP", "Yes")
	s.must("Main", pay("a", "600", "Roof"))
	s.must("Main", pay("b", "400", ""))
	for _, step := range []struct {
		book  string
		act   books.BookAct
		warns bool
		want  string
	}{
		{"Main", books.BookAct{Cite: &books.NewCitation{Ref: "b", Motion: "Roof/q1"}}, false, "1000.00 }]"},
		{"Main", pay("c", "50", "Roof"), true, "1050.00 }]; c over-motion"},
		{"Main", books.BookAct{Post: &books.NewTransaction{Type: "refund", Target: "a", Amount: "50"}}, false, "1000.00 }]"},
		{"Main", books.BookAct{Correct: &books.NewCorrection{Ref: "b", Amount: "300"}}, false, "900.00 }]"},
		{"Other", pay("a", "101", "Roof"), true, "1001.00 }]; b/2 over-motion"},
		{"Main", books.BookAct{Plan: &books.NewPlan{Amount: "1200", For: "2027", Motion: "Roof"}}, true, "1001.00 1200.00}]; b/2 over-motion;  over-motion"},
		{"Main", books.BookAct{Plan: &books.NewPlan{Amount: "1000", For: "2027", Motion: "Roof"}}, false, "1001.00 1000.00}]; b/2 over-motion"},
	} {
		warnings := s.must(step.book, step.act)
		if got := s.findings(); got != "Roof carried [{GBP/2 1000.00 "+step.want || strings.Contains(warnings, "allows") != step.warns {
			t.Errorf("want %s\n got %s, with warnings %q", step.want, got, warnings)
		}
	}
}

// TestOnlyCarriedMotionsAuthorise checks the writer's refusals, and that any node reports the same
// citations if another program writes them. The payments count all the same.
func TestOnlyCarriedMotionsAuthorise(t *testing.T) {
	t.Parallel()
	s := newSociety(t)
	cited := []record.ContentID{s.vote("Van", "Buy a van for £10", "10 GBP", "No"), s.vote("Shed", "Buy a shed for £10", "10 GBP", ""), s.vote("Trial", "Spend £10", "10 GBP", "Yes"), s.vote("Budget", "Adopt the budget", "", "Yes"), {1}}
	for motion, want := range map[string]string{"Van": "was not carried", "Shed": "no final result", "Trial": "rehearsal", "Van/q9": "no motion", "Boat": "Boat"} {
		if _, err := s.act("Main", pay("", "1", motion)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", motion, err)
		}
	}
	s.must("Main", books.BookAct{Plan: &books.NewPlan{Amount: "500", For: "2027", Motion: "Budget"}})
	for i, ballot := range cited {
		a := pay(fmt.Sprint("p", i), "1", "")
		a.Book = "Main"
		done, err := s.books.Act(t.Context(), a, nil)
		nodetest.Must(t, err)
		payload, err := book.Payload(done.Book.ID, &book.Cited{Of: done.ID, Motion: book.Citation{Ballot: ballot, Question: "q1"}})
		nodetest.Must(t, err)
		_, err = s.node.Writer.WriteOne(t.Context(), records.Make(t.Context(), s.node.Genesis(), records.ToMake{Kind: book.KindNote, Payload: payload}))
		nodetest.Must(t, err)
	}
	want := "Van not-carried [{GBP/2 10.00 1.00 }]; Shed not-final [{GBP/2 10.00 1.00 }]; Trial rehearsal [{GBP/2 10.00 1.00 }]; Budget carried [{GBP/2  1.00 500.00}];  unknown [{GBP/2  1.00 }]; " +
		"p0 not-carried; p1 not-carried; p2 not-carried; p4 not-carried"
	if got := s.findings(); got != want {
		t.Errorf("got %s", got)
	}
	balance, err := s.books.Balance(t.Context(), books.BookQuestion{Book: "Main"}, nil)
	nodetest.Must(t, err)
	offered, err := motions.Finder{Ballots: s.votes}.Carried(t.Context())
	nodetest.Must(t, err)
	if balance.Held[0].Balance != "8995.00" || balance.Breaches != 0 || len(offered) != 1 || offered[0].Title != "Budget" {
		t.Errorf("held %v, %d breaches; offered %v", balance.Held, balance.Breaches, offered)
	}
}

func TestFigureInTheWordingOnlyWarns(t *testing.T) {
	t.Parallel()
	s := newSociety(t)
	s.vote("Boiler", "Spend up to £5k", "", "Yes")
	warnings := s.must("Main", pay("a", "600", "Boiler"))
	if got := s.findings(); got != "Boiler carried [{GBP/2  600.00 }]" || !strings.Contains(warnings, "no limit recorded") {
		t.Errorf("got %s, with the warnings %q", got, warnings)
	}
}
