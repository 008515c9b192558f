package nodecmd

import (
	"context"
	"fmt"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/health"
	"pyvnode/node/core/operations"
)

// stepsAfterLoss is the advice if a rebuild leaves the node's log short. The steps that lose nothing come first.
const stepsAfterLoss = `connect the backup disk and run the command again, or name another backup or an auditor's raw export ` +
	`with "pyvnode rebuild%[1]s --backup PATH". Any other parties return the entries while their nodes and this one run. ` +
	`Only if no copy has them, give them up with "pyvnode rebuild%[1]s --accept-loss"`

// stepsAfterShown is the advice if a peer has shown a missing entry. Only a running node can tell whether it is lost.
const stepsAfterShown = `a peer has shown one of them, so start the node with "pyvnode run%s", and keep all parties' nodes running. ` +
	"If none has the entries any more, the node's status says what to do"

// stepsAfter returns the advice for a loss that the operator has not accepted.
func stepsAfter(a *cli.App, loss *datadir.Loss) string {
	if loss.Shown {
		return fmt.Sprintf(stepsAfterShown, a.DataFlag())
	}
	return fmt.Sprintf(stepsAfterLoss, a.DataFlag())
}

const lossRisk = "first try every backup, and ask every other party and auditor. If any node still has the missing entries, " +
	"this node's next record forks its log, which is then frozen for good"

// acceptLoss gives up the entries that the node's log lacks, after saying how many records that loses.
func acceptLoss(ctx context.Context, a *cli.App, yes bool) error {
	var loss *datadir.Loss
	err := operations.GiveUpEntries.Do(ctx, a.Caller(), "", func(n *operations.Note) (err error) {
		loss, err = datadir.ReviewLoss(ctx, a.NodeOptions(), func(l *datadir.Loss) error {
			n.Detail = describeLoss(a, l)
			return confirmLoss(ctx, a, "going on will lose "+n.Detail, yes)
		})
		return err
	})
	if err != nil || loss == nil {
		return err
	}
	if a.JSON() {
		return terminal.PrintJSON(a.Stdout, map[string]*datadir.Loss{"lost": loss})
	}

	rows := [][2]string{{"given up", describeLoss(a, loss)}}
	if loss.File != "" {
		rows = append(rows, [2]string{"intact ones", loss.File})
	}
	if err := terminal.Pairs(a.Stdout, rows...); err != nil {
		return err
	}
	adviseAfterRebuild(a)
	return nil
}

// confirmLoss states a loss, and returns an error unless the operator accepts it.
func confirmLoss(ctx context.Context, a *cli.App, loss string, yes bool) error {
	refusal := problem.Refuse(problem.ClassFailure, "loss-not-accepted", lossRisk+". To accept the loss, add --yes",
		"nothing was given up: %s", loss)
	if !yes && !a.CanAsk() {
		return refusal
	}

	a.PrintWarning(health.Warning{Reason: "entries-lost", Message: loss, Hint: lossRisk})
	if yes {
		return nil
	}
	if sure, err := a.Asker().Yes(ctx, "Give these records up for good?"); err != nil || sure {
		return err
	}
	return refusal
}

// describeLoss returns the end of a sentence, with the number of records in a loss. The number covers
// only the records that the node's files still show, which a crash can leave out of date.
func describeLoss(a *cli.App, l *datadir.Loss) string {
	text := problem.Plural(l.Records, "record", "records")
	if g, err := a.OwnGenesis(); l.Missing > 0 && (err != nil || len(g.Cosigners) > 0) {
		text = "up to " + text
	}
	if l.Saved > 0 {
		text += fmt.Sprintf(" (%d missing, and %d intact but dependent on missing ones)", l.Missing, l.Saved)
	}
	return text + "; more may be missing if the node had crashed"
}
