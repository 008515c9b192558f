package ballotform

import (
	"cmp"
	"context"
	"errors"

	"github.com/google/uuid"

	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/ballotops"
	"pyvnode/node/apps/ballots/drafts"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
	"pyvnode/node/frontend/console/ballotpage"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
	"pyvnode/node/services/mail"
	"pyvnode/node/services/serviceops"
)

func openingJobName(draft uuid.UUID) string { return "open " + draft.String() }

// submitReview handles the buttons of the review, and the one that continues an interrupted opening.
func (e *Editor) submitReview(x *web.Exchange) error {
	id, err := uuid.Parse(x.PathValue("id"))
	if err != nil {
		return drafts.ErrNoDraft
	}

	// A second click must not save the draft again after the first one has deleted it.
	e.opening.Lock()
	started, err := e.actOnReview(x, id)
	e.opening.Unlock()
	if !started || err != nil {
		return err
	}

	e.FailsSoon(x.Context(), openingJobName(id)) // the next page shows any outcome
	return x.Redirect(draftPath(id))
}

// actOnReview reports whether the opening has started, now or before. Otherwise it has answered the request.
func (e *Editor) actOnReview(x *web.Exchange, id uuid.UUID) (started bool, err error) {
	if e.IsRunning(openingJobName(id)) {
		return true, nil
	}
	d, err := drafts.Load(e.Data, id)
	if err != nil {
		if errors.Is(err, drafts.ErrNoDraft) {
			return true, nil
		}
		return false, err
	}
	if e.Vault.Locked() && x.PostFormValue("do") == "" {
		return false, vault.ErrLocked
	}

	r, err := e.readReview(x, d)
	if err != nil {
		return false, err
	}
	if !r.AtOnce {
		return false, x.Redirect(draftPath(id))
	}
	b, err := drafts.Published(x.Context(), e.Elections(x), id)
	if err != nil {
		return false, err
	}
	if b != nil && d.Opening && x.PostFormValue("do") == "" {
		return true, e.startOpening(x, d, b.Definition, r.Emails())
	}
	return e.saveReview(x, d, r)
}

// saveReview stores the personal message, and then does what the button says. It returns like actOnReview.
func (e *Editor) saveReview(x *web.Exchange, d drafts.Draft, r *review) (started bool, err error) {
	form := x.TypedForm()
	r.Message = form.Value("message")
	opens := form.Value("do") == ""
	if err := mail.CheckNote(r.Message); err != nil {
		r.Form.FailWith("message", err)
	}
	if opens && form.Value("shown") != r.Shown {
		r.Form.Fail("", x.Text("review.changed"))
	}
	if r.Form.Failed() {
		return false, x.ShowPageAs(r.Form.Status(), "review", r)
	}

	d.Message = r.Message
	d.Opening = d.Opening || opens
	if err := ballotops.SaveDraft.Do(x.Context(), e.Caller(x), e.Data, d); err != nil {
		return false, err
	}
	switch {
	case opens:
		return true, e.startOpening(x, d, r.ballot, r.Emails())
	case form.Has("do", "sample"):
		return false, e.sendSample(x, r)
	}
	return false, x.Redirect("/votes")
}

func (e *Editor) sendSample(x *web.Exchange, r *review) error {
	sample := mail.Sample{Draft: r.Preview, Name: x.Text("review.member"), Note: r.Message}
	if err := serviceops.SendSample.Do(x.Context(), e.Caller(x), e.Mail, sample); err != nil {
		r.Form.FailWith("", err)
	}
	r.Sampled = !r.Form.Failed()
	return x.ShowPageAs(r.Form.Status(), "review", r)
}

// startOpening runs the operation as a job, so that it outlives a request that a second click cancels.
func (e *Editor) startOpening(x *web.Exchange, d drafts.Draft, ballot *ballots.BallotDraft, email bool) error {
	opener := serviceops.Opener{
		Registry: registry.Registry{
			Elections: e.ElectionsFor(e.Writer(x)),
			Genesis:   e.Reader().Genesis(),
			Commands:  e.Commands,
			Page:      e.Ballots.VotingPage(),
		},
		Address: e.Node.Address(),
		Mail:    e.Mail,
	}
	in := serviceops.Opening{Draft: d.ID, Ballot: *ballot, Email: email, Note: d.Message}
	caller := e.Caller(x)
	return e.StartJob(openingJobName(d.ID), func(ctx context.Context, p problem.Progress) (any, error) {
		return nil, serviceops.OpenAndSend.Do(ctx, caller.Showing(p), opener, in)
	})
}

// Unfinished describes an opening that stopped after it had published the ballot.
type Unfinished struct {
	Path    string           // of the draft
	Opened  bool             // only the emails are left
	Problem *problem.Problem // nil after a restart
}

// UnfinishedOpening returns nil unless the user can continue the opening of a ballot.
func (e *Editor) UnfinishedOpening(b ballotpage.View) *Unfinished {
	id, err := uuid.Parse(b.UUID)
	if err != nil || !b.Registers() {
		return nil
	}
	job := cmp.Or(e.Job(openingJobName(id)), &site.Job{Over: true})
	if d, err := drafts.Load(e.Data, id); err != nil || !d.Opening || !job.Over {
		return nil
	}
	return &Unfinished{Path: draftPath(id), Opened: b.Opened != nil, Problem: job.Problem}
}
