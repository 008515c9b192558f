package meetings

import (
	"net/url"
	"slices"

	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/ballotops"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/frontend/console/ballotpage"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
	"pyvnode/node/frontend/web/public"
)

// attendanceData is the data of the page "attendance", where staff check members in and out.
type attendanceData struct {
	ballotpage.View
	Form    *web.Form
	Proxy   ballotpage.ProxyForm
	Open    bool   // the vault is unlocked, so the page shows names
	Show    string // a key of attendanceFilters; empty for everyone
	Members []attendingMember
	Next    int    // where the next page begins; 0 at the end
	Changed string // name of the member whose attendance was just changed
	Tablet  string // URL of the page for a shared tablet; empty without a voting page

	Searched bool   // Members are the results of a search
	Live     string // query of the page's updates
}

// attendingMember is a member with their presence.
type attendingMember struct {
	registry.NamedVoter
	At     ballots.Attendee
	Holder string // name of the member who holds their proxy
	Number string // their member number; empty if another voter has it too
}

var attendanceFilters = map[string]func(ballots.Attendee) bool{
	"present":   func(a ballots.Attendee) bool { return a.Present },
	"absent":    func(a ballots.Attendee) bool { return !a.Present },
	"not-voted": func(a ballots.Attendee) bool { return a.OnRoll && !a.Voted },
}

func (h *Handlers) showAttendance(x *web.Exchange) error {
	return h.showAttendanceWith(x, web.NewForm())
}

// changeAttendance searches, checks a member in or out, undoes a check-in, or switches door check-in.
// Searches are private, so they come in a POST request, and its response is the page itself.
func (h *Handlers) changeAttendance(x *web.Exchange) (err error) {
	form, meeting := x.TypedForm(), x.PathValue("ballot")
	a := ballots.Attending{Meeting: meeting, In: form.Values["in"], Out: form.Values["out"], Undo: form.Values["undo"]}
	switch {
	case len(a.In)+len(a.Out)+len(a.Undo) > 0:
		_, err = ballotops.Attend.Run(x.Context(), h.Caller(x), h.Ballots.Meetings(x), a)
	case form.Value("door") != "":
		_, err = ballotops.Chair.Run(x.Context(), h.Caller(x), h.Ballots.Meetings(x), ballots.Chairing{Meeting: meeting, Action: ballots.ChairDoor, Door: form.Value("door") == "on"})
	}
	if err != nil {
		form.FailWith("", err)
	}
	return h.showAttendanceWith(x, form)
}

func (h *Handlers) showAttendanceWith(x *web.Exchange, form *web.Form) error {
	data, err := h.readAttendance(x, form)
	if err != nil {
		return err
	}
	return x.ShowPageAs(form.Status(), "attendance", data)
}

// ShowRefusedProxy shows the attendance page with the mistakes in its form for a proxy.
func (h *Handlers) ShowRefusedProxy(x *web.Exchange, form ballotpage.ProxyForm) error {
	data, err := h.readAttendance(x, form.Form)
	if err != nil {
		return err
	}
	data.Proxy = form
	return x.ShowPageAs(form.Status(), "attendance", data)
}

func (h *Handlers) followAttendance(x *web.Exchange) error {
	read := func(x *web.Exchange) (any, error) { return h.readAttendance(x, web.NewForm()) }
	parts := []string{"present", "members"}
	if !x.URL.Query().Has("voter") { // otherwise the page shows a search, whose further results are unknown here
		parts = append(parts, "more")
	}
	return h.FollowParts(x, "attendance", read, parts...)
}

// liveQuery returns the query that selects the page's members for its updates. A search must stay out
// of URLs, so its results are named by their voter IDs.
func (d *attendanceData) liveQuery(x *web.Exchange) string {
	if d.Form.Value("find") == "" {
		return url.Values{"show": {d.Show}, "after": {x.FormValue("after")}}.Encode()
	}
	query := url.Values{"voter": {""}} // present even if nobody was found
	for _, m := range d.Members {
		query.Add("voter", m.VoterID)
	}
	return query.Encode()
}

func (h *Handlers) readAttendance(x *web.Exchange, form *web.Form) (*attendanceData, error) {
	b, err := h.meetingOf(x, "attendance")
	if err != nil {
		return nil, err
	}
	data := &attendanceData{View: b, Form: form}
	if page := h.Node.CastingPage(); page != "" {
		data.Tablet = page + public.DeskTablet
	}
	attendees, err := h.Ballots.Meetings(x).Attendees(x.Context(), ballots.AttendeesQuestion{Meeting: b.ID.String()}, nil)
	if err != nil {
		return nil, err
	}
	byID := make(map[string]ballots.Attendee, len(attendees))
	for _, a := range attendees {
		byID[a.VoterID] = a
	}
	return data, h.Ballots.WithRegistry(x, func(r *registry.Registry) error {
		data.Open = r.Vault != nil
		found, err := r.Voters(x.Context(), registry.OfVoters{Ballot: b.ID.String(), Find: form.Value("find")}, nil)
		if err != nil {
			return err
		}
		everyone := found
		if form.Value("find") != "" {
			if everyone, err = r.Voters(x.Context(), registry.OfVoters{Ballot: b.ID.String()}, nil); err != nil {
				return err
			}
		}
		numbers := uniqueNumbers(everyone)

		if keep := attendanceFilters[x.FormValue("show")]; keep != nil {
			data.Show = x.FormValue("show")
			found = slices.DeleteFunc(found, func(v registry.NamedVoter) bool { return !keep(byID[v.VoterID]) })
		}
		results, listed := x.URL.Query()["voter"]
		if listed {
			found = slices.DeleteFunc(found, func(v registry.NamedVoter) bool { return !slices.Contains(results, v.VoterID) })
		}
		data.Searched = listed || form.Value("find") != ""
		found, data.Next = site.PageOf(x, found)
		nameOf := func(id string) (name string) {
			if id != "" && err == nil {
				err = r.EachVoter(x.Context(), registry.OfVoters{Ballot: b.ID.String(), Voter: id}, nil, func(v *registry.NamedVoter) { name = v.Name() })
			}
			return name
		}
		for _, v := range found {
			data.Members = append(data.Members, attendingMember{v, byID[v.VoterID], nameOf(v.Proxy), numbers[v.VoterID]})
		}
		if !form.Failed() {
			data.Changed = nameOf(form.Value("in") + form.Value("out") + form.Value("undo"))
		}
		data.Live = data.liveQuery(x)
		return err
	})
}

// uniqueNumbers returns the member numbers that identify one voter, by voter ID. Voters keep the number
// that they were registered with, so after the member list is renumbered, a newcomer can share one.
func uniqueNumbers(voters []registry.NamedVoter) map[string]string {
	holders := map[string][]string{}
	for _, v := range voters {
		if v.Person != nil {
			holders[v.Person.Number] = append(holders[v.Person.Number], v.VoterID)
		}
	}

	numbers := map[string]string{}
	for number, ids := range holders {
		if len(ids) == 1 {
			numbers[ids[0]] = number
		}
	}
	return numbers
}
