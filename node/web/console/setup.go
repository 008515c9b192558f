package console

import (
	"io"
	"net"
	"slices"
	"strings"

	"pyvnode/node/access/users"
	"pyvnode/node/health"
	"pyvnode/node/network/founding"
	"pyvnode/node/problem"
	"pyvnode/node/problem/explain"
	"pyvnode/node/settings"
	"pyvnode/node/web"
)

func (c *console) setupRoutes() []web.Route {
	routes := []web.Route{
		{Pattern: "GET /setup", Camera: true, Handle: c.showSetup},
		{Pattern: "GET /api/parts/setup", Quiet: true, Handle: c.followSetup},
		{Pattern: "POST /setup/alone", Handle: c.foundAlone},
		{Pattern: "POST /setup/plan", Handle: c.planNetwork},
		{Pattern: "POST /setup/abandon", Handle: c.abandonSetup},
		{Pattern: "POST /setup/address", Handle: c.announceAddress},
		{Pattern: "POST /setup/relay", Handle: c.chooseRelay},
		{Pattern: "POST /setup/peer", Handle: c.changePeerAddress},
		{Pattern: "POST /setup/guests", Handle: c.changeGuests},
		{Pattern: "GET /setup/guests/{id}", Handle: c.showGuest},
		{Pattern: "GET /setup/guests/{id}/file", Handle: c.sendGuestFile},
		{Pattern: "POST /setup/found", Handle: c.foundPlanned},
		{Pattern: "POST /setup/invited", MaxBody: 2 * founding.MaxInvitation, Handle: c.readInvitation},
		{Pattern: "POST /setup/answer", Handle: c.answerInvitation},
		{Pattern: "POST /setup/compared", Handle: c.comparePhrase},
	}
	for i := range routes {
		routes[i].Needs = users.Admin
	}
	return routes
}

// setupData is the data of the page "setup", where an administrator founds or joins a network.
type setupData struct {
	Problem  *problem.Problem
	Form     setupForm
	Plan     *founding.Plan
	Joining  *founding.Joining
	Job      *job // the restore job
	Reach    reachData
	PublicAt string // URL of the public pages; empty if they are off
	Now      string // the network that the new one succeeds; empty if the node is vacant
}

// Restoring reports whether a backup is being restored.
func (d setupData) Restoring() bool { return d.Job != nil && !d.Job.Over }

// setupForm holds the submitted values.
type setupForm struct {
	Network, Party, Others string
	Public                 bool
}

// settingUp reports whether the node still needs a network.
func (c *console) settingUp() bool {
	return c.Node.Vacant() && c.Node.Founding().State().Decided == nil
}

// next is the query parameter that starts founding or joining a successor network.
const next = "next"

func (c *console) readSetup(*web.Exchange) (any, error) { return c.setupData(), nil }

func (c *console) setupData() setupData {
	state, s := c.Node.Founding().State(), c.Node.Status()
	data := setupData{Plan: state.Plan, Joining: state.Joining, Job: c.job(restoreJob), PublicAt: s.Public, Reach: c.reachData(&s, "/setup")}
	if !c.Node.Vacant() {
		data.Now = s.Name
		if !c.Node.Founding().Active() {
			data.Plan, data.Joining = nil, nil // they describe the current network
			data.Form = c.partiesNow(s)
		}
	}
	return data
}

// partiesNow prefills the form with the current network's parties, most of which will be in its
// successor.
func (c *console) partiesNow(s health.Status) (form setupForm) {
	var others []string
	for _, p := range s.Named {
		if p.Own {
			form.Party = p.Name
		} else if p.Name != "" {
			others = append(others, p.Name)
		}
	}
	form.Others = strings.Join(others, "\n")
	return form
}

func (c *console) showSetup(x *web.Exchange) error {
	if !c.settingUp() && !c.Node.Founding().Active() && !x.URL.Query().Has(next) {
		return x.Redirect("/")
	}
	return x.ShowPage("setup", c.setupData())
}

// followSetup updates the page. When the node is in its network, the page is loaded again.
func (c *console) followSetup(x *web.Exchange) error {
	if c.settingUp() || c.Node.Founding().Active() {
		return c.followParts(x, "setup", c.readSetup, "progress")
	}
	if strings.HasPrefix(x.Header.Get("Accept"), "application/json") {
		return x.SendJSON(news{Resync: true})
	}
	stream, err := x.OpenStream()
	if err != nil {
		return err
	}
	defer stream.Close()
	_ = stream.Send("", "resync", `{"resync":true}`) // the client may be gone
	return nil
}

// insisted reports whether the operator configured a setting outside the console, which takes
// precedence.
func (c *console) insisted(name string) bool {
	i := slices.IndexFunc(c.Settings, func(v settings.Value) bool { return v.Name == name })
	return i >= 0 && c.Settings[i].Source != settings.FromDefault && c.Settings[i].Source != settings.FromConsole
}

// The listen addresses used once the administrator makes the node reachable.
const (
	openListen   = settings.ListenEverywhere
	openPublic   = "0.0.0.0:4781"
	openCasting  = "0.0.0.0:4782"
	nearbyPublic = "127.0.0.1:4781"
)

// choose saves the settings that expose this node, the public pages or both. It reports whether the
// node must restart to become reachable.
func (c *console) choose(x *web.Exchange, reach, public bool) (again bool, err error) {
	chosen, what := map[string]string{}, []string{}
	if reach && !c.insisted(settings.Listen) && c.setting(settings.Listen) != openListen {
		chosen[settings.Listen], again = openListen, true
		what = append(what, "other nodes reach this one")
	}
	if public && !c.insisted(settings.WebPublicListen) {
		chosen[settings.WebPublicListen] = openPublic
		if _, warning := reachedAt(c.Node.Status().Listen); warning == "setup.only-here" && !reach || c.insisted(settings.Listen) && warning == "setup.only-here" {
			chosen[settings.WebPublicListen] = nearbyPublic
		}
		what = append(what, "everybody sees the public pages")
	}
	if len(chosen) == 0 {
		return false, nil
	}
	return again, c.withJournal(x, "settings chosen", strings.Join(what, ", "), "", func() error { return settings.Choose(c.Data, chosen) })
}

func (c *console) setting(name string) string {
	i := slices.IndexFunc(c.Settings, func(v settings.Value) bool { return v.Name == name })
	if i < 0 {
		return ""
	}
	return c.Settings[i].Text
}

// showSetupProblem shows the page again with what was typed, and says what is wrong with it.
func (c *console) showSetupProblem(x *web.Exchange, err error) error {
	data := c.setupData()
	if data.Problem = explain.Error(err); data.Problem.Class == problem.ClassFailure && data.Problem.Reason != "ballots-open" {
		return err
	}
	if form := formOf(x); form != (setupForm{}) {
		data.Form = form
	}
	return x.ShowPage("setup", data)
}

func formOf(x *web.Exchange) setupForm {
	return setupForm{Network: x.PostFormValue("network"), Party: x.PostFormValue("party"), Others: x.PostFormValue("others"), Public: x.PostFormValue("public") != ""}
}

// foundAlone gives the node a network of its own, with names.
func (c *console) foundAlone(x *web.Exchange) error {
	form := formOf(x)
	err := c.withJournal(x, "network created", form.Network, "", func() error {
		return c.Node.FoundAlone(strings.TrimSpace(form.Network), strings.TrimSpace(form.Party))
	})
	if err == nil {
		_, err = c.choose(x, false, form.Public)
	}
	if err != nil {
		return c.showSetupProblem(x, err)
	}
	return x.Redirect("/")
}

// planNetwork starts founding a network with other parties.
func (c *console) planNetwork(x *web.Exchange) error {
	form := formOf(x)
	err := c.withJournal(x, "network planned", form.Network, "", func() error {
		return c.Node.Founding().Begin(form.Network, form.Party, strings.Split(form.Others, "\n"))
	})
	if err != nil {
		return c.showSetupProblem(x, err)
	}
	again, err := c.choose(x, true, form.Public)
	if err != nil {
		return err
	}
	if again {
		c.Node.Restart()
	}
	return x.Redirect("/setup")
}

func (c *console) abandonSetup(x *web.Exchange) error {
	if !c.isConfirmed(x) {
		return c.showStep(x, stepData{Do: "setup.abandon", Of: x.Text("setup.title"), Back: "/setup", Changes: []string{x.Text("setup.abandon-means")}})
	}
	if err := c.withJournal(x, "network abandoned", "", "", c.Node.Founding().Abandon); err != nil {
		return c.showSetupProblem(x, err)
	}
	return x.Redirect("/setup")
}

// changeGuests changes the list of invited parties.
func (c *console) changeGuests(x *web.Exchange) error {
	f, id := c.Node.Founding(), x.PostFormValue("id")
	var err error
	switch x.PostFormValue("do") {
	case "add":
		name := x.PostFormValue("name")
		err = c.withJournal(x, "party invited", name, "", func() error { return f.Invite(name) })
	case "same":
		phrase := founding.Phrase(x.PostFormValue("phrase"))
		err = c.withJournal(x, "party confirmed", id, "", func() error { return f.Confirm(id, phrase) })
	case "differs", "renew":
		err = c.withJournal(x, "invitation renewed", id, "", func() error { return f.Renew(id) })
	case "remove":
		err = c.withJournal(x, "invitation withdrawn", id, "", func() error { return f.Uninvite(id) })
	default:
		return web.ErrNoPage
	}
	if err != nil {
		return c.showSetupProblem(x, err)
	}
	return x.Redirect("/setup")
}

// showGuest shows an invitation: as a text, a file and a QR code.
func (c *console) showGuest(x *web.Exchange) error {
	i := c.Node.Founding().Invitation(x.PathValue("id"))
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

func (c *console) sendGuestFile(x *web.Exchange) error {
	i := c.Node.Founding().Invitation(x.PathValue("id"))
	if i == nil {
		return web.ErrNoPage
	}
	return x.SendFile("invitation "+fileName(i.To)+".txt", "text/plain; charset=utf-8", []byte(i.String()+"\n"))
}

// fileName replaces characters that some systems forbid in file names.
func fileName(text string) string {
	return strings.Map(func(r rune) rune {
		if strings.ContainsRune(`/\:*?"<>|`, r) {
			return '-'
		}
		return r
	}, text)
}

// foundPlanned founds the network after confirmation, because its parties cannot be changed later.
func (c *console) foundPlanned(x *web.Exchange) error {
	plan := c.Node.Founding().State().Plan
	if plan == nil || !plan.Ready() {
		return x.Redirect("/setup")
	}
	if !c.isConfirmed(x) {
		names := []string{plan.Party}
		for _, g := range plan.Guests {
			names = append(names, g.Answer.Party)
		}
		changes := []string{x.Text("setup.found-parties", "Parties", strings.Join(names, ", ")), x.Text("setup.found-means")}
		if plan.Succeeds != nil {
			changes = append(changes, x.Text("setup.found-ends", "Network", c.Node.Status().Name))
		}
		if len(names) == 2 {
			changes = append(changes, x.Text("setup.found-two"))
		} else if len(names) == 3 {
			changes = append(changes, x.Text("setup.found-three"))
		}
		step := stepData{Do: "setup.found", Of: x.Text("setup.title"), Back: "/setup", Changes: changes}
		var err error
		if step.Warnings, err = c.Node.FoundingWarnings(x.Context()); err != nil {
			return c.showSetupProblem(x, err)
		}
		if len(step.Warnings) > 0 { // the page makes the user tick a box to accept them
			step.Fields = []field{{"force", "yes"}}
		}
		return c.showStep(x, step)
	}
	force := x.PostFormValue("force") != ""
	if err := c.withJournal(x, "network created", plan.Network, "", func() error { return c.Node.Found(x.Context(), force) }); err != nil {
		return c.showSetupProblem(x, err)
	}
	return x.Redirect("/")
}

// invitedData is the data of the page "invited", which shows an invitation before the node answers
// it.
type invitedData struct {
	*founding.Invitation
	Text    string // of the invitation
	Party   string
	Public  bool
	Now     string // the node's current network, if the new one succeeds it
	Problem *problem.Problem
	// RelayCode lets a founder that cannot be reached connect to this node instead.
	RelayCode string
}

// readInvitation reads an invitation that was pasted, or is in a file.
func (c *console) readInvitation(x *web.Exchange) error {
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
		return c.showSetupProblem(x, err)
	}
	if again, err := c.choose(x, true, false); err != nil {
		return err
	} else if again { // so that the founder learns this node's addresses
		c.Node.Restart()
	}
	return x.ShowPage("invited", invitedData{Invitation: i, Text: i.String(), Party: i.To, Now: c.endsBy(i)})
}

// endsBy returns the name of the node's network if an invitation is to its successor.
func (c *console) endsBy(i *founding.Invitation) string {
	if s := c.Node.Status(); i.Succeeds != nil && *i.Succeeds == s.Network {
		return s.Name
	}
	return ""
}

// answerInvitation accepts an invitation.
func (c *console) answerInvitation(x *web.Exchange) error {
	i, err := founding.Parse(x.PostFormValue("invitation"))
	if err != nil {
		return c.showSetupProblem(x, err)
	}
	data := invitedData{Invitation: i, Text: i.String(), Party: x.PostFormValue("party"), Public: x.PostFormValue("public") != "", Now: c.endsBy(i)}
	x.AllowMoreTime()
	answer := func() error { return c.Node.Founding().Answer(x.Context(), i, data.Party) }
	if i.Founded != nil {
		answer = func() error { return c.Node.Founding().JoinFounded(x.Context(), i) }
	}
	if _, err := c.choose(x, false, data.Public); err != nil {
		return err
	}
	if err := c.withJournal(x, "invitation answered", i.Network, i.From, answer); err != nil {
		if data.Problem = explain.Error(err); data.Problem.Class == problem.ClassFailure {
			return err
		}
		if data.Problem.Class == problem.ClassUnreachable && i.Founded == nil {
			data.RelayCode = c.Node.RelayCode()
		}
		return x.ShowPage("invited", data)
	}
	return x.Redirect("/setup")
}

func (c *console) comparePhrase(x *web.Exchange) error {
	same := x.PostFormValue("same") == "yes"
	err := c.withJournal(x, "words compared", map[bool]string{true: "the same", false: "others"}[same], "", func() error { return c.Node.Founding().Compared(same) })
	if err != nil {
		return c.showSetupProblem(x, err)
	}
	return x.Redirect("/setup")
}

// choosePublic turns the public pages on or off.
func (c *console) choosePublic(x *web.Exchange) error {
	if c.insisted(settings.WebPublicListen) {
		return x.Redirect("/administration#public")
	}
	if x.PostFormValue("public") != "" {
		if _, err := c.choose(x, false, true); err != nil {
			return err
		}
	} else {
		err := c.withJournal(x, "settings chosen", "nobody sees the public pages", "", func() error {
			return settings.Choose(c.Data, map[string]string{settings.WebPublicListen: ""})
		})
		if err != nil {
			return err
		}
	}
	c.Node.Restart()
	return x.Redirect("/administration#public")
}

// chooseCasting turns the casting page on or off and sets its external URL.
func (c *console) chooseCasting(x *web.Exchange) error {
	if c.insisted(settings.WebCastListen) {
		return x.Redirect("/administration#public")
	}
	chosen, what := map[string]string{settings.WebCastListen: "", settings.WebCastURL: ""}, "nobody votes by card in a browser"
	if x.PostFormValue("casting") != "" {
		address := strings.TrimSuffix(strings.TrimSpace(x.PostFormValue("address")), "/")
		if _, err := settings.ParseURL(address); err != nil {
			return web.BadRequest("write it as https://vote.example.org", "the address of the casting page: %v", err)
		}
		chosen, what = map[string]string{settings.WebCastListen: openCasting, settings.WebCastURL: address}, "voters with cards vote at "+address
	}
	if err := c.withJournal(x, "settings chosen", what, "", func() error { return settings.Choose(c.Data, chosen) }); err != nil {
		return err
	}
	c.Node.Restart()
	return x.Redirect("/administration#public")
}

// castingAddress suggests a URL for the casting page, based on this node's external address.
func (c *console) castingAddress() string {
	addrs, _ := reachedAt(c.Node.Status().Listen)
	for _, at := range addrs {
		if host, _, err := net.SplitHostPort(at); err == nil {
			return "http://" + net.JoinHostPort(host, "4782")
		}
	}
	return ""
}
