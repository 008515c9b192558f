package public

import (
	"context"
	"errors"
	"net/http"
	"strings"
	"time"

	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/casting"
	"pyvnode/node/base/explain"
	"pyvnode/node/core/readers"
	"pyvnode/node/frontend/web"
	"pyvnode/node/services/audience"
)

const (
	passCookie = "pyvnode-pass-" // followed by parts of the node's ID and of the scope
	maxPasses  = 32              // that are verified for one request
)

var errMembersOnly = &web.Refusal{Status: http.StatusForbidden, Reason: string(casting.RefusedPrivate), Text: "private.locked"}

// guard enforces audiences on both public sites. In a public network its gate is nil, and every
// visitor reads everything.
type guard struct{ gate *audience.Gate }

// loginRoutes exchange a card or a member link for a pass.
func (g guard) loginRoutes() []web.Route {
	return []web.Route{
		{Pattern: "GET " + audience.LinkPath, Open: true, Audience: web.Anybody, Localized: true, Handle: g.ifPrivate(showLogin)},
		{Pattern: "GET /api/v1/challenge", Open: true, Audience: web.Anybody, Handle: g.ifPrivate(g.sendChallenge)},
		{Pattern: "POST /api/v1/passes", Open: true, Audience: web.Anybody, Handle: g.ifPrivate(g.issuePass)},
	}
}

func (g guard) ifPrivate(handle func(*web.Exchange) error) func(*web.Exchange) error {
	if g.gate == nil {
		return func(*web.Exchange) error { return web.ErrNoPage }
	}
	return handle
}

// privateData is the data of the page "private", which asks for a card or the member link.
type privateData struct {
	Subject   *audience.Subject // may be nil
	Home      bool              // go to the home page afterwards, instead of reloading
	Suspended bool
}

func showLogin(x *web.Exchange) error { return x.ShowPage("private", privateData{Home: true}) }

func (g guard) sendChallenge(x *web.Exchange) error {
	return x.SendJSON(map[string]string{"challenge": g.gate.Challenge(time.Now())})
}

func (g guard) issuePass(x *web.Exchange) error {
	var login audience.Login
	if err := x.ReadJSON(&login); err != nil {
		return err
	}
	x.AllowMoreTime()
	pass, scope, err := g.gate.LogIn(x.Context(), login, time.Now())
	refused, ok := errors.AsType[*casting.RefusedError](err)
	if ok && refused.Refusal.Objection != nil && !refused.Refusal.Objection.OffRoll {
		return x.SendJSONAs(http.StatusForbidden, map[string]any{"error": explain.Error(err), "objection": refused.Refusal.Objection})
	}
	if err != nil {
		return err
	}
	anonymous, err := g.anonymousPass(x.Context(), pass, login.Ballot)
	if err != nil {
		return err
	}

	node := g.gate.Node.String()
	http.SetCookie(x.Answer, &http.Cookie{
		Name: passCookie + node[len(node)-8:] + "-" + scope[:8], Value: anonymous, Path: "/", MaxAge: int(audience.PassLife.Seconds()),
		HttpOnly: true, SameSite: http.SameSiteLaxMode,
		Secure: x.TLS != nil || strings.HasPrefix(x.Header.Get("Origin"), "https:"), // a relay may have ended the TLS
	})
	return x.SendJSON(map[string]string{"pass": pass})
}

// anonymousPass exchanges a card's pass for the one that all cards of its ballot share. A cookie goes with
// every later visit, so it must not identify the card. The ballot is nil for a member link.
func (g guard) anonymousPass(ctx context.Context, pass string, ballot *record.ContentID) (string, error) {
	if ballot == nil {
		return pass, nil
	}
	subject, err := g.gate.Ballot(ctx, *ballot)
	if err != nil {
		return "", err
	}
	shared, _, err := g.gate.Visitor(ctx, []string{pass}, time.Now()).Reads(ctx, subject)
	return shared, err
}

// clearPasses deletes the browser's pass cookies, which scripts cannot reach.
func clearPasses(x *web.Exchange) error {
	for _, c := range x.Cookies() {
		if strings.HasPrefix(c.Name, passCookie) {
			http.SetCookie(x.Answer, &http.Cookie{Name: c.Name, Path: "/", MaxAge: -1})
		}
	}
	return x.SendJSON(struct{}{})
}

func (g guard) visitor(x *web.Exchange) audience.Visitor {
	passes := x.URL.Query()[audience.PassParameter]
	for _, c := range x.Cookies() {
		if strings.HasPrefix(c.Name, passCookie) {
			passes = append(passes, c.Value)
		}
	}
	return g.gate.Visitor(x.Context(), passes[:min(len(passes), maxPasses)], time.Now())
}

// admit implements [web.Site.Admit]. It answers a refused page in place, so that the visitor can
// log in and reload without losing the URL's fragment.
func (g guard) admit(x *web.Exchange, a web.Audience) (ok bool, err error) {
	v := g.visitor(x)
	x.Scope = strings.Join(v.Passes, " ")
	var subject *audience.Subject
	switch a {
	case web.Anybody:
		return true, nil
	case web.OfBallot:
		subject, err = subjectIn(x, "ballot", g.gate.Ballot)
	case web.OfBook:
		subject, err = subjectIn(x, "book", g.gate.Book)
	}
	if err != nil {
		return false, err
	}
	if x.Scope, ok, err = v.Reads(x.Context(), subject); ok || err != nil {
		return ok, err
	}
	switch suspended := g.gate.Suspended(); {
	case !strings.HasPrefix(x.URL.Path, "/api/"):
		return false, x.ShowPageAs(http.StatusForbidden, "private", privateData{Subject: subject, Suspended: suspended != readers.SuspendNone})
	case suspended == readers.SuspendAll:
		return false, audience.ErrSuspended
	}
	return false, errMembersOnly
}

// subjectFinder is [audience.Gate.Ballot] or [audience.Gate.Book].
type subjectFinder func(context.Context, record.ContentID) (*audience.Subject, error)

// subjectIn returns the subject that a wildcard of the path names, or nil.
func subjectIn(x *web.Exchange, wildcard string, find subjectFinder) (*audience.Subject, error) {
	if id, err := record.ParseContentID(x.PathValue(wildcard)); err == nil {
		return find(x.Context(), id)
	}
	return nil, nil
}

// readsAll reports whether nothing has to be hidden from the visitor.
func (g guard) readsAll(x *web.Exchange) bool { return g.gate == nil || g.visitor(x).IsMember() }

// reads reports whether a list may show a subject to the visitor. An error hides it.
func (g guard) reads(x *web.Exchange, find subjectFinder, id record.ContentID) bool {
	if g.readsAll(x) {
		return true
	}
	subject, err := find(x.Context(), id)
	if err != nil {
		return false
	}
	_, ok, _ := g.visitor(x).Reads(x.Context(), subject)
	return ok
}

// hideTitles replaces the titles that the visitor may not read, in lists that voters need before
// they have entered a card.
func (g guard) hideTitles(x *web.Exchange, all []ballots.ListedBallot) {
	for i := range all {
		if !g.reads(x, g.gate.Ballot, all[i].ID) {
			all[i].Title = x.Text("private.title")
		}
	}
}
