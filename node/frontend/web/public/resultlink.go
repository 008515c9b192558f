package public

import (
	"errors"
	"net/http"
	"strings"

	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/frontend/web"
	"pyvnode/node/frontend/web/published"
	"pyvnode/node/services/audience"
)

// resultLinkRoutes serve the link in a result email. The page's script posts the link's fragment, and
// gets the totals in return. The link sets no cookie, so it cannot open any other route.
func (s *server) resultLinkRoutes() []web.Route {
	return []web.Route{
		{Pattern: "GET /results/{ballot}", Open: true, Audience: web.Anybody, Localized: true, Shared: true, Handle: s.ifPrivate(s.showResultLink)},
		{Pattern: "POST /results/{ballot}", Open: true, Audience: web.Anybody, Localized: true, Handle: s.ifPrivate(s.showTotals)},
	}
}

// resultLinkData is the data of the page "resultlink", which shows nothing of the ballot.
type resultLinkData struct {
	Ballot     record.ContentID
	Incomplete bool
	Refused    bool
	Suspended  bool
}

// totalsData is the data of the page "totals". It must not lead to voters, objections or notes.
type totalsData struct {
	Ballot    record.ContentID
	Published *published.Published
	Questions []shownQuestion // of a vote
	Items     []shownItem     // the counted items of a meeting
}

// showResultLink leads visitors who may read the whole ballot to its full page. Others get the script.
func (s *server) showResultLink(x *web.Exchange) error {
	if strings.Contains(x.PathValue("ballot"), "#") {
		return web.ErrAlteredLink
	}
	id, err := record.ParseContentID(x.PathValue("ballot"))
	if err != nil {
		return errNoBallot
	}
	if s.reads(x, s.gate.Ballot, id) {
		return &web.MovedError{Path: "/elections/" + id.String()}
	}

	subject, err := s.gate.Ballot(x.Context(), id)
	if err != nil {
		return err
	}
	if subject != nil {
		if moved := s.movedTo(x, subject.Network); moved != nil {
			return moved
		}
	}
	return x.ShowPage("resultlink", resultLinkData{Ballot: id})
}

// showTotals answers the secret of a result link.
func (s *server) showTotals(x *web.Exchange) error {
	x.Answer.Header().Set("Cache-Control", "no-store")
	id, err := record.ParseContentID(x.PathValue("ballot"))
	if err != nil {
		return errNoBallot
	}
	secret := x.PostFormValue("secret")
	if audience.IsResultSecretCut(secret) {
		return x.ShowPageAs(http.StatusForbidden, "resultlink", resultLinkData{Ballot: id, Incomplete: true})
	}

	opens, err := s.gate.OpensResult(x.Context(), id, secret)
	suspended := errors.Is(err, audience.ErrSuspended)
	if err != nil && !suspended {
		return err
	}
	if !opens {
		return x.ShowPageAs(http.StatusForbidden, "resultlink", resultLinkData{Ballot: id, Refused: true, Suspended: suspended})
	}

	p, err := s.ballotOf(x)
	if err != nil {
		return err
	}
	if p.Status.Phase != election.PhaseClosed || p.Status.Sealed.Hides() || p.Status.Item.Void() { // a restore can reopen it
		return x.ShowPageAs(http.StatusForbidden, "resultlink", resultLinkData{Ballot: id, Refused: true})
	}

	data := totalsData{Ballot: id, Published: p}
	if !p.Status.IsMeeting {
		data.Questions = questionsShown(p.Tally)
		return x.ShowPage("totals", data)
	}

	m, err := ballots.MeetingsOf(s.node.Elections()).Meeting(x.Context(), ballots.MeetingQuestion{Meeting: p.Status.ID.String()}, nil)
	if err != nil {
		return err
	}
	for _, item := range m.Agenda {
		if item.Result != nil {
			data.Items = append(data.Items, shownItem{AgendaItem: item, Questions: questionsShown(item.Result)})
		}
	}
	return x.ShowPage("totals", data)
}
