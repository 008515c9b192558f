// Package readers serves the console's page for the member link, and for the audience of each vote,
// meeting and book.
//
// This package is internal to pyvnode, and can change with every release.
package readers

import (
	"embed"
	"slices"

	"pyvnode/node/core/health"
	"pyvnode/node/core/operations"
	"pyvnode/node/core/records/intake"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
	"pyvnode/node/services/audience"
	"pyvnode/node/services/mail"
	"pyvnode/node/services/serviceops"
)

// Files holds the package's templates and texts.
//
//go:embed templates/*.html texts/*.json
var Files embed.FS

// Node is the part of the running node that this package uses.
type Node interface {
	Audiences(*intake.Writer) *audience.Service
}

// Handlers serves the page.
type Handlers struct {
	*site.Site
	Node Node
	Mail *mail.Service
}

// Routes returns the page and its forms.
func (h *Handlers) Routes() []web.Route {
	return []web.Route{
		{Pattern: "GET /readers", Needs: operations.Staff, Handle: func(x *web.Exchange) error { return h.show(x, nil) }},
		{Pattern: "POST /readers/audience", Needs: operations.VaultUsers, Handle: h.setAudience},
		{Pattern: "POST /readers/republish", Needs: operations.VaultUsers, Handle: h.republish},
		{Pattern: "POST /readers/link", Needs: serviceops.LinkKeepers, Handle: h.showLink},
		{Pattern: "POST /readers/link/replace", Needs: serviceops.LinkKeepers, Handle: h.replaceLink},
	}
}

// readersData is the data of the page "readers".
type readersData struct {
	// In Subjects, Own is set only if the user also has the role that changes the audience.
	Subjects  []audience.ListedSubject
	KeepsLink bool
	Replaced  bool
	Suspended []health.Warning
	Link      *audience.MemberLink // nil until the user asks for it
}

// Lapsed returns the subjects that closed with an earlier key, and that the user can open again.
func (d readersData) Lapsed() []audience.ListedSubject {
	return slices.DeleteFunc(slices.Clone(d.Subjects), func(s audience.ListedSubject) bool { return !s.Lapsed || !s.Own })
}

func (h *Handlers) service(x *web.Exchange) *audience.Service {
	x.AllowMoreTime()
	return h.Node.Audiences(h.Writer(x))
}

func (h *Handlers) show(x *web.Exchange, link *audience.MemberLink) error {
	all, err := serviceops.ListAudiences.Run(x.Context(), h.Caller(x), h.service(x), operations.None{})
	if err != nil {
		return err
	}
	for i, s := range all {
		all[i].Own = s.Own && x.HasRole(serviceops.AudienceRole(s.Kind))
	}
	return x.ShowPage("readers", readersData{Subjects: all, KeepsLink: x.HasRole(serviceops.LinkKeepers), Link: link,
		Replaced: x.URL.Query().Has("replaced"), Suspended: health.SuspendedWarnings(h.Data)})
}

func (h *Handlers) setAudience(x *web.Exchange) error {
	choice := serviceops.AudienceChoice{Subject: x.PostFormValue("subject"), Audience: x.PostFormValue("audience")}
	if choice.Audience == audience.Everyone && !site.IsConfirmed(x) {
		subject, err := h.service(x).Find(x.Context(), choice.Subject)
		if err != nil {
			return err
		}
		shown := "readers.shows-vote"
		if subject.Kind == audience.KindBook {
			shown = "readers.shows-book"
		}
		return site.ShowStep(x, site.Step{Do: "readers.publish", Of: subject.Title, Back: "/readers",
			Changes: []string{x.Text(shown), x.Text("readers.copies")}})
	}
	if err := serviceops.SetAudience.Do(x.Context(), h.Caller(x), h.service(x), choice); err != nil {
		return err
	}
	return x.Redirect("/readers")
}

func (h *Handlers) republish(x *web.Exchange) error {
	if err := serviceops.Republish.Do(x.Context(), h.Caller(x), h.service(x), operations.None{}); err != nil {
		return err
	}
	return x.Redirect("/readers")
}

func (h *Handlers) showLink(x *web.Exchange) error {
	ends, err := serviceops.EndsResultLinks.Run(x.Context(), h.Caller(x), h.Mail, false)
	if err != nil {
		return err
	}
	if ends && !site.IsConfirmed(x) {
		return site.ShowStep(x, site.Step{Do: "readers.make", Of: x.Text("readers.title"), Back: "/readers",
			Changes: []string{x.Text("readers.no-link"), x.Text("readers.ends-results")}})
	}

	link, err := serviceops.ShowMemberLink.Run(x.Context(), h.Caller(x), h.service(x), operations.None{})
	if err != nil {
		return err
	}
	return h.show(x, link)
}

func (h *Handlers) replaceLink(x *web.Exchange) error {
	if !site.IsConfirmed(x) {
		return h.confirmReplacement(x)
	}
	if err := serviceops.ReplaceMemberLink.Do(x.Context(), h.Caller(x), h.service(x), operations.None{}); err != nil {
		return err
	}
	return x.Redirect("/readers?replaced") // so that reloading does not replace it again
}

func (h *Handlers) confirmReplacement(x *web.Exchange) error {
	ends, err := serviceops.EndsResultLinks.Run(x.Context(), h.Caller(x), h.Mail, true)
	if err != nil {
		return err
	}

	changes := []string{x.Text("readers.revokes")}
	if ends {
		changes = append(changes, x.Text("readers.ends-results"))
	}
	changes = append(changes, x.Text("readers.stays"))
	return site.ShowStep(x, site.Step{Do: "readers.replace", Of: x.Text("readers.title"), Back: "/readers", Changes: changes})
}
