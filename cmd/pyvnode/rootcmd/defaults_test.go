package rootcmd

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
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
	command string   // ~ is a space within an argument
	route   string   // of the API; "" if it has none
	request string
	form    string   // the form's page; {ballot} and {book} stand for IDs
	to      []string // where the form is sent, and then its confirmation; by default, the page's main form
	upload  string   // the name of the file that the form takes
	typed   []string // the names and values of the fields that the user fills in, and of the button
	stored  []string // commands that print what was stored; by default, the ledger's records
	refused bool
}

const (
	passphrase = "a boat for every member"
	allRoles   = users.Officer | users.Treasurer | users.Files
)

// files are in the directory that {dir} stands for in a command.
var files = map[string]string{
	"passphrase":  passphrase,
	"short":       "short",
	"members.csv": "name\nCarla\n",
	"ada.csv":     "name,number\nAda,1\n",
	"ben.csv":     "name,number\nBen,2\n",
	"lapsed.csv":  "name,number,status\nAda,1,active\nBen,2,lapsed\n",
}

func refused(a action) action {
	a.name += " is refused"
	a.refused = true
	return a
}

// Only an operation chooses a default, so the untouched form, the bare command and the smallest API
// request all store the same thing, or all refuse.
func TestFrontEndsShareDefaults(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}
	t.Parallel()
	for _, a := range slices.Concat(bookActions(), voteActions, nodeActions) {
		t.Run(a.name, func(t *testing.T) {
			t.Parallel()
			want := a.outcome(t, a.byCommand)
			if (want == refusal) != a.refused {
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
	for name, content := range files {
		nodetest.Must(t, os.WriteFile(filepath.Join(filepath.Dir(s.Dir), name), []byte(content), 0o600))
	}
	for _, command := range a.before {
		if out, ok := runOn(s, command); !ok {
			t.Fatalf("%s: %s", command, out)
		}
	}
	before := a.read(s)
	accepted := perform(s)
	after := a.read(s)
	switch {
	case after == before:
		return refusal
	case !accepted:
		t.Fatalf("the refusal stored something:\n%s", cmp.Diff(before, after))
	}
	return after
}

// read returns the payloads of the ledger's records, or what the commands of a.stored print about an
// agenda, a member or a user.
func (a action) read(s *webtest.Site) string {
	commands := a.stored
	if commands == nil {
		commands = []string{"export"}
	}
	var all strings.Builder
	for _, command := range commands {
		out, ok := runOn(s, command)
		if !ok { // the user does not exist
			continue
		}
		for line := range strings.Lines(out) {
			var row struct {
				Record             struct{ PayLoad map[string]any }
				Agenda, Members    []any
				Name, Flags, Roles any
			}
			nodetest.Must(s.T, json.Unmarshal([]byte(line), &row))
			text, err := json.MarshalIndent(row, "", " ")
			nodetest.Must(s.T, err)
			fmt.Fprintln(&all, string(text))
		}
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
	answer := s.As("program", allRoles).Send(http.MethodPost, a.route, a.request)
	s.T.Log(answer.Text)
	return answer.StatusCode == http.StatusOK || answer.StatusCode == http.StatusCreated
}

var formAction = regexp.MustCompile(`<form (?:id="form" )?class="[^"]*" method="post"[^>]* action="(/(?:books|votes|meetings|elections)/[^"]*)"`)

func (a action) byForm(s *webtest.Site) bool {
	var pairs []string
	for name, command := range map[string]string{"ballot": "election list", "book": "book list"} {
		out, _ := runOn(s, command)
		if id := regexp.MustCompile(`"` + name + `":"([0-9a-f]{64})"`).FindStringSubmatch(out); id != nil {
			pairs = append(pairs, "{"+name+"}", id[1])
		}
	}
	withIDs := strings.NewReplacer(pairs...).Replace

	code := s.AddUser("person", users.Administrator)
	_, err := s.Users.ChangeRoles(s.T.Context(), "person", allRoles, 0)
	nodetest.Must(s.T, err)
	browser := s.Login("person", code)
	if a.form == "/administration" { // changing users needs the second factor again
		a.typed = append(slices.Clip(a.typed), "reauth", code())
	}
	if slices.Contains(a.before, createVault) {
		s.Post(browser, "/unlock", "unlock-first", "1", "passphrase", passphrase).Want(s.T, http.StatusSeeOther)
	}
	page := s.Get(browser, withIDs(a.form))
	if page.StatusCode != http.StatusOK {
		s.T.Logf("%s: %s", a.form, page.Status)
		return false
	}

	targets := a.to
	if targets == nil {
		targets = []string{mainForm(s.T, page)}
	}
	for i, to := range targets {
		page = a.submit(s, browser, page, withIDs(to), i == 0 && a.upload != "")
	}
	isReview := page.StatusCode == http.StatusOK && confirmation.MatchString(page.Text)
	if isReview {
		page = a.submit(s, browser, page, withIDs(targets[0]), false)
	}
	s.T.Logf("%s: %s", targets, page.Status)
	if page.StatusCode == http.StatusForbidden || page.StatusCode == http.StatusNotFound {
		s.T.Fatal("the request did not reach the operation")
	}
	return page.StatusCode == http.StatusSeeOther
}

// confirmation matches a page that shows a change before it is saved.
var confirmation = regexp.MustCompile(`name="(reviewed|sure)"`)

// mainForm returns the path to which the main form of a page is sent.
func mainForm(t testing.TB, page webtest.Answer) string {
	forms := formAction.FindAllStringSubmatch(page.Text, -1)
	if len(forms) == 0 {
		t.Fatal("the page has no form")
	}
	for _, form := range forms {
		if strings.Contains(form[0], `id="form"`) {
			return form[1]
		}
	}
	return forms[0][1]
}

// submit sends the form of a page as a browser would, with the typed values.
func (a action) submit(s *webtest.Site, browser *http.Client, page webtest.Answer, to string, withFile bool) webtest.Answer {
	fields := page.FormsTo(s.T, to, a.typed...)
	if withFile {
		field := regexp.MustCompile(`<input[^>]*type="file"[^>]*>`).FindString(page.Text)
		name := regexp.MustCompile(`name="(\w+)"`).FindStringSubmatch(field)[1]
		return s.UploadAs(browser, to, name, files[a.upload], fields...)
	}
	if strings.Contains(page.Text, `name="sure"`) {
		fields = append(fields, "sure", "yes")
	}
	if !slices.Contains(fields, "header") { // the page that previews an entry adds it
		fields = append(fields, "header", s.Get(browser, "/books/new").Value(s.T, "header"))
	}
	return s.Post(browser, to, fields...)
}

// runOn runs a command through a running node, and returns its JSON or its complaint.
func runOn(s *webtest.Site, command string) (out string, ok bool) {
	return runIn(s.T, s.Dir, command)
}

func runIn(t testing.TB, data, command string) (out string, ok bool) {
	var stdout, stderr bytes.Buffer
	a := &cli.App{Terminal: terminal.Terminal{Stdin: strings.NewReader(""), Stdout: &stdout, Stderr: &stderr}, Home: t.TempDir()}
	command = strings.ReplaceAll(command, "{dir}", filepath.Dir(data))
	args := []string{"--data", data, "--format", "json"}
	for arg := range strings.FieldsSeq(command) {
		args = append(args, strings.ReplaceAll(arg, "~", " "))
	}
	if Execute(t.Context(), a, args) != terminal.ExitOK {
		return stderr.String(), false
	}
	return stdout.String(), true
}
