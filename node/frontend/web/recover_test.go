package web

import (
	"log/slog"
	"net/http"
	"strings"
	"testing"

	"pyvnode/node/base/problem"
)

func TestPanicGivesAnErrorPage(t *testing.T) {
	t.Parallel()
	broken := func(*Exchange) error { panic("a private detail") }
	s := served(t, Options{},
		Route{Pattern: "GET /page", Handle: broken},
		Route{Pattern: "GET /shared", Shared: true, Handle: broken},
		Route{Pattern: "POST /form", Handle: broken},
		Route{Pattern: "GET /api/v1/call", Handle: broken},
	)
	var logged strings.Builder
	s.o.Log = slog.New(slog.NewTextHandler(&logged, nil))
	cookie := s.logsIn(t, "anna")

	// The second request for a shared page would hang if the first had kept its lock.
	for _, request := range []string{"GET /page", "GET /shared", "GET /shared", "POST /form", "GET /api/v1/call"} {
		logged.Reset()
		method, path, _ := strings.Cut(request, " ")
		answer := s.ask(method, path, cookie, nil)
		text := answer.Body.String()
		if answer.Code != http.StatusInternalServerError || !strings.Contains(text, "has a bug") || strings.Contains(text, "private detail") {
			t.Errorf("%s: %d %s", request, answer.Code, text)
		}
		if !strings.Contains(logged.String(), problem.BugMessage) || !strings.Contains(logged.String(), "recover_test.go") {
			t.Errorf("%s: the log has %s", request, &logged)
		}
	}
}

func TestPanicCutsOffADownload(t *testing.T) {
	t.Parallel()
	s := served(t, Options{}, Route{Pattern: "GET /file", Handle: func(x *Exchange) error {
		must(t, x.SendFile("half.csv", "text/csv", []byte("a,b\n")))
		panic("the other half")
	}})
	cookie := s.logsIn(t, "anna")

	defer func() {
		if cause := recover(); cause != http.ErrAbortHandler {
			t.Errorf("the connection is not dropped: %v", cause)
		}
	}()
	s.ask(http.MethodGet, "/file", cookie, nil)
}
