package network

import (
	"io"
	"strings"

	"pyvnode/node/base/access/users"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/health"
	"pyvnode/node/core/network/founding"
	"pyvnode/node/core/operations"
	"pyvnode/node/frontend/console/feed"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
)

func (h *Handlers) setupRoutes() []web.Route {
	return site.Require(users.Admin, []web.Route{
		{Pattern: "GET /setup", Camera: true, Handle: h.showSetup},
		{Pattern: "GET /setup/{step}", Camera: true, Handle: h.showStartStep},
		{Pattern: "GET /api/parts/setup", Quiet: true, Handle: h.followSetup},
		{Pattern: "POST /setup/start", Handle: h.start},
		{Pattern: "POST /setup/plan", Handle: h.planNetwork},
		{Pattern: "POST /setup/abandon", Handle: h.abandonSetup},
		{Pattern: "POST /setup/address", Handle: h.announceAddress},
		{Pattern: "POST /setup/relay", Handle: h.chooseRelay},
		{Pattern: "POST /setup/peer", Handle: h.changePeerAddress},
		{Pattern: "POST /setup/guests", Handle: h.changeGuests},
		{Pattern: "GET /setup/guests/{id}", Handle: h.showGuest},
		{Pattern: "GET /setup/guests/{id}/file", Handle: h.sendGuestFile},
		{Pattern: "POST /setup/found", Handle: h.foundPlanned},
		{Pattern: "POST /setup/invited", MaxBody: 2 * founding.MaxInvitation, Handle: h.readInvitation},
		{Pattern: "POST /setup/answer", Handle: h.answerInvitation},
		{Pattern: "POST /setup/withdraw", Handle: h.withdrawAnswer},
		{Pattern: "POST /setup/compared", Handle: h.comparePhrase},
	})
}

// setupData is the data of the page "setup", where an administrator founds or joins a network.
type setupData struct {
	Form    *web.Form
	Step    string // of the first start; see startSteps
	Plan    *founding.Plan
	Joining *founding.Joining
	Job     *site.Job // the restore job
	Reach   reachData
	Now     string // the network that the new one succeeds; empty if the node is vacant
}

// Restoring reports whether a backup is being restored.
func (d setupData) Restoring() bool { return d.Job != nil && !d.Job.Over }

// RestoreProblem returns why the last restore failed. It is nil if none did, or if the user has since
// begun to found or join a network.
func (d setupData) RestoreProblem() *problem.Problem {
	if d.Job == nil || d.Plan != nil || d.Joining != nil {
		return nil
	}
	return d.Job.Problem
}

// SettingUp reports whether the node still needs a network.
func (h *Handlers) SettingUp() bool {
	return h.Node.Vacant() && h.Node.Founding().State().Decided == nil
}

// next is the query parameter that starts founding or joining a successor network.
const next = "next"

func (h *Handlers) readSetup(*web.Exchange) (any, error) { return h.setupData(), nil }

func (h *Handlers) setupData() setupData {
	state, s := h.Node.Founding().State(), h.Node.Status()
	data := setupData{Plan: state.Plan, Joining: state.Joining, Job: h.Job(restoreJob), Reach: h.reachData(&s, "/setup")}
	if !h.Node.Founding().Active() { // they describe the current network, or a change of its parties
		data.Plan, data.Joining = nil, nil
	}
	if !h.Node.Vacant() {
		data.Now = s.Name
		if !h.Node.Founding().Active() {
			data.Form = partiesNow(s)
		}
	}
	return data
}

// partiesNow prefills the form with the current network's parties, most of which will be in its
// successor.
func partiesNow(s health.Status) *web.Form {
	var own string
	var others []string
	for _, p := range s.Named {
		if p.Own {
			own = p.Name
		} else if p.Name != "" {
			others = append(others, p.Name)
		}
	}
	return web.NewForm("party", own, "others", strings.Join(others, "\n"))
}

func (h *Handlers) showSetup(x *web.Exchange) error {
	if h.hasAnsweredHandover() {
		return x.Redirect("/parties")
	}
	if !h.SettingUp() && !h.Node.Founding().Active() && !x.URL.Query().Has(next) {
		return x.Redirect("/")
	}
	data := h.setupData()
	if data.RestoreProblem() != nil {
		data.Step = stepRestore
	}
	return h.showSetupWith(x, data)
}

// showSetupWith shows the pages of the first start while nothing is chosen, and then the progress.
func (h *Handlers) showSetupWith(x *web.Exchange, data setupData) error {
	page := "setup"
	if data.Now == "" && data.Plan == nil && data.Joining == nil && !data.Restoring() {
		page = "start"
	}
	return x.ShowPageAs(data.Form.Status(), page, data)
}

// followSetup updates the page. When the node is in its network, the page is loaded again.
func (h *Handlers) followSetup(x *web.Exchange) error {
	if h.SettingUp() || h.Node.Founding().Active() {
		return h.FollowParts(x, "setup", h.readSetup, "progress")
	}
	if strings.HasPrefix(x.Header.Get("Accept"), "application/json") {
		return x.SendJSON(feed.News{Resync: true})
	}
	stream, err := x.OpenStream()
	if err != nil {
		return err
	}
	defer stream.Close()
	_ = stream.Send("", "resync", `{"resync":true}`) // the client may be gone
	return nil
}

// openListen is the listen address once the administrator makes the node reachable.
const openListen = settings.ListenEverywhere

// listenForPartners saves the setting that lets other nodes reach this one. It reports whether that
// is a change, for which the node must restart.
func (h *Handlers) listenForPartners(x *web.Exchange) (changed bool, err error) {
	if h.Settings.IsFixed(settings.Listen) || h.Settings.Text(settings.Listen) == openListen {
		return false, nil
	}
	return true, operations.ChooseSettings.Do(x.Context(), h.Caller(x), h.Data,
		operations.Choice{Values: map[string]string{settings.Listen: openListen}, On: "other nodes reach this one"})
}

// becomeReachable calls listenForPartners, and restarts the node if necessary.
func (h *Handlers) becomeReachable(x *web.Exchange) error {
	changed, err := h.listenForPartners(x)
	if changed && err == nil {
		h.Node.Restart()
	}
	return err
}

// setupForms maps the target of a form to its step of the first start, and to the field at which
// its errors appear.
var setupForms = map[string]struct{ step, field string }{
	"/setup/plan":    {stepPartners, ""},
	"/setup/invited": {stepJoin, "invitation"},
	"/setup/answer":  {stepJoin, "invitation"},
	"/setup/restore": {stepRestore, ""},
}

// showSetupProblem shows the page again with what was typed, and says what is wrong with it.
func (h *Handlers) showSetupProblem(x *web.Exchange, err error) error {
	if p := explain.Error(err); p.Class == problem.ClassFailure && p.Reason != "ballots-open" {
		return err
	}
	if h.hasAnsweredHandover() {
		return h.backToParties(x, err)
	}
	data, from := h.setupData(), setupForms[x.URL.Path]
	if data.Step = from.step; from.step != stepJoin || data.Form == nil {
		data.Form = x.TypedForm()
	} else { // keep the plan's prefilled fields
		data.Form.Values.Set(from.field, x.PostFormValue(from.field))
	}
	data.Form.FailWith(from.field, err)
	return h.showSetupWith(x, data)
}

// planNetwork starts founding a network with other parties.
func (h *Handlers) planNetwork(x *web.Exchange) error {
	form := x.TypedForm()
	err := operations.PlanNetwork.Do(x.Context(), h.Caller(x), h.Node.Founding(),
		operations.NetworkPlan{Network: form.Value("network"), Party: form.Value("party"), Others: strings.Split(form.Value("others"), "\n"),
			Public: choosesPublic(form)})
	if err != nil {
		return h.showSetupProblem(x, err)
	}
	if err := h.becomeReachable(x); err != nil {
		return err
	}
	return x.Redirect("/setup")
}

func (h *Handlers) abandonSetup(x *web.Exchange) error {
	if !site.IsConfirmed(x) {
		return site.ShowStep(x, site.Step{Do: "setup.abandon", Of: x.Text("setup.title"), Back: "/setup", Changes: []string{x.Text("setup.abandon-means")}})
	}
	if err := operations.AbandonNetwork.Do(x.Context(), h.Caller(x), h.Node.Founding(), operations.None{}); err != nil {
		return h.showSetupProblem(x, err)
	}
	return x.Redirect("/setup")
}

// changeGuests changes the list of invited parties.
func (h *Handlers) changeGuests(x *web.Exchange) error {
	f, id := h.Node.Founding(), x.PostFormValue("id")
	var err error
	switch x.PostFormValue("do") {
	case "add":
		name := x.PostFormValue("name")
		err = operations.InviteGuest.Do(x.Context(), h.Caller(x), f, name)
	case "same":
		phrase := founding.Phrase(x.PostFormValue("phrase"))
		err = operations.ConfirmGuest.Do(x.Context(), h.Caller(x), f, operations.GuestPhrase{ID: id, Phrase: phrase})
	case "differs", "renew":
		err = operations.RenewGuest.Do(x.Context(), h.Caller(x), f, id)
	case "remove":
		err = operations.UninviteGuest.Do(x.Context(), h.Caller(x), f, id)
	default:
		return web.ErrNoPage
	}
	if err != nil {
		return h.showSetupProblem(x, err)
	}
	return x.Redirect("/setup")
}

// showGuest shows an invitation: as a text, a file and a QR code.
func (h *Handlers) showGuest(x *web.Exchange) error {
	i := h.Node.Founding().Invitation(x.PathValue("id"))
	if i == nil {
		return web.ErrNoPage
	}
	data := invitationData{Invitation: i, ID: x.PathValue("id")}
	_, data.Nearby = reachedAt(i.Addrs)
	return x.ShowPage("invitation", data)
}

// invitationData is what the page "invitation" shows.
type invitationData struct {
	*founding.Invitation
	ID     string
	Nearby string // key of a warning, if not everybody can reach this node
}

func (h *Handlers) sendGuestFile(x *web.Exchange) error {
	i := h.Node.Founding().Invitation(x.PathValue("id"))
	if i == nil {
		return web.ErrNoPage
	}
	return x.SendFile("invitation "+site.FileName(i.To)+".txt", "text/plain; charset=utf-8", []byte(i.String()+"\n"))
}

// foundPlanned founds the network after confirmation, because its parties cannot be changed later.
func (h *Handlers) foundPlanned(x *web.Exchange) error {
	plan := h.Node.Founding().State().Plan
	if plan == nil || !plan.Ready() {
		return x.Redirect("/setup")
	}
	if !site.IsConfirmed(x) {
		names := []string{plan.Party}
		for _, g := range plan.Guests {
			names = append(names, g.Answer.Party)
		}
		changes := []string{x.Text("setup.found-parties", "Parties", strings.Join(names, ", ")), x.Text("setup.found-means")}
		if plan.Succeeds != nil {
			changes = append(changes, x.Text("setup.found-ends", "Network", h.Node.Status().Name))
		}
		if len(names) == 2 {
			changes = append(changes, x.Text("setup.found-two"))
		} else if len(names) == 3 {
			changes = append(changes, x.Text("setup.found-three"))
		}
		step := site.Step{Do: "setup.found", Of: x.Text("setup.title"), Back: "/setup", Changes: changes}
		var err error
		if step.Notes, err = h.Node.FoundingWarnings(x.Context()); err != nil {
			return h.showSetupProblem(x, err)
		}
		if len(step.Notes) > 0 {
			step.Risk = x.Text("parties.insist-risk")
			step.Fields = []site.Field{{Name: "force", Value: "yes"}}
		}
		return site.ShowStep(x, step)
	}
	force := x.PostFormValue("force") != ""
	if err := operations.CreateNetwork.Do(x.Context(), h.Caller(x), plan.Network, func(*operations.Note) error { return h.Node.Found(x.Context(), force) }); err != nil {
		return h.showSetupProblem(x, err)
	}
	return h.redirectAfterRestart(x, "/")
}

// invitedData is the data of the page "invited", which shows an invitation before the node answers
// it.
type invitedData struct {
	*founding.Invitation
	Text    string // of the invitation
	Party   string
	Now     string // the node's current network, if the new one succeeds it
	Problem *problem.Problem
	// RelayCode lets a founder that cannot be reached connect to this node instead.
	RelayCode string
}

// readInvitation reads an invitation that was pasted, or is in a file.
func (h *Handlers) readInvitation(x *web.Exchange) error {
	text := x.PostFormValue("invitation")
	if file, _, err := x.FormFile("file"); err == nil {
		defer func() { _ = file.Close() }()
		raw, err := io.ReadAll(file) // the whole request has a limit
		if err != nil {
			return err
		}
		if len(raw) > 0 {
			text = string(raw)
		}
	}
	i, err := founding.Parse(text)
	if err != nil {
		return h.showSetupProblem(x, err)
	}
	// A future party listens, so that the founder learns its addresses. An observer only dials out.
	if i.Founded == nil {
		if err := h.becomeReachable(x); err != nil {
			return err
		}
	}
	return x.ShowPage("invited", invitedData{Invitation: i, Text: i.String(), Party: i.To, Now: h.endsBy(i)})
}

// endsBy returns the name of the node's network if an invitation is to its successor.
func (h *Handlers) endsBy(i *founding.Invitation) string {
	if s := h.Node.Status(); i.Succeeds != nil && *i.Succeeds == s.Network {
		return s.Name
	}
	return ""
}

// answerInvitation accepts an invitation.
func (h *Handlers) answerInvitation(x *web.Exchange) error {
	i, err := founding.Parse(x.PostFormValue("invitation"))
	if err != nil {
		return h.showSetupProblem(x, err)
	}
	data := invitedData{Invitation: i, Text: i.String(), Party: x.PostFormValue("party"), Now: h.endsBy(i)}
	x.AllowMoreTime()
	answer := operations.Acceptance{Invitation: i, Party: data.Party}
	if err := operations.AcceptInvitation.Do(x.Context(), h.Caller(x), h.Node.Founding(), answer); err != nil {
		if data.Problem = explain.Error(err); data.Problem.Class == problem.ClassFailure {
			return err
		}
		if data.Problem.Class == problem.ClassUnreachable && i.Founded == nil {
			data.RelayCode = h.Node.RelayCode()
		}
		return x.ShowPage("invited", data)
	}
	if i.Founded != nil && i.Private {
		return h.redirectAfterRestart(x, observersPath) // it shows the key with which to answer
	}
	if i.Handover {
		return x.Redirect("/parties")
	}
	return x.Redirect("/setup")
}

func (h *Handlers) comparePhrase(x *web.Exchange) error {
	same := x.PostFormValue("same") == "yes"
	err := operations.ComparePhrase.Do(x.Context(), h.Caller(x), h.Node.Founding(), same)
	if err != nil {
		return h.showSetupProblem(x, err)
	}
	return x.Redirect("/setup")
}
