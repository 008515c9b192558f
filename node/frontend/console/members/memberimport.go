package members

import (
	"bytes"
	"cmp"
	"errors"

	"pyvnode/node/apps/ballots/ballotops"
	"pyvnode/node/apps/ballots/members"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
	"pyvnode/node/frontend/console/peoplefile"
	"pyvnode/node/frontend/web"
)

// memberImportData is the data of the page "memberimport", which updates the list from a file.
type memberImportData struct {
	peoplefile.Upload
	Update *members.Update // nil before a file was read
	Next   string          // the page that needs the members; may be empty
}

func nextPage(x *web.Exchange) string {
	if x.FormValue("next") == "" {
		return ""
	}
	return x.PageAfterLogin()
}

// Shown is how many of the added, changed and missing members the page lists.
func (memberImportData) Shown() int { return peoplefile.MaxRowsShown }

func (h *Handlers) showMemberImport(x *web.Exchange) error {
	form := web.NewForm()
	upload := peoplefile.Upload{Form: form, Unlock: h.UnlockPrompt(form)}
	return x.ShowPage("memberimport", memberImportData{Upload: upload, Next: nextPage(x)})
}

// importMembers shows how a file differs from the member list, and applies the differences once the
// user confirms them.
func (h *Handlers) importMembers(x *web.Exchange) error {
	file, raw, err := peoplefile.Read(h.Site, x)
	if err != nil {
		return err
	}
	data, form, applied := memberImportData{Upload: file, Next: nextPage(x)}, file.Form, false
	if file.NeedsAnswer() {
		return x.ShowPageAs(form.Status(), "memberimport", data)
	}
	err = h.Vault.Use(func(open *vault.Vault) error {
		u, err := members.Compare(open, bytes.NewReader(raw), file.Options())
		if err != nil {
			return err
		}
		data.Update, data.Findings, data.Lapsed = u, u.Findings, u.Lapsed
		if form.Value("apply") == "" {
			return nil
		}
		if len(u.Missing) > 0 && form.Value("missing") == "" {
			form.Fail("missing", x.Text("memberimport.missing-choose"))
			return nil
		}
		if u.Asked > 0 && form.Value("agreed") == "" {
			form.Fail("agreed", x.Text("list.agree-first"))
			return nil
		}
		applied = true
		r := &registry.Registry{Elections: h.Elections(x), Vault: open}
		return ballotops.ImportMembers.Do(x.Context(), h.Caller(x), r, ballotops.MemberUpdate{
			Update:     u,
			Agreed:     form.Value("apply"),
			Missing:    members.Fate(form.Value("missing")),
			AcceptRisk: form.Value("accept-risk") != "",
		})
	})
	switch {
	case isStillOnRoll(err):
		form.FailWith("accept-risk", err)
	case errors.As(err, new(*problem.RefusedError)):
		form.FailWith("list", err)
	case err != nil:
		return err
	case applied:
		return x.Redirect(cmp.Or(data.Next, "/members?done=imported"))
	}
	return x.ShowPageAs(form.Status(), "memberimport", data)
}

// isStillOnRoll reports whether err is the refusal from [registry.Registry.CheckLeavers].
func isStillOnRoll(err error) bool {
	return err != nil && explain.Error(err).Reason == registry.ReasonStillOnRoll
}
