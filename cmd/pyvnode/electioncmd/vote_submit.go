package electioncmd

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/ledger/delay"
	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots/casting"
	"pyvnode/node/core/records"
)

// voteResult is the output of "vote": the signed statement and its state.
type voteResult struct {
	Title     string             `json:"title"`
	Secret    bool               `json:"secret"`             // otherwise the ballot's readers can see the vote
	Risks     []casting.Risk     `json:"risks,omitempty"`    // why the totals can reveal a secret vote
	Restored  bool               `json:"restored,omitempty"` // a restore may have lost votes
	Statement election.Statement `json:"statement"`
	Signed    string             `json:"signed,omitempty"` // the signed text; empty for a secret vote, whose signed bytes are not text
	Event     ledger.Hash        `json:"event"`
	Tracker   string             `json:"tracker,omitempty"` // secret votes only
	Opened    string             `json:"opened,omitempty"`  // file with the opened vote, which is then not sent
	DryRun    bool               `json:"dry_run,omitempty"`
	Place     *records.Place     `json:"place,omitempty"`
	New       bool               `json:"new"` // recorded by this run
	Level     casting.Level      `json:"level,omitempty"`
	Standing  *records.Standing  `json:"standing,omitempty"`
}

func newVoted(p *casting.Paper, s *pendingStatement, dryRun bool) *voteResult {
	out := &voteResult{Title: p.Definition.Title, Statement: *s.Statement, Event: s.ID(), DryRun: dryRun, Restored: p.Restored}
	out.Secret, out.Risks = p.Definition.Sealed != nil, p.Risks()
	if s.Sealed == nil {
		out.Signed = string(s.Bytes())
	} else if !dryRun { // the real vote would get a different tracker
		out.Tracker = p.Tracker(s.Statement, p.Registration.Card)
	}
	return out
}

// print shows the statement to sign, both in words and verbatim.
func (o *voteResult) print(w io.Writer, p *casting.Paper, s *pendingStatement) error {
	rows := [][2]string{secrecyRow(p), {"action", string(s.Action)}}
	choices := s.choices
	if s.Sealed == nil {
		choices = s.Choices
	}
	if s.Action == election.ActionCast && choices != nil { // an earlier secret vote's choices are not available
		for i := range p.Definition.Questions {
			q := &p.Definition.Questions[i]
			rows = append(rows, [2]string{q.ID, cmp.Or(strings.Join(q.Labels(choices), ", "), "blank")})
		}
	}
	if s.Text != "" {
		rows = append(rows, [2]string{"text", s.Text})
	}
	rows = append(rows, [2]string{"number", strconv.FormatUint(s.N, 10)}, [2]string{"event", o.Event.String()})
	if o.Signed != "" {
		rows = append(rows, [2]string{"signed", o.Signed})
	}
	if o.Tracker != "" {
		rows = append(rows, [2]string{"tracker", o.Tracker},
			[2]string{"", "Note the tracker. It does not reveal your choice. Use it on any party's public pages to find your vote and check that nobody has replaced it."})
	}
	return terminal.Pairs(w, rows...)
}

// send submits the statement and waits for the level given by --wait.
func (v *voteCommand) send(ctx context.Context, c *casting.Client, p *casting.Paper, s *election.Statement, card election.CardKey, out *voteResult) error {
	limited, cancel := context.WithTimeout(ctx, v.timeout)
	defer cancel()
	defer v.waitOutNumber(ctx, s.N)
	c, r, err := v.store(ctx, c, p, s, card)
	if err != nil {
		return err
	}
	out.New = r.New
	if err := v.printLevel(out, r); err != nil {
		return err
	}
	for !r.Level.AtLeast(v.want) {
		next, err := c.Send(limited, p.Genesis, s, card, v.want)
		if err != nil && limited.Err() == nil {
			return err
		}
		if err != nil {
			break
		}
		if next.Level != r.Level {
			if err := v.printLevel(out, next); err != nil {
				return err
			}
		}
		if r = next; !r.Level.AtLeast(v.want) {
			delay.Sleep(limited, time.Second) // a node with many waiting clients replies immediately
		}
	}
	out.setReceipt(r)
	if v.JSON() {
		if err := terminal.PrintJSON(v.Stdout, out); err != nil {
			return err
		}
	}
	v.sayWhenSafe(p, r)
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	if !r.Level.AtLeast(v.want) {
		return &terminal.Failure{Code: terminal.ExitPending, Reason: "not-" + string(v.want),
			Message: fmt.Sprintf("the statement is recorded, but after %v not %s: it is %v", v.timeout, v.want, r.Standing),
			Hint:    "it stays recorded; to see its state later, give --status instead of a choice"}
	}
	return nil
}

// maxStoreRetries limits the retries at the last node when it cannot store a statement.
const maxStoreRetries = 3

// store submits a statement, failing over to the card's other nodes. Every node gets the same
// bytes, so it is one vote wherever it arrives. store returns the client of the node that stored
// it.
func (v *voteCommand) store(ctx context.Context, c *casting.Client, p *casting.Paper, s *election.Statement, card election.CardKey) (*casting.Client, *casting.Receipt, error) {
	r, err := c.Send(ctx, p.Genesis, s, card, casting.Recorded)
	for retries := 0; casting.ElsewhereMay(err) && ctx.Err() == nil; {
		if v.next < len(v.card.Nodes) {
			v.Talk("%v", err)
			other, dialling := v.dialNext(ctx)
			if err = dialling; err != nil {
				continue
			}
			c = other
		} else if retries++; retries > maxStoreRetries {
			break
		} else {
			delay.Sleep(ctx, time.Second)
		}
		r, err = c.Send(ctx, p.Genesis, s, card, casting.Recorded)
	}
	return c, r, err
}

// openVote writes a secret vote and its opening to a file for an audit, instead of sending it.
func (v *voteCommand) openVote(ctx context.Context, p *casting.Paper, s *pendingStatement, out *voteResult) error {
	if s.N > uint64(time.Now().Unix()) { // the next vote could reuse the number that this one was encrypted with
		return &terminal.Failure{Code: terminal.ExitFailure, Reason: "clock-behind", Message: "the last vote of the card is ahead of the clock of this machine, so no vote can be opened; nothing was sent",
			Hint: "set the clock right, or try again a little later"}
	}
	defer v.waitOutNumber(ctx, s.N)
	raw, err := json.Marshal(&casting.OpenedVote{Election: string(p.Key.Election.Document()), Card: p.Registration.Card, Sealed: s.Sealed, Opening: s.opening})
	if err != nil {
		return err
	}
	err = v.WriteDocument(v.opened, false, raw)
	if failed := new(terminal.Failure); errors.As(err, &failed) {
		failed.Hint = "name another file; this vote is not sent"
	}
	if err != nil {
		return err
	}
	if out.Opened = v.opened; v.JSON() {
		return terminal.PrintJSON(v.Stdout, out)
	}
	v.Talk("What is in the vote is in %s. The vote was not sent, and never will be. On another machine, see whether the file fits the tracker: pyvnode election check-sealed %s %s, or the page \"Test a device\" of another party. Then vote again.",
		v.opened, cli.ShellQuote(v.opened), out.Tracker)
	return nil
}

// waitOutNumber waits until the Unix second n has passed, so that the next run picks a higher
// number even at a node that has not seen this vote.
func (v *voteCommand) waitOutNumber(ctx context.Context, n uint64) {
	if left := time.Until(time.Unix(int64(n)+1, 0)); left > 0 && left <= time.Second {
		select {
		case <-time.After(left):
		case <-ctx.Done():
		}
	}
}

// setReceipt records the statement's place and confirmation level.
func (o *voteResult) setReceipt(r *casting.Receipt) {
	at := records.PlaceOf(r.Entry)
	o.Place, o.Level, o.Standing = &at, r.Level, &r.Standing
}

// printLevel prints the statement's current confirmation level.
func (v *voteCommand) printLevel(out *voteResult, r *casting.Receipt) error {
	out.setReceipt(r)
	if v.JSON() {
		return nil // printed at the end, as one JSON value
	}
	return terminal.PrintLine(v.Stdout, "%s %s", r.Level, cli.PlaceText(r.Entry.Header.Origin, r.Entry.Header.Seq))
}

func (v *voteCommand) sayWhenSafe(p *casting.Paper, r *casting.Receipt) {
	switch {
	case p.Genesis.Quorum == 0:
		v.Talk("Nobody cosigns in this network: only the word of the parties ensures that this stays in the record.")
	case r.Level == casting.Safe:
		v.Talk("It is safe, as the node says: no close that others accept can leave it out.")
	case r.Level == casting.Confirmed:
		v.Talk("It is confirmed, but not safe yet. To wait for that, run the command with --status --wait safe.")
	default:
		v.Talk("It is not safe yet: %d of %d cosigners must confirm it in time. To wait for that, run the command with --status --wait safe.",
			p.Genesis.Quorum, len(p.Genesis.Cosigners))
	}
}
