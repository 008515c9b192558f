package console

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"pyvnode/ledger/book"
	"pyvnode/ledger/election"
	"pyvnode/node/access/users"
	"pyvnode/node/ballots"
	"pyvnode/node/books"
	"pyvnode/node/health"
	"pyvnode/node/problem"
	printed "pyvnode/node/text/paper"
	"pyvnode/node/web"
)

// waiting is something that waits for the user: a button, and beside it what it is about.
type waiting struct {
	Do   string // words of the button
	Path string // of the page where it is done, which asks before anything is final
	What string // people and purposes
	Of   string // title of the ballot or book; may be empty
	Bad  bool   // something is wrong until it is done
}

const (
	waitingTime    = time.Second // for finding out what waits
	waitingBallots = 16          // newest ones that are looked at
)

// waitingFor returns what waits for the user on this node, the most urgent first. What takes too long to find out is left
// out; its own page shows it.
func (c *console) waitingFor(x *web.Exchange, s *health.Status) (all []waiting, err error) {
	ctx, cancel := context.WithTimeout(x.Context(), waitingTime)
	defer cancel()
	holds := func(kind string) bool {
		return slices.ContainsFunc(s.Kinds, func(k health.KindInfo) bool { return k.Kind == kind })
	}
	for _, find := range []struct {
		role users.Roles
		kind string
		find func(context.Context, *web.Exchange, *health.Status) ([]waiting, error)
	}{{users.Officer, election.KindBallot, c.waitingBallots}, {users.Treasurer, book.Kind, c.waitingApprovals}} {
		if !x.HasRole(find.role) || !holds(find.kind) {
			continue
		}
		some, err := find.find(ctx, x, s)
		if err != nil && ctx.Err() == nil {
			return nil, err
		}
		all = append(all, some...)
	}
	if c.Node.Founding().Active() && !c.Node.Vacant() && x.HasRole(users.Admin) {
		all = append(all, waiting{Do: x.Text("overview.next"), Path: "/setup", What: x.Text("setup.next")})
	}
	for _, w := range s.Warnings {
		if w.ToDo != nil && w.ToDo.Task == problem.BackUp && x.HasRole(users.Admin) {
			all = append(all, waiting{Do: x.Text("overview.back-up"), Path: "/backup", What: web.Sentence(w.Message)})
		}
	}
	slices.SortStableFunc(all, func(a, b waiting) int {
		first := map[bool]int{true: -1}
		return first[a.Bad] - first[b.Bad]
	})
	return all, nil
}

// waitingApprovals returns payments and new writers that wait for this node's approval.
func (c *console) waitingApprovals(ctx context.Context, x *web.Exchange, _ *health.Status) (all []waiting, err error) {
	proposals, err := c.allProposals(ctx, c.books(x))
	for _, p := range proposals {
		path := "/books/" + p.BookName.ID.String()
		if p.Type == "" && p.State == books.ProposalApproved {
			all = append(all, waiting{Do: x.Text("entry.take-over"), What: p.What, Of: p.Title, Path: path + "/do/take-over"})
		}
		if !p.Yours {
			continue
		}
		shown := shownProposal{ProposalOf: p, words: printed.Words{Format: x.Format()}}
		w := waiting{Do: x.Text("proposal.approve-writer"), What: p.What, Of: p.Title, Path: path + "/do/approve?approve=" + p.BookProposal.ID.String()}
		if p.Opening {
			w.Do, w.Path = x.Text("opening.title"), path+"/opening"
		}
		if len(p.Moves) > 0 {
			w.Do = x.Text("proposal.approve", "Amount", shown.Amounts())
			recipient := p.Recipient
			if shown.Private() {
				recipient = ""
			}
			w.What = strings.Join(slices.DeleteFunc([]string{recipient, p.Purpose}, func(text string) bool { return text == "" }), ": ")
		}
		all = append(all, w)
	}
	return all, err
}

// allProposals returns the proposals of all books. After a start, reading the books can take longer than a page waits. They are
// then read to their end in the background, or each visit would begin again.
func (c *console) allProposals(ctx context.Context, b books.Books) ([]books.ProposalOf, error) {
	proposals, err := books.Proposals(ctx, b, "", nil)
	if ctx.Err() != nil {
		_ = c.startJob("read books", func(ctx context.Context, p problem.Progress) (any, error) { // fails only if it runs already, or the node stops
			return c.Node.Books(nil).List(ctx, books.ListBooks{}, p)
		})
	}
	return proposals, err
}

// urgent are the steps of a ballot that others wait for. Opening and ending it wait for their time.
var urgent = []string{"ballot.accept", "ballot.serve", "ballot.decide", "ballot.sign", "ballot.close"}

// waitingBallots returns the steps of ballots that wait for this node, and desks that are away from open ones.
func (c *console) waitingBallots(ctx context.Context, x *web.Exchange, s *health.Status) (all []waiting, err error) {
	e := c.elections(x)
	listed, err := e.List(ctx, ballots.ListBallots{}, nil)
	if err != nil {
		return nil, err
	}
	listed = slices.DeleteFunc(listed, func(b ballots.ListedBallot) bool { return !b.Official })
	slices.SortFunc(listed, func(a, b ballots.ListedBallot) int { return cmp.Compare(b.UUID, a.UUID) })
	own, _ := c.Node.Reader().Own()
	for _, one := range listed[:min(len(listed), waitingBallots)] {
		b, err := e.Status(ctx, ballots.BallotQuestion{Ballot: one.ID.String()}, nil)
		if err != nil {
			return all, err
		}
		page := ballotPageData{ballotData{BallotStatus: b, Officer: true, Node: own}, c.job(closingJobName(b.ID)), ""}
		path, kept := "/elections/"+b.ID.String(), x.Text("overview.kept", "Party", b.Parties.Of(b.Registrar))
		for _, step := range page.Steps() {
			due := slices.Contains(urgent, step.Text) || step.Text == "ballot.open" && passed(b.Definition.Opens) || step.Text == "ballot.end" && passed(b.Definition.Closes)
			if step.Path != "" && due {
				all = append(all, waiting{Do: x.Text(step.Text), Path: path + step.Path, What: kept, Of: b.Title})
			}
		}
		if b.Phase != election.PhaseOpen {
			continue
		}
		for _, desk := range b.Desks {
			i := slices.IndexFunc(s.Named, func(p health.Party) bool { return p.Origin == desk.Origin && (p.Away != nil || p.Silent != nil) })
			if i >= 0 && !desk.Own && !desk.Shut {
				all = append(all, waiting{Do: x.Text("overview.see-away"), Path: "/network", What: x.Text("overview.desk-away", "Party", b.Parties.Of(desk.Origin)), Of: b.Title, Bad: true})
			}
		}
	}
	return all, nil
}

// passed reports whether a time that a ballot names is over.
func passed(text string) bool {
	at, err := time.Parse(time.RFC3339, text)
	return err == nil && time.Now().After(at)
}
