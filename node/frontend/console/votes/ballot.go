package votes

import (
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/core/records"
	"pyvnode/node/frontend/console/ballotpage"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/console/tasklist"
	"pyvnode/node/frontend/web"
)

// ballotPageData is what the page "ballot" shows.
type ballotPageData struct {
	ballotpage.View
	Tasks []tasklist.Task
	Job   *site.Job // the job that closes the ballot
	// Entry is the entry up to which a count without the registrar reads. It is the entry that a
	// stated result names, or else this node's newest.
	Entry string

	Notice  notice
	Running bool           // see [tasklist.Lister.RunsAlone]
	Result  *ballots.Tally // nil until a vote is counted
}

// DeadlinePassed reports whether the deadline has ended the voting, although the ballot is still open.
func (d ballotPageData) DeadlinePassed() bool { return d.BallotStatus.DeadlinePassed() }

// InDoubt reports whether the result must not be called final; see [ballots.Tally.InDoubt].
func (b ballotPageData) InDoubt() bool {
	return b.Contradicted() || (b.Result != nil && b.Result.InDoubt())
}

// WithoutRegistrar reports whether this party's officer can state a result that does not need the registrar.
func (b ballotPageData) WithoutRegistrar() bool {
	return b.Officer && !b.IsMeeting && b.Is("cosigner") && !b.Is("registrar") && b.Opened != nil && b.Phase != election.PhaseClosed
}

// awaitedParty is a partner that the ballot is waiting for.
type awaitedParty struct {
	Origin ledger.Origin
	Text   string // text key
}

// AwaitedParties returns the desks and cosigners that have yet to act. This node's own steps are
// tasks, and trustees have their own list.
func (b ballotPageData) AwaitedParties() (all []awaitedParty) {
	closing := b.Phase == election.PhaseClosing
	for _, d := range b.Desks {
		switch {
		case d.Own || d.Frozen:
		case !d.Serves && b.Closing == nil:
			all = append(all, awaitedParty{d.Origin, "ballot.awaits-desk"})
		case d.Serves && !d.Shut && closing:
			all = append(all, awaitedParty{d.Origin, "ballot.awaits-shut"})
		}
	}
	for _, v := range b.Views {
		if closing && !v.Own && !v.Viewed {
			all = append(all, awaitedParty{v.Origin, "ballot.awaits-view"})
		}
	}
	return all
}

func (h *Handlers) readBallotPage(x *web.Exchange) (any, error) {
	b, err := h.Ballots.FromPath(x, "ballot")
	if err != nil {
		return nil, err
	}
	data := ballotPageData{View: b, Tasks: h.Tasks.List(x, b), Job: h.Job(ballotpage.ClosingJobName(b.ID))}
	data.Running = h.Tasks.RunsAlone(b)
	if b.Counted() && !b.IsMeeting && b.ItemOf == nil {
		q := ballots.TallyQuestion{BallotQuestion: ballots.BallotQuestion{Ballot: b.ID.String()}}
		if data.Result, err = h.Elections(x).Tally(x.Context(), q, nil); err != nil {
			return nil, err
		}
	}
	data.Notice = h.noticeOf(x, b, data.Result)

	if len(b.Results) > 0 {
		data.Entry = b.Results[0].Of.Short()
	} else if logs := h.ShownReader().Logs(); data.WithoutRegistrar() {
		if i := slices.IndexFunc(logs, func(l records.LogInfo) bool { return l.Own }); i >= 0 {
			data.Entry = logs[i].Head.Short()
		}
	}
	return data, nil
}

func (h *Handlers) showBallot(x *web.Exchange) error {
	data, err := h.readBallotPage(x)
	if err != nil {
		return err
	}
	// An item of a meeting is run from the chair's page.
	if b := data.(ballotPageData); b.ItemOf != nil {
		return x.Redirect(b.ItemPath())
	}
	return x.ShowPage("ballot", data)
}

func (h *Handlers) followBallot(x *web.Exchange) error {
	return h.FollowParts(x, "ballot", h.readBallotPage, "progress")
}
