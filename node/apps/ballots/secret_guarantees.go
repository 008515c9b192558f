package ballots

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/ledger/sealed"
	"pyvnode/ledger/sealed/ceremony"
	"pyvnode/node/base/problem"
)

// Hides reports whether the ballot is secret and its tally is still encrypted. Only the turnout is
// known then.
func (s *SealedStatus) Hides() bool { return s != nil && s.Count != ceremony.Opened }

// Closed reports whether there is a tally for the trustees to decrypt.
func (s *SealedStatus) Closed() bool { return s.Count != "" }

// Stuck reports whether the tally can never be decrypted.
func (s *SealedStatus) Stuck() bool { return s.Count == ceremony.Stuck }

// All reports whether decryption needs every trustee.
func (s *SealedStatus) All() bool { return s.Threshold == len(s.Trustees) }

// Origins returns the trustees.
func (s *SealedStatus) Origins() (all []ledger.Origin) {
	for _, t := range s.Trustees {
		all = append(all, t.Origin)
	}
	return all
}

// secrecy explains why the tally is not available and which trustees it is waiting for. It returns
// "" if the tally is available.
func (s *SealedStatus) secrecy(parties ledger.Parties) string {
	if !s.Hides() {
		return ""
	}
	by := fmt.Sprintf("any %d of these %d parties", s.Threshold, len(s.Trustees))
	if s.All() {
		by = fmt.Sprintf("these %d parties together", len(s.Trustees))
	}
	switch {
	case s.Void:
		return "the votes are secret, and are never decrypted: the item was stopped or is invalid"
	case s.Sole() && s.Trustees[0].Lost:
		return fmt.Sprintf("the votes are secret; %s has lost the only key, and cannot decrypt the totals until it is restored", parties.List(s.Origins()))
	case s.Sole() && s.Closed() && s.Officers:
		return fmt.Sprintf("the votes are secret; the totals are decrypted once the officer of %s approves", parties.List(s.Origins()))
	case s.Sole():
		return fmt.Sprintf("the votes are secret; %s holds the only key, and decrypts the totals after the close", parties.List(s.Origins()))
	case s.Stuck():
		return "the votes are secret, and nobody can open the count any more: " +
			"trustees signed two histories, or helped to open different counts. The vote has to be held again"
	case s.Closed() && len(s.Awaited()) == 0:
		return fmt.Sprintf("the votes are secret; the count is opened by %s, once the close is confirmed: %s", by, parties.List(s.Origins()))
	case s.Closed():
		return fmt.Sprintf("the votes are secret; the count is opened by %s: %s. It waits for %s", by, parties.List(s.Origins()), parties.List(s.Awaited()))
	}
	return fmt.Sprintf("the votes are secret; the count is opened after the close by %s: %s", by, parties.List(s.Origins()))
}

// Secrecy explains why a secret ballot's tally is not available and which trustees it is waiting
// for. It returns "" if the tally is available.
func (b *BallotStatus) Secrecy() string { return b.Sealed.secrecy(b.Parties) }

// Secrecy is like [BallotStatus.Secrecy].
func (t *Tally) Secrecy() string { return t.Sealed.secrecy(t.Parties) }

// refuseHidden returns a refusal while the tally is still encrypted.
func (o *OfficeReader) refuseHidden(ctx context.Context, s *ballotState, r *election.Result, what string) error {
	if r.Known() {
		return nil
	}
	st, err := o.sealedStatus(ctx, s, r)
	if err != nil {
		return err
	}
	return notOpen(nameOf(s.Definition), what, st.secrecy(o.reader.Genesis().Parties))
}

func notOpen(b BallotName, what, why string) error {
	return problem.Refuse(problem.ClassFailure, "count-not-open", "see how far it is", "%s yet: %s", what, why).Try(problem.ShowBallot, b.Short())
}

// ResultDocument returns the bytes of the result document. A secret ballot has none until its tally
// is decrypted.
func (t *Tally) ResultDocument() ([]byte, error) {
	if why := t.Secrecy(); why != "" {
		return nil, notOpen(t.BallotName, "there is no result", why)
	}
	return t.Bytes, nil
}

// Archiver exports secret ballots as Belenios archives. It is separate from [Reader] so that
// existing implementations of Reader remain valid.
type Archiver interface {
	// Archive calls each for successive chunks of the archive.
	Archive(ctx context.Context, q BallotQuestion, p problem.Progress, each func(part []byte) error) error
}

// archivePart is the size of an archive chunk in bytes.
const archivePart = 256 << 10

// WriteArchive writes the archive of a secret ballot whose tally is decrypted. [sealed.ArchiveName]
// gives its file name.
func WriteArchive(ctx context.Context, e Reader, q BallotQuestion, p problem.Progress, to io.Writer) error {
	a, ok := e.(Archiver)
	if !ok {
		return errors.ErrUnsupported
	}
	return a.Archive(ctx, q, p, func(part []byte) error {
		_, err := to.Write(part)
		return err
	})
}

// WriteArchiveFiles writes the archive and its share proofs to the current directory, and returns the
// names of the files. It overwrites an archive only if force is set.
func WriteArchiveFiles(ctx context.Context, e Reader, q BallotQuestion, force bool, p problem.Progress) ([]string, error) {
	s, err := e.Status(ctx, BallotQuestion{Ballot: q.Ballot}, p)
	if err != nil {
		return nil, err
	}
	archive, proofs := sealed.ArchiveName(s.ID), sealed.ProofsName(s.ID)
	if err := Vacant(force, "", archive); err != nil {
		return nil, err
	}

	// The archive appears only once its proofs are in place. Those of an earlier export are replaced.
	return []string{archive, proofs}, writeWhole(archive, force, func(to io.Writer) error {
		if err := WriteArchive(ctx, e, q, p, to); err != nil {
			return err
		}
		raw, err := ProofsOf(ctx, e, q, p)
		if err != nil {
			return err
		}
		return writeWhole(proofs, true, func(to io.Writer) error {
			_, err := to.Write(raw)
			return err
		})
	})
}

// parts adapts a function to [io.Writer].
type parts func([]byte) error

func (each parts) Write(part []byte) (int, error) { return len(part), each(part) }

// Archive implements [Archiver].
func (o *OfficeReader) Archive(ctx context.Context, q BallotQuestion, p problem.Progress, each func([]byte) error) error {
	o, err := o.holder(ctx, q.Ballot, p)
	if err != nil {
		return err
	}
	s, r, _, err := o.resultFor(ctx, q, p)
	if err != nil {
		return err
	}
	if s.Sealed == nil {
		return problem.Refuse(problem.ClassFailure, "not-secret", "everybody can count it from the ledger; see its count", "there is no archive for programs of Belenios: the votes of this ballot are not secret").
			Try(problem.CountBallot, nameOf(s.Definition).Short())
	}
	if err := o.refuseHidden(ctx, s, r, "there is no archive"); err != nil {
		return err
	}
	archive, err := r.Archive()
	if err != nil {
		return err
	}
	w := bufio.NewWriterSize(parts(each), archivePart)
	return errors.Join(archive.Write(w), w.Flush())
}

// trackers computes the trackers of encrypted votes.
type trackers struct{ election *sealed.Election }

// trackersOf returns a ballot's trackers. There are none until its key is generated.
func (o *OfficeReader) trackersOf(ctx context.Context, s *ballotState, r *election.Result) (trackers, error) {
	if s.Sealed == nil {
		return trackers{}, nil
	}
	if r.Sealed != nil {
		return trackers{r.Sealed.Key.Election}, nil
	}
	key, err := o.tallies.Key(ctx, s.ID)
	if err != nil || key.Stage != ceremony.Made {
		return trackers{}, err
	}
	return trackers{key.Election}, nil
}

// track returns the tracker that the voter's device showed for an encrypted vote, or "" if the vote
// is not for this ballot.
func (t trackers) track(card election.CardKey, vote []byte) string {
	if t.election == nil || vote == nil {
		return ""
	}
	tracker, err := t.election.Tracker(sealed.Point(card), vote)
	if err != nil {
		return ""
	}
	return tracker
}

// trackerSize is the length of a tracker.
const trackerSize = 43

// findTracker returns the ID of the vote whose tracker or tracking code is name. If there is none,
// it returns name.
func (o *OfficeReader) findTracker(ctx context.Context, s *ballotState, name string, p problem.Progress) (string, error) {
	if _, short := sealed.ParseTrackingCode(name); s.Sealed == nil || (!short && len(name) != trackerSize) {
		return name, nil
	}
	trackers, err := o.trackersOf(ctx, s, s.word)
	if err != nil {
		return "", err
	}
	cards, found := map[record.ContentID]election.CardKey{}, name
	network := o.reader.Genesis().Network()
	err = o.eachRecord(ctx, p, func(h *heldRecord) error {
		switch e := &h.event; {
		case e.Registration != nil && e.Registration.Ballot == s.ID:
			cards[e.Content] = e.Registration.Card
		case e.Statement != nil && e.Statement.Ballot == s.ID && sealed.MatchesTracker(name, trackers.track(cards[e.Statement.Reg], e.Statement.Sealed)):
			found = e.Statement.In(network).ID().String()
		}
		return nil
	}, election.KindVote)
	return found, err
}
