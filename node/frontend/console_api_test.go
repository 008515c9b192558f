package frontend_test

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"pyvnode/node/base/access/users"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest/webtest"
)

type put struct {
	Status, Header, Held string
	Origin               string
	Seq                  int
}

func TestAPIFollowsRolesAndOpenAPIDescription(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	admin, officer, anybody := s.As("admin", users.Admin), s.As("olga", users.Officer), s.As("bob", 0)

	const gift = `{"kind": "gift", "header": "37e108b0-e613-11f1-aa1b-02fc00000001", "payload": {"donor": "Ana Núñez", "amount": 12}}`
	first := webtest.Decode[put](t, anybody.Send("POST", "records", gift).Want(t, http.StatusCreated, `"status":"stored"`))
	again := webtest.Decode[put](t, anybody.Send("POST", "records", gift).Want(t, http.StatusOK, `"status":"duplicate"`))
	if place := fmt.Sprintf("%s/%d", first.Origin, first.Seq); again.Held != place {
		t.Errorf("duplicate record is reported at %s, want %s", again.Held, place)
	}
	anybody.Send("POST", "records", strings.Replace(gift, "12", "13", 1)).Want(t, http.StatusConflict, `"reason":"header-conflict"`)
	anybody.Send("POST", "records", `{"kind": "book", "payload": {}}`).Want(t, http.StatusForbidden, `"reason":"role-needed"`)
	anybody.Send("POST", "records", `{"kind": "gift", "payload": []}`).Want(t, http.StatusBadRequest)
	anybody.Send("POST", "records", `{"kind": "gift", "header": "3f0c7a52-8a0e-4f1c-9d8b-0123456789ab", "payload": {}}`).Want(t, http.StatusUnprocessableEntity, "version 1")

	for _, path := range []string{"status", "parties", "peers", "links", "evidence", "frontier", "records", "records?kind=gift", "elections", "openapi.json"} {
		anybody.Send("GET", path, "").Want(t, http.StatusOK)
	}
	anybody.Send("GET", "records/"+first.Header, "").Want(t, http.StatusOK, "Ana Núñez")
	anybody.Send("GET", "records/"+first.Header+"?kind=note", "").Want(t, http.StatusNotFound, `"reason":"not-found"`)
	anybody.Send("GET", "records/"+again.Held, "").Want(t, http.StatusOK, first.Header)
	anybody.Send("GET", "records/"+again.Held+"/raw", "").Want(t, http.StatusOK, "pg ")
	anybody.Send("GET", "records/nonsense", "").Want(t, http.StatusBadRequest)
	anybody.Send("GET", "evidence/000000000000", "").Want(t, http.StatusNotFound)

	anybody.Send("GET", "search", "").Want(t, http.StatusNotFound)
	anybody.Send("POST", "search", `{"text": "núñez"}`).Want(t, http.StatusAccepted)
	for found := ""; !strings.Contains(found, `"under_way":false`); {
		found = anybody.Send("GET", "search", "").Want(t, http.StatusOK).Text
		if strings.Contains(found, `"under_way":false`) && !strings.Contains(found, first.Header) {
			t.Errorf("finished search lacks the record: %s", found)
		}
	}
	anybody.Send("DELETE", "search", "").Want(t, http.StatusOK)

	admin.Send("POST", "audit", "").Want(t, http.StatusAccepted)
	for done := ""; !strings.Contains(done, `"under_way":false`); {
		done = admin.Send("GET", "audit", "").Want(t, http.StatusOK).Text
	}
	admin.Send("DELETE", "audit", "").Want(t, http.StatusOK)

	draft := `{"action": "define", "header": "37e108b0-e613-11f1-aa1b-02fc00000002", "draft": {"title": "Roof", "questions": [{"text": "New?", "options": ["yes", "no"]}]}}`
	anybody.Send("POST", "elections", draft).Want(t, http.StatusForbidden, `"reason":"role-needed"`)
	defined := webtest.Decode[struct{ Ballot struct{ Ballot string } }](t, officer.Send("POST", "elections", draft).Want(t, http.StatusOK, `"status":"stored"`))
	officer.Send("POST", "elections", draft).Want(t, http.StatusOK, `"status":"duplicate"`)
	ballot := "elections/" + defined.Ballot.Ballot[:8]
	officer.Send("GET", "elections", "").Want(t, http.StatusOK, "Roof")
	officer.Send("GET", ballot, "").Want(t, http.StatusOK, `"status"`)
	officer.Send("GET", ballot+"/tally", "").Want(t, http.StatusOK)
	officer.Send("GET", ballot+"/events?rows=1", "").Want(t, http.StatusOK)
	officer.Send("GET", ballot+"/explain?what=nobody", "").Want(t, http.StatusNotFound)
	officer.Send("GET", ballot+"/certificate", "")
	officer.Send("GET", ballot+"/voters", "").Want(t, http.StatusOK, `{"rows":[]}`)
	anybody.Send("GET", ballot+"/voters", "").Want(t, http.StatusForbidden, `"reason":"role-needed"`)
	officer.Send("GET", "elections/nothing/voters", "").Want(t, http.StatusNotFound, `"reason"`)
	officer.Send("GET", "elections/nothing", "").Want(t, http.StatusNotFound)

	for _, path := range []string{"journal", "users"} {
		anybody.Send("GET", path, "").Want(t, http.StatusForbidden, `"reason":"role-needed"`)
		admin.Send("GET", path, "").Want(t, http.StatusOK, "olga")
	}
	reading := s.Program("olga", true)
	reading.Send("GET", "status", "").Want(t, http.StatusOK)
	reading.Send("POST", "records", gift).Want(t, http.StatusForbidden, `"reason":"read-only-token"`)
}

func TestTreasurerKeepsBookThroughAPI(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	treasurer, officer := s.As("tina", users.Treasurer), s.As("olga", users.Officer)

	treasurer.Send("GET", "books", "").Want(t, http.StatusOK, `{"rows":[]}`)
	officer.Send("POST", "books", `{"create": {"title": "Kitchen"}}`).Want(t, http.StatusForbidden, `"reason":"role-needed"`)
	treasurer.Send("POST", "books", `{"create": {"title": "Kitchen"}}`).Want(t, http.StatusOK)
	treasurer.Send("POST", "books", `{"book": "Kitchen", "batch": [
		{"account": {"label": "bank", "class": "holding", "asset": "GBP/2"}},
		{"account": {"label": "gifts", "class": "income", "asset": "GBP/2"}},
		{"fund": {"label": "general"}}]}`).Want(t, http.StatusOK)
	const gift = `{"book": "Kitchen", "header": "37e108b0-e613-11f1-aa1b-02fc00000003",
		"post": {"type": "donation", "ref": "g1", "date": "2026-03-01", "amount": "25.00"}}`
	treasurer.Send("POST", "books", gift).Want(t, http.StatusOK, `"status":"stored"`)
	treasurer.Send("POST", "books", gift).Want(t, http.StatusOK, `"status":"duplicate"`)
	treasurer.Send("POST", "books", `{"book": "Kitchen", "post": {"type": "donation", "ref": "g2", "date": "2026-04-01", "amount": "5.00"}}`).Want(t, http.StatusOK)

	for path, want := range map[string]string{
		"":                                        "Kitchen",
		"/Kitchen":                                "30.00",
		"/Kitchen/statement?of=bank":              "g2",
		"/Kitchen/reports/receipts":               "3000",
		"/Kitchen/trace?ref=g1":                   "2500",
		"/Kitchen/inbox":                          `{"rows":[]}`,
		"/Kitchen/check":                          "Kitchen",
		"/Kitchen/entries?until=2026-03-31":       `"total":1`,
		"/Kitchen/transactions?traced=true":       "g2",
		"/Kitchen/export?as=beancount":            "25.00 GBP",
		"/Kitchen/entries?limit=1&corrected=true": `"total":2`,
	} {
		treasurer.Send("GET", "books"+path, "").Want(t, http.StatusOK, want)
		officer.Send("GET", "books"+path, "").Want(t, http.StatusForbidden, `"reason":"role-needed"`)
	}
	for _, path := range []string{"entries?limit=-1", "entries?corrected=perhaps", "entries?private=x", "export?as=nothing"} {
		treasurer.Send("GET", "books/Kitchen/"+path, "").Want(t, http.StatusBadRequest)
	}
	for _, c := range []struct{ method, path, body, want string }{
		{"GET", "export?as=csv&since=2026-04-01", "", ""},
		{"GET", "export?since=2026-04-01", "", "since was ignored"},
		{"POST", "tax-claims/draft", `{"book": "Garden"}`, "book in the body was ignored"},
	} {
		got := treasurer.Send(c.method, "books/Kitchen/"+c.path, c.body).Header.Get("Warning")
		if !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%s warns %q, want %q", c.path, got, c.want)
		}
	}
	treasurer.Send("GET", "books/nothing/transactions", "").Want(t, http.StatusNotFound, `"reason"`)
}

func TestPagingReturnsEveryRowOnce(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	p := s.As("bob", 0)
	s.Fill("gift", 0, 70)
	s.Fill("note", 70, 75)
	type page struct {
		Rows []struct {
			Seq  int
			Kind string
		}
		Next string
	}
	for query, want := range map[string]int{"": 75, "kind=gift": 70, "kind=note": 5, "from=2000-01-01": 75, "from=2000-01-01&kind=note": 5, "to=2000-01-01": 0} {
		seen := map[int]bool{}
		pages := 0
		for after := ""; ; pages++ {
			got := webtest.Decode[page](t, p.Send("GET", "records?rows=7&"+query+after, "").Want(t, http.StatusOK))
			for _, row := range got.Rows {
				if seen[row.Seq] {
					t.Errorf("%q: entry %d comes twice", query, row.Seq)
				}
				seen[row.Seq] = true
			}
			if got.Next == "" {
				break
			}
			after = "&after=" + url.QueryEscape(got.Next)
		}
		if len(seen) != want || pages > want/7 {
			t.Errorf("%q: %d rows on %d more pages, want %d", query, len(seen), pages, want)
		}
	}
}

func TestAPIRejectsMalformedRequests(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	p := s.As("admin", users.Admin)
	for _, path := range []string{
		"status?verbose=1", "records?rows=0", "records?rows=201", "records?rows=x", "records?kind=a&kind=b", "records?kind=%00", "records?from=yesterday",
		"records?after=x", "records?after=1.x", "records?kind=gift&after=-1", "records?from=2000-01-01&after=x.1", "journal?after=x", "records/x/y", "records/x/1",
	} {
		p.Send("GET", path, "").Want(t, http.StatusBadRequest, `"reason":"usage"`)
	}
	for _, body := range []string{"", "{", "[]", `{"kind": "gift", "payload": {}} {}`, `{"kind": "gift", "pay_load": {}}`} {
		p.Send("POST", "records", body).Want(t, http.StatusBadRequest, `"reason":"usage"`)
	}
	large := `{"kind": "gift", "payload": {"x": "` + strings.Repeat("x", 400<<10) + `"}}`
	p.Send("POST", "records", large).Want(t, http.StatusRequestEntityTooLarge)
	p.Send("POST", "search", large[:100<<10]).Want(t, http.StatusRequestEntityTooLarge)
	p.Do(http.DefaultClient, p.Ask("PUT", "records", "{}")).Want(t, http.StatusMethodNotAllowed)
}
