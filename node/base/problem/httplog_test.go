package problem

import (
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestHTTPErrorLogReportsOnlyPanics(t *testing.T) {
	var logged strings.Builder
	s := httptest.NewUnstartedServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { panic("broken page") }))
	s.Config.ErrorLog = HTTPErrorLog(slog.New(slog.NewTextHandler(&logged, nil)))
	s.Config.ErrorLog.Print("http: TLS handshake error")
	s.Start()
	if _, err := s.Client().Get(s.URL); err == nil {
		t.Error("the request succeeds")
	}
	s.Close()
	if got := logged.String(); !strings.Contains(got, "level=ERROR") || !strings.Contains(got, "broken page") || strings.Contains(got, "TLS handshake") {
		t.Errorf("the log has %s", got)
	}
}
