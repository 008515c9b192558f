package web

import (
	"errors"
	"io"
	"log/slog"
	"net/http"
	"net/url"
	"testing"

	"golang.org/x/text/language"

	"pyvnode/ledger/ledgertest"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/problem"
)

func TestRefusedWriteIsAnsweredByTheNextServer(t *testing.T) {
	t.Parallel()
	for wrote, want := range map[bool]string{false: "booked 5", true: "refused"} {
		refused := make(chan struct{})
		first := serveForm(t, nil, func(x *Exchange) string {
			defer close(refused)
			if wrote {
				NoteWrite(x.Context())
			}
			NoteSwitch(x.Context(), problem.ErrBusy)
			return "refused"
		})
		answer := make(chan string)
		go func() {
			defer close(answer)
			response, err := http.PostForm(first.URL()+"/gift", url.Values{"amount": {"5"}})
			if err != nil {
				t.Error(err)
				return
			}
			defer response.Body.Close()
			body, _ := io.ReadAll(response.Body) // compared below
			answer <- string(body)
		}()
		<-refused
		kept := first.Keep()
		err := first.Shutdown()
		next := serveForm(t, kept, func(x *Exchange) string { return "booked " + x.PostFormValue("amount") })
		got := <-answer
		if err := errors.Join(err, next.Shutdown()); err != nil || got != want {
			t.Errorf("after a write: %v; got %q, %v, want %q", wrote, got, err, want)
		}
	}
}

func TestListenerClosesBeforeHandlersHearOfTheStop(t *testing.T) {
	t.Parallel()
	s := serveForm(t, nil, func(*Exchange) string { return "" })
	response, err := http.PostForm(s.URL()+"/gift", nil) // waits until it serves
	if err != nil {
		t.Fatal(err)
	}
	response.Body.Close()

	stop := s.stop
	s.stop = func() {
		if !s.lasting.closed.Load() {
			t.Error("the stopping server can still accept a connection that is meant for the next one")
		}
		stop()
	}
	kept := s.Keep()
	if err := errors.Join(s.Shutdown(), kept.Close()); err != nil {
		t.Fatal(err)
	}
}

func serveForm(t *testing.T, kept *Handover, answer func(*Exchange) string) *Server {
	o := Options{Listen: "127.0.0.1:0", Kept: kept, Genesis: ledgertest.Genesis(t, ledgertest.Doc("alice")), Log: slog.New(slog.DiscardHandler)}
	accounts, err := users.Open(t.TempDir(), users.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = accounts.Close() })
	o.Own, o.Users = ledgertest.Origin("alice"), accounts
	s, err := Listen(t.Context(), o, Site{Languages: []language.Tag{language.English}, Routes: []Route{{
		Pattern: "POST /gift", Open: true, Handle: func(x *Exchange) error {
			_, err := io.WriteString(x.Answer, answer(x))
			return err
		},
	}}})
	if err != nil {
		t.Fatal(err)
	}
	go func() { _ = s.Serve() }() // a failure makes the request fail
	return s
}
