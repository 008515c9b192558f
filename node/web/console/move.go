package console

import (
	"context"
	"errors"

	"pyvnode/ledger/record"
	"pyvnode/node/ballots/registry"
	"pyvnode/node/ballots/roll"
	"pyvnode/node/problem"
	"pyvnode/node/problem/explain"
	"pyvnode/node/vault"
	"pyvnode/node/web"
)

// moveData is the data of the page "move", which moves voters to another desk or to cards.
type moveData struct {
	ballotData
	Chosen   []string // the selected registrations; none means all voters at From
	From, To string
	Job      *job // the move job
	Problem  *problem.Problem
}

// moveJobName names the job that moves voters of a ballot.
func moveJobName(ballot record.ContentID) string { return "move " + ballot.String() }

func (c *console) readMovePage(x *web.Exchange) (any, error) {
	b, err := c.ballotOf(x, "move")
	if err != nil {
		return nil, err
	}
	from := x.FormValue("from") // also parses x.Form
	return moveData{ballotData: b, Chosen: x.Form["voter"], From: from, To: x.PostFormValue("to"), Job: c.job(moveJobName(b.ID))}, nil
}

func (c *console) showMove(x *web.Exchange) error {
	data, err := c.readMovePage(x)
	if err != nil {
		return err
	}
	return x.ShowPage("move", data)
}

func (c *console) followMove(x *web.Exchange) error {
	return c.followParts(x, "move", c.readMovePage, "progress")
}

// moveVoters asks for confirmation and then moves voters in a background job. Without a destination
// it shows the form.
func (c *console) moveVoters(x *web.Exchange) error {
	to := x.PostFormValue("to")
	read, err := c.readMovePage(x)
	if err != nil {
		return err
	}
	if to == "" {
		return x.ShowPage("move", read)
	}
	data, _ := read.(moveData)
	ask := registry.Moving{Ballot: data.ID.String(), Voters: data.Chosen, From: data.From, To: to, DryRun: !c.isConfirmed(x)}
	if to == roll.Card || x.PostFormValue("letters") != "" {
		ask.Cards = c.cardFiles(data.First()).Moved()
	}
	if ask.Cards != "" && c.vault.Locked() {
		return vault.ErrLocked
	}
	if ask.DryRun {
		return c.withRegistry(x, func(r *registry.Registry) error {
			if err := c.setVotingPage(x, r); err != nil {
				return err
			}
			plan, err := r.Move(x.Context(), ask, nil)
			var refused *problem.RefusedError
			if errors.As(err, &refused) {
				data.Problem = explain.Error(err)
				return x.ShowPage("move", data)
			}
			if err != nil {
				return err
			}
			return c.showStep(x, c.describeMove(x, r, &data, &ask, plan))
		})
	}
	r := &registry.Registry{Elections: c.Node.Elections(c.writer(x)), Genesis: c.Node.Reader().Genesis(), Names: c.deskNames(x), Commands: c.commands}
	if err := c.setVotingPage(x, r); err != nil {
		return err
	}
	err = c.startJob(moveJobName(data.ID), c.jobWithJournal(x, "election move", ask.Ballot, func(ctx context.Context, p problem.Progress) (any, error) {
		if ask.Cards == "" { // no names are needed
			return r.Move(ctx, ask, p)
		}
		var done *registry.Moved
		err := c.vault.Use(func(open *vault.Vault) (err error) {
			r.Vault = open
			done, err = r.Move(ctx, ask, p)
			return err
		})
		return done, err
	}))
	if err != nil && err != errJobRunning {
		return err
	}
	return x.Redirect("/elections/" + x.PathValue("ballot") + "/move")
}

// describeMove says what changes if voters are moved.
func (c *console) describeMove(x *web.Exchange, r *registry.Registry, data *moveData, ask *registry.Moving, plan *registry.Moved) stepData {
	q := stepData{Do: "move.do", Of: data.Title, Back: "/elections/" + data.ID.String() + "/move", Kept: true, Warnings: plan.Warnings,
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
		q.Warnings = append(q.Warnings, doubt)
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
