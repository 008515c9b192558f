package frontend_test

import (
	"net/http"
	"regexp"
	"testing"
	"time"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots/casting"
	"pyvnode/node/base/settings"
	"pyvnode/node/nodetest"
)

// printedCode gives a member a new card, and returns its code.
func (s *meetingSite) printedCode(number string) election.Code {
	s.T.Helper()
	voter := s.Post(s.officer, s.path+"/voter/"+number+"/card", "sure", "yes").Want(s.T, http.StatusSeeOther).Header.Get("Location")
	card := s.Post(s.officer, s.path+"/cards/print", "voter", s.Get(s.officer, voter).Value(s.T, "voter")).Want(s.T, http.StatusOK)
	lines := regexp.MustCompile(`class="code">([^<]+)<br>([^<]+)`).FindStringSubmatch(card.Text)
	code, err := election.ParseCode(lines[1] + lines[2])
	nodetest.Must(s.T, err)
	return code
}

// voteYes casts a vote in the open item, with a member's card for the meeting.
func (s *meetingSite) voteYes(code election.Code) {
	s.T.Helper()
	status := s.Node.Status()
	peers, err := settings.ParsePeers(status.Listen)
	nodetest.Must(s.T, err)
	c, err := casting.Dial(s.T.Context(), peers[0])
	nodetest.Must(s.T, err)
	defer func() { _ = c.Close() }()

	meeting, key, err := c.CardOf(s.T.Context(), status.Network, s.status().ID, code)
	nodetest.Must(s.T, err)
	paper, err := c.Item(s.T.Context(), meeting, election.CardKeyOf(key))
	nodetest.Must(s.T, err)
	chosen, err := paper.Definition.Choose([]string{"Yes"})
	nodetest.Must(s.T, err)
	vote, _, err := paper.Next(key, election.ActionCast, chosen, "", time.Now())
	nodetest.Must(s.T, err)
	nodetest.Must(s.T, vote.Sign(key))
	_, err = c.Send(s.T.Context(), paper.Genesis, vote, election.CardKeyOf(key), casting.Recorded)
	nodetest.Must(s.T, err)
}

func TestMotionWaitsForTheCountOfItsAmendment(t *testing.T) {
	t.Parallel()
	s := newMeetingSite(t)
	chair := s.path + "/chair"
	s.submit(s.path+"/agenda/item", "title", "Roof", "q0-details", "Buy slates.", "votes", "secret", "save", "yes").Want(t, http.StatusSeeOther)
	motion := s.status().Agenda[0].ID
	card := s.printedCode("M1")
	s.submit(s.path+"/do/open").Want(t, http.StatusSeeOther)
	s.checkIn("Ana Lee")
	s.Get(s.officer, chair).Want(t, http.StatusOK, "Buy slates.", "Read it aloud")

	s.chair(motion, "amend", "text", "Buy tiles.")
	amendment := s.status().Agenda[0].ID
	s.chair(amendment, "open")
	s.WaitFor(s.officer, chair, "have voted")
	s.voteYes(card)
	s.chair(amendment, "close")

	// The count of so few votes waits for the officer's approval.
	s.WaitFor(s.officer, chair, "they stay encrypted unless you agree")
	s.Get(s.officer, s.path+"/agenda").Want(t, http.StatusOK, "Waiting for approval")
	for _, path := range []string{chair, chair + "?item=" + motion} {
		page := s.Get(s.officer, path).Want(t, http.StatusOK, "is being counted, and may change this item")
		wantUnseen(t, page, "Buy slates.", "Read it aloud", "Open voting", "has been taken")
	}

	s.Step(s.officer, "/elections/"+s.status().Agenda[0].Ballot.String()+"/do/count-sum")
	s.WaitFor(s.officer, chair, "Read it aloud")
	s.Get(s.officer, chair).Want(t, http.StatusOK, "Motion 1, as amended", "Buy tiles.")
}

func TestImpossibleFiguresAreRefusedBeforeTheConfirmation(t *testing.T) {
	t.Parallel()
	s := newMeetingSite(t)
	item := s.addMotion("Accounts")
	s.submit(s.path+"/do/open").Want(t, http.StatusSeeOther)
	s.checkIn("Ana Lee")
	s.chair(item, "paper")

	s.Post(s.officer, s.path+"/chair", "item", item, "action", "close", "result", "figures", "q0-0", "3").
		Want(t, http.StatusUnprocessableEntity, "have only 1", `value="3"`)
}
