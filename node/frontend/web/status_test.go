package web_test

import (
	"encoding/json"
	"testing"

	"pyvnode/node/frontend/web/scripttest"
)

// statusCase is a test case for a JavaScript function that chooses the status to show to a voter.
// The case changes the function's input, usually by removing one fact that a reassuring status
// depends on, and gives the status that is expected then.
type statusCase struct {
	change string // JavaScript statements
	want   string
}

// checkStatuses runs each case. The module must define judge, which takes a function that changes
// its evidence, and returns a text.
func checkStatuses(t *testing.T, module, parameters string, cases []statusCase) {
	t.Helper()
	module += "const said = [];\n"
	for _, c := range cases {
		module += "said.push(judge((" + parameters + ") => { " + c.change + " }));\n"
	}

	var said []string
	scripttest.Run(t, module+"console.log(JSON.stringify(said));", json.RawMessage("null"), &said)
	for i, c := range cases {
		if said[i] != c.want {
			t.Errorf("after %q: got %q, want %q", c.change, said[i], c.want)
		}
	}
}

func TestVoteIsInOnlyWithEvidence(t *testing.T) {
	t.Parallel()
	const module = `
import { identify, voteStatus } from './votestatus.js';
function judge(change) {
  const known = { action: 'cast', n: 5, sig: 'own', decides: true, received: 'today' };
  const paper = { known: [known], vote: { action: 'cast', source: 'this', left: -1 }, unconfirmed: false };
  const page = { signed: { id: identify(known), n: 5, action: 'cast', reply: 'received' }, answer: { paper } };
  const count = () => {
    paper.vote.final = true;
    page.answer.outcome = { verdict: 'counted' };
  };
  change(page, paper, count);
  return voteStatus(page.signed, page.answer).says[0];
}
`
	const replace = "paper.known[0].decides = false; paper.known.unshift({ action: 'cast', n: 6, sig: 'other', decides: true });"
	checkStatuses(t, module, "page, paper, count", []statusCase{
		{"", "in"},
		{"page.answer = {}", "sent"},
		{"page.answer = { missing: true }", "unsure"},
		{"page.signed = undefined", "card-counts"},
		{"page.signed = null", "card-counts"},
		{"paper.known = []", "unsure"},
		{"paper.known = []; paper.restored = true", "lost"},
		{"paper.known[0].decides = false", "refused"},
		{"paper.unconfirmed = true", "sent"},
		{"delete paper.unconfirmed", "sent"},
		{"delete paper.vote", "unusable"},
		{"paper.vote.stopped = true", "discarded"},
		{replace, "overtaken"},

		{"count()", "counted"},
		{"count(); delete paper.vote.final", "in"},
		{"count(); delete page.answer.outcome", "in"},
		{"count(); page.answer.outcome.verdict = 'counting'", "in"},
		{"count(); page.answer.outcome.verdict = 'in-doubt'", "in-doubt"},
		{"count(); page.signed = undefined", "card-counted"},
		{"count(); paper.known = []", "lost"},
		{"count(); " + replace, "overtaken"},
	})
}

func TestLookUpSaysCountsOnlyWithEvidence(t *testing.T) {
	t.Parallel()
	const module = `
import { lookUpStatus, needsReading } from './lookupstatus.js';
function judge(change) {
  const vote = { action: 'cast', class: 'counted', own: true };
  const story = { events: [{ action: 'register', class: 'administrative' }, vote], safe: true };
  const context = { sentHere: ({ own }) => own, signedSince: ({ changed }) => changed, named: ({ asked }) => asked };
  const replace = () => {
    vote.class = 'superseded';
    story.events.push({ action: 'cast', class: 'counted' });
  };
  change(story, vote, context, replace);
  const status = lookUpStatus(story, context);
  return status.says[0] + (needsReading(story, status) ? ', stops' : '');
}
`
	checkStatuses(t, module, "story, vote, context, replace", []statusCase{
		{"", "counts"},
		{"vote.own = false", "card-counts"},
		{"delete story.safe", "so-far, stops"},
		{"delete story.safe; context.alone = true", "counts"},
		{"story.left_out = true", "left-out, stops"},
		{"context.doubt = 'in-doubt'", "in-doubt, stops"},
		{"vote.class = 'refused'", "none, stops"},
		{"delete vote.class", "none, stops"},
		{"story.events.pop()", "none"},
		{"replace()", "overtaken, stops"},
		{"replace(); vote.own = false", "newer, stops"},
		{"replace(); vote.own = false; vote.asked = true", "replaced, stops"},
		{"vote.own = false; context.lostVote = true", "substitute, stops"},
		{"vote.changed = true", "not-latest, stops"},
		{"vote.changed = true; vote.class = 'uncast'", "not-latest, stops"},
		{"context.unanswered = true", "counts"}, // another card on the same phone
		{"context.unanswered = true; vote.own = false", "last-unsure, stops"},
		{"context.unanswered = true; story.events.pop()", "last-unsure, stops"},
	})
}

func TestGiftIsConfirmedOnlyWithEvidence(t *testing.T) {
	t.Parallel()
	const module = `
import { giftLevel } from './lookupstatus.js';
function judge(change) {
  const gift = { standing: { state: 'confirmed' } };
  change(gift);
  return giftLevel(gift) ?? 'silent';
}
`
	checkStatuses(t, module, "gift", []statusCase{
		{"", "confirmed"},
		{"gift.standing.state = 'backed'", "so-far"},
		{"gift.standing = {}", "so-far"},
		{"delete gift.standing", "silent"},
	})
}
