package electionapp

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/network/change"
)

// Unfinished implements [core.App].
func (a *App) Unfinished(ctx context.Context, kind change.WorkKind) ([]change.Unfinished, error) {
	switch kind {
	case change.Blocking:
		return a.openBallots(ctx)
	case change.LooseEnd:
		return a.uncertifiedResults(ctx)
	case change.Notice:
		return a.unsignedMinutes(ctx)
	}
	return nil, nil
}

// Uncounted returns the official ballots that are open, or closed but not yet decrypted. A ballot that
// never opened has no votes to lose.
func Uncounted(all []ballots.ListedBallot) []ballots.ListedBallot {
	return slices.DeleteFunc(slices.Clone(all), func(b ballots.ListedBallot) bool {
		return !b.Official || b.Phase == election.PhaseDefined || b.Phase == election.PhaseClosed && !b.Hidden
	})
}

func (a *App) openBallots(ctx context.Context) (work []change.Unfinished, err error) {
	all, err := a.Reader().List(ctx, ballots.ListBallots{}, nil)
	for _, b := range Uncounted(all) {
		text := fmt.Sprintf("the ballot %q must be closed and counted", b.Title)
		work = append(work, change.Unfinished{Text: text, Party: b.Registrar})
	}
	return work, err
}

func (a *App) uncertifiedResults(ctx context.Context) (work []change.Unfinished, err error) {
	if len(a.host.Genesis().Cosigners) == 0 {
		return nil, nil // see unsignedMinutes
	}
	office := a.Reader()
	all, err := office.List(ctx, ballots.ListBallots{}, nil)
	for _, b := range all {
		if b.Official && b.Phase == election.PhaseClosed && lacksCertificate(ctx, office, b.ID) {
			text := fmt.Sprintf("the result of %q has no certificate", b.Title)
			work = append(work, change.Unfinished{Text: text})
		}
	}
	return work, err
}

// unsignedMinutes are not loose ends, because scripts rely on a sole party's change completing by itself.
func (a *App) unsignedMinutes(ctx context.Context) (work []change.Unfinished, err error) {
	if g := a.host.Genesis(); len(g.Cosigners) > 0 || !ballots.OneParty(&g.Rules) {
		return nil, nil
	}
	office := a.Reader()
	all, err := office.List(ctx, ballots.ListBallots{}, nil)
	for _, b := range all {
		switch {
		case !b.Official || !b.IsMeeting || b.Phase == election.PhaseDefined:
		case b.Phase != election.PhaseClosed:
			text := fmt.Sprintf("the change will not wait for the minutes of %q, and nobody can sign them afterwards", b.Title)
			work = append(work, change.Unfinished{Text: text})
		case lacksCertificate(ctx, office, b.ID):
			text := fmt.Sprintf("the minutes of %q are not signed, and nobody can sign them after the change", b.Title)
			work = append(work, change.Unfinished{Text: text})
		}
	}
	return work, err
}

func lacksCertificate(ctx context.Context, office ballots.Reader, ballot record.ContentID) bool {
	_, err := office.Certificate(ctx, ballots.BallotQuestion{Ballot: ballot.String()}, nil)
	refused, ok := errors.AsType[*problem.RefusedError](err)
	return ok && refused.Reason == "no-certificate"
}
