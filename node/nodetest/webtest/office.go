package webtest

import (
	"bytes"
	"crypto/ed25519"
	"crypto/rand"
	"html"
	"io"
	"mime/multipart"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/access/journal"
	"pyvnode/node/base/access/users"
	"pyvnode/node/core/records"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/frontend/localapi/remote"
	"pyvnode/node/nodetest"
)

// EnterForm previews and submits a book's form. It returns the redirect target.
func (s *Site) EnterForm(c *http.Client, path string, wants []string, pairs ...string) string {
	s.T.Helper()
	a := s.Post(c, path, append(pairs, "do", "preview")...).Want(s.T, http.StatusOK, append(wants, "Nothing has been added to the book yet.")...)
	CheckPage(s.T, path, a.Text)
	form := []string{"do", "write"}
	first, _, _ := strings.Cut(a.Text, `id="again"`)
	if !strings.Contains(first, "<p><bdi>") {
		s.T.Errorf("%s does not describe the record:\n%s", path, first)
	}
	for _, m := range regexp.MustCompile(`<input type="hidden" name="([^"]+)" value="([^"]*)">`).FindAllStringSubmatch(first, -1) {
		form = append(form, m[1], html.UnescapeString(m[2]))
	}
	to := s.Post(c, path, form...).Want(s.T, http.StatusSeeOther).Header.Get("Location")
	s.Post(c, path, form...).Want(s.T, http.StatusSeeOther) // submitting twice writes one record
	return to
}

// EmptyBook creates a book without accounts, and returns the path of its page.
func (s *Site) EmptyBook(title string) string {
	s.T.Helper()
	c, err := localapi.Dial(s.T.Context(), s.Dir)
	nodetest.Must(s.T, err)
	defer c.Close()
	done, err := remote.Books(c).Act(s.T.Context(), books.BookAct{Create: &books.NewBook{Title: title}}, nil)
	nodetest.Must(s.T, err)
	return "/books/" + done.ID.String()
}

// Officer returns a browser logged in as a new user with the given roles.
func (s *Site) Officer(name string, roles users.Roles) *http.Client {
	s.T.Helper()
	code := s.AddUser(name, 0)
	_, err := s.Users.ChangeRoles(s.T.Context(), name, roles, 0)
	nodetest.Must(s.T, err)
	return s.Login(name, code)
}

// Upload sends a form with a list.
func (s *Site) Upload(c *http.Client, path, list string, pairs ...string) Answer {
	s.T.Helper()
	return s.UploadAs(c, path, "list", list, pairs...)
}

// UploadAs sends a form with a file in a field of some name.
func (s *Site) UploadAs(c *http.Client, path, field, list string, pairs ...string) Answer {
	s.T.Helper()
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	for i := 0; i < len(pairs); i += 2 {
		nodetest.Must(s.T, form.WriteField(pairs[i], pairs[i+1]))
	}
	if list != "" {
		part, err := form.CreateFormFile(field, "members.csv")
		nodetest.Must(s.T, err)
		_, err = io.WriteString(part, list)
		nodetest.Must(s.T, err)
	}
	nodetest.Must(s.T, form.Close())
	r, err := http.NewRequest(http.MethodPost, s.URL+path, &body)
	nodetest.Must(s.T, err)
	r.Header.Set("Content-Type", form.FormDataContentType())
	return s.Do(c, r)
}

// Value returns what a hidden field of a page holds.
func (a Answer) Value(t testing.TB, name string) string {
	t.Helper()
	m := regexp.MustCompile(`<input type="hidden" name="` + name + `" value="([^"]*)"`).FindStringSubmatch(a.Text)
	if m == nil {
		t.Fatalf("%s has no field %s:\n%s", a.Request.URL, name, a.Text)
	}
	return html.UnescapeString(m[1])
}

// Step opens the page of a ballot's step and confirms it.
func (s *Site) Step(c *http.Client, path string, wants ...string) {
	s.T.Helper()
	a := s.Get(c, path).Want(s.T, http.StatusOK, append(wants, "This cannot be undone.")...)
	path, _, _ = strings.Cut(path, "?")
	pairs := []string{"header", a.Value(s.T, "header")}
	for _, name := range []string{"voter", "closes", "zone", "autoclose"} {
		if strings.Contains(a.Text, `name="`+name+`"`) {
			pairs = append(pairs, name, a.Value(s.T, name))
		}
	}
	s.Post(c, path, pairs...).Want(s.T, http.StatusSeeOther)
}

// Confirm submits a form, checks its confirmation page and confirms it.
func (s *Site) Confirm(c *http.Client, path string, wants ...string) {
	s.T.Helper()
	a := s.Post(c, path).Want(s.T, http.StatusOK, append(wants, "This cannot be undone.", `action="`+path+`"`)...)
	CheckPage(s.T, path, a.Text)
	s.Post(c, path, a.FilledForm(s.T, "sure", "yes")...).Want(s.T, http.StatusSeeOther)
}

const (
	PlantedTitle  = `Roof <script>alert(1)</script>`
	PlantedOption = `Yes "><img src=x onerror=alert(2)>`
	PlantedName   = "Zephyrine <b>Plantagenet"
)

// Vote exercises the desk: each way of finding a voter, and duplicate submissions.
func (s *Site) Vote(c *http.Client, ballot string) {
	s.T.Helper()
	t, desk := s.T, ballot+"/desk"
	s.Post(c, desk, "voter", "Nobody Plantagenet").Want(t, http.StatusOK, "No member was found")
	s.Post(c, desk, "voter", "pyvnode:card/1?code=SECRET").Want(t, http.StatusOK, "was not used")
	var last Answer
	for _, name := range []string{"Ben", "Carla"} {
		page := s.Post(c, desk, "voter", name).Want(t, http.StatusOK, "Blank vote", name)
		reg := page.Value(t, "reg")
		s.Post(c, desk+"/review", "action", "cast", "reg", reg).Want(t, http.StatusOK, "or the blank vote")
		page = s.Post(c, desk+"/review", "action", "cast", "reg", reg, "q-q1", "no").Want(t, http.StatusOK, "Now?</bdi></dt>", "<b><bdi>No</bdi></b>", "<bdi>"+name+"</bdi>")
		form := []string{"action", "cast", "reg", reg, "header", page.Value(t, "header"), "chosen", page.Value(t, "chosen")}
		slip := s.Post(c, desk+"/save", form...).Want(t, http.StatusOK, "Saved.", `class="slip"`)
		CheckPage(t, "slip", slip.Text)
		s.Post(c, desk+"/save", form...).Want(t, http.StatusOK, "This was already saved")
		code := regexp.MustCompile(`class="code">([^<]+)<`).FindStringSubmatch(slip.Text)
		s.KeepsSecret(code[1])
		last = slip
	}
	slip := regexp.MustCompile(`(?s)class="code">([^<]+)<br>([^<]+)<`).FindStringSubmatch(last.Text)
	page := s.Post(c, desk, "voter", slip[1]+"-"+slip[2]).Want(t, http.StatusOK, "What the public record has for this slip", "This vote counts.", "This is not what I did.")
	CheckPage(t, "objection", page.Text)
	objection := []string{"action", "challenge", "code", slip[1] + "-" + slip[2], "text", "I chose <b>Yes</b>"}
	page = s.Post(c, desk+"/review", objection...).Want(t, http.StatusOK, "Carla", "This objection will be published", "I chose &lt;b&gt;Yes")
	s.Post(c, desk+"/save", append(objection, "header", page.Value(t, "header"))...).Want(t, http.StatusOK, "Saved.")
	s.Post(c, desk+"/review", "action", "challenge", "code", "nothing", "text", "No").Want(t, http.StatusOK, `role="alert"`)
	s.Post(c, desk, "voter", "Plantagenet").Want(t, http.StatusOK, "Zephyrine &lt;b&gt;Plantagenet votes by card")
	page = s.Post(c, desk, "voter", "Carla").Want(t, http.StatusOK, "This member has already voted.")
	reg := page.Value(t, "reg")
	page = s.Post(c, desk+"/review", "action", "uncast", "reg", reg).Want(t, http.StatusOK, "is taken back")
	s.Post(c, desk+"/save", "action", "uncast", "reg", reg, "header", page.Value(t, "header")).Want(t, http.StatusOK, "Saved.")
	s.Get(c, ballot+"/voter/"+reg).Want(t, http.StatusOK, "The vote was taken back", "Carla")
	r, err := http.NewRequest(http.MethodGet, s.URL+"/api/parts"+ballot+"/count", nil)
	nodetest.Must(t, err)
	r.Header.Set("Accept", "application/json") // a stream would not end
	s.Do(c, r).Want(t, http.StatusOK, "1 of 4 have voted")
}

// KeepsSecret fails if something private is in the log or the journal.
func (s *Site) KeepsSecret(private ...string) {
	s.T.Helper()
	noted, err := os.ReadFile(filepath.Join(s.Dir, journal.File))
	nodetest.Must(s.T, err)
	said := s.Log.String() + string(noted)
	for _, text := range private {
		if strings.Contains(said, text) || strings.Contains(said, url.QueryEscape(text)) {
			s.T.Errorf("%q is in the log or the journal", text)
		}
	}
}

// Store stores a record through the node, and returns its header.
func (s *Site) Store(kind string, pairs ...string) string {
	s.T.Helper()
	payload := new(record.Dict)
	for i := 0; i < len(pairs); i += 2 {
		payload.Set(record.Text(pairs[i]), record.Text(pairs[i+1]))
	}
	r, err := record.New(payload, time.Now(), rand.Reader)
	nodetest.Must(s.T, err)
	nodetest.Must(s.T, record.Minter{Strength: 1}.Mint(s.T.Context(), r))
	line, err := r.MarshalJSON()
	nodetest.Must(s.T, err)
	c, err := localapi.Dial(s.T.Context(), s.Dir)
	nodetest.Must(s.T, err)
	defer c.Close()
	w, err := c.Writer(s.T.Context())
	nodetest.Must(s.T, err)
	sum, err := w.Write(s.T.Context(), records.Lines(bytes.NewReader(line), kind), true, func(o records.Outcome) error { return o.Err })
	nodetest.Must(s.T, err)
	nodetest.Must(s.T, w.Close())
	if sum.Stored != 1 {
		s.T.Fatalf("store: %+v", sum)
	}
	header, err := r.Header()
	nodetest.Must(s.T, err)
	return header.String()
}

// WaitFor waits until a page says something. Under the race detector, one scrypt can take a minute.
func (s *Site) WaitFor(c *http.Client, path, text string) {
	s.T.Helper()
	for end := time.Now().Add(5 * time.Minute); ; time.Sleep(50 * time.Millisecond) {
		a := s.Get(c, path)
		if strings.Contains(a.Text, text) {
			return
		}
		if time.Now().After(end) {
			s.T.Fatalf("%s never says %q:\n%s", path, text, a.Text)
		}
	}
}

// Accuse gives the node evidence that the key's owner equivocated.
func (s *Site) Accuse(g *ledger.Genesis, key ed25519.PrivateKey) {
	s.T.Helper()
	entry := func(kind string) *ledger.Entry {
		return ledger.Sign(key, ledger.Header{Network: g.Network(), Origin: ledger.OriginOf(key), Height: 1, Kind: kind}, nil)
	}
	ev, err := proof.Fork(g, entry("one"), entry("two"))
	nodetest.Must(s.T, err)
	var file bytes.Buffer
	w, err := ledger.NewEntryFileWriter(&file, g)
	nodetest.Must(s.T, err)
	nodetest.Must(s.T, w.WriteEvidence(ev.Bytes()))
	nodetest.Must(s.T, w.Close())
	c, err := localapi.Dial(s.T.Context(), s.Dir)
	nodetest.Must(s.T, err)
	defer c.Close()
	sum, err := c.ImportEntries(s.T.Context(), &file, nil)
	nodetest.Must(s.T, err)
	if sum.Evidence != 1 {
		s.T.Fatalf("evidence was not taken: %+v", sum)
	}
}
