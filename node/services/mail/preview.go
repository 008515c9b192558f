package mail

import (
	"context"
	"unicode/utf8"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/members"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/locale"
)

// maxNote is the maximum length of [Mailing.Note] in characters.
const maxNote = 2000

// CheckNote returns an error if a personal message is too long.
func CheckNote(note string) error {
	if utf8.RuneCountInString(note) > maxNote {
		return problem.Refuse(problem.ClassUsage, "usage", "shorten it", "the message has more than %d characters", maxNote)
	}
	return nil
}

// Coverage counts how many members a mailing of cards would reach.
type Coverage struct {
	Emailed   int
	NoAddress int // theirs is missing or malformed
	Shared    int // held back, because another member has the same address
}

// CoverageOf returns the coverage of a member list.
func CoverageOf(list []members.Member) (c Coverage) {
	var a audience
	for _, m := range list {
		a.targets = append(a.targets, &target{Recipient: Recipient{Address: m.Person.Email}, person: m.ID.String()})
	}
	a.checkAddresses()

	for _, t := range a.targets {
		switch {
		case t.Obstacle != "":
			c.NoAddress++
		case t.Shared:
			c.Shared++
		default:
			c.Emailed++
		}
	}
	return c
}

// Sample describes the email with the card for a draft. Its link and code do not work.
type Sample struct {
	Draft *ballots.BallotDraft
	Name  string // in the greeting
	Note  string // see [Mailing.Note]
}

// Preview returns the letter of a sample.
func (s *Service) Preview(sample Sample) *Letter {
	d := sample.Draft
	status := &ballots.BallotStatus{
		BallotName: ballots.BallotName{Title: d.Title, Test: d.Test},
		Definition: d,
		Phase:      election.PhaseOpen,
	}
	page, public := s.o.Links()
	bm := &ballotMailing{s, status, s.o.Branding().Name, page, public}

	facts := voterFacts{Name: sample.Name, Language: locale.Spoken(d.Language)}
	return bm.cardLetter(voterLetter{voterFacts: facts, card: new(storedCard), note: sample.Note}, true)
}

// SendSample sends a sample to the mailbox itself.
func (s *Service) SendSample(ctx context.Context, sample Sample) error {
	setup := s.config.Load().Setup
	if setup == nil {
		return errNoMailbox
	}
	return s.sendNow(ctx, setup.From, s.Preview(sample))
}

// CheckMailbox logs in to the mail server, and returns an error if the mailbox cannot send. It sends nothing.
func (s *Service) CheckMailbox(ctx context.Context) error {
	setup := s.config.Load().Setup
	if setup == nil {
		return errNoMailbox
	}
	conn := s.newTransport(setup)
	defer conn.close()

	if f := conn.probe(ctx); f != nil && f.scope == ofMailbox {
		f.redact(setup.Password, new(Letter))
		return f.problem
	}
	return nil
}
