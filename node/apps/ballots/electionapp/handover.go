package electionapp

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/network/change"
)

// Unfinished implements [core.App].
func (a *App) Unfinished(ctx context.Context, kind change.WorkKind) ([]change.Unfinished, error) {
	return Unfinished(ctx, a.Reader(), a.host.Genesis(), kind)
}

// Unfinished lists the work of one kind that ends with the network g. A ballot is unfinished until it
// is closed, decided and signed. It blocks a change while it has uncounted votes, and a result that
// cosigners have yet to sign is a loose end. Everything else is a notice, because scripts rely on a
// sole party's change completing by itself.
func Unfinished(ctx context.Context, office ballots.Reader, g *ledger.Genesis, kind change.WorkKind) (work []change.Unfinished, err error) {
	all, err := office.List(ctx, ballots.ListBallots{}, nil)
	if err != nil {
		return nil, fmt.Errorf("list the ballots: %w", err)
	}

	hasCosigners := len(g.Cosigners) > 0
	for _, b := range all {
		switch {
		case !b.Official:
		case kind == change.Blocking && isUncounted(b):
			work = append(work, change.Unfinished{
				Text:        fmt.Sprintf("the ballot %q must be closed and counted", b.Title),
				Party:       b.Registrar,
				IfAbandoned: fmt.Sprintf("the change interrupts %q, and its votes will never be counted", b.Title),
			})
		case kind == change.LooseEnd && hasCosigners && lacksCertificate(ctx, office, b):
			work = append(work, change.Unfinished{Text: fmt.Sprintf("the result of %q has no certificate", b.Title)})
		case kind == change.Notice:
			texts, failed := notices(ctx, office, g, b)
			err = errors.Join(err, failed)
			for _, text := range texts {
				notice := change.Unfinished{Text: text}
				if isUncounted(b) {
					notice.Party = b.Registrar
				}
				work = append(work, notice)
			}
		}
	}
	return work, err
}

// notices describes the steps that a ballot still needs to be closed, decided and signed, leaving out
// those that hold up a change of parties.
func notices(ctx context.Context, office ballots.Reader, g *ledger.Genesis, b ballots.ListedBallot) (texts []string, err error) {
	add := func(format string, args ...any) { texts = append(texts, fmt.Sprintf(format, args...)) }
	signsAlone := len(g.Cosigners) == 0 && ballots.OneParty(&g.Rules)

	switch {
	case b.Phase == election.PhaseDefined && b.IsMeeting:
		add("the meeting %q has not started, and the change cancels it with its roll, cards and agenda", b.Title)
	case b.Phase == election.PhaseDefined:
		add("the vote %q has not opened, and the change cancels it with its roll and cards", b.Title)
	case isUncounted(b) && signsAlone && b.IsMeeting:
		add("the change will not wait for the minutes of %q, and nobody can sign them afterwards", b.Title)
	case isUncounted(b) && signsAlone:
		add("the change follows the count of %q at once, and nobody can sign the result or settle a tie afterwards", b.Title)
	case isUncounted(b) && len(g.Cosigners) == 0:
		add("the change follows the count of %q at once, and nobody can settle a tie afterwards", b.Title)
	case !signsAlone || !lacksCertificate(ctx, office, b):
	case b.IsMeeting:
		add("the minutes of %q are not signed, and nobody can sign them after the change", b.Title)
	default:
		add("the result of %q is not signed, and nobody can sign it after the change", b.Title)
	}
	if b.Phase != election.PhaseClosed || b.Hidden {
		return texts, nil
	}

	s, err := ballots.SummaryOf(ctx, office, ballots.BallotQuestion{Ballot: b.ID.String()}, nil)
	if err != nil {
		return texts, fmt.Errorf("count %q: %w", b.Title, err)
	}
	for i := range s.Document.Items {
		item := &s.Document.Items[i]
		name := fmt.Sprintf("%q", b.Title)
		if b.IsMeeting {
			name = fmt.Sprintf("the item %q of %q", item.Title, b.Title)
		}
		switch {
		case item.State == election.StateUnfinished:
			add("%s is not counted, and nobody can count it after the change", name)
		case ballots.HasOpenTie(item):
			add("%s has a tie, and nobody can settle it after the change", name)
		}
	}
	return texts, nil
}

// Uncounted returns the official ballots that are open, or closed but not yet decrypted.
func Uncounted(all []ballots.ListedBallot) []ballots.ListedBallot {
	return slices.DeleteFunc(slices.Clone(all), func(b ballots.ListedBallot) bool { return !b.Official || !isUncounted(b) })
}

// isUncounted reports whether a ballot has opened, and has no readable result yet.
func isUncounted(b ballots.ListedBallot) bool {
	return b.Phase != election.PhaseDefined && (b.Phase != election.PhaseClosed || b.Hidden)
}

// lacksCertificate reports whether a ballot is closed, and waits for signatures.
func lacksCertificate(ctx context.Context, office ballots.Reader, b ballots.ListedBallot) bool {
	if b.Phase != election.PhaseClosed {
		return false
	}
	_, err := office.Certificate(ctx, ballots.BallotQuestion{Ballot: b.ID.String()}, nil)
	refused, ok := errors.AsType[*problem.RefusedError](err)
	return ok && refused.Reason == "no-certificate"
}
