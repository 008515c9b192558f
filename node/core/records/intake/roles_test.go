package intake_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/node/apps/admission"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/access/authority"
	"pyvnode/node/base/access/users"
	"pyvnode/node/core/readers"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
)

// Nothing that a user can store changes a total, balance or permission beyond their role. The test
// replays an honest history. Before each record, a user offers variants of it and of the others.
func TestRawRecordsStayWithinTheRole(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	h := rehearse(t)
	const everyRole = users.Desk | users.Officer | users.Treasurer | users.Admin

	for seed := range uint64(ledgertest.Number(t, "PYVNODE_HISTORIES", 1)) {
		for _, lacks := range []users.Roles{everyRole, users.Desk, users.Officer, users.Treasurer, users.Admin} {
			t.Run(fmt.Sprint(seed, " without ", lacks), func(t *testing.T) {
				n := newOffice(t, h.genesis)
				user := n.writer.By(authority.Author{Roles: everyRole &^ lacks})
				garbler := &ledgertest.Garbler{Rand: rand.New(rand.NewPCG(seed, uint64(lacks))), Once: 1}

				for _, next := range h.entries {
					before := h.observe(t, n)
					offered := slices.Concat(variants(t, garbler, next), variants(t, garbler, h.entries[garbler.IntN(len(h.entries))]))
					stored := offer(t, user, garbler.Rand, offered)

					for role, state := range h.observe(t, n) {
						if lacks.Has(role) && state != before[role] {
							t.Fatalf("only the role %v may change\n%s\nto\n%s\nbut a user stored:\n%s", role, before[role], state, stored)
						}
					}
					_, err := n.writer.By(authority.Node()).WriteOne(t.Context(), records.Input{Kind: next.Header.Kind, Text: next.Record})
					nodetest.Must(t, err)
				}
			})
		}
	}
}

// office is a sole party with its services.
type office struct {
	*nodetest.Party
	writer    *intake.Writer
	tallies   *livetally.Elections
	elections ballots.Elections
	books     books.Books
}

func newOffice(t *testing.T, g *ledger.Genesis) *office {
	n := nodetest.Opened(t, g, store.Options{Key: ledgertest.Key("alice")})
	return &office{
		Party:     n,
		writer:    n.Serving(admission.NewDesk(n.S, n.Own)),
		tallies:   livetally.New(n.S, livecount.New(n.S, n.Own), n.Own),
		elections: ballottest.Elections(n),
		books:     books.NewBooks(n.Reader, n.Writer, nil),
	}
}

// history is what honest users wrote for a ballot, a meeting, a book and the network's readers.
type history struct {
	genesis               *ledger.Genesis
	entries               []*ledger.Entry
	ballot, meeting, book record.ContentID
}

func rehearse(t *testing.T) *history {
	doc := ledgertest.Doc("alice")
	doc.Private = true
	h := &history{genesis: ledgertest.Genesis(t, doc)}
	n := newOffice(t, h.genesis)
	ctx := t.Context()

	roof := ballottest.Roof()
	roof.Original = true
	h.ballot = ballottest.Act(t, n.elections, ballots.Act{Action: election.ActionDefine, Draft: roof}).Ballot.ID
	ballottest.VoteAtDesk(t, n.elections, "Roof", ballottest.Choosing("Yes", "No", "Yes")...)

	agm := &ballots.BallotDraft{Title: "AGM", Meeting: &ballots.DraftMeeting{Recorded: true}}
	h.meeting = ballottest.Act(t, n.elections, ballots.Act{Action: election.ActionDefine, Draft: agm}).Ballot.ID
	for _, a := range []ballots.Act{
		{Ballot: "Roof", Action: election.ActionUncast, Voter: "v0"},
		{Ballot: "Roof", Action: election.ActionWithdraw, Voter: "v1"},
		{Ballot: "Roof", Action: election.ActionClosing},
		{Ballot: "Roof", Action: election.ActionClose, NoWait: true},
		{Ballot: "AGM", Action: election.ActionRegister, Register: &ballots.Registering{VoterID: "m0", Commit: ballottest.Commitment, NewCard: true}},
		{Ballot: "AGM", Action: election.ActionRegister, Register: &ballots.Registering{VoterID: "m1", Commit: ballottest.Commitment, NewCard: true}},
		{Ballot: "AGM", Action: election.ActionWithdraw, Voter: "m1"},
		{Ballot: "AGM", Action: election.ActionOpen},
	} {
		ballottest.Act(t, n.elections, a)
	}
	door := ballots.NewElections(n.Reader, ballots.ElectionOptions{Writer: n.writer, Venue: ballots.NewVenue(t.TempDir())})
	_, err := door.Attend(ctx, ballots.Attending{Meeting: "AGM", In: []string{"m0"}}, nil)
	nodetest.Must(t, err)
	ballottest.Act(t, door, ballots.Act{Ballot: "AGM", Action: election.ActionClosing}) // publishes the check-in

	created, err := n.books.Act(ctx, books.BookAct{Create: &books.NewBook{Title: "Relief"}}, nil)
	nodetest.Must(t, err)
	h.book = created.ID
	for _, a := range []books.BookAct{
		{Fund: &books.NewFund{Label: "General"}},
		{Account: &books.NewAccount{Label: "Cash", Class: "holding", Asset: "USD/2"}},
		{Account: &books.NewAccount{Label: "Gifts", Class: "income", Asset: "USD/2"}},
		{Post: &books.NewTransaction{Type: "donation", Amount: "10"}},
	} {
		a.Book = "Relief"
		_, err := n.books.Act(ctx, a, nil)
		nodetest.Must(t, err)
	}

	access, err := readers.Read(ctx, n.Reader)
	nodetest.Must(t, err)
	nodetest.Must(t, access.Admit(ctx, n.writer, ledgertest.Origin("bob"), "Auditor"))
	nodetest.Must(t, readers.SetLink(ctx, n.writer, make([]byte, 32), "salt"))
	nodetest.Must(t, readers.SetAudience(ctx, n.writer, h.ballot, readers.Everyone))
	nodetest.Must(t, readers.SetAudience(ctx, n.writer, h.book, readers.Everyone))

	for e, err := range n.S.Chain(ctx) {
		nodetest.Must(t, err)
		h.entries = append(h.entries, e)
	}
	return h
}

// observe describes the state of a node, divided by the role that may change it.
func (h *history) observe(t *testing.T, n *office) map[users.Roles]string {
	ctx := t.Context()
	state := map[users.Roles]string{}
	note := func(role users.Roles, values ...any) { state[role] += fmt.Sprintln(values...) }

	nodetest.Must(t, n.tallies.Update(ctx))
	defined, err := n.tallies.Ballots(ctx)
	nodetest.Must(t, err)
	note(users.Officer, len(defined))
	for _, b := range defined {
		if b.ID != h.ballot && b.ID != h.meeting {
			continue
		}
		r, err := n.tallies.Result(ctx, b.ID, nil)
		nodetest.Must(t, err)
		q := r.Questions[0]
		note(users.Officer, b.Phase, r.Phase, q.All.Registered, q.Contested.Registered)
		note(users.Desk, q.All.Options, q.All.Blank, q.All.Withdrawn)
	}

	// These two fail until the meeting and the book exist.
	attendees, _ := ballots.MeetingsOf(n.elections).Attendees(ctx, ballots.AttendeesQuestion{Meeting: h.meeting.String()}, nil)
	balance, _ := n.books.Balance(ctx, books.BookQuestion{Book: h.book.String()}, nil)
	for role, value := range map[users.Roles]any{users.Officer: attendees, users.Treasurer: balance} {
		text, err := json.Marshal(value)
		nodetest.Must(t, err)
		note(role, string(text))
	}

	access, err := readers.Read(ctx, n.Reader)
	nodetest.Must(t, err)
	note(users.Officer, access.Audience(n.Own, h.ballot))
	note(users.Treasurer, access.Audience(n.Own, h.book))
	note(users.Admin, access.Peers, access.Links)
	return state
}

type rawRecord struct {
	kind    string
	payload *record.Dict
}

// variants returns an entry's record with changes that two parsers might read differently.
func variants(t *testing.T, g *ledgertest.Garbler, e *ledger.Entry) (all []rawRecord) {
	add := func(kind string) *record.Dict {
		r, err := record.Parse(e.Record)
		nodetest.Must(t, err)
		all = append(all, rawRecord{kind, r.Payload()})
		return r.Payload()
	}

	kind := e.Header.Kind
	for _, other := range []string{kind, election.KindVote, election.KindBallot, book.KindCharity} {
		add(other)
		add(other).Set(record.Text("sig"), record.Text("x"))
		g.Garble(add(kind))
	}

	for _, field := range []record.Text{"Action", "ballot", "buuid", "reg", "subject"} {
		value, _ := all[0].payload.Get(field)
		text, ok := value.(record.Text)
		if !ok {
			continue
		}
		add(kind).Delete(field)
		for _, odd := range []record.Value{record.Bytes(text), record.Text(strings.ToUpper(string(text))), record.NewInt(1)} {
			add(kind).Set(field, odd).Delete(record.Text("reg")) // as original programs vote
			add(kind).Set(field, odd)
		}
	}
	return all
}

// offer tries to store records in each way that users can, and returns the stored ones as text.
func offer(t *testing.T, w *intake.Writer, random *rand.Rand, all []rawRecord) (stored []byte) {
	for _, r := range all {
		payload, err := record.AppendJSON(nil, r.payload)
		nodetest.Must(t, err)

		var out records.Outcome // a refusal is as good as a record without effect
		switch random.IntN(3) {
		case 0:
			out, _ = w.Put(t.Context(), intake.PutRequest{Kind: r.kind, Payload: payload})
		case 1:
			out, _ = w.WriteOne(t.Context(), records.Input{Kind: r.kind, Packed: true, Text: ledgertest.Fresh(t, r.payload)})
		default:
			_, err := w.Write(t.Context(), nodetest.Inputs(r.kind, [][]byte{ledgertest.Fresh(t, r.payload)}), false, func(o records.Outcome) error {
				out = o
				return nil
			})
			nodetest.Must(t, err)
		}
		if out.Fate == records.Stored {
			stored = fmt.Appendf(stored, "%s %s\n", r.kind, payload)
		}
	}
	return stored
}
