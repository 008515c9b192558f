package ballots

import (
	"context"
	"fmt"
	"strconv"
	"strings"

	"pyvnode/ledger/election"
	"pyvnode/node/base/problem"
)

// changeWaits reports whether a change of parties has been proposed, and not withdrawn.
func (o *OfficeReader) changeWaits(ctx context.Context) bool {
	return o.changePending != nil && o.changePending(ctx)
}

// changeWarning names the prepared ballots that a waiting change of parties would cancel, for the
// officer of the ballot b. It returns "" if no change waits, or the change would cancel nothing.
func (o *OfficeReader) changeWarning(ctx context.Context, b BallotName, phase election.Phase) (string, error) {
	if b.ItemOf != nil || !o.changeWaits(ctx) {
		return "", nil
	}
	if phase == election.PhaseDefined {
		return fmt.Sprintf("a change of parties is waiting, and will cancel %q with its roll and cards: "+
			"open it before the change, or prepare it afterwards", b.Title), nil
	}

	all, err := o.List(ctx, ListBallots{}, nil)
	if err != nil {
		return "", fmt.Errorf("list the ballots that a change would cancel: %w", err)
	}
	var prepared []string
	for _, other := range all {
		if other.Official && other.Phase == election.PhaseDefined {
			prepared = append(prepared, strconv.Quote(other.Title))
		}
	}
	if len(prepared) == 0 {
		return "", nil
	}
	return fmt.Sprintf("a change of parties can take effect as soon as %q is finished, and will cancel what has not opened by then: %s",
		b.Title, strings.Join(prepared, ", ")), nil
}

// warnOfChange adds the [OfficeReader.changeWarning] to a plan that prepares a ballot, or that
// finishes one and so may release the change.
func (o *OfficeReader) warnOfChange(ctx context.Context, p *recordPlan, progress problem.Progress) error {
	if !o.changeWaits(ctx) {
		return nil
	}

	phase := election.PhaseDefined
	switch p.Action {
	case election.ActionDefine, ActionAmend:
	case election.ActionClosing, election.ActionClose, election.ActionCountSum, election.ActionResult, election.ActionCertify:
		phase = election.PhaseClosing
	case election.ActionOpen:
		return nil
	default:
		s, err := o.loadState(ctx, p.Ballot.ID.String(), progress)
		if err != nil || s.phase() != election.PhaseDefined {
			return err
		}
	}

	warning, err := o.changeWarning(ctx, p.Ballot, phase)
	p.Warnings = appendWarning(p.Warnings, warning)
	return err
}

// appendWarning appends a warning unless it is empty.
func appendWarning(all []string, warning string) []string {
	if warning == "" {
		return all
	}
	return append(all, warning)
}
