package public

import (
	"slices"

	"pyvnode/node/apps/ballots"
	"pyvnode/node/frontend/web"
	"pyvnode/node/frontend/web/published"
)

// meetingData holds the data for the "meeting" template.
type meetingData struct {
	*ballots.MeetingStatus
	Published *published.Published // of the meeting's own ballot
	Recount   *recountLink         // nil until an item has a result
	Items     []shownItem
	Cast      string // address of the voting page; empty without it

	ResultProofs string // see [server.proofsOf]
}

// shownItem is an item that has been opened.
type shownItem struct {
	ballots.AgendaItem
	Questions []shownQuestion // nil until it is counted
	// Votes lets the page look up a card's vote. It is set only after a change of parties, when the
	// voting page no longer answers for the meeting.
	Votes *published.Published
}

// showMeeting lists a meeting's results. The agenda is the organiser's private draft, so items
// appear only once they have been opened.
func (s *server) showMeeting(x *web.Exchange, p *published.Published) error {
	m, err := ballots.MeetingsOf(s.node.Elections()).Meeting(x.Context(), ballots.MeetingQuestion{Meeting: p.Status.ID.String()}, nil)
	if err != nil {
		return err
	}
	data := meetingData{MeetingStatus: m, Published: p, Cast: linksFor(x, s.node).cast}
	var results []*ballots.Tally
	for _, item := range m.Agenda {
		if item.Ballot == nil || slices.Contains([]ballots.ItemPhase{ballots.ItemWaiting, ballots.ItemWithdrawn}, item.Phase) {
			continue
		}
		shown := shownItem{AgendaItem: item}
		if item.Phase == ballots.ItemStopped || item.Phase == ballots.ItemInvalid { // it may have been edited since
			opened, err := s.ballots.get(x.Context(), item.Ballot.String())
			if err != nil {
				return err
			}
			shown.Draft = opened.Status.Definition
		}
		if item.Result != nil {
			shown.Questions = questionsShown(item.Result)
			results = append(results, item.Result)
		}
		if item.Result != nil && item.Draft.By == "" && !p.Status.Ended.IsZero() {
			if shown.Votes, err = s.ballots.get(x.Context(), item.Ballot.String()); err != nil {
				return err
			}
		}
		data.Items = append(data.Items, shown)
	}
	if len(results) > 0 {
		data.Recount = new(s.linkToRecount(x, shownTallies(p.Status.ID, results...)))
	}
	if data.ResultProofs, err = s.proofsOf(x.Context(), results...); err != nil {
		return err
	}
	return x.ShowPage("meeting", data)
}
