package mail

import (
	"testing"

	"pyvnode/node/apps/ballots"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
	"pyvnode/node/nodetest"
)

func TestSendQueuesEachMessageOnce(t *testing.T) {
	t.Parallel()
	const (
		list      = "name,email\nAda,ada@example.org\nBen,ben@example.org\n"
		bothCards = "card ada@example.org, card ben@example.org"
	)
	cards := Mailing{Kind: Card}
	queueCards := func(f *fixture) { f.send(cards) }
	deliverCards := func(f *fixture) { f.deliver(cards) }
	removeMailbox := func(f *fixture) { nodetest.Must(f, f.sender.RemoveMailbox()) }
	breakPage := func(f *fixture) { f.unreachable = &problem.Problem{Reason: "unreachable"} }
	addTunnel := func(f *fixture) { f.status.Address = &health.Address{Kind: health.AddressProxy} }
	finishVote := func(f *fixture) {
		f.openBallot()
		f.closeBallot()
	}
	restore := func(f *fixture) {
		ballot := f.send(Mailing{Kind: Card, DryRun: true}).ID
		nodetest.Must(f, f.sender.changeSummaries(func(all map[string]Summary) {
			all[summaryKey(Card, ballot)] = Summary{Unrecorded: 2}
		}))
	}
	type steps = []func(*fixture)

	for name, c := range map[string]struct {
		before     steps
		request    Mailing
		refusal    string
		selected   int
		queued     string
		changes    bool // The report lists the effects of replacing a card.
		signed     bool // The result has a certificate afterwards.
		unrecorded int  // The summary has this count afterwards.
	}{
		"a first request queues everybody": {request: cards, selected: 2, queued: bothCards},
		"a dry run queues nothing":         {request: Mailing{Kind: Card, DryRun: true}, selected: 2},
		"a sample queues nothing":          {request: Mailing{Kind: Card, SampleTo: "nowhere"}, refusal: "bad-address"},
		"a repeat skips accepted messages": {before: steps{deliverCards}, request: cards},
		"again skips queued messages": {
			before: steps{queueCards}, request: Mailing{Kind: Card, Again: true}, queued: bothCards,
		},
		"again repeats accepted messages": {
			before: steps{deliverCards}, request: Mailing{Kind: Card, Again: true}, selected: 2, queued: bothCards,
		},
		"cancelling empties the queue": {before: steps{queueCards}, request: Mailing{Kind: Card, Cancel: true}},
		"a dry run cancels nothing": {
			before: steps{queueCards}, request: Mailing{Kind: Card, Cancel: true, DryRun: true}, queued: bothCards,
		},
		"sending needs a mailbox":          {before: steps{removeMailbox}, request: cards, refusal: "no-mailbox"},
		"cards need a working voting page": {before: steps{breakPage}, request: cards, refusal: "unreachable"},
		"cards need a tested tunnel":       {before: steps{addTunnel}, request: cards, refusal: "address-no-phone"},
		"reminders need a tested tunnel": {
			before: steps{(*fixture).openBallot, addTunnel}, request: Mailing{Kind: Reminder}, refusal: "address-no-phone",
		},
		"reminders need a working voting page": {
			before: steps{(*fixture).openBallot, breakPage}, request: Mailing{Kind: Reminder}, refusal: "unreachable",
		},
		"a result needs no voting page, and is signed": {
			before: steps{finishVote, breakPage}, request: Mailing{Kind: Result},
			selected: 2, queued: "result ada@example.org, result ben@example.org", signed: true,
		},
		"a dry run signs no result": {
			before: steps{finishVote}, request: Mailing{Kind: Result, DryRun: true}, selected: 2,
		},
		"a blocked result is not signed": {
			before: steps{finishVote, removeMailbox}, request: Mailing{Kind: Result}, refusal: "no-mailbox",
		},
		"replacing a card also tells the old address": {
			before: steps{deliverCards}, request: Mailing{Kind: Card, Only: "Ada", Address: "new@example.org", Replace: true},
			selected: 1, queued: "cancellation ada@example.org, card new@example.org", changes: true,
		},
		"a dry run lists the effects of replacing a card": {
			before: steps{deliverCards}, request: Mailing{Kind: Card, Only: "Ada", Replace: true, DryRun: true},
			selected: 1, changes: true,
		},
		"a blocked dry run of replacing is no error": {
			before: steps{removeMailbox}, request: Mailing{Kind: Card, Only: "Ada", Replace: true, DryRun: true}, selected: 1,
		},
		"after a restore, nobody is emailed by default": {before: steps{restore}, request: cards, unrecorded: 2},
		"emailing one voter keeps the restore's doubt": {
			before: steps{restore}, request: Mailing{Kind: Card, Only: "Ada", Again: true},
			selected: 1, queued: "card ada@example.org", unrecorded: 2,
		},
		"emailing everybody again ends the restore's doubt": {
			before: steps{restore}, request: Mailing{Kind: Card, Again: true}, selected: 2, queued: bothCards,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t, list)
			for _, step := range c.before {
				step(f)
			}

			report, err := f.try(c.request)
			if got := nodetest.Reason(err); got != c.refusal {
				t.Fatalf("the error is %v with the reason %q, want %q", err, got, c.refusal)
			}
			if got := f.queued(); got != c.queued {
				t.Errorf("the queue is %q, want %q", got, c.queued)
			}
			_, unsigned := f.sender.Elections.Certificate(t.Context(), ballots.BallotQuestion{Ballot: "Roof"}, nil)
			if (unsigned == nil) != c.signed {
				t.Errorf("reading the certificate: %v, want it signed: %v", unsigned, c.signed)
			}
			if err != nil {
				return
			}

			if report.Selected != c.selected {
				t.Errorf("%d recipients are selected, want %d", report.Selected, c.selected)
			}
			if (len(report.Changes) > 0) != c.changes {
				t.Errorf("the changes are %q, want some: %v", report.Changes, c.changes)
			}
			if got := f.sender.Summary(report.Kind, report.ID).Unrecorded; got != c.unrecorded {
				t.Errorf("%d messages are unrecorded, want %d", got, c.unrecorded)
			}
		})
	}
}
