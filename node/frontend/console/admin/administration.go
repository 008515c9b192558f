package admin

import (
	"bytes"
	"errors"
	"slices"
	"strings"

	"pyvnode/node/base/access/journal"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/settings"
	"pyvnode/node/base/text/sheet"
	"pyvnode/node/core/operations"
	"pyvnode/node/frontend/web"
)

func (h *Handlers) administrationRoutes() []web.Route {
	routes := []web.Route{
		{Pattern: "GET /administration", Handle: h.showAdministration},
		{Pattern: "POST /administration/users", Handle: h.addUser},
		{Pattern: "POST /administration/users/roles", Handle: h.setRoles},
		{Pattern: "POST /administration/users/roles/own", Handle: h.addOwnRole},
		{Pattern: "POST /administration/users/enrol", Handle: h.enrolUser},
		{Pattern: "POST /administration/users/code", Handle: h.makeLoginCode},
		{Pattern: "POST /administration/users/password", Handle: h.setPassword},
		{Pattern: "POST /administration/users/disable", Handle: h.disableUser},
		{Pattern: "POST /administration/users/delete", Handle: h.deleteUser},
		{Pattern: "POST /administration/logo", MaxBody: web.MaxUpload, Handle: h.saveLogo},
		{Pattern: "POST /administration/logo/remove", Handle: h.removeLogo},
		{Pattern: "GET /administration/journal", Handle: h.sendJournal},
		{Pattern: "POST /administration/sessions/end", Handle: h.endSession},
		{Pattern: "GET /administration/files", Handle: h.showUserFiles},
		{Pattern: "GET /administration/file", Handle: h.sendUserFile},
		{Pattern: "POST /administration/files/delete", Handle: h.deleteUserFile},
	}
	for i := range routes {
		routes[i].Needs = users.Admin
		// Each of these can create an account that could then take the node's key.
		routes[i].Reauth = strings.HasPrefix(routes[i].Pattern, "POST /administration/users")
	}
	return routes
}

// administrationData is what the page "administration" shows.
type administrationData struct {
	Users           []users.User
	Sessions        []shownSession
	Roles           []string
	Journal         []journal.Entry // the newest first
	Damaged         int             // unreadable journal lines
	Settings        []settings.Value
	Files           bool   // the node stores files for original clients
	Public, Casting string // URLs of the public pages and the voting page; empty if they are off
	Logo            bool   // the organisation has one
	Local           bool   // a password is enough to log in
	Form            *web.Form
}

type shownSession struct {
	web.Session
	Own bool // the session of this request
}

// journalLinesShown is how many lines of the journal a page shows.
const journalLinesShown = 50

func (h *Handlers) showAdministration(x *web.Exchange) error { return h.showAdministrationWith(x, nil) }

func (h *Handlers) showAdministrationWith(x *web.Exchange, form *web.Form) error {
	data := administrationData{
		Roles: grantableRoles(), Settings: h.Settings, Files: h.Node.Originals() != nil, Public: h.Node.Status().Public,
		Casting: h.Node.CastingPage(), Logo: x.HasLogo(), Local: x.Local(), Form: form,
	}
	var err error
	if data.Users, err = h.Users.Users(x.Context()); err != nil {
		return err
	}
	sessions, err := h.Sessions()
	if err != nil {
		return err
	}
	for _, one := range sessions {
		data.Sessions = append(data.Sessions, shownSession{one, one.ID == x.SessionID})
	}
	for e, err := range h.Journal.Read(x.Context(), journal.Query{Limit: journalLinesShown}) {
		switch {
		case errors.As(err, new(*journal.LineError)):
			data.Damaged++
		case err != nil:
			return err
		default:
			data.Journal = append(data.Journal, e)
		}
	}
	slices.Reverse(data.Journal)
	return x.ShowPageAs(form.Status(), "administration", data)
}

// sendJournal answers with the whole journal as a table, without the lines that cannot be read.
func (h *Handlers) sendJournal(x *web.Exchange) error {
	var out bytes.Buffer
	table, err := sheet.New(&out, "time", "user", "way", "from", "what", "on", "detail", "outcome", "error")
	if err != nil {
		return err
	}
	for e, err := range h.Journal.Read(x.Context(), journal.Query{}) {
		if errors.As(err, new(*journal.LineError)) {
			continue
		}
		if err == nil {
			err = table.Row(problem.Moment{Time: e.Time}.Cell(), e.Who, string(e.Way), e.From, e.What, e.On, e.Detail, e.Outcome, e.Error)
		}
		if err != nil {
			return err
		}
	}
	if err := table.Flush(); err != nil {
		return err
	}
	if err := operations.DownloadJournal.Begin(x.Context(), h.Caller(x), "", ""); err != nil {
		return err
	}

	return x.SendFile("journal.csv", "text/csv; charset=utf-8", out.Bytes())
}

// grantableRoles returns the roles that administrators can give and take.
func grantableRoles() []string {
	return slices.DeleteFunc(users.RoleNames(), func(name string) bool { return name == users.Pusher.String() })
}

// addUser adds a user, who has no role and no second factor yet.
func (h *Handlers) addUser(x *web.Exchange) error {
	form := x.TypedForm()
	err := operations.AddUser.Do(x.Context(), h.Caller(x), h.Users, operations.NewUser{
		Name:     form.Value("name"),
		Password: x.PostFormValue("password"),
		Original: form.Value("original") != "",
	})
	switch {
	case err == nil:
		return x.Redirect("/administration")
	case errors.Is(err, users.ErrShortPassword), errors.Is(err, users.ErrPassword):
		form.FailWith("password", err)
	case errors.Is(err, users.ErrUserName), errors.Is(err, users.ErrUserExists):
		form.FailWith("name", err)
	default:
		return err
	}
	return h.showAdministrationWith(x, form)
}

// setRoles gives a user exactly the roles that are ticked.
func (h *Handlers) setRoles(x *web.Exchange) error {
	name := x.PostFormValue("name")
	var give, take users.Roles
	for _, text := range grantableRoles() {
		role, err := users.ParseRole(text)
		if err != nil {
			return err
		}
		if slices.Contains(x.PostForm["role"], text) {
			give |= role
		} else {
			take |= role
		}
	}
	return h.returnToUsers(x, name, operations.ChangeRoles.Do(x.Context(), h.Caller(x), h.Users, operations.RoleChange{Name: name, Give: give, Take: take}))
}

// addOwnRole gives an administrator a role that a page needs, and returns to that page.
func (h *Handlers) addOwnRole(x *web.Exchange) error {
	role, err := users.ParseRole(x.PostFormValue("role"))
	if err != nil {
		return err
	}
	err = h.keepSession(x, x.User.Name, operations.ChangeRoles.Do(x.Context(), h.Caller(x), h.Users, operations.RoleChange{Name: x.User.Name, Give: role}))
	if err != nil {
		return err
	}
	return x.Redirect(x.PageAfterLogin())
}

func (h *Handlers) disableUser(x *web.Exchange) error {
	name, disabled := x.PostFormValue("name"), x.PostFormValue("disabled") == "yes"
	return h.returnToUsers(x, name, operations.DisableUser.Do(x.Context(), h.Caller(x), h.Users, operations.Switch{Name: name, On: disabled}))
}

func (h *Handlers) deleteUser(x *web.Exchange) error {
	name := x.PostFormValue("name")
	if x.PostFormValue("again") != name {
		return &problem.Problem{Class: problem.ClassUsage, Reason: "usage", Message: "nothing was deleted: the name was not repeated", Hint: "type the user's name into the field beside the button"}
	}
	return h.returnToUsers(x, name, operations.DeleteUser.Do(x.Context(), h.Caller(x), h.Users, name))
}

func (h *Handlers) setPassword(x *web.Exchange) error {
	name, password := x.PostFormValue("name"), x.PostFormValue("password")
	return h.returnToUsers(x, name, operations.SetPassword.Do(x.Context(), h.Caller(x), h.Users, operations.Login{Name: name, Password: password}))
}

// returnToUsers responds to the outcome of changing a user.
func (h *Handlers) returnToUsers(x *web.Exchange, name string, outcome error) error {
	if err := h.keepSession(x, name, outcome); err != nil {
		return err
	}
	return x.Redirect("/administration")
}

// keepSession follows the change of a user. Users who change themselves stay logged in here, and are
// logged out elsewhere.
func (h *Handlers) keepSession(x *web.Exchange, name string, outcome error) error {
	if outcome != nil {
		return outcome
	}
	now, err := h.Users.User(x.Context(), name)
	switch {
	case errors.Is(err, users.ErrNoUser): // the user was deleted
		return nil
	case err != nil || now.Name != x.User.Name:
		return err
	}
	return x.KeepSession(now)
}

func (h *Handlers) endSession(x *web.Exchange) error {
	id := x.PostFormValue("id")
	sessions, err := h.Sessions()
	if err != nil {
		return err
	}
	i := slices.IndexFunc(sessions, func(one web.Session) bool { return one.ID == id })
	if i < 0 {
		return x.Redirect("/administration") // it has already ended
	}
	err = operations.EndSession.Do(x.Context(), h.Caller(x), sessions[i].User, func(n *operations.Note) error {
		n.Detail = sessions[i].From
		h.EndSession(id)
		return nil
	})
	if err != nil {
		return err
	}
	return x.Redirect("/administration")
}

// IsProgram reports whether an account has only API tokens.
func (administrationData) IsProgram(u users.User) bool { return u.Flags.Has(users.Program) }

// Has reports whether a user has a role, by its name.
func (administrationData) Has(u users.User, role string) bool {
	return slices.Contains(u.Roles().Names(), role)
}

// Replicates reports whether a user is a server that pushes records here.
func (administrationData) Replicates(u users.User) bool { return u.Flags.Has(users.Replicator) }

// CanLogIn reports whether a user has what this console requires.
func (d administrationData) CanLogIn(u users.User) bool {
	return u.MayEnter() == nil || (d.Local && u.MayEnterLocally() == nil)
}

// Disabled reports whether a user may not log in.
func (administrationData) Disabled(u users.User) bool { return u.Flags.Has(users.Disabled) }

// Value shows a setting as the command line does.
func (administrationData) Value(s settings.Value) string {
	if s.Text == "" {
		return "(" + s.Unset + ")"
	}
	return s.Text
}

// Source says where a setting comes from, and names no flag.
func (administrationData) Source(s settings.Value) string {
	if s.Source == settings.FromFlag {
		return "command line"
	}
	return strings.TrimSpace(string(s.Source) + " " + s.Where)
}
