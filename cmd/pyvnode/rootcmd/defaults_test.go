package rootcmd

import (
	"bytes"
	gocmp "cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/base/access/users"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/webtest"
)

// action is one request in the words of each front end, with only the fields that have no default.
type action struct {
	name    string
	before  []string // commands that prepare the node
	command string
	route   string // of the API; "" if it has none
	request string
	form    string   // the form's page; {ballot} and {book} stand for IDs
	typed   []string // the names and values of the fields that the user fills in, and of the button
	stored  string   // a command that prints what was stored; by default, the ledger's records
	refused bool
}

const (
	defineVote    = "election define --title Roof --motion --zone UTC"
	defineMeeting = "meeting define --title AGM --zone UTC"
	createBook    = "book create Relief --currency GBP --opening 500 --date 2024-01-01"
	roofDraft     = `"title": "Roof", "questions": [{"text": "Roof", "motion": true}]`
)

// A browser fills in its time zone, so the other front ends name one.
var voteActions = []action{{
	name:    "define a vote",
	command: defineVote,
	route:   "elections", request: `{"action": "define", "draft": {` + roofDraft + `, "zone": "UTC"}}`,
	form: "/votes/new?kind=motion", typed: []string{"title", "Roof", "zone", "UTC", "save", "yes", "publish", "yes"},
}, {
	name:    "define a vote with a deadline",
	command: defineVote + " --closes 2099-01-01T20:00",
	route:   "elections", request: `{"action": "define", "draft": {` + roofDraft + `, "zone": "UTC", "closes": "2099-01-01T20:00"}}`,
	form:  "/votes/new?kind=motion",
	typed: []string{"title", "Roof", "zone", "UTC", "closes", "2099-01-01T20:00", "save", "yes", "publish", "yes"},
}, {
	name:    "amend a recorded vote",
	before:  []string{defineVote + " --recorded --late=false --closes 2099-01-01T20:00 --autoclose=false"},
	command: "election amend Roof --contact Office",
	route:   "elections",
	request: `{"action": "amend", "ballot": "Roof", "draft": {` + roofDraft + `, "zone": "UTC", "closes": "2099-01-01T20:00", "contact": "Office"}}`,
	form:    "/elections/{ballot}/amend", typed: []string{"contact", "Office", "save", "yes"},
}, {
	name:    "open a vote without voters",
	before:  []string{defineVote},
	command: "election open Roof",
	route:   "elections", request: `{"action": "open", "ballot": "Roof"}`,
	form:    "/elections/{ballot}/do/open",
	refused: true,
}, {
	name:    "define a meeting",
	command: defineMeeting,
	route:   "elections", request: `{"action": "define", "draft": {"title": "AGM", "zone": "UTC", "meeting": {}}}`,
	form: "/meetings/new", typed: []string{"title", "AGM", "zone", "UTC", "publish", "yes"},
}, {
	name:    "add an item",
	before:  []string{defineMeeting},
	command: "meeting add AGM --title Roof --motion",
	route:   "meetings/AGM", request: `{"action": "add", "drafts": [{` + roofDraft + `}]}`,
	form: "/elections/{ballot}/agenda/item", typed: []string{"title", "Roof", "save", "yes"},
	stored: "meeting status AGM",
}, {
	name:    "add an item to a meeting without trustees",
	before:  []string{defineMeeting + " --none-secret"},
	command: "meeting add AGM --title Roof --motion",
	route:   "meetings/AGM", request: `{"action": "add", "drafts": [{` + roofDraft + `}]}`,
	form: "/elections/{ballot}/agenda/item", typed: []string{"title", "Roof", "save", "yes"},
	stored: "meeting status AGM",
}}

// entryAction is an action of the book Relief that has a form below /do.
func entryAction(form, command, request string, typed ...string) action {
	return action{
		name:    form,
		before:  []string{createBook, "book donate Relief 40 --to Bank --ref G1 --date 2024-02-01"},
		command: command,
		route:   "books",
		request: `{"book": "Relief", ` + request + `}`,
		form:    "/books/{book}/do/" + form,
		typed:   append(typed, "do", "write"),
	}
}

func refused(a action) action {
	a.name += " is refused"
	a.refused = true
	return a
}

func bookActions() []action {
	return []action{
		{
			name:    "create a book",
			command: "book create Relief --currency GBP",
			form:    "/books/new", typed: []string{"title", "Relief", "currency", "GBP"},
		},
		{
			name:    "correct an entry of a closed period",
			before:  []string{createBook, "book pay Relief 40 --from Bank --ref P1 --date 2024-02-01", "book close-period Relief 2024-06-30"},
			command: "book amend Relief P1 --amount 30",
			route:   "books", request: `{"book": "Relief", "correct": {"ref": "P1", "amount": "30"}}`,
			form: "/books/{book}/entry?ref=P1", typed: []string{"amount", "30"},
		},
		entryAction("donate", "book donate Relief 20 --to Bank", `"post": {"type": "donation", "amount": "20", "to": "Bank"}`, "amount", "20", "to", "Bank"),
		entryAction("pay", "book pay Relief 20 --from Bank", `"post": {"type": "payment", "amount": "20", "from": "Bank"}`, "amount", "20", "from", "Bank"),
		entryAction("fee", "book fee Relief 2 --from Bank", `"post": {"type": "fee", "amount": "2", "from": "Bank"}`, "amount", "2", "from", "Bank"),
		entryAction("bill", "book bill Relief 20", `"post": {"debt": "bill", "amount": "20"}`, "amount", "20"),
		entryAction("refund", "book refund Relief G1", `"post": {"type": "refund", "target": "G1"}`, "target", "G1"),
		entryAction("pledge", "book pledge Relief 20", `"pledge": {"amount": "20"}`, "amount", "20"),
		entryAction("fund", "book fund Relief Wells", `"fund": {"label": "Wells"}`, "label", "Wells"),
		entryAction("plan", "book plan Relief 20 --for 2099", `"plan": {"amount": "20", "for": "2099"}`, "amount", "20", "for", "2099"),
		refused(entryAction("opening", "book post Relief opening 20 --to Bank", `"post": {"type": "opening", "amount": "20", "to": "Bank"}`, "amount", "20", "to", "Bank")),
	}
}

// Only an operation chooses a default, so the untouched form, the bare command and the smallest API
// request all store the same thing, or all refuse.
func TestFrontEndsShareDefaults(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}
	t.Parallel()
	for _, a := range append(bookActions(), voteActions...) {
		t.Run(a.name, func(t *testing.T) {
			t.Parallel()
			want := a.outcome(t, a.byCommand)
			if (want == refusal) != a.refused || (!a.refused && !strings.Contains(want, "#1")) {
				t.Fatalf("the command: %s", want)
			}
			if diff := cmp.Diff(want, a.outcome(t, a.byForm)); diff != "" {
				t.Errorf("the command (-) and the form (+) differ:\n%s", diff)
			}
			if a.route == "" {
				return
			}
			if diff := cmp.Diff(want, a.outcome(t, a.byAPI)); diff != "" {
				t.Errorf("the command (-) and the API (+) differ:\n%s", diff)
			}
		})
	}
}

const refusal = "refused, and nothing stored"

// random matches IDs, keys, times and proofs of work, which differ between nodes.
var random = regexp.MustCompile(`[0-9a-f]{8}-[0-9a-f-]{27}|[0-9a-f]{32,}|12D3KooW\w+|[A-Za-z0-9+/]{40,}=*|\d{4}-\d\d-\d\dT[\d:]{8}\.\d+Z`)

// outcome performs the action on a new node, and returns what that stored.
func (a action) outcome(t *testing.T, perform func(*webtest.Site) (accepted bool)) string {
	s := webtest.NewSite(t, web.Options{})
	for _, command := range a.before {
		if out, ok := runOn(s, command); !ok {
			t.Fatalf("%s: %s", command, out)
		}
	}
	before := a.read(s)
	accepted := perform(s)
	after := a.read(s)
	switch {
	case accepted == (after == before):
		t.Fatalf("accepted is %v, but before:\n%s\nafter:\n%s", accepted, before, after)
	case !accepted:
		return refusal
	}
	return after
}

// read returns the payloads of the ledger's records, or the agenda that a.stored prints.
func (a action) read(s *webtest.Site) string {
	out, _ := runOn(s, gocmp.Or(a.stored, "export"))
	var all strings.Builder
	for line := range strings.Lines(out) {
		var row struct {
			Record struct{ PayLoad map[string]any }
			Agenda []any
		}
		nodetest.Must(s.T, json.Unmarshal([]byte(line), &row))
		text, err := json.MarshalIndent(row, "", " ")
		nodetest.Must(s.T, err)
		fmt.Fprintln(&all, string(text))
	}

	// Numbering the IDs in their order still shows which account an entry names.
	numbers := map[string]int{}
	return random.ReplaceAllStringFunc(all.String(), func(id string) string {
		if numbers[id] == 0 {
			numbers[id] = len(numbers) + 1
		}
		return fmt.Sprint("#", numbers[id])
	})
}

func (a action) byCommand(s *webtest.Site) bool {
	out, ok := runOn(s, a.command)
	s.T.Log(out)
	return ok
}

func (a action) byAPI(s *webtest.Site) bool {
	answer := s.As("program", users.Officer|users.Treasurer).Send(http.MethodPost, a.route, a.request)
	s.T.Log(answer.Text)
	return answer.StatusCode == http.StatusOK
}

var formAction = regexp.MustCompile(`<form (?:id="form" )?class="[^"]*" method="post"[^>]* action="(/(?:books|votes|meetings|elections)/[^"]*)"`)

func (a action) byForm(s *webtest.Site) bool {
	path := a.form
	for name, command := range map[string]string{"ballot": "election list", "book": "book list"} {
		out, _ := runOn(s, command)
		if id := regexp.MustCompile(`"` + name + `":"([0-9a-f]{64})"`).FindStringSubmatch(out); id != nil {
			path = strings.ReplaceAll(path, "{"+name+"}", id[1])
		}
	}
	browser := s.Officer("person", users.Officer|users.Treasurer)
	page := s.Get(browser, path)
	if page.StatusCode != http.StatusOK {
		s.T.Logf("%s: %s", path, page.Status)
		return false
	}

	forms := formAction.FindAllStringSubmatch(page.Text, -1)
	if len(forms) == 0 {
		s.T.Fatalf("%s has no form", path)
	}
	to := forms[0][1]
	for _, form := range forms {
		if strings.Contains(form[0], `id="form"`) {
			to = form[1]
		}
	}
	fields := page.FormsTo(s.T, to, a.typed...)
	if !slices.Contains(fields, "header") { // the page that previews an entry adds it
		fields = append(fields, "header", s.Get(browser, "/books/new").Value(s.T, "header"))
	}
	answer := s.Post(browser, to, fields...)
	if strings.Contains(answer.Text, `name="reviewed"`) { // an amendment is shown before it is saved
		answer = s.Post(browser, to, answer.FormsTo(s.T, to, a.typed...)...)
	}
	s.T.Logf("%s: %s", to, answer.Status)
	return answer.StatusCode == http.StatusSeeOther
}

// runOn runs a command through a running node, and returns its JSON or its complaint.
func runOn(s *webtest.Site, command string) (out string, ok bool) {
	var stdout, stderr bytes.Buffer
	a := &cli.App{Terminal: terminal.Terminal{Stdin: strings.NewReader(""), Stdout: &stdout, Stderr: &stderr}, Home: s.T.TempDir()}
	args := append([]string{"--data", s.Dir, "--format", "json"}, strings.Fields(command)...)
	if Execute(s.T.Context(), a, args) != terminal.ExitOK {
		return stderr.String(), false
	}
	return stdout.String(), true
}
