package home

import (
	"context"
	"slices"
	"strings"
	"time"

	"pyvnode/ledger/book"
	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/problem"
	printed "pyvnode/node/base/text/paper"
	"pyvnode/node/core/health"
	"pyvnode/node/frontend/console/ballotpage"
	"pyvnode/node/frontend/console/bookpage"
	"pyvnode/node/frontend/web"
	"pyvnode/node/services/mail"
)

// pendingTask is a task that awaits the user, shown as a button with a description.
type pendingTask struct {
	Do   string // the button's label
	Path string // the task's page, which asks for confirmation
	What string // a description
	Of   string // title of the ballot or book; may be empty
	Bad  bool   // something is wrong until it is done

	// FromRollback marks a consequence of a restore; see [restoreNotice].
	FromRollback bool
}

const (
	waitingTime    = time.Second // time limit for collecting tasks
	waitingBallots = 16          // the number of recent ballots examined
)

// waitingFor returns the user's pending tasks, most urgent first. Tasks that take too long to find
// are omitted, and complete is then false.
func (h *Handlers) waitingFor(x *web.Exchange, s *health.Status) (all []pendingTask, complete bool, err error) {
	ctx, cancel := context.WithTimeout(x.Context(), waitingTime)
	defer cancel()
	for _, find := range []struct {
		role users.Roles
		kind string
		find func(context.Context, *web.Exchange, *health.Status) ([]pendingTask, error)
	}{{users.Officer, election.KindBallot, h.waitingBallots}, {users.Treasurer, book.Kind, h.waitingApprovals}} {
		if !x.HasRole(find.role|users.Admin) || !holdsKind(s, find.kind) { // administrators can give themselves the role
			continue
		}
		some, err := find.find(ctx, x, s)
		if err != nil && ctx.Err() == nil {
			return nil, false, err
		}
		all = append(all, some...)
	}
	complete = ctx.Err() == nil

	if x.HasRole(users.Admin) && h.Node.Founding().Active() && !h.Node.Vacant() {
		all = append(all, pendingTask{Do: x.Text("overview.next"), Path: "/setup", What: x.Text("setup.next")})
	}
	for _, w := range s.Warnings {
		if w.ToDo != nil && w.ToDo.Task == problem.BackUp && x.HasRole(users.Admin) {
			all = append(all, pendingTask{Do: x.Text("overview.back-up"), Path: "/backup", What: web.Sentence(w.Message), Bad: w.Reason == health.BackupFailed})
		}
		if w.Reason == health.Restored && x.HasRole(users.Admin) {
			all = append(all, pendingTask{
				Do:           x.Text("overview.read-report"),
				Path:         reportPath,
				What:         x.Text("overview.restored"),
				FromRollback: true,
			})
		}
	}
	slices.SortStableFunc(all, func(a, b pendingTask) int {
		first := map[bool]int{true: -1}
		return first[a.Bad] - first[b.Bad]
	})
	return all, complete, nil
}

// waitingApprovals returns payments and new writers that wait for this node's approval.
func (h *Handlers) waitingApprovals(ctx context.Context, x *web.Exchange, _ *health.Status) (all []pendingTask, err error) {
	proposals, err := h.allProposals(ctx, h.Books(x))
	for _, p := range proposals {
		path := "/books/" + p.BookName.ID.String()
		if p.Type == "" && p.State == books.ProposalApproved {
			all = append(all, pendingTask{Do: x.Text("entry.take-over"), What: p.What, Of: p.Title, Path: path + "/do/take-over"})
		}
		if !p.Yours {
			continue
		}
		w := pendingTask{Do: x.Text("proposal.approve-writer"), What: p.What, Of: p.Title, Path: path + "/do/approve?approve=" + p.BookProposal.ID.String()}
		if p.Opening {
			w.Do, w.Path = x.Text("opening.title"), path+"/opening"
		}
		if len(p.Moves) > 0 {
			w.Do, w.Path = x.Text("proposal.review", "Amount", bookpage.Amounts(printed.Words{Format: x.Format()}, p.Moves)), path+"/inbox"
			recipient := p.Recipient
			if books.IsPrivateID(recipient) { // tasks are also sent by email
				recipient = ""
			}
			w.What = strings.Join(slices.DeleteFunc([]string{recipient, p.Purpose}, func(text string) bool { return text == "" }), ": ")
		}
		all = append(all, w)
	}
	return all, err
}

// allProposals returns the proposals of all books. After a restart, reading the books can exceed
// the page's time limit. A background job then finishes it, or every visit would start over.
func (h *Handlers) allProposals(ctx context.Context, b books.Books) ([]books.ProposalOf, error) {
	proposals, err := books.Proposals(ctx, b, "", nil)
	if ctx.Err() != nil {
		_ = h.StartJob("read books", func(ctx context.Context, p problem.Progress) (any, error) { // fails only if it runs already, or the node stops
			return b.List(ctx, books.ListBooks{}, p)
		})
	}
	return proposals, err
}

// waitingBallots returns this node's pending ballot steps, and the offline desks of open ballots.
func (h *Handlers) waitingBallots(ctx context.Context, x *web.Exchange, s *health.Status) (all []pendingTask, err error) {
	e := h.Elections(x)
	listed, err := e.List(ctx, ballots.ListBallots{}, nil)
	if err != nil {
		return nil, err
	}
	listed = slices.DeleteFunc(listed, func(b ballots.ListedBallot) bool { return !b.Official })
	slices.Reverse(listed) // newest first
	own, _ := h.Reader().Own()
	deciding, err := e.List(ctx, ballots.ListBallots{Deciding: true}, nil)
	if err != nil {
		return nil, err
	}
	for _, item := range deciding { // the items of a meeting are not listed, and have no task list
		if item.ItemOf != nil && item.Decides == election.ActionCountSum {
			all = append(all, pendingTask{Do: x.Text("step.count"), Path: "/elections/" + item.ID.String() + "/do/count-sum", What: x.Text("chair.approval"), Of: item.Title})
		}
	}
	restored := health.ReadRestoreState(h.Data).RestoreReport != nil
	for i, one := range listed {
		isCounted := one.Phase == election.PhaseClosed && !one.Hidden
		if isCounted && i >= waitingBallots {
			continue
		}
		b, err := e.Status(ctx, ballots.BallotQuestion{Ballot: one.ID.String()}, nil)
		if err != nil {
			return all, err
		}
		hasGap := slices.ContainsFunc(one.Gaps, func(c ballots.Caveat) bool { return c.Party == own })
		if restored && hasGap && b.Registrar == own && b.Closing == nil {
			all = append(all, pendingTask{
				Do:           x.Text("overview.see-vote"),
				Path:         "/elections/" + b.ID.String(),
				What:         x.Text("overview.roll-restored"),
				Of:           b.Title,
				Bad:          b.ClosingHeld,
				FromRollback: true,
			})
		}
		kept := x.Text("overview.kept", "Party", b.Parties.Of(b.Registrar))
		data := ballotpage.View{BallotStatus: b, Officer: true, Node: own}
		if err := data.ReadMeeting(ctx, ballots.MeetingsOf(e)); err != nil {
			return all, err
		}
		all = append(all, h.interruptions(x, data)...)
		for _, task := range h.Tasks.List(x, data) {
			if task.Urgent && len(task.Actions) > 0 {
				all = append(all, pendingTask{Do: task.Actions[0].Label, Path: task.Actions[0].Path, What: kept, Of: b.Title})
			}
		}
		if b.Phase != election.PhaseOpen {
			continue
		}
		for _, desk := range b.Desks {
			i := slices.IndexFunc(s.Named, func(p health.Party) bool { return p.Origin == desk.Origin && (p.Away != nil || p.Silent != nil) })
			if i >= 0 && !desk.Own && !desk.Shut {
				all = append(all, pendingTask{Do: x.Text("overview.see-away"), Path: "/network", What: x.Text("overview.desk-away", "Party", b.Parties.Of(desk.Origin)), Of: b.Title, Bad: true})
			}
		}
	}
	return all, nil
}

// interruptions returns the tasks that a crash or an outage has left in a ballot.
func (h *Handlers) interruptions(x *web.Exchange, b ballotpage.View) (all []pendingTask) {
	if b.Closing != nil {
		return nil
	}

	if opening := h.Editor.UnfinishedOpening(b); opening != nil {
		what := x.Text("ballot.unopened")
		if opening.Opened {
			what = x.Text("ballot.unsent")
		}
		all = append(all, pendingTask{
			Do:   x.Text("overview.resume"),
			Path: b.Path(),
			What: what,
			Of:   b.Title,
			Bad:  true,
		})
	}

	if h.Tasks.MaySleep(b) {
		all = append(all, pendingTask{
			Do:   x.Text("overview.keep-awake"),
			Path: b.Path() + "#main",
			What: x.Text("ballot.may-sleep"),
			Of:   b.Title,
		})
	}

	if !b.PlannedEnd().IsZero() && h.Tasks.LostTime(b) > 0 {
		extend := pendingTask{
			Do:   x.Text("ballot.extend"),
			Path: b.Path() + "#notice",
			What: x.Text("ballot.outages"),
			Of:   b.Title,
		}
		if len(h.Tasks.Outages(b)) == 0 { // only a restore holds up the closing
			extend.What = x.Text("overview.held-restored")
			extend.FromRollback = true
		}
		all = append(all, extend)
	}
	return all
}

// NoticesFor returns the tasks that the home page would show a user.
func (h *Handlers) NoticesFor(ctx context.Context, name string) (all []mail.Notice, err error) {
	user, err := h.Users.User(ctx, name)
	if err != nil {
		return nil, err
	}
	tasks, _, err := h.waitingFor(h.ExchangeFor(ctx, user), h.Status())
	for _, t := range tasks {
		parts := slices.DeleteFunc([]string{t.Of, t.What, t.Do}, func(text string) bool { return text == "" })
		all = append(all, mail.Notice{Key: t.Path, Text: strings.Join(parts, " – ")})
	}
	return all, err
}
