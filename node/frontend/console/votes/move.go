package votes

import (
	"context"
	"errors"

	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots/ballotops"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/apps/ballots/roll"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
	"pyvnode/node/frontend/console/ballotpage"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
)

// moveData is the data of the page "move", which moves voters to another desk or to cards.
type moveData struct {
	ballotpage.View
	Chosen   []string // the selected registrations; none means all voters at From
	From, To string
	Job      *site.Job // the move job
	Problem  *problem.Problem
}

// moveJobName names the job that moves voters of a ballot.
func moveJobName(ballot record.ContentID) string { return "move " + ballot.String() }

func (h *Handlers) readMovePage(x *web.Exchange) (any, error) {
	b, err := h.Ballots.FromPath(x, "move")
	if err != nil {
		return nil, err
	}
	from := x.FormValue("from") // also parses x.Form
	return moveData{View: b, Chosen: x.Form["voter"], From: from, To: x.PostFormValue("to"), Job: h.Job(moveJobName(b.ID))}, nil
}

func (h *Handlers) showMove(x *web.Exchange) error {
	data, err := h.readMovePage(x)
	if err != nil {
		return err
	}
	return x.ShowPage("move", data)
}

func (h *Handlers) followMove(x *web.Exchange) error {
	return h.FollowParts(x, "move", h.readMovePage, "progress")
}

// moveVoters asks for confirmation and then moves voters in a background job. Without a destination
// it shows the form.
func (h *Handlers) moveVoters(x *web.Exchange) error {
	to := x.PostFormValue("to")
	read, err := h.readMovePage(x)
	if err != nil {
		return err
	}
	if to == "" {
		return x.ShowPage("move", read)
	}
	data, _ := read.(moveData)
	ask := registry.Moving{Ballot: data.ID.String(), Voters: data.Chosen, From: data.From, To: to, DryRun: !site.IsConfirmed(x)}
	ask.StoreCodes = to == roll.Card
	if ask.StoreCodes && h.Vault.Locked() {
		return vault.ErrLocked
	}
	if ask.DryRun {
		return h.Ballots.WithRegistry(x, func(r *registry.Registry) error {
			if err := h.setVotingPage(x, r); err != nil {
				return err
			}
			plan, err := ballotops.MoveVoters.Run(x.Context(), h.Caller(x), r, ask)
			if _, ok := errors.AsType[*problem.RefusedError](err); ok {
				data.Problem = explain.Error(err)
				return x.ShowPage("move", data)
			}
			if err != nil {
				return err
			}
			return site.ShowStep(x, h.describeMove(x, r, &data, &ask, plan))
		})
	}
	r := &registry.Registry{Elections: h.ElectionsFor(h.Writer(x)), Genesis: h.Reader().Genesis(), Names: h.Ballots.DeskNames(x), Commands: h.Commands}
	if err := h.setVotingPage(x, r); err != nil {
		return err
	}
	caller := h.Caller(x)
	err = h.StartJob(moveJobName(data.ID), func(ctx context.Context, p problem.Progress) (any, error) {
		if !ask.StoreCodes { // no names are needed
			return ballotops.MoveVoters.Run(ctx, caller.Showing(p), r, ask)
		}
		var done *registry.Moved
		err := h.Vault.Use(func(open *vault.Vault) (err error) {
			r.Vault = open
			done, err = ballotops.MoveVoters.Run(ctx, caller.Showing(p), r, ask)
			return err
		})
		return done, err
	})
	if err != nil && err != site.ErrJobRunning {
		return err
	}
	return x.Redirect("/elections/" + x.PathValue("ballot") + "/move")
}

// describeMove says what changes if voters are moved.
func (h *Handlers) describeMove(x *web.Exchange, r *registry.Registry, data *moveData, ask *registry.Moving, plan *registry.Moved) site.Step {
	q := site.Step{Do: "move.do", Of: data.Title, Back: "/elections/" + data.ID.String() + "/move", Kept: true, Notes: plan.Warnings,
		Changes: []string{x.Text("move.moved", "Count", plan.Voters.Number, "To", plan.To)}}
	if data.Opened != nil {
		q.Changes = append(q.Changes, x.Text("move.voted", "Count", plan.Voted), x.Text("move.listed"))
	}
	if plan.Held > 0 {
		q.Changes = append(q.Changes, x.Text("move.there", "Count", plan.Held))
	}
	if plan.Withdrawn > 0 {
		q.Changes = append(q.Changes, x.Text("move.withdrawn", "Count", plan.Withdrawn))
	}
	if ask.To != roll.Card {
		return q
	}
	if doubt := r.Doubt(); doubt != "" {
		q.Notes = append(q.Notes, doubt)
	} else {
		q.Changes = append(q.Changes, x.Text("voter.leads", "Page", r.Page))
	}
	return q
}

// Result returns the result of the last move.
func (d moveData) Result() *registry.Moved {
	if d.Job == nil {
		return nil
	}
	done, _ := d.Job.Made.(*registry.Moved)
	return done
}
