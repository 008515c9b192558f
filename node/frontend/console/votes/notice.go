package votes

import (
	"slices"
	"strings"
	"time"

	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/announce"
	"pyvnode/node/core/health"
	"pyvnode/node/frontend/console/ballotform"
	"pyvnode/node/frontend/console/ballotpage"
	"pyvnode/node/frontend/reach"
	"pyvnode/node/frontend/web"
)

// notice is the only warning box on a vote's page. A new warning becomes another of its facts.
type notice struct {
	Facts []announce.Caveat

	// The next step is one of these, or none.
	Resume      *ballotform.Unfinished // "Open and send" has steps left
	ExtendUntil string                 // a new deadline, for a datetime-local input
	Link        string                 // the path of a page
	LinkText    string                 // the text key of the link
}

// add appends a paragraph.
func (n *notice) add(sentences ...string) {
	n.Facts = append(n.Facts, announce.Untranslated(strings.Join(sentences, " ")))
}

// noticeOf returns the notice of a vote. result is nil until the vote is counted.
func (h *Handlers) noticeOf(x *web.Exchange, b ballotpage.View, result *ballots.Tally) notice {
	n := notice{Facts: factsOf(b, result)}

	loss := ownShareLoss(b)
	switch {
	case loss == nil:
	case loss.TooFew():
		n.add(x.Text("ballot.key-lost"), x.Text("ballot.key-needed"))
	default:
		n.add(x.Text("ballot.key-lost"), x.Text("ballot.key-spare"))
	}

	if deadline := announce.Deadline(b.BallotStatus); b.Overdue() && deadline != nil {
		n.Facts = append(n.Facts, announce.Caveat{Text: deadline})
	}
	n.addOutages(x, b, h.Tasks.Outages(b))
	if h.Tasks.MaySleep(b) {
		n.add(x.Text("ballot.may-sleep"), x.Text("ballot.may-sleep-help"))
	}

	h.addNextStep(x, &n, b)
	return n
}

// factsOf returns a vote's warnings, apart from the loss of this node's key share.
func factsOf(b ballotpage.View, result *ballots.Tally) []announce.Caveat {
	warnings := slices.Clone(b.Warnings)
	if loss := ownShareLoss(b); loss != nil {
		warnings = slices.DeleteFunc(warnings, func(text string) bool { return text == loss.Message(b.Parties) })
	}
	if result == nil {
		return b.NoticeFacts(warnings)
	}

	facts := announce.Caveats(result)
	for _, text := range warnings {
		isSaid := func(c ballots.Caveat) bool {
			contradictsTotals := c.Kind == ballots.CaveatDecryption && b.Contradicted() // Caveats leaves it out
			return c.Text == text && !contradictsTotals
		}
		if !slices.ContainsFunc(result.Caveats, isSaid) {
			facts = append(facts, announce.Untranslated(web.Sentence(text)))
		}
	}
	return facts
}

// ownShareLoss returns the loss of a key share if this node alone has lost one, and otherwise nil.
func ownShareLoss(b ballotpage.View) *ballots.ShareLoss {
	loss := b.BallotStatus.ShareLoss()
	if loss == nil || !loss.Own || len(loss.Lost) > 1 {
		return nil
	}
	return loss
}

func (n *notice) addOutages(x *web.Exchange, b ballotpage.View, outages []reach.Outage) {
	if len(outages) == 0 {
		return
	}

	if slices.ContainsFunc(b.Caveats, ballots.IsRestore) {
		n.add(x.Text("ballot.outages"))
	} else {
		n.add(x.Text("ballot.outages"), x.Text("ballot.votes-kept"))
	}

	for _, o := range outages {
		from := x.Format().TimeIn(o.From, b.Definition.Zone)
		until := x.Format().TimeIn(o.Until, b.Definition.Zone)
		if o.Asleep {
			n.add(x.Text("ballot.asleep", "From", from, "Until", until))
		} else {
			n.add(x.Text("ballot.unreachable", "From", from, "Until", until))
		}
	}
}

// addNextStep chooses the most urgent step. The others appear in turn, once that one is done.
func (h *Handlers) addNextStep(x *web.Exchange, n *notice, b ballotpage.View) {
	opening := h.Editor.UnfinishedOpening(b)
	extendUntil := extendedEnd(b, h.Tasks.LostTime(b))
	loss := b.BallotStatus.ShareLoss()
	canRestoreKey := loss != nil && loss.Own && b.Officer

	switch {
	case b.OwnRestore() != nil && health.ReadRestoreState(h.Data).Waiting: // every other step would be refused
		n.add(x.Text("ballot.paused"))
		n.Link = "/"
		n.LinkText = "ballot.see-pause"
	case opening != nil && opening.Opened:
		n.add(x.Text("ballot.unsent"))
		n.Resume = opening
	case opening != nil:
		n.add(x.Text("ballot.unopened"))
		n.Resume = opening
	case canRestoreKey && (loss.TooFew() || extendUntil == ""):
		n.Link = b.Path() + "/key"
		n.LinkText = "ballot.restore-key"
	case extendUntil != "":
		n.ExtendUntil = extendUntil
	case b.OwnRestore() != nil && b.Chairs():
		n.add(x.Text("ballot.after-restore"))
		n.Link = b.Path() + "/voters"
		n.LinkText = "ballot.check-roll"
	}
}

// extendedEnd returns a deadline that makes up for lost time, for a datetime-local input. It is empty if
// there is nothing to make up for.
func extendedEnd(b ballotpage.View, lost time.Duration) string {
	end := b.PlannedEnd()
	if lost == 0 || end.IsZero() || !b.Reschedules() {
		return ""
	}
	if b.Overdue() {
		end = time.Now()
	}
	end = end.Add(lost + time.Hour).Truncate(time.Hour)
	return ballotpage.FormTime(end.Format(time.RFC3339), b.Definition.Zone)
}
