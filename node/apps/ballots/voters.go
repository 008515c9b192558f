package ballots

import (
	"context"
	"errors"
	"slices"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// VotersQuestion requests a ballot's voters from all stored entries, whether vouched for or not.
type VotersQuestion struct {
	Ballot string `json:"ballot"`
	At     string `json:"at,omitempty"`    // the entry as of which to count; see [BallotQuestion]
	Voter  string `json:"voter,omitempty"` // limits the list to this voter ID
	// Superseded lists the voters of the ballot's earlier versions instead, oldest first. They include
	// those who were removed, whom an amendment does not copy.
	Superseded bool `json:"superseded,omitempty"`
}

// Voter is a voter's current registration in a ballot.
type Voter struct {
	VoterID   string              `json:"nuuid"`
	Reg       record.ContentID    `json:"reg"`
	At        records.Place       `json:"at"`
	Commit    string              `json:"commit"`
	Weight    int64               `json:"weight"`
	Class     election.VoterClass `json:"class"`
	Card      *election.CardKey   `json:"card,omitempty"`
	Desk      *ledger.Origin      `json:"desk,omitempty"`
	Proxy     string              `json:"proxy,omitempty"` // voter ID of the proxy holder
	Contested bool                `json:"contested,omitempty"`
	// Stands is the voter's effective action: cast, uncast or withdraw. It is empty if there is
	// none.
	Stands election.Action `json:"stands,omitempty"`
	// FormerCards are the voter's earlier cards, which may have been lost.
	FormerCards []election.CardKey `json:"former_cards,omitempty"`
	// FormerVote is set if the vote that counts was cast with one of FormerCards. It is available
	// only inside the node.
	FormerVote bool `json:"-"`
}

// Voters implements [Elections].
func (o *OfficeReader) Voters(ctx context.Context, q VotersQuestion, p problem.Progress, each func(*Voter) error) error {
	o, err := o.holder(ctx, q.Ballot, p)
	if err != nil {
		return err
	}
	s, err := o.loadState(ctx, q.Ballot, p)
	if err != nil {
		return err
	}
	registrations, err := o.registrations(ctx, s, q, p)
	if err != nil {
		return err
	}
	var v Voter
	replaced := map[record.ContentID]election.Action{} // actions under replaced registrations, keyed by the successor
	actedWith := map[string]election.CardKey{}         // the cards of those actions, by voter ID
	former := map[record.ContentID][]election.CardKey{}
	contested := map[string]bool{} // by voter ID, because a new card does not end an objection
	for i := range registrations {
		r := &registrations[i]
		if q.Voter != "" && r.VoterID != q.Voter {
			continue
		}
		if r.Contested {
			contested[r.VoterID] = true
		}
		stands, card := replaced[r.ID], actedWith[r.VoterID]
		if r.Decides {
			stands, card = r.Stands, r.Card
		}
		if r.Replaced != nil {
			if stands != "" {
				replaced[*r.Replaced], actedWith[r.VoterID] = stands, card
			}
			if former[*r.Replaced] = former[r.ID]; r.Card != (election.CardKey{}) {
				former[*r.Replaced] = append(former[r.ID], r.Card)
			}
			continue
		}
		v = Voter{VoterID: r.VoterID, Reg: r.ID, At: records.Place(r.At), Commit: r.Commit, Weight: r.Weight, Class: r.Class, Proxy: s.Holder(r.Registration), Contested: contested[r.VoterID], Stands: stands, FormerCards: former[r.ID]}
		if stands == election.ActionCast && s.Meeting == nil {
			v.FormerVote = card != r.Card && card != election.CardKey{}
		}
		if r.Desk != (ledger.Origin{}) {
			v.Desk = &r.Desk
		} else {
			v.Card = &r.Card
		}
		if err := each(&v); err != nil {
			return err
		}
	}
	return nil
}

// supersededRegistrations returns the registrations in the earlier versions of a ballot.
func (o *OfficeReader) supersededRegistrations(ctx context.Context, s *ballotState, voter string) (all []election.RegState, err error) {
	for _, version := range s.Amends {
		some, err := o.tallies.Registrations(ctx, version, voter)
		if err != nil {
			return nil, err
		}
		all = append(all, some...)
	}
	return all, nil
}

// registrations returns the registrations accepted from the registrar's log, as of q.At if set. If
// q names a voter, other voters' may be omitted. Registrations that missed the close are excluded.
func (o *OfficeReader) registrations(ctx context.Context, s *ballotState, q VotersQuestion, p problem.Progress) ([]election.RegState, error) {
	if q.Superseded {
		return o.supersededRegistrations(ctx, s, q.Voter)
	}
	if q.At != "" {
		r, _, err := o.countAt(ctx, s, q.At, p)
		if err != nil {
			return nil, err
		}
		return r.Registrations, nil
	}
	if s.closed != nil {
		return s.closed.Registrations, nil
	}
	return o.tallies.Registrations(ctx, s.ID, q.Voter)
}

// MaxEnrolled is the maximum number of voters in one batch.
const MaxEnrolled = 1000

// Enrolling is a batch of voters to register. Their voter IDs and cards must already exist.
type Enrolling struct {
	Ballot string        `json:"ballot"`
	Voters []Registering `json:"voters"` // at most [MaxEnrolled]
}

// Enrolled counts the voters that were newly registered and those that already were.
type Enrolled struct {
	New  int            `json:"new"`
	Held int            `json:"held"`
	Last *records.Place `json:"last,omitempty"` // the last new entry; confirming it confirms them all
}

// Enroll implements [Elections].
func (o *Office) Enroll(ctx context.Context, e Enrolling, p problem.Progress) (*Enrolled, error) {
	if err := records.MayWrite(o.reader); err != nil {
		return nil, err
	}
	if len(e.Voters) > MaxEnrolled {
		return nil, problem.Refuse(problem.ClassUsage, "usage", "", "at most %d voters are registered at once", MaxEnrolled)
	}
	if o.writer == nil {
		return nil, errors.ErrUnsupported
	}
	o.acting.Lock()
	defer o.acting.Unlock()
	if err := o.refuseEnded(ctx, e.Ballot, p); err != nil {
		return nil, err
	}
	if err := o.refuseItemAct(ctx, &Act{Action: election.ActionRegister, Ballot: e.Ballot}); err != nil {
		return nil, err
	}
	s, err := o.loadState(ctx, e.Ballot, p)
	if err != nil {
		return nil, err
	}
	if err := s.takesVoters(); err != nil {
		return nil, err
	}
	done := &Enrolled{}
	toMake, err := o.newRegistrations(ctx, s, e.Voters)
	done.Held = len(e.Voters) - len(toMake)
	if err != nil || len(toMake) == 0 {
		return done, err
	}
	entered, err := o.enter(ctx, s.ID, toMake, p)
	done.New, done.Last = entered.New, entered.Last
	return done, err
}

// enter writes registrations to the ledger, skipping those that are already stored.
func (o *Office) enter(ctx context.Context, ballot record.ContentID, toMake []records.ToMake, p problem.Progress) (*Enrolled, error) {
	done := &Enrolled{}
	err := o.writer.NotedOnce(ctx, ballot.String(), func(w records.Writer) (string, error) {
		_, err := w.Write(ctx, records.MakeAll(ctx, w.Genesis(), toMake), true, func(out records.Outcome) error {
			if out.Fate != records.Stored {
				return out.Err
			}
			done.New++
			done.Last = &records.Place{Origin: out.Ack.Origin, Seq: out.Ack.Seq, Hash: out.Ack.Hash}
			p.Tell(problem.Work{What: RegisteringVoters, Unit: "voters", Done: uint64(done.New), Total: uint64(len(toMake))})
			return nil
		})
		return problem.Plural(done.New, "voter", "voters") + " registered", err
	})
	return done, err
}

// newRegistrations validates all voters and returns the records to write for those not yet
// registered. Each voter is one of these:
//
//   - registered already in exactly this way, and skipped, so that a batch can be repeated;
//   - a replacement, such as a new card, which needs a voter with that ID on the roll;
//   - a new voter, whose ID and commitment must be unused, and who must not be too late.
//
// For example, if Ana is registered at a desk, a batch with Ana at that desk and Ben yields one
// record, for Ben. A batch with Ana on a card is refused, unless it says that it replaces her.
func (o *OfficeReader) newRegistrations(ctx context.Context, s *ballotState, voters []Registering) (toMake []records.ToMake, err error) {
	roll, err := o.partOfRoll(ctx, s, concerning(voters))
	if err != nil {
		return nil, err
	}
	if i := slices.IndexFunc(voters, func(in Registering) bool { return in.VoterID == "" || in.NewCard }); i >= 0 {
		return nil, problem.Refuse(problem.ClassUsage, "usage", "", "voter %d has no voter ID or asks for a new card, which a batch does not support", i+1)
	}
	voters = slices.Clone(voters)
	SortRegistrations(voters)
	for i := range voters {
		in := &voters[i]
		other := roll.voters[in.VoterID]
		r, err := o.batchRegistration(ctx, s, in, other)
		if err != nil {
			return nil, err
		}
		if err := roll.mayHold(r); err != nil {
			return nil, err
		}
		payload, err := r.Payload()
		if err != nil {
			return nil, problem.Refuse(problem.ClassUsage, "bad-registration", "", "voter %s cannot be registered this way: %v", r.VoterID, err)
		}

		if other != nil && sameRegistration(other.Registration, r) {
			continue
		}
		if in.Replaces == "" {
			if err := s.mayJoin(r, other, roll.commits[r.Commit]); err != nil {
				return nil, err
			}
		}
		roll.put(&election.RegState{Registration: r})
		toMake = append(toMake, records.ToMake{Kind: election.KindVote, Payload: payload})
	}
	return toMake, nil
}

// batchRegistration builds the registration that one voter of a batch asks for. old is the current
// registration with that voter ID, or nil.
func (o *OfficeReader) batchRegistration(ctx context.Context, s *ballotState, in *Registering, old *election.RegState) (*election.Registration, error) {
	r := &election.Registration{
		Ballot:       s.ID,
		BUUID:        s.UUID,
		VoterID:      in.VoterID,
		ElectronicID: uuid.NewString(),
		Weight:       max(in.Weight, 1),
		Commit:       in.Commit,
		Proxy:        in.Proxy,
	}
	if in.Replaces != "" {
		if old == nil || in.Replaces != in.VoterID {
			return nil, problem.Refuse(problem.ClassNotFound, "not-registered", "see who is registered",
				"voter %s is not on the roll any more", r.VoterID).Try(problem.ListVoters, nameOf(s.Definition).Short())
		}
		if err := o.refuseRevival(ctx, s, old); err != nil {
			return nil, err
		}
		if err := in.takeOver(r, old); err != nil {
			return nil, err
		}
		if !in.hasMethod() {
			return r, nil // The voter keeps their card or desk.
		}
	}
	return r, s.actingFor(&recordPlan{Acted: &Acted{}}, r, in, o.reader.Genesis().Network())
}

// mayJoin refuses a new voter who is too late, or already on the roll. sameID and samePerson are the
// registrations with their voter ID and with their commitment, or nil.
func (s *ballotState) mayJoin(r *election.Registration, sameID, samePerson *election.RegState) error {
	if sameID != nil {
		return problem.Refuse(problem.ClassFailure, "duplicate-registration", "see who is registered",
			"voter %s is registered already, in another way", r.VoterID).Try(problem.ListVoters, s.ID.String()[:records.ShortBallot])
	}
	if samePerson != nil {
		return problem.Refuse(problem.ClassFailure, "duplicate-registration", "somebody else may be registering the same people; when that is done, run this again",
			"the person behind voter ID %s is registered already, as voter %s", r.VoterID, samePerson.VoterID)
	}
	return s.notLate()
}

// RegisteringVoters is the progress label used while voters are being registered.
const RegisteringVoters = "registering"
