package web

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/sha256"
	_ "embed" // the file with the link
	"errors"
	"html/template"
	"net/http"
	"os"
	"sync"
	"time"

	"pyvnode/ledger/durable"
	"pyvnode/node/base/access/users"
)

// WelcomeRoutes returns the pages that create a node's first administrator. They need a code from
// the node's output or files, which is issued only while there is no administrator.
func WelcomeRoutes() []Route {
	return []Route{
		{Pattern: "GET /welcome", Open: true, Audience: Anybody, Handle: (*Exchange).showWelcome},
		{Pattern: "POST /welcome", Open: true, Audience: Anybody, Handle: (*Exchange).prepareFirst},
		{Pattern: "POST /welcome/factor", Open: true, Audience: Anybody, Handle: (*Exchange).addFirst},
	}
}

// welcome holds the state of creating the first administrator.
type welcome struct {
	mu    sync.Mutex
	codes map[[sha256.Size]byte]time.Time // expiry times
	link  string                          // with the newest code
	first *users.First                    // the pending user, who has yet to confirm a TOTP code
}

// WelcomeLink returns the setup link for the first administrator, or "" once there is one.
func (s *Server) WelcomeLink() string {
	s.welcome.mu.Lock()
	defer s.welcome.mu.Unlock()
	return s.welcome.link
}

// welcomeFirst logs a setup link and keeps a valid one in a file until the node has an
// administrator.
func (s *Server) welcomeFirst() error {
	if s.o.WelcomeFile == "" {
		return nil
	}
	open, err := s.renewWelcome(time.Now())
	if err != nil || !open {
		return errors.Join(err, s.endWelcome())
	}
	s.o.Log.Warn("nobody administers this node yet; to set it up, open the link or the file in a browser", "link", s.WelcomeLink(), "until", time.Now().Add(welcomeLife).UTC().Format(time.TimeOnly), "file", s.o.WelcomeFile)
	s.Go(func() {
		last := time.Now()
		for open {
			select {
			case <-s.stopping.Done():
				return
			case now := <-time.After(welcomeCheck):
				state, err := s.welcomeState()
				switch {
				case err == nil && state.Done:
					open = false
				case state.InitialUser != "": // the node may never get an owner with a browser
					open = now.Sub(last) < welcomeLife
				case now.Sub(last) >= welcomeRenew:
					last = now
					_, err = s.renewWelcome(now)
				}
				if err != nil {
					s.o.Log.Warn("cannot renew the link for the first administrator", "error", err)
				}
			}
		}
		if err := s.endWelcome(); err != nil {
			s.o.Log.Warn("cannot remove the expired link for the first administrator", "file", s.o.WelcomeFile, "error", err)
		}
	})
	return nil
}

//go:embed welcomefile.html
var welcomeFile string

var welcomeTemplate = template.Must(template.New("file").Parse(welcomeFile))

// renewWelcome generates a new code and writes its link to the file. It reports whether setup is
// still open.
func (s *Server) renewWelcome(now time.Time) (open bool, err error) {
	if done, err := s.o.Users.Administered(); err != nil || done {
		return false, err
	}
	code := groupCode(rand.Text()[:codeLength])
	link := s.URL() + "/welcome#" + code
	var page bytes.Buffer
	if err := welcomeTemplate.Execute(&page, link); err != nil {
		return true, err
	}
	s.welcome.mu.Lock()
	for hash, ends := range s.welcome.codes {
		if now.After(ends) {
			delete(s.welcome.codes, hash)
		}
	}
	s.welcome.codes[hashLoginCode(code)], s.welcome.link = now.Add(welcomeLife), link
	s.welcome.mu.Unlock()
	return true, durable.WriteFile(s.o.WelcomeFile, page.Bytes(), 0o600)
}

// endWelcome forgets the codes.
func (s *Server) endWelcome() error {
	s.welcome.mu.Lock()
	clear(s.welcome.codes)
	s.welcome.link, s.welcome.first = "", nil
	s.welcome.mu.Unlock()
	if err := os.Remove(s.o.WelcomeFile); err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	return nil
}

// admits reports whether a code is valid.
func (w *welcome) admits(code string) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	ends, ok := w.codes[hashLoginCode(code)]
	return ok && time.Now().Before(ends)
}

// welcomeForm is what the page "welcome" shows.
type welcomeForm struct {
	*Form
	Factor  *users.Enrolment // once name and password are chosen, on an exposed console
	Done    bool             // the node has an administrator
	Refused bool             // the code is not valid

	InitialUser string // an administrator whom an original client created after the link was issued
}

// welcomeState returns an empty form that says whether the node can still be set up.
func (s *Server) welcomeState() (form welcomeForm, err error) {
	form.Done, err = s.o.Users.Administered()
	if form.Done && s.WelcomeLink() != "" {
		form.InitialUser, err = s.o.Users.InitialUser()
		form.Done = form.InitialUser == ""
	}
	return form, err
}

func (x *Exchange) showWelcome() error {
	form, err := x.server.welcomeState()
	if err != nil {
		return err
	}
	return x.ShowPage("welcome", form)
}

// refuseWelcome responds to an invalid code.
func (x *Exchange) refuseWelcome() error {
	form, err := x.server.welcomeState()
	if err != nil {
		return err
	}
	x.server.o.Log.Warn("setup attempt without a valid link", "from", x.From)
	form.Form = NewForm("name", x.PostFormValue("name"))
	form.Refused = !form.Done
	return x.ShowPageAs(http.StatusForbidden, "welcome", form)
}

// prepareFirst accepts a name and a password. That is enough on a local console; an exposed one
// goes on to the TOTP enrolment.
func (x *Exchange) prepareFirst() error {
	form, w := welcomeForm{Form: x.TypedForm()}, &x.server.welcome
	if !w.admits(form.Value("code")) {
		return x.refuseWelcome()
	}
	first, err := x.server.o.Users.PrepareFirst(x.Context(), form.Value("name"), x.PostFormValue("password"))
	if err != nil {
		return x.showWelcomeProblem(form, err)
	}
	if x.Local() {
		return x.finishWelcome(form, first.Name(), first.AddWithoutFactor)
	}
	if form.Factor, err = first.Enrolment(); err != nil {
		return err
	}
	w.mu.Lock()
	w.first = first
	w.mu.Unlock()
	return x.ShowPage("welcome", form)
}

// addFirst creates the administrator if the TOTP code is right.
func (x *Exchange) addFirst() (err error) {
	form, w := welcomeForm{Form: x.TypedForm()}, &x.server.welcome
	if !w.admits(form.Value("code")) {
		return x.refuseWelcome()
	}
	w.mu.Lock()
	first := w.first
	w.mu.Unlock()
	if first == nil { // the node restarted meanwhile
		return x.ShowPage("welcome", form)
	}
	if form.Factor, err = first.Enrolment(); err != nil {
		return err
	}
	return x.finishWelcome(form, first.Name(), func(ctx context.Context) (users.User, error) {
		return first.Add(ctx, form.Value("factor"))
	})
}

// finishWelcome stores the administrator by calling add, and logs them in.
func (x *Exchange) finishWelcome(form welcomeForm, name string, add func(context.Context) (users.User, error)) error {
	var u users.User
	err := x.server.o.NoteFirst(x.Context(), name, x.From.String(), func() (err error) {
		u, err = add(x.Context())
		return err
	})
	if err != nil {
		return x.showWelcomeProblem(form, err)
	}
	if err := x.server.endWelcome(); err != nil {
		x.server.o.Log.Warn("cannot remove the expired link for the first administrator", "file", x.server.o.WelcomeFile, "error", err)
	}
	return x.enterAs(u)
}

// showWelcomeProblem shows the form again, with the error at its field.
func (x *Exchange) showWelcomeProblem(form welcomeForm, err error) error {
	switch {
	case errors.Is(err, users.ErrAdministered):
		return x.refuseWelcome()
	case errors.Is(err, users.ErrBadCode):
		form.Fail("factor", x.Text("factor.wrong"))
	case errors.Is(err, users.ErrShortPassword), errors.Is(err, users.ErrPassword):
		form.FailWith("password", err)
	case errors.Is(err, users.ErrUserName), errors.Is(err, users.ErrUserExists):
		form.Factor = nil
		form.FailWith("name", err)
	default:
		return err
	}
	return x.ShowPageAs(form.Status(), "welcome", form)
}
