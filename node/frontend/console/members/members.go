package members

import (
	"bytes"
	"context"
	"embed"
	"errors"
	"net/http"
	"slices"
	"strconv"

	"github.com/google/uuid"

	"pyvnode/node/apps/ballots/ballotops"
	"pyvnode/node/apps/ballots/members"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/apps/ballots/roll"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/operations"
	"pyvnode/node/core/privacy"
	"pyvnode/node/frontend/console/ballotpage"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
	"pyvnode/node/services/mail"
	"pyvnode/node/services/serviceops"
)

// Files holds the package's templates and texts.
//
//go:embed templates/*.html texts/*.json
var Files embed.FS

// Handlers serves the package's routes.
type Handlers struct {
	*site.Site
	Ballots *ballotpage.Loader
	Mail    *mail.Service

	saving site.Once[operations.None]
}

// Routes returns the package's pages and forms.
func (h *Handlers) Routes() []web.Route {
	return slices.Concat(h.vaultRoutes(), h.recoveryRoutes(), h.copyRoutes(), h.memberRoutes())
}

// memberRoutes returns the routes of the member list. Names appear only in request and response
// bodies, never in a URL.
func (h *Handlers) memberRoutes() []web.Route {
	return site.Require(users.Officer, []web.Route{
		{Pattern: "GET /members", Handle: h.showMembers},
		{Pattern: "POST /members", Handle: h.showMembers},
		{Pattern: "POST /members/table", Handle: h.sendMemberTable},
		{Pattern: "GET /members/import", Handle: h.showMemberImport},
		{Pattern: "POST /members/import", MaxBody: 2 * web.MaxUpload, Handle: h.importMembers},
		{Pattern: "GET /members/new", Handle: h.showMember},
		{Pattern: "POST /members/new", Handle: h.saveMember},
		{Pattern: "GET /members/{id}", Handle: h.showMember},
		{Pattern: "POST /members/{id}", Handle: h.saveMember},
		{Pattern: "POST /members/{id}/remove", Handle: h.removeMember},
	})
}

// membersData is the data of the page "members".
type membersData struct {
	Find     string
	Members  []members.Member // one page of them
	All      int
	NoEmail  int
	Weighted bool
	Next     int    // where the next page begins; 0 at the end
	Done     string // the change that was just made: "saved", "removed" or "imported"
}

func (h *Handlers) showMembers(x *web.Exchange) error {
	data := membersData{Find: x.TypedForm().Value("find"), Done: x.URL.Query().Get("done")}
	if !vault.Exists(h.Data) {
		return x.ShowPage("members", data)
	}
	var all []members.Member
	err := h.Vault.Use(func(open *vault.Vault) (err error) {
		if data.Find != "" {
			all, err = members.Search(open, data.Find)
		} else {
			all, err = members.List(open)
		}
		return err
	})
	if err != nil {
		return err
	}
	for i := range all {
		data.Weighted = data.Weighted || all[i].Weight != 0
		if all[i].Person.Email == "" {
			data.NoEmail++
		}
	}
	data.All = len(all)
	data.Members, data.Next = site.PageOf(x, all)
	return x.ShowPage("members", data)
}

func (h *Handlers) sendMemberTable(x *web.Exchange) error {
	var out bytes.Buffer
	err := h.Vault.Use(func(open *vault.Vault) error {
		all, err := ballotops.ExportMembers.Run(x.Context(), h.Caller(x), open, operations.None{})
		return errors.Join(err, members.WriteTable(&out, all))
	})
	if err != nil {
		return err
	}
	return x.SendFile("members.csv", "text/csv; charset=utf-8", out.Bytes())
}

// memberData is the data of the page "member", which adds or edits one member.
type memberData struct {
	ID     uuid.UUID // zero for a new member
	Name   string
	Form   *web.Form
	Unlock *site.UnlockPrompt
	// Namesakes are the members who may be the same person.
	Namesakes []members.Member
}

// IsNew reports whether the page adds a member.
func (d memberData) IsNew() bool { return d.ID == uuid.Nil }

// Unfolded reports whether one of the rarely used fields has an error.
func (d memberData) Unfolded() bool {
	return slices.ContainsFunc(d.Form.Errors, func(e web.FieldError) bool {
		return !slices.Contains([]string{"name", "email", "number", "phone", "namesake", "passphrase", "again"}, e.Field)
	})
}

// requestedMember returns the member that the path names, or the zero value for /members/new.
func (h *Handlers) requestedMember(x *web.Exchange) (m members.Member, err error) {
	if x.PathValue("id") == "" {
		return m, nil
	}
	id, err := uuid.Parse(x.PathValue("id"))
	if err != nil {
		return m, web.ErrNoPage
	}
	err = h.Vault.Use(func(open *vault.Vault) (err error) {
		m, err = members.Get(open, id)
		return err
	})
	return m, err
}

func (h *Handlers) showMember(x *web.Exchange) error {
	m, err := h.requestedMember(x)
	if err != nil {
		return err
	}
	form := web.NewForm()
	if m.ID == uuid.Nil { // repeating an edit does no harm
		form = site.NewOnceForm()
	}
	for _, f := range m.Person.Fields() {
		form.Values.Set(f.Name, *f.Text)
	}
	if m.Weight != 0 {
		form.Values.Set("weight", strconv.FormatInt(m.Weight, 10))
	}
	return x.ShowPage("member", memberData{ID: m.ID, Name: m.Person.Name, Form: form, Unlock: h.UnlockPrompt(form)})
}

func (h *Handlers) saveMember(x *web.Exchange) error {
	old, err := h.requestedMember(x)
	if err != nil {
		return err
	}
	form := x.TypedForm()
	h.UnlockWith(x, form)
	if m := readMemberForm(x, form, old.ID); !form.Failed() {
		err = h.storeMember(x, ballotops.MemberEdit{Member: m, HasNamesake: form.Value("namesake") != ""})
	}

	data := memberData{ID: old.ID, Name: old.Person.Name, Form: form, Unlock: h.UnlockPrompt(form)}
	if doubt, ok := errors.AsType[*members.NamesakeError](err); ok {
		data.Namesakes = doubt.Others
		form.Fail("namesake", x.Text("member.namesake"))
	}
	if bad, ok := errors.AsType[*vault.FieldError](err); ok {
		form.Fail(bad.Field, web.Sentence(bad.Detail))
	}
	switch {
	case form.Failed():
		return x.ShowPageAs(http.StatusUnprocessableEntity, "member", data)
	case err != nil:
		return err
	}
	return x.Redirect("/members?done=saved")
}

func (h *Handlers) storeMember(x *web.Exchange, edit ballotops.MemberEdit) error {
	_, err := h.saving.Do(h.Site, x, func(ctx context.Context) (operations.None, error) {
		return operations.None{}, h.Vault.Use(func(open *vault.Vault) error {
			return ballotops.SaveMember.Do(ctx, h.Caller(x), open, edit)
		})
	})
	return err
}

// readMemberForm returns the member that a form describes, and records errors in the form.
func readMemberForm(x *web.Exchange, form *web.Form, id uuid.UUID) members.Member {
	m := members.Member{ID: id}
	for _, f := range m.Person.Fields() {
		if f.Name != string(roll.Voter) { // each vote makes its own voter IDs
			*f.Text = vault.Clean(form.Value(f.Name))
		}
	}
	if m.Person.Name == "" {
		form.Fail("name", x.Text("member.no-name"))
	}
	for _, name := range []string{"email", "email2"} {
		if address := form.Value(name); address != "" && !roll.IsEmail(address) {
			form.Fail(name, x.Text("member.bad-email"))
		}
	}
	if text := form.Value("weight"); text != "" {
		var err error
		if m.Weight, err = strconv.ParseInt(text, 10, 64); err != nil || m.Weight < 1 || m.Weight > roll.MaxWeight {
			form.Fail("weight", x.Text("member.bad-weight", "Most", roll.MaxWeight))
		}
	}
	return m
}

func (h *Handlers) removeMember(x *web.Exchange) error {
	m, err := h.requestedMember(x)
	if err != nil {
		return err
	}
	step := site.Step{Do: "member.remove", Who: m.Person.Name, Of: x.Text("members.title"), Back: "/members/" + m.ID.String(),
		Changes: []string{x.Text("member.remove-later"), x.Text("member.remove-earlier")}}

	ids := []uuid.UUID{m.ID}
	err = h.Ballots.WithRegistry(x, func(r *registry.Registry) error { return r.CheckLeavers(x.Context(), ids) })
	if isStillOnRoll(err) {
		step.Notes = []string{problem.MessageOf(err), x.Text("member.remove-vote-first")}
		step.Risk = x.Text("member.remove-risk")
	} else if err != nil {
		return err
	}
	return h.Erase(x, serviceops.RemoveMember, privacy.Request{IDs: ids}, step, "/members?done=removed")
}
