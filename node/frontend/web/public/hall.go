package public

import (
	"cmp"
	"net/http"
	"strings"

	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/inflight"
	"pyvnode/node/base/problem"
	"pyvnode/node/frontend/web"
	"pyvnode/node/frontend/web/published"
)

// ProjectorPath returns the path of a meeting's projector page on the casting site.
func ProjectorPath(meeting record.ContentID) string { return "/meetings/" + meeting.String() }

// hallData holds the view of a meeting for phones and the projector.
type hallData struct {
	*ballots.MeetingState
	Page string // the voting page's current address, which may differ from that on the cards
	// Pass authorises the projector page's polls in a private network.
	Pass      string
	Questions []shownQuestion // the current item's result, once it is counted

	ResultProofs string // see [server.proofsOf]
}

// readHall returns the state of the meeting in the path. If after is its current step or version,
// readHall first waits for a change. A change wakes every phone at once, so it then waits for the turn
// of answer, which may be nil.
func (s *castingServer) readHall(x *web.Exchange, after string, answer *inflight.Answer) (hallData, error) {
	id, err := record.ParseContentID(x.PathValue("ballot"))
	if err != nil {
		return hallData{}, errNoBallot
	}
	ctx, cancel := x.UntilStop()
	defer cancel()
	state, err := ballots.MeetingsOf(s.node.Elections()).State(ctx, ballots.MeetingQuestion{Meeting: id.String(), After: after}, nil)
	switch {
	case ctx.Err() != nil:
		return hallData{}, problem.ErrStopping
	case err != nil && (explain.Error(err).Class == problem.ClassNotFound || explain.Error(err).Reason == "not-a-meeting"):
		return hallData{}, errNoBallot
	case err != nil:
		return hallData{}, err
	}
	if !answer.AwaitTurn(ctx) {
		return hallData{}, problem.ErrStopping
	}

	data := hallData{MeetingState: state, Page: x.LinkTo(s.node.CastingPage())}
	if state.Item != nil && state.Item.Phase == ballots.ItemCounted && state.Result != nil {
		data.Questions = questionsShown(state.Result)
		data.ResultProofs, err = s.proofsOf(ctx, state.Result)
	}
	return data, err
}

// Asked returns the current item's questions, without results.
func (d hallData) Asked() []published.Question {
	return published.Asked(d.Item.Definition, d.Item.Definition.Weights)
}

// Upcoming returns the next item between two votes, if this node knows it.
func (d hallData) Upcoming() *ballots.UpcomingItem {
	if d.Phase != election.PhaseOpen || (d.Item != nil && d.Item.Phase == ballots.ItemOpen) {
		return nil
	}
	return d.Next
}

func (s *castingServer) showProjector(x *web.Exchange) error {
	data, err := s.readHall(x, "", nil)
	if err != nil {
		return err
	}
	data.Pass = x.Scope
	return x.ShowPage("projector", data)
}

// hallUpdate is the answer to a long poll.
type hallUpdate struct {
	// Tag is the value of "after" for the next request.
	Tag     string            `json:"tag"`
	Phase   election.Phase    `json:"status"`
	Open    *record.ContentID `json:"open,omitempty"` // the item that is taking votes by card
	Present int64             `json:"present"`
	Roll    int64             `json:"roll"` // voters of the open item
	Door    bool              `json:"door,omitempty"`
	HTML    string            `json:"html"`
	Proxies string            `json:"proxies,omitempty"` // see [ballots.ProxiesTag]
	// Pass is a shared pass for the next request, so that a relay can merge that request with others.
	Pass string `json:"pass,omitempty"`
	// Item is the item that HTML describes, and Counted says whether HTML has its result.
	Item    *record.ContentID `json:"item,omitempty"`
	Counted bool              `json:"counted,omitempty"`
	// Stopped lists all stopped items, because a phone may sleep until its item has been reopened.
	Stopped []record.ContentID `json:"stopped,omitempty"`
	// Only the view "door" has these. See [ballots.Arrivals].
	Absent   int64  `json:"absent,omitempty"`
	Arrivals []byte `json:"arrivals,omitempty"`
}

// languageInQuery returns the language that a script asks for. The browser's preference is ignored,
// because a relay shares answers by URL.
func (s *castingServer) languageInQuery(x *web.Exchange) (string, error) {
	language := cmp.Or(x.URL.Query().Get("language"), "en")
	if !s.Speaks(language) {
		return "", &web.Refusal{Status: http.StatusNotFound, Reason: "no-such-language", Text: "error.page"}
	}
	return language, nil
}

// sendHall answers a long poll. By default it wakes only when the meeting moves on, so that a vote
// does not cause a request from every phone. The views "door" and "projector" wake at every change.
func (s *castingServer) sendHall(x *web.Exchange) error {
	query := x.URL.Query()
	language, err := s.languageInQuery(x)
	if err != nil {
		return err
	}
	defer web.HoldPoll(x.Context())()
	data, err := s.readHall(x, query.Get("after"), x.QueueAnswer())
	if err != nil {
		return err
	}
	out := hallUpdate{
		Tag:     data.Step,
		Phase:   data.Phase,
		Present: data.Attendance.Present.Number,
		Door:    data.Door,
		Proxies: data.MeetingState.ProxiesTag(),
		Pass:    x.Scope,
		Stopped: data.Stopped,
	}
	if data.Item != nil {
		out.Item = &data.Item.Ballot
		out.Counted = data.Questions != nil
	}
	if item := data.Item; item != nil && item.Phase == ballots.ItemOpen && item.Definition.By == "" {
		out.Open, out.Roll = &item.Ballot, item.Registered
	}
	page, part := "cast", "board"
	switch query.Get("view") {
	case "projector":
		out.Tag, page, part = data.Version, "projector", "stage"
	case "door":
		out.Tag = data.Version
		out.Absent = data.Attendance.Members.Number - out.Present
		out.Arrivals = data.MeetingState.Arrivals()
	}
	var html strings.Builder
	if err := s.RenderPart(&html, language, page, part, data); err != nil {
		return err
	}
	out.HTML = html.String()
	return x.SendJSON(out)
}
