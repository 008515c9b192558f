package ballotpage

import (
	"pyvnode/ledger/election"
	"pyvnode/node/frontend/web/published"
)

// Tie is what the part "tie" shows: a question with an open tie.
type Tie struct {
	published.Question
	Index   int
	Path    string // of the ballot
	Several bool   // the ballot has other questions
	Decides bool   // the user can record a decision
	Picks   int    // how many options a decision names
	Ways    []TieWay
	RunOff  *RunOffForm // nil outside a meeting
}

// TieWay is a way to settle a tie. Text is the key of its label.
type TieWay struct {
	By   election.DecidedBy
	Text string
}

// RunOffWay settles a tie by another vote.
var RunOffWay = TieWay{election.ByRunOff, "count.tie-run-off"}

// RunOffForm is the button that opens the run-off of a meeting's item.
type RunOffForm struct{ Path, Item string }

// NewTie describes a tied question, and the ways to settle it.
func NewTie(index int, q published.Question, path string, several, decides bool) Tie {
	tie := Tie{
		Question: q, Index: index, Path: path, Several: several, Decides: decides, Picks: max(q.Outcome.TiedSeats, 1),
		Ways: []TieWay{{election.ByLot, "count.tie-lot"}, {election.ByChair, "count.tie-chair"}},
	}
	if !q.Motion {
		tie.Ways = append(tie.Ways, RunOffWay)
	}
	return tie
}
