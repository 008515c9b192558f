package frontend_test

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"testing"

	"pyvnode/node/base/access/users"
	"pyvnode/node/frontend/console/feed"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/webtest"
)

// This includes clients that reconnect. A burst is reported as some rows and a count of the rest.
func TestEventStreamReportsEachRecordOnce(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	s.AddUser("admin", 0)
	_, err := s.Users.ChangeRoles(t.Context(), "admin", users.Admin, 0)
	nodetest.Must(t, err)
	p := s.Program("admin", true)

	next, end := p.Hear("events?topics=records")
	s.Fill("note", 0, 1)
	first := next()
	rows := first.News.Records.Rows
	if len(rows) != 1 || rows[0].Kind != "note" || rows[0].Seq != 0 {
		t.Fatalf("first event = %+v, want one note with sequence number 0", first)
	}
	end()

	const many = 250
	s.Fill("gift", 1, many)
	s.Fill("note", many, many+1)
	for _, how := range []string{"header", "query"} {
		if how == "header" {
			next, end = p.Hear("events?topics=records&after=nonsense", "Last-Event-ID", first.ID)
		} else {
			next, end = p.Hear("events?topics=records&after=" + first.ID)
		}
		told, notes := 0, 0
		for told < many {
			h := next()
			if h.News.Records == nil || len(h.News.Records.Rows) > 100 {
				t.Fatalf("event = %+v, want records, at most 100", h)
			}
			told += len(h.News.Records.Rows) + h.News.Records.More
			for _, row := range h.News.Records.Rows {
				if row.Kind == "note" {
					notes++
				}
			}
		}
		if told != many || notes != 1 {
			t.Errorf("resuming by %s: got %d records and %d notes, want %d and 1", how, told, notes, many)
		}
		end()
	}

	next, end = p.Hear("events?topics=records", "Last-Event-ID", "aaaaaaaa.7")
	if h := next(); h.Event != "resync" || !h.Resync || h.ID == "" {
		t.Errorf("event for a stale cursor = %+v, want a resync with a new ID", h)
	}
	end()

	next, end = p.Hear("events?topics=status,network&page=network")
	if h := next(); !strings.Contains(h.HTML["status"], "This computer") || !strings.Contains(h.HTML["network"], "<table") {
		t.Errorf("event = %+v, want the status and the network as HTML", h)
	}
	end()

	next, _ = p.Hear("events?topics=log,records")
	s.Post(s.Browser(), "/login", "name", "admin", "password", "guessed", "code", "000000").Want(t, http.StatusForbidden)
	for found := false; !found; {
		if lines := next().News.Log; lines != nil {
			found = slices.ContainsFunc(lines.Rows, func(l feed.LogLine) bool {
				return l.Message == "login refused" && l.Level == "warn" && l.Part == "web" && strings.HasPrefix(l.Details, "from=127.0.0.1 reason=")
			})
		}
	}
}

func TestEventsCanBePolledAsJSON(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	s.AddUser("bob", 0)
	p := s.Program("bob", true)
	ask := func(query string) (h webtest.News) {
		t.Helper()
		a := s.Do(http.DefaultClient, p.Ask(http.MethodGet, "events?topics=records"+query, "", "Accept", "application/json")).Want(t, http.StatusOK)
		nodetest.Must(t, json.Unmarshal([]byte(a.Text), &h))
		return h
	}
	before := ask("").ID
	s.Fill("note", 0, 3)
	for told := 0; told < 3; {
		h := ask("&after=" + before)
		if before = h.ID; h.News.Records != nil {
			told += len(h.News.Records.Rows)
		}
	}
	if h := ask("&after=aaaaaaaa.7"); !h.Resync {
		t.Errorf("response to a stale cursor = %+v, want a resync", h)
	}
	for query, want := range map[string]string{
		"":                                    "topics",
		"?topics=records,passwords":           "topics",
		"?topics=records&page=nonsense":       "page",
		"?topics=records&page=login":          "page",
		"?topics=records&after=1":             "after",
		"?topics=records&after=aaaaaaaa.-1":   "after",
		"?topics=records&after=aaaaaaaa.1%0a": "after",
	} {
		p.Get("events"+query).Want(t, http.StatusBadRequest, `"reason":"usage"`, want)
	}
	p.Get("events?topics=records,log").Want(t, http.StatusForbidden, "admin")
}

func TestStreamsPerUserAreLimited(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	s.AddUser("bob", 0)
	p := s.Program("bob", true)
	var ends []func()
	for range 4 {
		_, end := p.Hear("events?topics=records")
		ends = append(ends, end)
	}
	a := p.Get("events?topics=records").Want(t, http.StatusServiceUnavailable, `"reason":"too-many-streams"`)
	if a.Header.Get("Retry-After") == "" {
		t.Error("the refusal has no Retry-After header")
	}
	s.Program("bob", true).Hear("events?topics=records") // with another token
	ends[0]()
	for status := 0; status != http.StatusOK; { // until the node has noticed
		res, err := http.DefaultClient.Do(p.Ask(http.MethodGet, "events?topics=records", ""))
		nodetest.Must(t, err)
		nodetest.Must(t, res.Body.Close())
		status = res.StatusCode
	}
}
