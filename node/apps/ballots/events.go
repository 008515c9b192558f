package ballots

import (
	"cmp"
	"context"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
)

// Registers is the content of a registration.
type Registers struct {
	ElectronicID string            `json:"uuid"`
	Weight       int64             `json:"weight"`
	Commit       string            `json:"commit"`
	Card         *election.CardKey `json:"card,omitempty"`
	Desk         *ledger.Origin    `json:"desk,omitempty"`
	Replaces     *record.ContentID `json:"replaces,omitempty"`
	Proxy        string            `json:"proxy,omitempty"` // voter ID of the proxy holder, if the ballot allows proxies
}

func registersOf(r *election.Registration) *Registers {
	s := &Registers{ElectronicID: r.ElectronicID, Weight: r.Weight, Commit: r.Commit, Replaces: r.Replaces, Proxy: r.Proxy}
	if r.Desk == (ledger.Origin{}) {
		s.Card = &r.Card
	} else {
		s.Desk = &r.Desk
	}
	return s
}

// ListEvents returns all events of a ballot, sorted by log and position.
func ListEvents(ctx context.Context, e Reader, q BallotQuestion, p problem.Progress) ([]*ToldEvent, error) {
	var events []*ToldEvent
	err := e.Events(ctx, EventsQuestion{BallotQuestion: q}, p, func(one *ToldEvent) error {
		kept := *one
		events = append(events, &kept)
		return nil
	})
	slices.SortStableFunc(events, func(a, b *ToldEvent) int {
		switch {
		case a.At == nil || b.At == nil:
			return boolToInt(a.At == nil) - boolToInt(b.At == nil)
		case a.At.Origin == b.At.Origin:
			return cmp.Or(cmp.Compare(a.At.Seq, b.At.Seq), a.Event.Compare(b.Event))
		}
		return a.At.Origin.Compare(b.At.Origin)
	})
	return events, err
}

func boolToInt(b bool) int {
	if b {
		return 1
	}
	return 0
}

// Participant is a voter and whether they took part. It does not reveal their choices.
type Participant struct {
	Voter
	Took ParticipationStatus `json:"took_part"`
}

// ParticipationStatus says whether a voter took part.
type ParticipationStatus string

// The participation statuses. A blank vote counts as taking part.
const (
	TookPart      ParticipationStatus = "yes"
	TookNone      ParticipationStatus = "no"
	TookBack      ParticipationStatus = "taken back"
	TookWithdrawn ParticipationStatus = "withdrawn"
)

// Participation returns every voter's participation, in order of registration.
func Participation(ctx context.Context, e Reader, q BallotQuestion, p problem.Progress) ([]Participant, error) {
	all := []Participant{}
	err := e.Voters(ctx, VotersQuestion{Ballot: q.Ballot, At: q.At}, p, func(v *Voter) error {
		if v.Class == election.OffRoll {
			return nil
		}
		took := map[election.Action]ParticipationStatus{election.ActionCast: TookPart, election.ActionUncast: TookBack, election.ActionWithdraw: TookWithdrawn}[v.Stands]
		all = append(all, Participant{*v, cmp.Or(took, TookNone)})
		return nil
	})
	return all, err
}
