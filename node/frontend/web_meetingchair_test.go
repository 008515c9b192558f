package frontend_test

import (
	"net/http"
	"testing"
)

func TestMotionWaitsForTheCountOfItsAmendment(t *testing.T) {
	t.Parallel()
	s := newMeetingSite(t)
	chair := s.path + "/chair"
	s.submit(s.path+"/agenda/item", "title", "Roof", "q0-details", "Buy slates.", "votes", "secret", "save", "yes").Want(t, http.StatusSeeOther)
	motion := s.status().Agenda[0].ID
	s.submit(s.path+"/do/open").Want(t, http.StatusSeeOther)
	s.checkIn("Ana Lee")
	s.Get(s.officer, chair).Want(t, http.StatusOK, "Buy slates.", "Read it aloud")

	s.chair(motion, "amend", "text", "Buy tiles.")
	amendment := s.status().Agenda[0].ID
	s.chair(amendment, "open")
	s.WaitFor(s.officer, chair, "of 1 have voted")
	s.chair(amendment, "close")

	// The count of so few votes waits for the officer's approval.
	s.WaitFor(s.officer, chair, "They stay encrypted unless you agree")
	for _, path := range []string{chair, chair + "?item=" + motion} {
		page := s.Get(s.officer, path).Want(t, http.StatusOK, "is being counted, and may change this item")
		for _, early := range []string{"Buy slates.", "Read it aloud", `value="open"`, "has been taken"} {
			wantUnseen(t, page, early)
		}
	}

	s.submit("/elections/"+s.status().Agenda[0].Ballot.String()+"/do/count-sum", "sure", "yes").Want(t, http.StatusSeeOther)
	s.WaitFor(s.officer, chair, "Read it aloud")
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
