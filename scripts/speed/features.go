//go:build linux

package main

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"time"
)

// A feature is one job, as each interface offers it. An empty field means that an interface lacks it.
// The words in capitals stand for the IDs in [office.ids].
type feature struct{ name, command, api, page string }

var features = []feature{
	{"store a record", "put --kind memo --json 1", "", ""},
	{"get a record", "get RECORD", "/records/RECORD", "/record?ref=RECORD"},
	{"a key's history", "history --kind order --key 7", "/history?kind=order&key=7", ""},
	{"a receipt", "receipt RECORD --output receipt --force", "/receipts/RECORD", "/receipts/PLACE"},
	{"list the newest records", "list --kind order --by arrival --reverse --limit 50", "/records?kind=order", "/records"},
	{"status", "status", "/status", "/"},
	{"a book's balances", "book balance Relief", "/books/BOOK", "/books/BOOK"},
	{"book a payment", "book pay Relief 1 --from Bank --to Aid", "", ""},
	{"the annual report", "book report Relief annual --year 2025", "/books/BOOK/reports/annual?year=2025", "/books/BOOK/report/annual?year=2025"},
	{"an account's statement", "book statement Relief Bank", "/books/BOOK/statement?of=Bank", "/books/BOOK/report/statement?of=Bank"},
	{"search a book", "book entries Relief --search 37.37 UNLOCK", "/books/BOOK/entries?text=37.37", "/books/BOOK q=37.37"},
	{"check a book", "book check Relief", "/books/BOOK/check", "/books/BOOK/inbox"},
	{"list the donors", "book donors Relief UNLOCK", "", "/books/BOOK/report/gifts"},
	{"export a book", "book export Relief", "/books/BOOK/export", "/books/BOOK/journal"},
	{"a ballot's state", "election status Chair", "/elections/BALLOT", "/elections/BALLOT"},
	{"list the voters", "election voters Chair UNLOCK", "/elections/BALLOT/voters", "/elections/BALLOT/voters"},
	{"explain one voter", "election explain Chair VOTER", "/elections/BALLOT/explain?what=VOTER", "/elections/BALLOT/voter/VOTER"},
	{"count a ballot", "election tally Chair", "/elections/BALLOT/tally", "/elections/BALLOT/count"},
	{"export the ledger", "export --raw --output all.entries --force", "", ""},
	{"audit", "audit", "", ""},
}

// features times each feature through the command, the API and the console of a running node. The ledger has the
// chosen number of records, and a tenth as many gifts and voters. It needs -parties 1.
func (r *run) features(p *pyvnode) error {
	o := &office{run: r, pyvnode: p}
	defer func() { r.up = 0 }() // It has no records of the benchmark to read back.
	if err := o.setUp(); err != nil {
		return err
	}

	for _, f := range features {
		for _, way := range []struct {
			name, text string
			call       func(string) error
		}{
			{"command", f.command, o.runCommand},
			{"API", f.api, o.callAPI},
			{"console", f.page, o.loadPage},
		} {
			if way.text == "" {
				continue
			}
			if err := r.timeCalls(f.name+": "+way.name, func() error { return way.call(o.ids.Replace(way.text)) }); err != nil {
				return fmt.Errorf("%s: %w", f.name, err)
			}
		}
	}
	return nil
}

// timeCalls reports the median time of up to five calls. It makes no further call after two seconds.
func (r *run) timeCalls(figure string, call func() error) error {
	var took []float64
	for began := time.Now(); len(took) < 5 && time.Since(began) < 2*time.Second; {
		start := time.Now()
		if err := call(); err != nil {
			return err
		}
		took = append(took, 1000*time.Since(start).Seconds())
	}
	r.report(figure+", ms", median(took))
	return nil
}

// timeOnce reports the time of a call that cannot be repeated.
func (r *run) timeOnce(figure string, call func() error) error {
	began := time.Now()
	if err := call(); err != nil {
		return fmt.Errorf("%s: %w", figure, err)
	}
	r.report(figure+", ms", 1000*time.Since(began).Seconds())
	return nil
}

func (o *office) runCommand(line string) error {
	_, err := o.at(0, strings.Fields(strings.ReplaceAll(line, "UNLOCK", "--passphrase-file "+secretFile))...)
	return err
}

func (o *office) callAPI(path string) error {
	_, err := fetch(apiPort, "/api/v1"+path, o.token, "")
	return err
}

// loadPage gets a path, or posts to it the form that follows it after a space.
func (o *office) loadPage(page string) error {
	path, form, isPost := strings.Cut(page, " ")
	if isPost {
		return expectPage(o.browser.Post(consoleURL+path, "application/x-www-form-urlencoded", strings.NewReader(form)))
	}
	return expectPage(o.browser.Get(consoleURL + path))
}

// expectPage reads a response, and returns an error unless it is a page that needs no login or unlocking.
func expectPage(response *http.Response, err error) error {
	if err != nil {
		return err
	}
	defer response.Body.Close()
	page, err := io.ReadAll(response.Body)
	switch {
	case err != nil:
		return err
	case response.StatusCode != http.StatusOK:
		return fmt.Errorf("%v: %s", response.Request.URL, response.Status)
	case bytes.Contains(page, []byte(`type="password"`)):
		return fmt.Errorf("%v asks for a password", response.Request.URL)
	}
	return nil
}

// writeLines writes a file of a heading, unless that is empty, and some lines.
func writeLines(file, heading string, count int, line func(i int) string) error {
	text := []byte(heading)
	for i := range count {
		if len(text) > 0 {
			text = append(text, '\n')
		}
		text = append(text, line(i)...)
	}
	return os.WriteFile(file, append(text, '\n'), 0o600)
}
