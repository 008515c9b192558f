package frontend_test

import (
	"encoding/csv"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/net/html"

	"pyvnode/ledger/ledgertest"
	"pyvnode/node"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/access/users"
	"pyvnode/node/core/tlog/tiles"
	"pyvnode/node/frontend/console"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/frontend/localapi/remote"
	"pyvnode/node/frontend/web"
	"pyvnode/node/frontend/web/public"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/garbledtest"
	"pyvnode/node/nodetest/webtest"
)

// TestGarbled calls every route and form of a node whose ledger has garbled records. Every
// request must get a proper response, and pages must show the records' content as text.
// PYVNODE_HISTORIES sets the number of ledgers.
func TestGarbled(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	for seed := range uint64(ledgertest.Number(t, "PYVNODE_HISTORIES", 8/ledgertest.Stride)) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			home, err := os.MkdirTemp("", "w")
			nodetest.Must(t, err)
			t.Cleanup(func() { _ = os.RemoveAll(home) })
			dir := filepath.Join(home, "node")
			garbledtest.New(t, dir, seed)
			s := webtest.RunSite(t, dir, web.Options{}, webtest.Alone, func(o *node.RunOptions) {
				o.Cast, o.Public, o.CastPage = true, &web.Options{Listen: "127.0.0.1:0"}, &web.Options{Listen: "127.0.0.1:0"}
			})
			c := s.Officer("olga", users.Officer|users.Desk|users.Admin|users.Treasurer)
			s.Post(c, "/voters/vault", "passphrase", "a boat for every member", "again", "a boat for every member").Want(t, http.StatusSeeOther)
			values := listed(s)
			for _, one := range []struct {
				url    string
				routes []web.Route
			}{{s.URL, console.Routes()}, {s.Node.Status().Public, public.Routes()}, {s.Node.Status().CastPage, public.CastingRoutes()}} {
				site := *s
				site.URL = one.url
				v := &visitor{Rand: rand.New(rand.NewPCG(seed, 32)), Site: &site, c: c, values: values, seen: map[string]bool{}}
				v.all(one.routes)
			}
			for line := range strings.Lines(s.Log.String()) {
				if strings.Contains(line, "level=ERROR") || strings.Contains(line, "panic") {
					t.Error(line)
				}
			}
		})
	}
}

// visitor asks one listener for everything.
type visitor struct {
	*rand.Rand
	*webtest.Site
	c      *http.Client
	values map[string][]string // for parameters
	seen   map[string]bool
	forms  []form
	ballot string // about which is asked
}

// form is one that a page offers.
type form struct {
	path   string // after the method
	fields url.Values
}

// Not all of what there is can be asked in a few seconds.
const (
	perRoute = 20
	links    = 120
	forms    = 60
)

var (
	parameter = regexp.MustCompile(`\{([^{}]+)\}`)
	hidden    = regexp.MustCompile(`<input type="hidden"[^>]*>`)
)

// any returns a value for a parameter.
func (v *visitor) any(name string) string {
	all := slices.Concat(v.values[name], v.values[v.ballot+name])
	if len(all) == 0 {
		return "1"
	}
	one := all[v.IntN(len(all))]
	if name == "ballot" {
		v.ballot = one
	}
	return one
}

func (v *visitor) all(routes []web.Route) {
	var open []string
	for _, r := range routes {
		method, pattern, _ := strings.Cut(r.Pattern, " ")
		for range perRoute {
			path := parameter.ReplaceAllStringFunc(strings.Replace(pattern, "{$}", "", 1), func(name string) string { return v.any(strings.Trim(name, "{}")) })
			if r.Localized {
				path = []string{"/en", "/ar"}[v.IntN(2)] + strings.TrimSuffix(path, "/")
			}
			query := url.Values{}
			for name := range strings.FieldsSeq(r.Query) {
				if name == "what" || name == "topics" || v.IntN(4) == 0 {
					query.Set(name, v.any(name))
				}
			}
			if len(query) > 0 {
				path += "?" + query.Encode()
			}
			if method == http.MethodGet {
				open = append(open, v.ask(method, path, nil)...)
			} else {
				v.forms = append(v.forms, form{method + " " + path, nil})
			}
		}
	}
	for enough := len(v.seen) + links; len(v.seen) < enough && len(open) > 0; {
		i := v.IntN(len(open))
		path := open[i]
		open[i] = open[len(open)-1]
		open = append(open[:len(open)-1], v.ask(http.MethodGet, path, nil)...)
	}
	v.Shuffle(len(v.forms), func(i, j int) { v.forms[i], v.forms[j] = v.forms[j], v.forms[i] })
	for _, f := range v.forms[:min(forms, len(v.forms))] {
		method, path, _ := strings.Cut(f.path, " ")
		if !strings.HasPrefix(path, "/log") && !strings.HasPrefix(path, "/administration") && !strings.HasPrefix(path, "/voters/lock") {
			v.ask(method, path, f.fields)
		}
	}
}

// labelledOption matches an option whose value is only sent back, because the browser shows its text.
var labelledOption = regexp.MustCompile(`<option value="[^"]*"([^>]*>[^<]+</option>)`)

// ask makes a request that was not made before, and returns to which others its answer leads.
func (v *visitor) ask(method, path string, fields url.Values) (to []string) {
	v.T.Helper()
	if method == http.MethodGet && v.seen[path] {
		return nil
	}
	v.seen[path] = true
	var a webtest.Answer
	for end := time.Now().Add(time.Minute); ; time.Sleep(20 * time.Millisecond) {
		r, err := http.NewRequest(method, v.URL+path, strings.NewReader(fields.Encode()))
		nodetest.Must(v.T, err)
		r.Header.Set("Accept", "application/json") // a stream would not end
		r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		if a = v.Do(v.c, r); a.StatusCode != http.StatusServiceUnavailable || time.Now().After(end) {
			break
		}
	}
	if a.StatusCode >= http.StatusInternalServerError {
		v.T.Errorf("%s %s %v: %s\n%s", method, path, fields, a.Status, a.Text)
		return nil
	}
	kind, _, _ := strings.Cut(a.Header.Get("Content-Type"), ";")
	switch saved := strings.HasPrefix(a.Header.Get("Content-Disposition"), "attachment"); {
	case kind == "application/json" && !json.Valid([]byte(a.Text)):
		v.T.Errorf("%s %s is no JSON: %s", method, path, a.Text)
	case kind == "text/csv":
		rows, err := csv.NewReader(strings.NewReader(a.Text)).ReadAll()
		for _, row := range rows {
			if err == nil && slices.ContainsFunc(row, func(cell string) bool { return strings.HasPrefix(cell, "=") }) {
				err = fmt.Errorf("a formula in %q", row)
			}
		}
		if err != nil {
			v.T.Errorf("%s %s: %v", method, path, err)
		}
	case kind == "text/html" && strings.HasSuffix(a.Header.Get("Content-Security-Policy"), "; sandbox"):
		// A printout has its styles and images inline, and no links.
		if strings.Contains(a.Text, "<script") || strings.ContainsAny(a.Text, "\t\x1b\u202c\u202e\u2066") {
			v.T.Errorf("%s %s has a script or a control character: %q", method, path, a.Text)
		}
	case kind == "text/html" && !saved:
		text := strings.NewReplacer(`"`+v.Node.Status().Public, `"/other`, `"`+v.Node.Status().CastPage, `"/other`).Replace(a.Text)
		shown := hidden.ReplaceAllString(text, "") // what a form sends back is as it was
		shown = labelledOption.ReplaceAllString(shown, "<option$1")
		for _, link := range webtest.CheckPage(v.T, path, shown) {
			if !strings.HasPrefix(link, "/other") {
				to = append(to, link)
			}
		}
		v.find(path, text)
	}
	return to
}

// find notes the forms of a page, and fills in what is empty.
func (v *visitor) find(page, text string) {
	doc, err := html.Parse(strings.NewReader(text))
	nodetest.Must(v.T, err)
	for n := range doc.Descendants() {
		if n.Data != "form" || !strings.EqualFold(attribute(n, "method"), "post") {
			continue
		}
		f := form{"POST " + attribute(n, "action"), url.Values{}}
		if attribute(n, "action") == "" {
			f.path = "POST " + page
		}
		for field := range n.Descendants() {
			name, value := attribute(field, "name"), attribute(field, "value")
			switch {
			case name == "":
			case field.Data == "select":
				var options []string
				for o := range field.Descendants() {
					if o.Data == "option" {
						options = append(options, attribute(o, "value"))
					}
				}
				if len(options) > 0 {
					f.fields.Set(name, options[v.IntN(len(options))])
				}
			case value != "" || attribute(field, "type") == "hidden":
				if !f.fields.Has(name) || v.IntN(2) == 0 {
					f.fields.Set(name, value)
				}
			default:
				f.fields.Set(name, []string{"1", "2.50", "2026-12-20", "poor", v.any("reg"), garbledtest.Texts[v.IntN(5)]}[v.IntN(6)])
			}
		}
		v.forms = append(v.forms, f)
	}
}

func attribute(n *html.Node, name string) string {
	for _, a := range n.Attr {
		if a.Key == name {
			return a.Val
		}
	}
	return ""
}

// listed returns what the node itself names, by the names of parameters. What is in a ballot has its ID before the
// name.
func listed(s *webtest.Site) map[string][]string {
	s.T.Helper()
	c, err := localapi.Dial(s.T.Context(), s.Dir)
	nodetest.Must(s.T, err)
	defer c.Close()
	v := map[string][]string{"page": {"live", "records"}, "topics": {"records,standings,log,replication,status,search"}, "kind": {"vote", "ballot", "book", "charity"}, "rows": {"1", "200"},
		"action": {"serve", "open", "closing", "close", "result", "withdraw"}, "report": {"balances", "receipts", "spending", "statement", "trace", "acknowledgement"},
		"file": {"results.csv", "result.json", "certificate.json"}, "name": {"results.csv", "result.json", "certificate.json", "receipts.csv", "spending.csv", "book.journal"},
		"entry": {"account", "fund", "donate", "pay", "fee", "transfer", "accept", "approve"}, "tile...": {"0/000.p/2", "0/000.p/40"}, "bucket": {"b"}, "range": {"all", "0-1", "0-8"}}
	add := func(name string, value any) {
		if text := fmt.Sprint(value); !slices.Contains(v[name], text) {
			v[name] = append(v[name], text)
		}
	}
	network := s.Node.Status().Network
	for _, l := range s.Node.Status().Named {
		add("origin", l.Origin)
		add("log", tiles.Name(network, l.Origin))
		add("at", fmt.Sprint(l.Origin, "/40"))
	}
	for i := range 70 {
		add("seq", i)
	}
	all, err := remote.Elections(c).List(s.T.Context(), ballots.ListBallots{}, nil)
	nodetest.Must(s.T, err)
	for _, b := range all {
		id := b.ID.String()
		add("ballot", id)
		nodetest.Must(s.T, remote.Elections(c).Events(s.T.Context(), ballots.EventsQuestion{BallotQuestion: ballots.BallotQuestion{Ballot: id}}, nil, func(e *ballots.ToldEvent) error {
			add(id+"what", e.Event)
			if e.Voter != "" {
				add(id+"what", e.Voter)
			}
			add("ref", e.Event)
			add("class", e.Class)
			add("reason", e.Reason)
			return nil
		}))
		nodetest.Must(s.T, remote.Elections(c).Voters(s.T.Context(), ballots.VotersQuestion{Ballot: id}, nil, func(e *ballots.Voter) error {
			add(id+"what", e.Reg)
			add(id+"reg", e.Reg)
			if e.Card != nil {
				add(id+"card", e.Card)
			}
			return nil
		}))
	}
	books, err := remote.Books(c).List(s.T.Context(), books.ListBooks{}, nil)
	nodetest.Must(s.T, err)
	for _, b := range books {
		add("book", b.ID)
	}
	return v
}
