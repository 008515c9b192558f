package web

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"net/http"
	"strconv"

	"pyvnode/node/base/access/users"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
)

// Refusal is an error raised by a site itself, such as a missing page. Its message is translated.
type Refusal struct {
	Status int
	Reason string       // machine-readable code
	Text   string       // key of the message; Text + "-hint" is the key of the hint
	On     string       // fills {{.On}} in the message
	Task   problem.Task // machine-readable next step; may be empty
}

func (r *Refusal) Error() string { return r.Reason }

// StatusError gives an error another HTTP status than its class has.
type StatusError struct {
	Status int
	Err    error
}

func (e *StatusError) Error() string { return e.Err.Error() }

func (e *StatusError) Unwrap() error { return e.Err }

// MovedError redirects a request to its new path.
type MovedError struct {
	Path string  // without the language
	Site *Server // nil for the same site
}

func (e *MovedError) Error() string { return "moved to " + e.Path }

var errLoginNeeded = &Refusal{Status: http.StatusUnauthorized, Reason: "login-needed", Text: "error.nobody", Task: problem.CreateToken}

var errBadToken = &StatusError{
	Status: http.StatusUnauthorized,
	Err: problem.Refuse(problem.ClassDenied, errLoginNeeded.Reason, "create a token on this node",
		"the token is wrong, expired or revoked, belongs to another node, or its account is locked out").Try(problem.CreateToken),
}

// ErrAlteredLink says that a mail scanner has encoded the # of a link, which made its fragment a part of the path.
var ErrAlteredLink = &Refusal{Status: http.StatusNotFound, Reason: "no-such-page", Text: "error.altered-link"}

// ErrNoPage says that a page does not exist.
var ErrNoPage = &Refusal{Status: http.StatusNotFound, Reason: "no-such-page", Text: "error.page"}

// statuses are the HTTP statuses of the classes of problems.
var statuses = map[problem.Class]int{
	problem.ClassFailure:     http.StatusInternalServerError,
	problem.ClassUsage:       http.StatusBadRequest,
	problem.ClassNotFound:    http.StatusNotFound,
	problem.ClassBad:         http.StatusUnprocessableEntity,
	problem.ClassDisagree:    http.StatusConflict,
	problem.ClassUnreachable: http.StatusBadGateway,
	problem.ClassDenied:      http.StatusForbidden,
	problem.ClassPending:     http.StatusAccepted,
	problem.ClassUnread:      http.StatusUnprocessableEntity,
}

// statusOf returns the HTTP status of an error.
func statusOf(err error, p *problem.Problem) int {
	var limited *users.LimitedError
	var body *http.MaxBytesError
	var explicit *StatusError
	switch {
	case errors.As(err, &explicit):
		return explicit.Status
	case errors.Is(err, problem.ErrBusy), errors.Is(err, problem.ErrStopping), errors.Is(err, users.ErrBusy):
		return http.StatusServiceUnavailable
	case p.Class == problem.ClassFailure && p.Reason == "not-ready": // the node cannot sign yet
		return http.StatusServiceUnavailable
	case errors.As(err, &limited):
		return http.StatusTooManyRequests
	case errors.As(err, &body):
		return http.StatusRequestEntityTooLarge
	case p.Class == problem.ClassFailure && errors.As(err, new(*problem.RefusedError)): // a refusal, not a server failure
		return http.StatusConflict
	case errors.Is(err, users.ErrLastAdministrator):
		return http.StatusConflict
	}
	switch p.Reason {
	case "duplicate", "header-conflict", "condition-failed", "user-exists", "searching", "auditing", "goes-on":
		return http.StatusConflict
	}
	return statuses[p.Class]
}

// sendError responds with the problem and a hint, as a page or as JSON. A user who is not logged in
// is redirected to the login page and returns afterwards.
func (x *Exchange) sendError(err error) {
	if moved := (*MovedError)(nil); errors.As(err, &moved) {
		path := moved.Path
		if x.route.Localized {
			path = "/" + x.Language + path
		}
		if x.URL.RawQuery != "" {
			path += "?" + x.URL.RawQuery
		}
		x.Answer.Header().Set("Location", cmp.Or(moved.Site, x.server).Href(path))
		x.Answer.WriteHeader(http.StatusSeeOther)
		return
	}
	status, p := 0, &problem.Problem{}
	var r *Refusal
	if errors.As(err, &r) {
		status = r.Status
		*p = problem.Problem{Reason: r.Reason, Message: x.Text(r.Text, "On", r.On), Hint: x.Text(r.Text+"-hint", "On", r.On)}
		if r.Task != "" {
			p.ToDo = problem.Do(r.Task)
		}
	} else {
		*p = *explain.Error(err)
		status = statusOf(err, p)
		if large, ok := errors.AsType[*http.MaxBytesError](err); ok && large.Limit >= MaxUpload {
			p.Message = fmt.Sprintf("the file is too large: this form takes up to %d MiB", large.Limit>>20)
			p.Hint = "use a smaller file; the command line takes larger ones"
		} else if ok && x.isAPI() {
			p.Message = fmt.Sprintf("the request's body is too large: the limit is %d KiB", large.Limit>>10)
			p.Hint = "send less at a time; nothing was done"
		}
	}
	switch status {
	case http.StatusTooManyRequests, http.StatusServiceUnavailable:
		wait := 1.0
		if limited := (*users.LimitedError)(nil); errors.As(err, &limited) {
			wait = limited.RetryAfter.Seconds()
		}
		x.Answer.Header().Set("Retry-After", strconv.Itoa(max(1, int(math.Ceil(wait)))))
	case http.StatusInternalServerError:
		x.server.o.Log.Error("a request failed", x.LogAttr(), "error", err)
	case http.StatusUnauthorized:
		x.Answer.Header().Set("WWW-Authenticate", "Bearer")
	}
	x.server.o.Log.Debug("a request was refused", x.LogAttr(), "status", status, "reason", p.Reason)
	if x.isAPI() {
		_ = x.SendJSONAs(status, map[string]*problem.Problem{"error": p.With(x.server.o.Commands)}) // marshalling a problem cannot fail
		return
	}
	if status == http.StatusUnauthorized && x.Method == http.MethodGet {
		_ = x.Redirect("/login" + nextQuery(x.URL))
		return
	}
	if p.Reason == RoleNeeded && x.Method == http.MethodGet && x.HasRole(users.Admin) {
		if err := x.ShowPageAs(status, "role", roleData{offeredRoles(x.route.Needs), x.URL.RequestURI()}); err == nil {
			return
		}
	}
	if x.showInForm(status, p) {
		return
	}
	if x.server.site.Public && r == nil { // messages of other packages are only in English
		p.Message, p.Hint = x.Text("error.failed"), x.Text("error.failed-hint")
	}
	if err := x.ShowPageAs(status, "error", errorData{status, p}); err != nil {
		x.server.o.Log.Error("an error page failed", x.LogAttr(), "error", err)
		http.Error(x.Answer, p.Message, status)
	}
}

// RoleNeeded is the reason if a user lacks the role that a route needs.
const RoleNeeded = "role-needed"

// roleData is the data of the page "role", where administrators can grant themselves a missing role
// and continue.
type roleData struct {
	Roles []offeredRole // any of which is enough
	Next  string
}

// offeredRole is a role and the key of its description.
type offeredRole struct{ Name, Text string }

func offeredRoles(needs users.Roles) (all []offeredRole) {
	texts := map[users.Roles]string{
		users.Officer:   "role.officer",
		users.Desk:      "role.desk",
		users.Treasurer: "role.treasurer",
		users.Files:     "role.files",
	}
	for _, name := range needs.Names() {
		if role, err := users.ParseRole(name); err == nil && texts[role] != "" {
			all = append(all, offeredRole{name, texts[role]})
		}
	}
	return all
}

// errorData is what the error page shows.
type errorData struct {
	Status  int
	Problem *problem.Problem
}
