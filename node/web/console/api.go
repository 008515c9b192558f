package console

import (
	_ "embed"
	"errors"
	"math"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"pyvnode/ledger"
	"pyvnode/node/access/authority"
	"pyvnode/node/access/journal"
	"pyvnode/node/access/users"
	"pyvnode/node/ballots"
	"pyvnode/node/health"
	"pyvnode/node/problem"
	"pyvnode/node/records"
	"pyvnode/node/records/intake"
	"pyvnode/node/web"
)

// apiRoutes is version 1 of the API. openapi.json describes it, and TestOpenAPI compares the two.
func (c *console) apiRoutes() []web.Route {
	routes := []web.Route{
		{Pattern: "GET /api/v1/openapi.json", Open: true, Handle: c.sendOpenAPI},
		{Pattern: "GET /api/v1/status", Handle: func(x *web.Exchange) error { return x.SendJSON(c.Node.Status().With(c.commands)) }},
		{Pattern: "GET /api/v1/events", Query: "topics after page", Quiet: true, Handle: c.sendEvents},

		{Pattern: "GET /api/v1/parties", Handle: func(x *web.Exchange) error { return x.SendRows(c.status().Named) }},
		{Pattern: "GET /api/v1/peers", Handle: func(x *web.Exchange) error { return x.SendRows(c.Node.Peers()) }},
		{Pattern: "GET /api/v1/links", Handle: func(x *web.Exchange) error { return x.SendRows(c.Node.Links()) }},
		{Pattern: "GET /api/v1/evidence", Handle: c.apiEvidence},
		{Pattern: "GET /api/v1/evidence/{id}", Handle: c.apiEvidenceByID},

		{Pattern: "GET /api/v1/address", Handle: c.apiAddress},
		{Pattern: "PUT /api/v1/address", Needs: users.Admin, Handle: c.apiChooseAddress},
		{Pattern: "POST /api/v1/address/test", Needs: users.Admin | users.Officer, Handle: c.apiTestAddress},
		{Pattern: "POST /api/v1/elections/{ballot}/cards", Needs: users.Officer, Handle: c.apiPrintCards},

		{Pattern: "GET /api/v1/frontier", Handle: func(x *web.Exchange) error { return x.SendJSON(c.Node.Reader().Holding()) }},
		{Pattern: "GET /api/v1/records", Query: "kind from to after rows", Handle: c.apiRecords},
		{Pattern: "POST /api/v1/records", MaxBody: maxRecord, Handle: c.apiPutRecord},
		{Pattern: "GET /api/v1/records/{ref}", Query: "kind", Handle: c.apiRecord},
		{Pattern: "GET /api/v1/records/{origin}/{seq}", Query: "network", Handle: c.apiRecord},
		{Pattern: "GET /api/v1/records/{origin}/{seq}/raw", Query: "network", Handle: c.apiRawRecord},
		{Pattern: "GET /api/v1/search", Handle: c.apiSearch},
		{Pattern: "POST /api/v1/search", Handle: c.apiStartSearch},
		{Pattern: "DELETE /api/v1/search", Handle: c.apiStopSearch},

		{Pattern: "GET /api/v1/audit", Handle: c.apiAudit},
		{Pattern: "POST /api/v1/audit", Handle: c.apiStartAudit},
		{Pattern: "DELETE /api/v1/audit", Handle: c.apiStopAudit},
		{Pattern: "GET /api/v1/journal", Query: "after rows", Needs: users.Admin, Handle: c.apiJournal},
		{Pattern: "GET /api/v1/users", Needs: users.Admin, Handle: c.apiUsers},
	}
	routes = append(routes, c.mailAPIRoutes()...)
	for _, op := range c.operationRoutes() {
		routes = append(routes, op.Route)
	}
	for i := range routes {
		r := &routes[i]
		do := r.Handle
		r.Handle = func(x *web.Exchange) error {
			if err := c.checkQuery(x, r.Query); err != nil {
				return err
			}
			return do(x)
		}
	}
	return routes
}

// checkQuery refuses unknown and repeated parameters, so that a typo does not return the wrong answer.
func (c *console) checkQuery(x *web.Exchange, known string) error {
	hint := "there are no parameters here"
	if known != "" {
		hint = "the parameters are: " + strings.ReplaceAll(known, " ", ", ")
	}
	for name, values := range x.URL.Query() {
		if !slices.Contains(strings.Fields(known), name) {
			return web.BadRequest(hint, "unknown parameter %q", web.Shorten(name))
		}
		if len(values) > 1 {
			return web.BadRequest("", "parameter %s is given %d times", name, len(values))
		}
	}
	return nil
}

// writer returns a writer for records of the user.
func (c *console) writer(x *web.Exchange) *intake.Writer {
	by := authority.Author{Who: x.User.Name, Roles: x.User.Roles()}
	return c.Node.Writer().By(by).Noting(c.Journal, journal.Entry{Way: journal.Web, Who: x.User.Name, From: x.From.String()})
}

func (c *console) apiEvidence(x *web.Exchange) error {
	all := []records.Accusation{}
	for _, ev := range records.AllEvidence(x.Context(), c.Node.Reader()) {
		all = append(all, records.AccusationOf(ev))
	}
	return x.SendRows(all)
}

func (c *console) apiEvidenceByID(x *web.Exchange) error {
	ev, err := c.Node.Reader().FindEvidence(x.PathValue("id"))
	if err != nil {
		return err
	}
	a := records.AccusationOf(ev)
	a.Bytes = ev.Bytes()
	return x.SendJSON(a)
}

func (c *console) kindParameter(x *web.Exchange) (string, error) {
	kind := x.URL.Query().Get("kind")
	if kind == "" {
		return "", nil
	}
	if err := ledger.CheckKind(kind); err != nil {
		return "", web.BadRequest("", "kind: %v", err)
	}
	return kind, nil
}

func (c *console) apiRecords(x *web.Exchange) error {
	page, err := x.ReadPaging()
	if err != nil {
		return err
	}
	p := records.Paged{After: page.After, Rows: page.Rows}
	if p.Kind, err = c.kindParameter(x); err != nil {
		return err
	}
	q := x.URL.Query()
	for name, at := range map[string]*time.Time{"from": &p.From, "to": &p.To} {
		if text := q.Get(name); text != "" {
			if *at, err = problem.ParseMoment(text, name == "to"); err != nil {
				return web.BadRequest("", "%s: %v", name, err)
			}
		}
	}
	entries, next, err := c.Node.Reader().Page(x.Context(), p)
	if err != nil {
		return err
	}
	return x.SendJSON(web.Rows[records.Listed]{Rows: append([]records.Listed{}, entries...), Next: next})
}

// recordReference returns the record that the path names.
func (c *console) recordReference(x *web.Exchange) (records.Reference, error) {
	text := x.PathValue("ref")
	if origin := x.PathValue("origin"); origin != "" {
		text = origin + "/" + x.PathValue("seq")
	}
	if network := x.URL.Query().Get("network"); network != "" {
		text = network + "/" + text
	}
	ref, err := records.ParseReference(text)
	if err != nil {
		return ref, web.BadRequest("", "%v", err)
	}
	return ref, nil
}

func (c *console) apiRecord(x *web.Exchange) error {
	ref, err := c.recordReference(x)
	if err != nil {
		return err
	}
	kind, err := c.kindParameter(x)
	if err != nil {
		return err
	}
	found, err := c.Node.Reader().Find(x.Context(), ref, kind)
	if err != nil {
		return err
	}
	return x.SendRows(found)
}

func (c *console) apiRawRecord(x *web.Exchange) error {
	ref, err := c.recordReference(x)
	if err != nil {
		return err
	}
	found, err := c.Node.Reader().Find(x.Context(), ref, "")
	if err != nil {
		return err
	}
	return x.SendFile(found[0].Header.String()+".record", "application/octet-stream", found[0].Packed)
}

func (c *console) apiPutRecord(x *web.Exchange) error {
	var in intake.PutRequest
	if err := x.ReadJSON(&in); err != nil {
		return err
	}
	out, err := c.writer(x).Put(x.Context(), in)
	if err != nil {
		return err
	}
	status := http.StatusCreated
	if out.Fate == records.Duplicate {
		status = http.StatusOK
	}
	result := out.Result("")
	if result.Error != nil {
		result.Error = result.Error.With(c.commands)
	}
	return x.SendJSONAs(status, result)
}

func (c *console) apiSearch(x *web.Exchange) error {
	is, ok := c.searches.Newest()
	if !ok {
		return &problem.Problem{Class: problem.ClassNotFound, Reason: "not-found", Message: "nobody has searched yet", Hint: "start a search with POST"}
	}
	return x.SendJSON(is)
}

// searchFor is a search request.
type searchFor struct {
	Text string `json:"text"`           // matched anywhere in a record's payload, ignoring case
	Kind string `json:"kind,omitempty"` // only records of this kind
}

func (c *console) apiStartSearch(x *web.Exchange) error {
	var in searchFor
	if err := x.ReadJSON(&in); err != nil {
		return err
	}
	if err := c.searches.Begin(c.Stopping(), in.Text, in.Kind); err != nil {
		return err
	}
	is, _ := c.searches.Newest()
	return x.SendJSONAs(http.StatusAccepted, is)
}

func (c *console) apiStopSearch(x *web.Exchange) error {
	c.searches.Stop()
	return c.apiSearch(x)
}

// auditing holds the last audit and the one in progress.
type auditing struct {
	Last *health.Audited  `json:"last"` // null if there was none
	Run  *health.AuditRun `json:"run"`  // null if none is running
}

func (c *console) apiAudit(x *web.Exchange) error { return c.sendAuditState(x, http.StatusOK) }

func (c *console) sendAuditState(x *web.Exchange, status int) error {
	last, err := c.Node.Audits().Last()
	if err != nil {
		return err
	}
	is := auditing{Last: last}
	if run, ok := c.Node.Audits().Run(); ok {
		is.Run = &run
	}
	return x.SendJSONAs(status, is)
}

func (c *console) apiStartAudit(x *web.Exchange) error {
	if err := c.withJournal(x, "audit begun", "", "", c.Node.BeginAudit); err != nil {
		return err
	}
	return c.sendAuditState(x, http.StatusAccepted)
}

func (c *console) apiStopAudit(x *web.Exchange) error {
	err := c.withJournal(x, "audit stopped", "", "", func() error {
		c.Node.Audits().Stop()
		return nil
	})
	if err != nil {
		return err
	}
	return c.sendAuditState(x, http.StatusOK)
}

// apiUser is a user without secrets.
type apiUser struct {
	Name     string   `json:"name"`
	Roles    []string `json:"roles"`
	Enrolled bool     `json:"enrolled"` // enrolled in TOTP
	Disabled bool     `json:"disabled"`
}

func (c *console) apiUsers(x *web.Exchange) error {
	list, err := c.users.Users(x.Context())
	if err != nil {
		return err
	}
	all := []apiUser{}
	for _, u := range list {
		all = append(all, apiUser{u.Name, append([]string{}, u.Roles().Names()...), u.Enrolled, u.Flags.Has(users.Disabled)})
	}
	return x.SendRows(all)
}

// elections returns the elections service, acting as the request's user.
func (c *console) elections(x *web.Exchange) ballots.Elections {
	x.AllowMoreTime()
	return c.Node.Elections(c.writer(x))
}

// journalRows are lines of the journal, the newest first.
type journalRows struct {
	web.Rows[journal.Entry]
	Damaged int `json:"damaged,omitempty"` // unreadable lines on this page
}

// apiJournal uses line numbers as cursors, because they never change.
func (c *console) apiJournal(x *web.Exchange) error {
	p, err := x.ReadPaging()
	if err != nil {
		return err
	}
	before := math.MaxInt
	if p.After != "" {
		if before, err = strconv.Atoi(p.After); err != nil || before < 1 {
			return web.BadRequest("use the next value of the previous page, or omit it", "after is not a place in the journal")
		}
	}
	type line struct {
		journal.Entry
		damaged bool
	}
	var newest []line
	n := 0
	for e, err := range c.Journal.Read(x.Context(), journal.Query{}) {
		damaged := errors.As(err, new(*journal.LineError))
		if err != nil && !damaged {
			return err
		}
		if n == before {
			break
		}
		n++
		newest = append(newest, line{e, damaged})
		if len(newest) > 2*p.Rows { // keep only the newest
			newest = append(newest[:0], newest[len(newest)-p.Rows:]...)
		}
	}
	newest = newest[max(0, len(newest)-p.Rows):]
	page := journalRows{Rows: web.Rows[journal.Entry]{Rows: []journal.Entry{}}}
	for _, l := range slices.Backward(newest) {
		if l.damaged {
			page.Damaged++
		} else {
			page.Rows.Rows = append(page.Rows.Rows, l.Entry)
		}
	}
	if first := n - len(newest); first > 0 {
		page.Next = strconv.Itoa(first)
	}
	return x.SendJSON(page)
}

//go:embed openapi.json
var openAPI []byte

func (c *console) sendOpenAPI(x *web.Exchange) error {
	x.Answer.Header().Set("Content-Type", "application/json")
	_, _ = x.Answer.Write(openAPI) // the client may be gone
	return nil
}
