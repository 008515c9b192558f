//go:build linux

package main

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"strings"

	"golang.org/x/sync/errgroup"
)

// secret is both the user's password and the vault's passphrase.
const secret, secretFile = "correct horse battery staple", "secret"

var consoleURL = fmt.Sprint("http://127.0.0.1:", apiPort)

// office is a node with records, a book and a ballot, and a user who has every role.
type office struct {
	*run
	*pyvnode
	token   string
	browser *http.Client

	record, place, book, ballot, voter string
	ids                                *strings.Replacer
}

func (o *office) setUp() error {
	for _, step := range []func() error{o.logIn, o.addRecords, o.addBook, o.addBallot} {
		if err := step(); err != nil {
			return err
		}
	}
	o.ids = strings.NewReplacer("RECORD", o.record, "PLACE", o.place, "BOOK", o.book, "BALLOT", o.ballot, "VOTER", o.voter)
	return o.awaitIdle()
}

func (o *office) commands(lines ...string) error {
	for _, line := range lines {
		if err := o.runCommand(line); err != nil {
			return err
		}
	}
	return nil
}

func (o *office) logIn() error {
	if err := os.WriteFile(secretFile, []byte(secret), 0o600); err != nil {
		return err
	}
	err := o.commands(
		"vault init UNLOCK",
		"user add anna --admin --password-file "+secretFile,
		"user enrol anna",
		"user role anna +officer +desk +treasurer +records",
	)
	if err != nil {
		return err
	}
	var created struct{ Token string }
	if err := o.jsonAt(0, &created, "web", "token", "anna"); err != nil {
		return err
	}
	o.token = created.Token
	var login struct{ Code string }
	if err := o.jsonAt(0, &login, "web", "login", "anna"); err != nil {
		return err
	}

	jar, err := cookiejar.New(nil)
	if err != nil {
		return err
	}
	o.browser = &http.Client{Transport: httpClient.Transport, Jar: jar}
	if err := expectPage(o.browser.PostForm(consoleURL+"/login/code", url.Values{"code": {login.Code}})); err != nil {
		return err
	}
	return expectPage(o.browser.PostForm(consoleURL+"/unlock", url.Values{"unlock-first": {"1"}, "passphrase": {secret}}))
}

// addRecords stores four versions of each order.
func (o *office) addRecords() error {
	err := writeLines("orders.ndjson", "", *records, func(i int) string {
		orders := *records / 4
		return fmt.Sprintf(`{"kind":"order","key":"%d","time":"2025-01-0%dT00:00:00Z","json":%q}`, i%orders, 1+i/orders, newValue())
	})
	if err != nil {
		return err
	}
	if err := o.timeOnce("store all records: command", func() error { return o.runCommand("put --batch --file orders.ndjson") }); err != nil {
		return err
	}

	var history struct {
		Rows []struct {
			ID  string `json:"content_id"`
			Ref string
		}
	}
	err = o.timeOnce("the first lookup of a key: API", func() error {
		return fetchJSON(apiPort, "/api/v1/history?kind=order&key=7", o.token, "", &history)
	})
	if err != nil || len(history.Rows) == 0 {
		return errors.Join(err, errors.New("found no order"))
	}
	o.record = history.Rows[0].ID
	_, o.place, _ = strings.Cut(history.Rows[0].Ref, "/")
	return nil
}

func (o *office) addBook() error {
	gift := func(i int) string {
		return fmt.Sprintf("2025-%02d-%02d,Donor %d Surname%d,Gift for the well,%d.%02d", 1+i/28%12, 1+i%28, i/4, i/4%977, 1+i*37%997, i%100)
	}
	err := errors.Join(
		writeLines("statement.csv", "Date,Name,Description,Amount", *records/10, gift),
		os.WriteFile("rules.csv", []byte("says,way,what\n*,in,gift\n"), 0o600),
	)
	if err != nil {
		return err
	}
	err = o.commands(
		"book create Relief",
		"book fund Relief General",
		"book account Relief Bank --class holding --asset EUR/2",
		"book account Relief Gifts --class income --asset EUR/2",
		"book account Relief Aid --class spending --asset EUR/2",
		"book rules Relief --read rules.csv UNLOCK",
	)
	if err != nil {
		return err
	}

	var balance struct{ Book string }
	if err := o.jsonAt(0, &balance, "book", "balance", "Relief"); err != nil {
		return err
	}
	o.book = balance.Book
	return o.timeOnce("import a statement: command", func() error {
		return o.runCommand("book import Relief statement.csv --account Bank --left - UNLOCK")
	})
}

func (o *office) addBallot() error {
	member := func(i int) string { return fmt.Sprintf("Member%d Surname%d,%d", i, i%977, i+1) }
	if err := writeLines("members.csv", "Name,Number", *records/10, member); err != nil {
		return err
	}
	if err := o.runCommand("election define --recorded --title Chair --option a=A --option b=B --voters both --desk this"); err != nil {
		return err
	}
	err := o.timeOnce("register the voters: command", func() error {
		return o.runCommand("election roll members.csv --ballot Chair --cards cards --otherwise this UNLOCK")
	})
	if err != nil {
		return err
	}
	if err := o.commands("election open Chair", "election serve Chair"); err != nil {
		return err
	}

	var tally struct{ Ballot string }
	if err := o.jsonAt(0, &tally, "election", "tally", "Chair"); err != nil {
		return err
	}
	var roll struct{ Rows []struct{ Nuuid string } }
	if err := fetchJSON(apiPort, "/api/v1/elections/Chair/voters", o.token, "", &roll); err != nil {
		return err
	}
	o.ballot = tally.Ballot
	o.voter = roll.Rows[0].Nuuid

	return o.timeOnce("cast all votes at eight desks: API", func() error {
		var desks errgroup.Group
		desks.SetLimit(8)
		for _, voter := range roll.Rows {
			desks.Go(func() error {
				vote := fmt.Sprintf(`{"action":"cast","ballot":%q,"voter":%q,"chosen":["a"]}`, o.ballot, voter.Nuuid)
				_, err := fetch(apiPort, "/api/v1/elections", o.token, vote)
				return err
			})
		}
		return desks.Wait()
	})
}
