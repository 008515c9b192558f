package frontend_test

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"pyvnode/ledger/jsonlimit"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/access/users"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/webtest"
)

func TestAPIRejectsRequestsThatItWouldPartlyIgnore(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	relief := s.EmptyBook("Relief")
	s.EmptyBook("Clinic")
	p := s.As("shop", users.Treasurer)

	const fund = `"fund": {"label": "Deep wells"}`
	for fields, want := range map[string]string{
		fund + `, "year_start": "04-01"`:                      "more than one action: fund, year_start",
		fund + `, "batch": [{"upgrade": true}]`:               "more than one action",
		fund + `, "Fund": {"label": "Roofs"}`:                 "given twice",
		`"batch": [{` + fund + `, "close": "2026-01-01"}]`:    "record 1 of the batch has more than one action",
		`"batch": [{` + fund + `, "dry_run": true}]`:          "asks for a dry run",
		`"batch": [{` + fund + `, "book": "Clinic"}]`:         "names another book",
		`"batch": [` + strings.Repeat("{},", 700_000) + `{}]`: "160 MiB",
	} {
		p.Send(http.MethodPost, "books", `{"book": "Relief", `+fields+`}`).Want(t, http.StatusBadRequest, want)
	}
	if text := p.Get("books/Relief").Text; strings.Contains(text, "Deep wells") {
		t.Errorf("a rejected request was written: %s", text)
	}

	id := strings.TrimPrefix(relief, "/books/")
	p.Send(http.MethodPost, "books", `{"book": "Relief", "batch": [{`+fund+`, "book": "`+id+`"}]}`)
	p.Get("books/Relief").Want(t, http.StatusOK, "Deep wells")

	pledged := p.Send(http.MethodPost, "books", `{"book": "Relief", "pledge": {"amount": "5", "asset": "EUR/2", "fund": "Deep wells", "donor": "Amina Haddad"}}`)
	pledged.Want(t, http.StatusServiceUnavailable, "nothing was booked")
}

func TestLargestStatementIsWithinTheInputLimit(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	const line = `{"post":{"commits":[null,null,null],"parts":[{},{}]}}`
	batch := `{"batch":[` + strings.Repeat(line+",", books.MaxBatch-1) + line + `]}`
	nodetest.Must(t, jsonlimit.Unmarshal([]byte(batch), new(books.BookAct)))
}

func TestRepeatedBatchIsWrittenOnce(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	s.EmptyBook("Relief")
	p := s.As("shop", users.Treasurer)
	header, err := site.NewRecordHeader()
	nodetest.Must(t, err)

	const pledge = `{"pledge": {"amount": "5", "asset": "EUR/2", "account": "Bank"}}`
	batch := `{"book": "Relief", "header": "` + header.String() + `", "batch": [{"fund": {"label": "Wells"}}, ` + pledge + `, ` + pledge + `]}`
	p.Send(http.MethodPost, "books", batch).Want(t, http.StatusOK, "account was ignored")
	p.Send(http.MethodPost, "books", batch).Want(t, http.StatusOK, "nothing was written")

	var balance books.BookBalance
	nodetest.Must(t, json.Unmarshal([]byte(p.Get("books/Relief").Text), &balance))
	if len(balance.Promises) != 2 {
		t.Errorf("the book has %d pledges, want 2", len(balance.Promises))
	}
}

func TestAPIWarnsOfAlteredText(t *testing.T) {
	t.Parallel()
	s := webtest.NewSite(t, web.Options{})
	s.EmptyBook("Relief")
	p := s.As("shop", users.Treasurer)

	for label, altered := range map[string]bool{"Caf\xe9": true, `Party \ud83c`: true, `Roof \ud83c\udf89`: false} {
		answer := p.Send(http.MethodPost, "books", `{"book": "Relief", "fund": {"label": "`+label+`"}}`)
		answer.Want(t, http.StatusOK, `"put"`)
		if strings.Contains(answer.Text, "U+FFFD") != altered || strings.Contains(answer.Header.Get("Warning"), "U+FFFD") != altered {
			t.Errorf("%q: got %s with the header %q", label, answer.Text, answer.Header.Get("Warning"))
		}
	}

	keyed := `{"kind": "note", "json": 1, "key": "order-\ud83c", "time": "2026-11-22T18:00:00Z"}`
	p.Send(http.MethodPost, "records", keyed).Want(t, http.StatusBadRequest, "not valid UTF-8")
}
