package votes

import (
	"cmp"
	"errors"
	"html/template"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/google/uuid"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/ballotops"
	"pyvnode/node/apps/ballots/cards"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/locale"
	"pyvnode/node/frontend/console/ballotpage"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
	"pyvnode/node/frontend/web/public"
)

func (h *Handlers) deskRoutes() []web.Route {
	routes := []web.Route{
		{Pattern: "GET /elections/{ballot}/desk", Handle: h.showDesk},
		{Pattern: "POST /elections/{ballot}/desk", Handle: h.findDeskVoter},
		{Pattern: "POST /elections/{ballot}/desk/review", Handle: h.reviewDeskAct},
		{Pattern: "POST /elections/{ballot}/desk/save", Handle: h.saveDeskAct},
	}
	for i := range routes {
		routes[i].Needs, routes[i].Camera = users.Desk, true
	}
	return routes
}

// deskData is the data of the page "desk", which has three steps: find the voter, choose, and
// review. It then shows the slip and the search for the next voter. In a secret ballot nobody else
// may see the choices, so the page only says where voters can vote by themselves.
type deskData struct {
	ballotpage.View
	Tablet  string // URL of the desk tablet page for secret ballots; empty without a casting page
	Paper   string // the slip's paper format
	Spoken  string // the slip's language tag; empty for the ballot's
	Problem *problem.Problem
	Found   []registry.NamedVoter // several matches, at this desk or elsewhere
	// Code is the code of the slip that a voter objects to.
	Code string
	// Text is the wording of the objection.
	Text string
	Told *ballots.ToldEvent // the ledger's record of the vote with that slip

	Plan *ballots.Acted // the dry run of the act
	// Name is the voter's name. It is empty while the vault is locked.
	Name string
	// Proxies describes the proxies of the voter at the desk.
	registry.Proxies
	Questions []ballots.DraftQuestion
	Typed     *web.Form // the choices, when they are shown again with an error
	Review    bool      // show the review step
	Chosen    []string  // in the format of [ballots.Act]
	Said      []ballots.ChosenIn
	Header    uuid.UUID

	// Done is the act that was just saved for the previous voter.
	Done *ballots.Acted
	Slip template.HTML
}

func (h *Handlers) newDeskPage(x *web.Exchange) (*deskData, error) {
	b, err := h.Ballots.FromPath(x, "desk")
	if err != nil {
		return nil, err
	}
	paper := cards.Paper(x.PostFormValue("paper"))
	if paper != cards.A4 {
		paper = cards.Receipt
	}
	data := &deskData{View: b, Paper: string(paper), Spoken: x.PostFormValue("language"), Text: x.Text("desk.objection"), Typed: x.TypedForm()}
	if page := h.Node.CastingPage(); page != "" {
		data.Tablet = page + public.DeskTablet
	}
	return data, nil
}

func (h *Handlers) showDesk(x *web.Exchange) error {
	data, err := h.newDeskPage(x)
	if err != nil {
		return err
	}
	return x.ShowPage("desk", data)
}

// findDeskVoter finds a voter by ID, by the beginning of a registration, or by name while the vault is unlocked.
func (h *Handlers) findDeskVoter(x *web.Exchange) error {
	data, err := h.newDeskPage(x)
	if err != nil {
		return err
	}
	text := strings.TrimSpace(x.PostFormValue("voter"))
	switch {
	case text == "" || data.Sealed != nil:
		return x.ShowPage("desk", data)
	case strings.Contains(text, "pyvnode:card/"): // never show it: whoever reads it could vote
		data.Problem = &problem.Problem{Message: x.Text("desk.is-card"), Hint: x.Text("desk.is-card-hint")}
		return x.ShowPage("desk", data)
	}
	if _, err := election.ParseCode(text); err == nil {
		return h.startObjection(x, data, text)
	}
	err = h.offerChoices(x, data, text)
	if err == nil {
		return x.ShowPage("desk", data)
	}
	reason := explain.Error(err).Reason
	if reason != "not-registered" && reason != "not-authorised" {
		return h.showDeskRefusal(x, data, err)
	}
	found, failed := h.findVoters(x, data, text)
	switch {
	case failed != nil:
		return failed
	case len(found) == 0 && reason == "not-registered":
		// The message does not repeat the name that was typed.
		data.Problem = &problem.Problem{Message: x.Text("desk.nobody"), Hint: x.Text("desk.nobody-hint")}
	case len(found) == 0:
		return h.showDeskRefusal(x, data, err)
	case len(found) > 1:
		data.Found = found
	case data.Serves(&found[0]):
		if err := h.offerChoices(x, data, found[0].Reg.String()); err != nil {
			return h.showDeskRefusal(x, data, err)
		}
	default:
		data.Problem = h.votesElsewhere(x, &found[0])
	}
	return x.ShowPage("desk", data)
}

// Serves reports whether a voter votes at this desk.
func (d *deskData) Serves(n *registry.NamedVoter) bool {
	return n.Voter.Desk != nil && *n.Voter.Desk == d.Node
}

// votesElsewhere explains where a voter has to vote instead.
func (h *Handlers) votesElsewhere(x *web.Exchange, n *registry.NamedVoter) *problem.Problem {
	if n.Voter.Desk == nil {
		return &problem.Problem{Message: x.Text("desk.by-card", "Name", n.Name()), Hint: x.Text("desk.by-card-hint")}
	}
	return &problem.Problem{Message: x.Text("desk.at-other", "Name", n.Name(), "Desk", n.By), Hint: x.Text("desk.at-other-hint")}
}

// startObjection shows the recorded vote for a slip's code and offers to challenge it.
func (h *Handlers) startObjection(x *web.Exchange, data *deskData, code string) error {
	a := ballots.Act{Action: election.ActionChallenge, Ballot: data.ID.String(), Code: code, Text: data.Text, DryRun: true}
	plan, err := ballotops.ActInBallot.Run(x.Context(), h.Caller(x), h.Elections(x), a)
	if err != nil {
		if explain.Error(err).Reason != "no-such-slip" {
			return h.showDeskRefusal(x, data, err)
		}
		data.Problem = &problem.Problem{Message: x.Text("desk.no-slip"), Hint: x.Text("desk.no-slip-hint")}
		return x.ShowPage("desk", data)
	}
	data.Code = code
	story, err := h.Elections(x).Explain(x.Context(), ballots.ExplainQuestion{BallotQuestion: ballots.BallotQuestion{Ballot: a.Ballot}, What: plan.Reg, NoProofs: true}, nil)
	if err != nil {
		return err
	}
	read, _ := election.ParseCode(code) // the dry run has validated it
	slip := read.SlipHash()
	if i := slices.IndexFunc(story.Events, func(e ballots.ToldEvent) bool { return e.Slip != nil && *e.Slip == slip }); i >= 0 {
		data.Told = &story.Events[i]
	}
	return x.ShowPage("desk", data)
}

// showDeskRefusal shows a problem that the people at the desk can solve.
func (h *Handlers) showDeskRefusal(x *web.Exchange, data *deskData, err error) error {
	if _, ok := errors.AsType[*problem.RefusedError](err); !ok {
		return err
	}
	return h.Ballots.WithRegistry(x, func(r *registry.Registry) error {
		data.Problem = explain.Error(r.NameVotersInError(x.Context(), data.ID.String(), err))
		return x.ShowPage("desk", data)
	})
}

// findVoters finds voters of the ballot, at any desk: by ID, or by name while the vault is unlocked.
func (h *Handlers) findVoters(x *web.Exchange, data *deskData, text string) (found []registry.NamedVoter, err error) {
	of := registry.OfVoters{Ballot: data.ID.String(), Voter: text}
	err = h.Ballots.WithRegistry(x, func(r *registry.Registry) error {
		if found, err = r.Voters(x.Context(), of, nil); err != nil || len(found) > 0 || r.Vault == nil {
			return err
		}
		of.Voter, of.Find = "", text
		found, err = r.Voters(x.Context(), of, nil)
		return err
	})
	return found, err
}

// offerChoices shows the questions. Each voter gets the options in a different order.
func (h *Handlers) offerChoices(x *web.Exchange, data *deskData, voter string) (err error) {
	data.Plan, err = ballotops.ActInBallot.Run(x.Context(), h.Caller(x), h.Elections(x), ballots.Act{Action: election.ActionCast, Ballot: data.ID.String(), Voter: voter, DryRun: true})
	if err != nil {
		return err
	}
	for _, q := range data.Definition.Questions {
		q.Options = slices.Clone(q.Options)
		rand.Shuffle(len(q.Options), func(i, j int) { q.Options[i], q.Options[j] = q.Options[j], q.Options[i] })
		data.Questions = append(data.Questions, q)
	}
	return h.nameDeskVoter(x, data, data.Plan)
}

// nameDeskVoter fills in the voter's name and proxies.
func (h *Handlers) nameDeskVoter(x *web.Exchange, data *deskData, of *ballots.Acted) error {
	return h.Ballots.WithRegistry(x, func(r *registry.Registry) (err error) {
		data.Name = r.NameOf(of)
		data.Proxies, err = r.ProxiesOf(x.Context(), data.BallotStatus, of.Voter, of.Proxy)
		return err
	})
}

// deskActions are the actions that a desk can take for a voter.
var deskActions = []election.Action{election.ActionCast, election.ActionUncast, election.ActionWithdraw, election.ActionChallenge}

// readDeskAct reads the requested act from the form.
func (h *Handlers) readDeskAct(x *web.Exchange, data *deskData) (ballots.Act, error) {
	a := ballots.Act{Action: election.Action(x.PostFormValue("action")), Ballot: data.ID.String(), Voter: x.PostFormValue("reg")}
	if a.Action == election.ActionChallenge { // the slip identifies the vote, not the voter
		data.Code, data.Text = strings.TrimSpace(x.PostFormValue("code")), strings.TrimSpace(x.PostFormValue("text"))
		a.Voter, a.Code, a.Text = "", data.Code, data.Text
		return a, nil
	}
	if !slices.Contains(deskActions, a.Action) || a.Voter == "" {
		return a, web.BadRequest("begin with the voter's ID", "the form is incomplete")
	}
	a.Chosen = x.PostForm["chosen"]
	return a, nil
}

// blankChoice is the value of a blank vote in the form.
const blankChoice = ""

// Places returns the ranks available in a question.
func (deskData) Places(q ballots.DraftQuestion) []int {
	places := make([]int, q.Max)
	for i := range places {
		places[i] = i + 1
	}
	return places
}

// readRanking returns option IDs in rank order. It returns nil if nothing is ranked, two options
// share a rank, or a blank vote also ranks options.
func readRanking(chosen []string, blank bool) (ids []string) {
	at := map[int]string{}
	ranked := 0
	for _, text := range chosen {
		place, id, ok := strings.Cut(text, " ")
		if n, err := strconv.Atoi(place); ok && err == nil {
			at[n] = id
			ranked++
		}
	}
	switch {
	case blank && ranked == 0:
		return []string{blankChoice}
	case blank || len(at) < ranked:
		return nil
	}
	for _, n := range slices.Sorted(maps.Keys(at)) {
		ids = append(ids, at[n])
	}
	return ids
}

// reviewDeskAct shows what would be saved.
func (h *Handlers) reviewDeskAct(x *web.Exchange) error {
	data, err := h.newDeskPage(x)
	if err != nil {
		return err
	}
	a, err := h.readDeskAct(x, data)
	if err != nil {
		return err
	}
	choices := election.Choices{}
	if a.Action == election.ActionCast {
		for _, q := range data.Definition.Questions {
			chosen := x.PostForm["q-"+q.ID]
			if q.Rule != "" {
				chosen = readRanking(chosen, x.PostFormValue("blank-"+q.ID) != "")
			}
			if len(chosen) == 0 || (len(chosen) > 1 && slices.Contains(chosen, blankChoice)) {
				data.Problem = &problem.Problem{Message: x.Text("desk.unclear"), Hint: x.Text("desk.unclear-hint")}
				if err := h.offerChoices(x, data, a.Voter); err != nil {
					return err
				}
				return x.ShowPage("desk", data)
			}
			if choices[q.ID] = chosen; q.Rule != "" && chosen[0] != blankChoice {
				choices[q.ID] = election.Rank(chosen)
			}
			a.Chosen = append(a.Chosen, q.ID+"="+strings.Join(chosen, ","))
		}
	}
	a.DryRun = true
	plan, err := ballotops.ActInBallot.Run(x.Context(), h.Caller(x), h.Elections(x), a)
	if err != nil {
		if a.Action == election.ActionCast && explain.Error(err).Reason == "bad-choice" {
			if err := h.offerChoices(x, data, a.Voter); err != nil {
				return err
			}
		}
		return h.showDeskRefusal(x, data, err)
	}
	data.Plan, data.Review, data.Chosen, data.Said = plan, true, a.Chosen, data.Definition.ChosenIn(choices)
	if err := h.nameDeskVoter(x, data, plan); err != nil {
		return err
	}
	if data.Header, err = site.NewRecordHeader(); err != nil {
		return err
	}
	return x.ShowPage("desk", data)
}

// saveDeskAct writes the act, and shows the slip once along with the search for the next voter.
func (h *Handlers) saveDeskAct(x *web.Exchange) error {
	data, err := h.newDeskPage(x)
	if err != nil {
		return err
	}
	a, err := h.readDeskAct(x, data)
	if err == nil {
		a.Header, err = site.FormHeader(x)
	}
	if err != nil {
		return err
	}
	if data.Done, err = ballotops.ActInBallot.Run(x.Context(), h.Caller(x), h.Elections(x), a); err != nil {
		return h.showDeskRefusal(x, data, err)
	}
	data.Code = ""
	if err := h.nameDeskVoter(x, data, data.Done); err != nil {
		return err
	}
	if data.Done.Slip != "" {
		var text strings.Builder
		slip := registry.SlipOf(h.Reader().Genesis(), data.Done, time.Now())
		slip.Language = cmp.Or(locale.Spoken(data.Spoken), slip.Language)
		if err := cards.SlipText(&text, slip); err != nil {
			return err
		}
		data.Slip = template.HTML(text.String())
	}
	return x.ShowPage("desk", data)
}
