package ballots

import (
	"context"
	"fmt"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/record"
	"pyvnode/ledger/sealed/ceremony"
	"pyvnode/ledger/store"
	"pyvnode/node/apps/ballots/trustee"
	"pyvnode/node/base/access/authority"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// Backups leave out key shares, so a restored trustee has lost its share until it is given the saved
// copy. Its node reports both the loss and the recovery in a record of kind key-share. The report
// is on the ledger so that it reaches the registrar even if the two are never online together. No
// tally reads that kind.

const (
	fieldSubject = authority.FieldSubject
	fieldState   = "state"
	stateLost    = "lost"
	stateHeld    = "held"
)

// shareReport returns the payload with which a trustee's node reports the state of its key share.
func shareReport(ballot record.ContentID, lost bool) *record.Dict {
	state := stateHeld
	if lost {
		state = stateLost
	}
	return new(record.Dict).Set(record.Text(fieldSubject), record.Text(ballot.String())).Set(record.Text(fieldState), record.Text(state))
}

// reportedLost returns the trustees whose latest report says that their key share is lost.
func (o *OfficeReader) reportedLost(ctx context.Context, d *election.Definition) (map[ledger.Origin]bool, error) {
	reports, err := store.List(ctx, o.reader.Store(), authority.KindKeyShare)
	if err != nil {
		return nil, err
	}
	lost := map[ledger.Origin]bool{}
	for entry, err := range reports.All(ctx) { // the entries of one log arrive in order
		if err != nil {
			return nil, err
		}
		ref := entry.Ref()
		if d.Trustee(ref.Origin) == 0 {
			continue
		}
		if r, err := record.Parse(entry.Record); err == nil && records.TextField(r, fieldSubject) == d.ID.String() {
			if delete(lost, ref.Origin); records.TextField(r, fieldState) == stateLost {
				lost[ref.Origin] = true
			}
		}
	}
	return lost, nil
}

// ShareLoss describes a secret ballot whose count still needs key shares that trustees have lost.
type ShareLoss struct {
	Ballot BallotName
	Lost   []ledger.Origin // the trustees without their share
	// Own is set if this node is one of the trustees in Lost.
	Own bool
	// Left is the number of trustees that still hold their key share.
	Left      int
	Threshold int
}

// TooFew reports whether the remaining key shares cannot decrypt the count.
func (l *ShareLoss) TooFew() bool { return l.Left < l.Threshold }

// Message describes the loss and its consequence.
func (l *ShareLoss) Message(parties ledger.Parties) string {
	who := parties.List(l.Lost)
	if l.Own && len(l.Lost) == 1 {
		who = "this node"
	}
	consequence := fmt.Sprintf("it can still be counted with the remaining %s", problem.Plural(l.Left, "share", "shares"))
	if l.TooFew() {
		consequence = "it cannot be counted until a saved copy is restored"
	}
	return fmt.Sprintf("%s lost %s of the secret ballot %q: %s", who,
		problem.PluralWord(len(l.Lost), "its key share", "their key shares"), l.Ballot.Title, consequence)
}

// ShareLoss returns the lost key shares of a ballot, or nil if none that matter are lost.
func (b *BallotStatus) ShareLoss() *ShareLoss { return b.Sealed.loss(b.BallotName) }

// loss returns the ballot's lost key shares, or nil if none that matter are lost.
func (s *SealedStatus) loss(ballot BallotName) *ShareLoss {
	if s == nil || s.Key == ceremony.Failed {
		return nil
	}
	l := &ShareLoss{Ballot: ballot, Threshold: s.Threshold}
	for i := range s.Trustees {
		if t := &s.Trustees[i]; s.StateOf(t) == TrusteeLost {
			l.Lost, l.Own = append(l.Lost, t.Origin), l.Own || t.Own
		}
	}
	if len(l.Lost) == 0 {
		return nil
	}
	l.Left = len(s.Trustees) - len(l.Lost)
	return l
}

// shareLoss returns the lost key shares of a ballot, or nil.
func (o *OfficeReader) shareLoss(ctx context.Context, ballot record.ContentID) (*ShareLoss, error) {
	s, err := o.loadState(ctx, ballot.String(), nil)
	if err != nil {
		return nil, err
	}
	status, err := o.sealedStatus(ctx, s, s.closed)
	return status.loss(nameOf(s.Definition)), err
}

// lacksKeyShares reports whether too many key shares of a ballot are lost to decrypt its count.
func (o *OfficeReader) lacksKeyShares(ctx context.Context, s *ballotState) (bool, error) {
	loss, err := o.shareLoss(ctx, s.ID)
	return loss != nil && loss.TooFew(), err
}

// LostShares returns the unfinished secret ballots for which key shares are lost.
func LostShares(ctx context.Context, r *records.Reader, secrets *trustee.Secrets) ([]ShareLoss, error) {
	if !store.HasKind(ctx, r.Store(), election.KindBallot) {
		return nil, nil
	}
	o := newOfficeReader(r, ElectionOptions{Secrets: secrets})
	if err := o.countHeld(ctx, nil); err != nil {
		return nil, err
	}
	return (&shareWatcher{OfficeReader: o}).check(ctx)
}

// shareWatcher finds lost key shares. It remembers finished ballots, which are costly to load.
type shareWatcher struct {
	*OfficeReader
	finished []record.ContentID
	// report writes this node's report on its own share; nil writes none.
	report func(ctx context.Context, ballot record.ContentID, payload *record.Dict)
}

func (w *shareWatcher) check(ctx context.Context) (losses []ShareLoss, err error) {
	all, err := w.tallies.Ballots(ctx)
	if err != nil {
		return nil, err
	}
	for _, b := range all {
		if b.Standing != livetally.Official || b.Newest != b.ID || b.ItemOf != nil || slices.Contains(w.finished, b.ID) {
			continue
		}
		loss, err := w.checkBallot(ctx, &b)
		if err != nil {
			return nil, err
		}
		if loss != nil {
			losses = append(losses, *loss)
		}
	}
	return losses, nil
}

func (w *shareWatcher) checkBallot(ctx context.Context, b *livetally.Ballot) (*ShareLoss, error) {
	d, err := w.tallies.Definition(ctx, b.ID)
	if err != nil || d.Sealed == nil {
		return nil, err
	}
	reported, err := w.reportedLost(ctx, d)
	if err != nil {
		return nil, err
	}
	own, _ := w.reader.Own()
	secret, _ := w.secret(b.ID) // a damaged file counts as missing
	if len(reported) == 0 && (secret != nil || d.Trustee(own) == 0) {
		return nil, nil
	}
	loss, err := w.shareLoss(ctx, b.ID)
	if err != nil {
		return nil, err
	}
	mustReportRecovery := secret != nil && reported[own]
	if loss == nil && b.Phase == election.PhaseClosed && !mustReportRecovery {
		w.finished = append(w.finished, b.ID)
	} else if lost := loss != nil && loss.Own; lost != reported[own] && w.report != nil {
		w.report(ctx, b.ID, shareReport(b.ID, lost))
	}
	return loss, nil
}
