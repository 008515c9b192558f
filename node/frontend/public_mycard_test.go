package frontend_test

import (
	"fmt"
	"net/http"
	"regexp"
	"testing"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/casting"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/frontend/localapi/remote"
	"pyvnode/node/nodetest"
)

func TestCardOutcome(t *testing.T) {
	t.Parallel()
	const voter, absent, retracted, stolen, lost, replacement, unused = 0, 1, 2, 3, 4, 5, 6
	o := newOpen(t, replacement)
	c, err := localapi.Dial(t.Context(), o.Dir)
	nodetest.Must(t, err)
	defer c.Close()

	act := func(a ballots.Act) *ballots.Acted {
		a.Ballot = o.ballot.ID.String()
		acted, err := remote.Elections(c).Act(t.Context(), a, nil)
		nodetest.Must(t, err)
		return acted
	}
	send := func(card int, action election.Action, choices election.Choices) {
		s, key := o.statement(card, choices)
		s.Action = action
		nodetest.Must(t, s.Sign(o.codes[card].CardKey(s.Network, s.Ballot)))
		o.send(&casting.Request{Ballot: s.Ballot, Card: &key, Statement: s}).Want(t, http.StatusOK)
	}
	path := func(card int) string {
		key := o.codes[card].CardKey(o.Node.Status().Network, o.ballot.ID)
		return fmt.Sprintf("/api/v1/cards/%v/%v", o.ballot.ID, election.CardKeyOf(key))
	}

	forBen := election.Choices{"q": {"b"}}
	for _, card := range []int{voter, voter, retracted, stolen, lost} {
		send(card, election.ActionCast, forBen)
	}
	send(retracted, election.ActionUncast, nil)
	for _, old := range []int{stolen, lost} {
		again := &ballots.Registering{Replaces: o.voters[old], NewCard: true, Commit: fmt.Sprintf("%064d", old)}
		code, err := election.ParseCode(act(ballots.Act{Action: election.ActionRegister, Register: again}).Code)
		nodetest.Must(t, err)
		o.codes = append(o.codes, code)
	}
	send(replacement, election.ActionCast, forBen)

	o.cast.Get(o.Browser(), path(voter)).Want(t, http.StatusOK, `"received":"`)
	o.cast.Get(o.Browser(), path(unused)).Want(t, http.StatusOK, `"replacement":true`,
		`"vote":{"action":"cast","source":"earlier"`, `"obstacles":{"uncast":"earlier-card"}`)
	o.cast.Get(o.Browser(), path(stolen)).Want(t, http.StatusOK, `"vote":{"action":"cast","source":"later"`)
	early := o.cast.Get(o.Browser(), path(voter)+"/outcome").Want(t, http.StatusOK, `"verdict":"counting"`)
	if regexp.MustCompile(`[" ]Ben\b`).MatchString(early.Text) {
		t.Errorf("the outcome has running totals: %s", early.Text)
	}

	act(ballots.Act{Action: election.ActionClosing})
	act(ballots.Act{Action: election.ActionClose})
	o.WaitFor(o.Browser(), "/en/elections/"+o.ballot.ID.String(), "is elected")
	o.cast.WaitFor(o.Browser(), path(voter)+"/outcome", "is elected")
	for card, want := range map[int]string{
		voter:       `"verdict":"counted"`,
		absent:      `"verdict":"unused"`,
		retracted:   "took their vote back",
		stolen:      `"verdict":"replaced"`,
		lost:        `"verdict":"counted"`,
		unused:      `"verdict":"inherited"`,
		replacement: `"verdict":"counted"`,
	} {
		o.cast.Get(o.Browser(), path(card)+"/outcome").Want(t, http.StatusOK, want, "is elected")
	}
	o.cast.Get(o.Browser(), path(voter)+"/outcome?language=de").Want(t, http.StatusOK, "gewählt")
	o.cast.Get(o.Browser(), path(voter)+"/outcome?language=xx").Want(t, http.StatusNotFound)
}
