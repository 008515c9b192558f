package mail

import (
	"cmp"
	"context"
	"slices"

	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

// Send carries out a mailing. It returns once the messages are durably queued. The request selects
// one of five cases:
//
//   - DryRun reports who would be emailed, or what replacing a card would change.
//   - Cancel cancels the mailing's queued messages.
//   - SampleTo sends the preview to that address at once, and queues nothing.
//   - Replace cancels one voter's card, and queues a new one.
//   - Any other request queues a message for each selected recipient.
//
// For example, if Ada's card was accepted and Ben has not been emailed, Mailing{Kind: Card, Of: "Roof"}
// queues only Ben's card. Repeating the request queues nothing.
func (s Sender) Send(ctx context.Context, v *vault.Vault, m Mailing) (*Report, error) {
	spoken, err := m.check()
	if err != nil {
		return nil, err
	}

	// Testing the voting page is slow, so it happens before the outbox is locked.
	var unreachable error
	if m.queuesMessages() && m.Kind.linksToVotingPage() {
		unreachable = s.o.VerifyAddress(ctx)
	}

	var a *audience
	err = s.withOutbox(ctx, v, func(o *outbox) (err error) {
		a, err = s.audience(ctx, v, o, &m, spoken, true)
		if err != nil {
			return err
		}
		if a.Blocked == nil && s.config.Load().Setup == nil {
			a.Blocked = explain.Error(errNoMailbox)
		}
		a.Unrecorded = s.unrecorded(a)

		// The count of voters who were left out is saved even if the request fails.
		err = s.applyRequest(ctx, v, o, a, &m, unreachable)
		return cmp.Or(err, s.saveLeftOut(o, a))
	})
	if err != nil {
		return nil, err
	}

	a.finish()
	if m.MemberLink && !m.Cancel && a.Preview != nil {
		a.Preview = withMemberLink(a.Preview, "")
	}
	if m.SampleTo != "" && !m.DryRun {
		if err := s.sendSample(ctx, a, m.SampleTo); err != nil {
			return nil, err
		}
	}
	return &a.Report, nil
}

// queuesMessages reports whether the request emails its recipients, unlike a dry run, a
// cancellation or a sample.
func (m *Mailing) queuesMessages() bool {
	return !m.DryRun && !m.Cancel && m.SampleTo == ""
}

// applyRequest selects the recipients, and changes the outbox as the request asks. unreachable is the
// error from testing the voting page, if any. The caller must hold mu.
func (s Sender) applyRequest(ctx context.Context, v *vault.Vault, o *outbox, a *audience, m *Mailing, unreachable error) error {
	if m.Cancel && !m.DryRun {
		return a.cancel(o)
	}

	if err := a.choose(m); err != nil {
		return err
	}
	s.checkMemberLink(a, m)
	if m.Kind == Result && a.Blocked == nil && a.hasSelected() {
		if err := s.prepareResult(ctx, a, m); err != nil {
			return err
		}
	}

	// A dry run of a replacement continues, because the steps below report what it would change.
	canReplace := m.Replace && a.Blocked == nil
	switch {
	case !m.queuesMessages() && !canReplace:
		return nil
	case a.Blocked != nil:
		return a.Blocked
	case unreachable != nil:
		return unreachable
	}

	if err := a.saveAddress(ctx, v, m); err != nil {
		return err
	}
	if m.Replace {
		return s.replaceCard(ctx, v, o, a, m)
	}
	if err := a.enqueue(o, m); err != nil {
		return err
	}
	if m.Again && m.Only == "" {
		return s.supersedeEarlierMailings(a)
	}
	return nil
}

func (a *audience) hasSelected() bool {
	return slices.ContainsFunc(a.targets, func(t *target) bool { return t.Selected })
}

// prepareResult makes the member link and the certificate that result emails carry. If the request
// queues nothing, prepareResult only adds the warnings about them.
func (s Sender) prepareResult(ctx context.Context, a *audience, m *Mailing) error {
	preview := !m.queuesMessages()
	if m.MemberLink {
		if err := s.ensureMemberLink(ctx, a, preview); err != nil {
			return err
		}
	}
	if warning := s.signResult(ctx, a, preview); warning != "" {
		a.Warnings = append(a.Warnings, warning)
	}
	return nil
}

// supersedeEarlierMailings forgets the voting page and the stored counts of earlier messages, such as
// those from before a restore. They no longer matter once everybody has been emailed again.
func (s *Service) supersedeEarlierMailings(a *audience) error {
	s.notePage(a.Kind, a.subjects[0], true)
	return s.changeSummaries(func(all map[string]Summary) {
		for _, subject := range a.subjects {
			delete(all, summaryKey(a.Kind, subject))
		}
	})
}

// sendSample sends the mailing's preview to an address, without the queue.
func (s *Service) sendSample(ctx context.Context, a *audience, address string) error {
	if a.Preview == nil {
		return problem.Refuse(problem.ClassFailure, "no-recipients", "", "there is no message to show yet")
	}
	sample, err := s.addResultSecret(ctx, a.Preview, a.subjects[0])
	if err != nil {
		return err
	}
	return s.sendNow(ctx, address, sample)
}
