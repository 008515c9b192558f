//go:build unix

package e2e

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/node"
	"pyvnode/node/nodetest/ballottest"
	"pyvnode/p2p/netstatus"
)

// sharedQueries have the same answers on every node, before and after changes of parties. A query is a
// command, an API request (GET, POST), a search (SEARCH), a public page (PUBLIC) or an
// original client's request (CLIENT).
var sharedQueries = []string{
	"list", "list --by time", "list --kind note --from 2020-01-01", "export", "export --kind note",
	"get $NOTE", "get $CONTENT", "get $FIRST/$PLACE", "have $NOTE $CONTENT", "log $OAK", "evidence list",
	"election list", "election tally Fee", "election events Fee", "election voters Fee --ids", "election explain Fee 1",
	"election result Fee", "election certificate Fee", "election summary Fee",
	"book list", "book check Relief", "book entries Relief", "book trace Relief G1", "book statement Relief Bank",
	"book report Relief annual --year 2026",
	"meeting status AGM", "meeting attendance AGM", "election summary AGM", "election tally Roof",
	"GET /meetings/AGM", "GET /meetings/AGM/attendance", "GET /meetings/AGM/state",
	`SEARCH {"text":"oak","kind":"note"}`, `SEARCH {"text":"Roof"}`,

	"GET /records?rows=100", "GET /records?from=2020-01-01&rows=100", "GET /records/$NOTE", "GET /records/$CONTENT",
	"GET /records/$PLACE?network=$FIRST", "GET /records/$PLACE/raw?network=$FIRST", "GET /evidence",
	"GET /elections", "GET /elections/Fee", "GET /elections/Fee/tally", "GET /elections/Fee/events", "GET /elections/Fee/voters",
	"GET /elections/Fee/explain?what=1", "GET /elections/Fee/certificate", "GET /elections/Fee/summary",
	"GET /books", "GET /books/Relief/check", "GET /books/Relief/entries", "GET /books/Relief/transactions", "GET /books/Relief/inbox",
	"GET /books/Relief/trace?ref=G1", "GET /books/Relief/statement?of=Bank", "GET /books/Relief/reports/income",
	"PUBLIC /files/$BALLOT/result.json", "PUBLIC /files/$BALLOT/certificate.json", "PUBLIC /files/$BALLOT/results.csv",

	"CLIENT rsize note", "CLIENT rcount note 1 4000000000", "CLIENT rhave note $NOTE", "CLIENT rcheck note hash",

	"put --file $NOTES --wait confirmed", "import $NOTES", "import $ENTRIES",
	`POST /records {"kind":"gift","header":"37e108b0-e613-11f1-aa1b-02fc00000001","payload":{"n":1}}`,
}

// localQueries depend on the order in which records reached a node, or on its role.
var localQueries = []string{
	"list --by arrival", "list --by arrival --reverse", "log", "GET /records?kind=note&rows=2&after=4",
	"CLIENT rlist note 1 4000000000", "CLIENT rget note $NOTE", "CLIENT rabs note 0 1 2 3 4 5 -1", "CLIENT rput note $NOTES",
	`POST /books {"book":"Relief","header":"37e108b0-e613-11f1-aa1b-02fc00000002","year_start":"01-01"}`,
	`POST /elections {"action":"close","ballot":"Fee","header":"37e108b0-e613-11f1-aa1b-02fc00000003"}`,
}

// A party joins and another replaces its key. Readers notice neither.
func TestChangeOfPartiesIsInvisible(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	ps := foundParties(t, func(doc *ledger.GenesisDoc) {
		doc.Parties = ledger.Parties{doc.Members[0]: "Office", doc.Members[1]: "Oak"}
	}, "office", "oak")
	office, oak := ps.all[0], ps.all[1]
	c := &chainTest{T: t, ps: ps, vars: map[string]string{"OAK": oak.own.String()}}
	for _, name := range []string{"NOTES", "ENTRIES", "PASSWORD", "INVITATION", "GENESIS", "ALL"} {
		c.vars[name] = filepath.Join(t.TempDir(), name)
	}
	c.fill(office, oak)

	queries := slices.Concat(sharedQueries, localQueries)
	before := map[string]string{}
	for _, q := range queries {
		var err error
		if before[q], err = c.try(office, q); err != nil {
			t.Errorf("%s: %v\n%s", q, err, before[q])
		}
	}

	elm := ps.add("elm")
	_, err := node.DataDir(elm.dir).FoundProvisional(t.Context())
	must(t, err)
	c.start(elm)
	c.save("INVITATION", c.ask(office, "network invite Elm --format text"))
	c.ask(elm, "network answer $INVITATION")
	c.changeParties("--add Elm", 1)
	c.ask(office, "identity --next")
	c.changeParties("--replace Office", 2)

	// A book, its accounts and its funds continue under new IDs. An ended ballot awaits nothing, and a
	// retired key is not reachable.
	changed := []string{"ended", "final", "read_only", "book", "of_id", "fund_id", "up_to", "writer", "awaited", "reachable"}
	c.compare(office, queries, before, changed)
	c.compare(elm, sharedQueries, before, append(changed, "position", "hops", "hops_known", "arrival", "own", "roles", "office", "draft"))
	c.expect(office, "put --kind note text=new", `"position":6`)
	c.expect(office, "CLIENT rsize note", `"OK",7`)
	if page := c.homePage(office); strings.Contains(page, "No votes yet") || !strings.Contains(page, "<h1>Home</h1>") {
		t.Errorf("the home page omits the earlier votes:\n%s", page)
	}

	// The public download can be audited, and imported elsewhere.
	c.save("ALL", c.ask(elm, "PUBLIC /files/chain.entries"))
	auditor := ps.add("auditor")
	c.expect(auditor, "election result Fee --in $ALL --genesis $GENESIS", before["election result Fee"])
	c.expect(auditor, "election minutes AGM --in $ALL", "Adjourned")
	c.ask(auditor, "network join $ALL --network $FIRST")
	c.ask(auditor, "import $ALL")
	for _, path := range []string{"$ALL --genesis $GENESIS", auditor.dir, office.dir} {
		c.expect(auditor, "audit --recount --network $FIRST --format text "+path,
			"3 of 3 networks", "2 signed results match", "2 openings match", "100.00 USD", "3 ballots and 1 book: 0 failures")
	}
	for _, p := range []*party{office, oak, elm} {
		p.stop()
	}
	ps.all = nil // their directories rightly hold more files than nothingLeft allows
}

// chainTest sends queries to the nodes of a network.
type chainTest struct {
	*testing.T
	ps   *parties
	vars map[string]string // expanded in queries
}

// fill writes notes, a certified ballot, a meeting and a book in the first network.
func (c *chainTest) fill(office, oak *party) {
	c.save("PASSWORD", "correct horse battery")
	for range 3 { // written apart, so that the arrival order differs from the canonical one
		c.ask(office, "put --alone --kind note text=office")
		put := c.ask(oak, "put --alone --kind note text=oak")
		c.vars["NOTE"] = c.field(put, "header")
		c.vars["CONTENT"] = c.field(put, "content_id")
	}
	c.vars["PLACE"] = c.vars["OAK"] + "/2"
	c.save("NOTES", c.ask(oak, "export"))
	c.start(office)
	c.start(oak)
	c.ps.awaitSigning(netstatus.SigningReady, office, oak)
	c.vars["FIRST"] = office.status().Network.String()

	for _, command := range []string{
		"book create Relief", "book fund Relief Wells",
		"book account Relief Bank --class holding --asset USD/2", "book account Relief Gifts --class income --asset USD/2",
		"book donate Relief 100.00 --date 2026-12-01 --ref G1",
		"election define --recorded --title Fee --motion --desk this", "election serve Fee",
		"election register Fee --desk this --voter 1 --commit " + ballottest.Commitment,
		"election open Fee --wait confirmed", "election cast Fee 1 yes --wait confirmed", "election closing Fee",
	} {
		c.ask(office, command)
	}
	for _, q := range slices.Concat(sharedQueries, localQueries) {
		if strings.HasPrefix(q, "POST") {
			c.await(office, q, `"kind"`)
		}
	}
	for _, p := range []*party{oak, office} {
		c.await(p, "election status Fee", `"final":"final"`)
		c.ask(p, "election result Fee --sign --wait confirmed")
	}
	c.holdMeeting(office)
	c.vars["BALLOT"] = c.field(c.ask(office, "election status Fee"), "ballot")
	c.ask(office, "export --raw --output $ENTRIES")
	c.save("GENESIS", c.ask(office, "PUBLIC /files/genesis.json"))
}

func (c *chainTest) holdMeeting(office *party) {
	for _, command := range []string{
		"meeting define --title AGM", "election register AGM --voter ana --new-card --commit " + ballottest.Commitment,
		"meeting add AGM --recorded --title Roof --motion", "meeting start AGM", "meeting check-in AGM ana",
		"meeting open AGM", "meeting close AGM", "meeting note AGM Adjourned", "meeting end AGM",
	} {
		c.ask(office, command)
	}
	for _, p := range c.ps.all {
		c.await(p, "election status AGM", `"final":"final"`)
		c.ask(p, "election certify AGM --wait confirmed")
	}
}

// search returns the hits of a search, of which there must be some.
func (c *chainTest) search(p *party, request string) (string, error) {
	c.ask(p, "POST /search "+request)
	c.await(p, "GET /search", `"under_way":false`)
	var result struct{ Hits []json.RawMessage }
	must(c.T, json.Unmarshal([]byte(c.ask(p, "GET /search")), &result))
	if len(result.Hits) == 0 {
		return "", errors.New("no hits")
	}
	hits, err := json.Marshal(result.Hits)
	return string(hits), err
}

// homePage logs the officer in, and returns the console's home page.
func (c *chainTest) homePage(p *party) string {
	address, code, _ := strings.Cut(c.field(c.ask(p, "web login bob"), "link"), "#")
	jar, err := cookiejar.New(nil)
	must(c.T, err)
	browser := &http.Client{Jar: jar}
	defer browser.CloseIdleConnections()
	response, err := browser.PostForm(address, url.Values{"code": {code}})
	must(c.T, err)
	page, err := io.ReadAll(response.Body)
	must(c.T, errors.Join(err, response.Body.Close()))
	return string(page)
}

func (c *chainTest) start(p *party) {
	const free = "127.0.0.1:0"
	p.start("--legacy-listen", free, "--web-listen", free, "--web-public-listen", free,
		"--legacy-throttle=false", "--witness-after", "1", "--view-after", "1")
	c.ask(p, "user add anna --web-only=false --admin --password-file $PASSWORD")
	c.ask(p, "user add bob --web-only=false --password-file $PASSWORD")
	c.ask(p, "user role bob +officer +treasurer")
	c.ask(p, "user enrol bob")
	c.vars[p.name] = c.field(c.ask(p, "web token bob"), "token")
}

// changeParties has the first two parties agree on a change, and waits until all have the book again.
func (c *chainTest) changeParties(flags string, number int) {
	c.ps.awaitSigning(netstatus.SigningReady, c.ps.all[:2]...)
	id := c.field(c.ask(c.ps.all[0], "network propose "+flags), "id")
	c.await(c.ps.all[1], "network approve "+id, id)
	for _, p := range c.ps.all {
		c.await(p, "audit --recount --format text", fmt.Sprint(number, " opening"))
		c.await(p, "network status", `"state":"active"`)
		c.await(p, "status", `"signing":"ready"`)
	}
}

func (c *chainTest) save(name, content string) {
	must(c.T, os.WriteFile(c.vars[name], []byte(content), 0o600))
}

func (c *chainTest) field(answer, name string) string {
	var object map[string]any
	must(c.T, json.Unmarshal([]byte(answer), &object))
	return fmt.Sprint(object[name])
}

func (c *chainTest) ask(p *party, query string) string {
	c.Helper()
	answer, err := c.try(p, query)
	if err != nil {
		c.Fatalf("%s: %s: %v\n%s", p.name, query, err, answer)
	}
	return answer
}

func (c *chainTest) expect(p *party, query string, texts ...string) {
	c.Helper()
	answer := c.ask(p, query)
	for _, text := range texts {
		if !strings.Contains(answer, text) {
			c.Errorf("%s: %s lacks %q:\n%s", p.name, query, text, answer)
		}
	}
}

func (c *chainTest) await(p *party, query, text string) {
	c.Helper()
	c.ps.await(p.name+": "+query, func() (bool, string) {
		answer, err := c.try(p, query)
		return err == nil && strings.Contains(answer, text), fmt.Sprint(answer, err)
	})
}

func (c *chainTest) try(p *party, query string) (string, error) {
	words := strings.Fields(query)
	for i := range words {
		words[i] = os.Expand(words[i], func(name string) string { return c.vars[name] })
	}
	switch words[0] {
	case "GET", "POST":
		return c.request(words[0], p.status().Web+"/api/v1"+words[1], c.vars[p.name], strings.Join(words[2:], " "))
	case "SEARCH":
		return c.search(p, words[1])
	case "PUBLIC":
		return c.request("GET", p.status().Public+words[1], "", "")
	case "CLIENT":
		words = append([]string{"legacy", "client", "--user", "anna", "--password-file", c.vars["PASSWORD"], p.status().Legacy, "--"}, words[1:]...)
	}

	out, err := p.command(words...).Output()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		err = fmt.Errorf("%w: %s", err, exit.Stderr)
	}
	return string(out), err
}

func (c *chainTest) request(method, address, token, body string) (string, error) {
	r, err := http.NewRequestWithContext(c.Context(), method, address, strings.NewReader(body))
	must(c.T, err)
	r.Close = true // nodes restart
	r.Header.Set("Content-Type", "application/json")
	if token != "" {
		r.Header.Set("Authorization", "Bearer "+token)
	}
	response, err := http.DefaultClient.Do(r)
	if err != nil {
		return "", err
	}
	defer func() { _ = response.Body.Close() }()

	text, err := io.ReadAll(response.Body)
	if response.StatusCode >= http.StatusBadRequest {
		err = errors.New(response.Status)
	}
	return string(text), err
}

func (c *chainTest) compare(p *party, queries []string, before map[string]string, ignored []string) {
	c.Helper()
	for _, q := range queries {
		ignored := ignored
		if strings.Contains(q, "check") { // a book's check names the current parties
			ignored = append(slices.Clip(ignored), "parties")
		}

		answer, err := c.try(p, q)
		if got, want := normaliseAnswer(answer, ignored), normaliseAnswer(before[q], ignored); err != nil || got != want {
			c.Errorf("%s: %s: %v\n got %s\nwant %s", p.name, q, err, got, want)
		}
	}
}

// normaliseAnswer removes the ignored fields from a stream of JSON values, and the kinds of entries
// that nodes write during a change of parties. It returns other text unchanged.
func normaliseAnswer(answer string, ignored []string) string {
	var values []any
	for in := json.NewDecoder(strings.NewReader(answer)); in.More(); {
		var v any
		if in.Decode(&v) != nil {
			return answer
		}
		values = append(values, v)
	}

	var clean func(v any) any
	clean = func(v any) any {
		switch v := v.(type) {
		case map[string]any:
			for name := range v {
				v[name] = clean(v[name])
			}
			maps.DeleteFunc(v, func(name string, _ any) bool { return slices.Contains(ignored, name) })
		case []any:
			var kept []any
			for _, item := range v {
				entry, _ := item.(map[string]any)
				if entry["seq"] == nil || !slices.Contains([]any{"handover", "witness", "book", "book-note"}, entry["kind"]) {
					kept = append(kept, clean(item))
				}
			}
			return kept
		}
		return v
	}
	return fmt.Sprint(clean(values))
}
