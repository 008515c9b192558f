package meetings

import (
	"cmp"
	"context"
	"net/url"
	"slices"
	"strings"
	"time"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/ballotops"
	"pyvnode/node/frontend/console/ballotpage"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
	"pyvnode/node/frontend/web/public"
	"pyvnode/node/frontend/web/published"
	"pyvnode/node/services/audience"
)

// chairData is the data of the page "chair", from which a meeting is run. It shows the last result
// together with the next item, so that an item takes two clicks: open and close.
type chairData struct {
	ballotpage.View
	Form *web.Form
	Done *ballots.AgendaItem // an item that is over, or being counted; may be nil
	Now  *ballots.AgendaItem // the open item, or one that can be opened; may be nil
	// Held takes the place of Now while the count of an amendment may still change its wording.
	Held *ballots.AgendaItem
	// AwaitsApproval means that Done has so few votes that this node's officer must agree to decrypt.
	AwaitsApproval bool
	Chosen         string // the item that the user picked from the agenda; usually empty
	Projector      string // URL; empty without a voting page
}

func (h *Handlers) readChairPage(x *web.Exchange) (*chairData, error) {
	b, err := h.meetingOf(x, "chair")
	if err != nil {
		return nil, err
	}
	data, m := &chairData{View: b, Form: web.NewForm()}, b.Meeting
	if page := h.Node.CastingPage(); page != "" {
		data.Projector = page + "/" + cmp.Or(b.Language, "en") + public.ProjectorPath(b.ID)
		if gate := h.Node.Visitors(); gate != nil {
			data.Projector += "?" + audience.PassParameter + "=" + gate.ProjectorPass(b.First(), time.Now())
		}
	}
	chosen := findItem(m, x.FormValue("item"))
	if data.Now = firstItem(m, func(item ballots.AgendaItem) bool { return item.Phase == ballots.ItemOpen }); data.Now == nil {
		if data.Now = nextItem(m); m.Item != nil {
			data.Done = findItem(m, m.Item.Ballot.String())
		}
		if chosen != nil && canOpen(chosen) {
			data.Now, data.Done = chosen, nil
		}
	}
	if chosen != nil {
		if data.Chosen = chosen.ID; !canOpen(chosen) && chosen.Phase != ballots.ItemOpen {
			data.Done = chosen
		}
	}
	if data.Done != nil && canOpen(data.Done) {
		data.Done = nil // it was stopped, and has no result
	}
	if data.Done != nil && data.Done.Phase == ballots.ItemCounting {
		item, err := h.Ballots.Named(x, "chair", data.Done.Ballot.String())
		if err != nil {
			return nil, err
		}
		data.AwaitsApproval = item.OwnTrusteeState() == ballots.TrusteeDecides
	}
	if b.Closing != nil {
		data.Now = nil
	}
	if data.Now != nil && data.Now.Awaits != "" {
		data.Held = data.Now
		data.Now = nil
	}
	return data, nil
}

func canOpen(item *ballots.AgendaItem) bool {
	return item.Phase == ballots.ItemWaiting || item.Phase == ballots.ItemStopped
}

func (h *Handlers) showChair(x *web.Exchange) error {
	data, err := h.readChairPage(x)
	if err != nil {
		return err
	}
	return x.ShowPage("chair", data)
}

// followChair has separate topics for the parts with forms, so that a new vote or arrival does not
// interrupt the chair's typing.
func (h *Handlers) followChair(x *web.Exchange) error {
	read := func(x *web.Exchange) (any, error) { return h.readChairPage(x) }
	return h.FollowParts(x, "chair", read, "alerts", "done", "item", "voted", "buttons", "motions", "side")
}

// IsOpen reports whether members are voting now.
func (d *chairData) IsOpen() bool { return d.Now != nil && d.Now.Phase == ballots.ItemOpen }

// Progress returns the state of the open item, or nil until its opening is confirmed.
func (d *chairData) Progress() *ballots.ItemState {
	if item := d.Meeting.Item; d.IsOpen() && item != nil && item.Ballot == *d.Now.Ballot {
		return item
	}
	return nil
}

// Asked returns the questions of the current item, without results.
func (d *chairData) Asked() []published.Question {
	return published.Asked(d.Now.Draft, d.Definition.Weights)
}

// IsMotion reports whether the current item is a single motion.
func (d *chairData) IsMotion() bool {
	return len(d.Now.Draft.Questions) == 1 && d.Now.Draft.Questions[0].Motion
}

// Amended returns the motion that the current item amends, or nil.
func (d *chairData) Amended() *ballots.AgendaItem { return findItem(d.Meeting, d.Now.Amends) }

// ItemForm returns the refused form if it was for the current item, and otherwise an empty one. A page
// that is out of date can send a form for another item.
func (d *chairData) ItemForm() *web.Form {
	if d.Form.Value("item") != d.Now.ID {
		return web.NewForm()
	}
	return d.Form
}

// wordingForm is the data of the part "amended-wording".
type wordingForm struct {
	Text, Amount string
	Limit        string // the amount that the motion has now
}

// WordingForm returns the fields for an action that rewords a motion, with anything typed before an error.
func (d *chairData) WordingForm(action string, motion *ballots.AgendaItem) wordingForm {
	f := wordingForm{Text: motion.Draft.Wording(0), Limit: motion.Draft.Questions[0].Amount}
	if d.ItemForm().Has("action", action) {
		f.Text, f.Amount = d.Form.Value("text"), d.Form.Value("amount")
	}
	return f
}

// Ties returns the open ties of the finished item.
func (d *chairData) Ties() (all []ballotpage.Tie) {
	if d.Done == nil || d.Done.Result == nil {
		return nil
	}
	questions := published.Questions(d.Done.Result)
	for i, q := range questions {
		if !q.AwaitsDecision() {
			continue
		}
		tie := ballotpage.NewTie(i, q, "/elections/"+d.Done.Ballot.String(), len(questions) > 1, d.Registers())
		tie.Ways = slices.DeleteFunc(tie.Ways, func(w ballotpage.TieWay) bool { return w == ballotpage.RunOffWay })
		if !q.Motion && d.InSession() {
			tie.RunOff = &ballotpage.RunOffForm{Path: d.Path() + "/chair", Item: d.Done.ID}
		}
		all = append(all, tie)
	}
	return all
}

// chairActions maps the buttons of the chair's page to their actions.
var chairActions = map[string]ballots.ChairAction{
	"open": ballots.ChairOpen, "close": ballots.ChairClose, "stop": ballots.ChairStop, "amend": ballots.ChairAmend,
	"run-off": ballots.ChairRunOff, "withdraw": ballots.ChairWithdraw, "note": ballots.ChairNote, "end": ballots.ChairEnd,
	"hands": ballots.ChairOpen, "paper": ballots.ChairOpen, "announce": ballots.ChairAnnounce, "restate": ballots.ChairRestate,
}

// chair handles the buttons of the chair's page. Each form names its item, so a page that is out of
// date cannot open or close another one.
func (h *Handlers) chair(x *web.Exchange) error {
	data, err := h.readChairPage(x)
	if err != nil {
		return err
	}
	form, back := x.TypedForm(), data.Path()+"/chair"
	action, known := chairActions[form.Value("action")]
	if !known {
		return web.ErrNoPage
	}
	ask := ballots.Chairing{
		Meeting: data.ID.String(), Action: action, Item: form.Value("item"), Question: form.Value("question"),
		Text: strings.ReplaceAll(form.Value("text"), "\r\n", "\n"), Amount: form.Value("amount"),
		About:         form.Value("about"),
		WithoutQuorum: form.Value("without-quorum") != "",
		AcceptRisk:    form.Value("accept-risk") != "",
		NoWait:        action == ballots.ChairClose, // the page follows the count
	}
	if by := election.Method(form.Value("action")); by == election.ByHands || by == election.ByPaper {
		ask.By = by
	}
	item := findItem(data.Meeting, ask.Item)
	if item != nil && isRepeated(action, item.Phase) {
		return x.Redirect(back)
	}
	data.Form = form
	if item != nil && item.Phase == ballots.ItemOpen {
		data.readResult(x, &ask, item)
	}
	if form.Failed() {
		return x.ShowPageAs(form.Status(), "chair", data)
	}
	if q := data.confirmation(x, &ask, item); q != nil && !site.IsConfirmed(x) {
		return site.ShowStep(x, *q)
	}

	// A second click cancels this request, which must not leave the item half opened.
	ctx, cancel := context.WithCancel(context.WithoutCancel(x.Context()))
	defer context.AfterFunc(h.Stopping(), cancel)()
	defer cancel()
	_, err = ballotops.Chair.Run(ctx, h.Caller(x), h.Ballots.Meetings(x), ask)
	switch {
	case err == nil && action == ballots.ChairEnd:
		return x.Redirect(data.Path() + "/count")
	case err == nil && (action == ballots.ChairAnnounce || action == ballots.ChairRestate):
		return x.Redirect(back + "?item=" + url.QueryEscape(ask.Item))
	case err == nil:
		return x.Redirect(back)
	}
	form.FailWith("", err)
	return x.ShowPageAs(form.Status(), "chair", data)
}

// isRepeated reports whether an item is already in the phase that a button leads to.
func isRepeated(action ballots.ChairAction, phase ballots.ItemPhase) bool {
	switch action {
	case ballots.ChairOpen:
		return phase == ballots.ItemOpen || phase == ballots.ItemCounting
	case ballots.ChairClose:
		return phase == ballots.ItemCounting || phase == ballots.ItemCounted
	}
	return false
}
