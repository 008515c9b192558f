package web

import (
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"strconv"
	"testing"
	"testing/synctest"
	"time"
)

// pipeResponse is a response whose body goes to a connection.
type pipeResponse struct {
	http.ResponseWriter
	net.Conn
}

func (r pipeResponse) Write(p []byte) (int, error) { return r.Conn.Write(p) }

// TestDownloadEndsOnlyWhenItStalls reads at 0.1 Mbit/s in the bursts of a proxy, and then stops.
func TestDownloadEndsOnlyWhenItStalls(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		const burst, bursts = 3_000_000, 3
		const pause = burst * 8 / 100_000 * time.Second
		node, proxy := net.Pipe()
		go func() {
			for range bursts {
				time.Sleep(pause)
				_, _ = io.CopyN(io.Discard, proxy, burst) // the writer reports a shortfall
			}
		}()

		start := time.Now()
		n, err := DownloadWriter(pipeResponse{Conn: node}).Write(make([]byte, (bursts+1)*burst))
		if n != bursts*burst || !errors.Is(err, os.ErrDeadlineExceeded) || time.Since(start) != bursts*pause+stallTimeout {
			t.Errorf("wrote %d bytes in %v: %v", n, time.Since(start), err)
		}
	})
}

func TestStaticFileNegotiates(t *testing.T) {
	t.Parallel()
	file := NewStaticFile("text/plain", "content")
	get := func(accepted, ifMatch string) *httptest.ResponseRecorder {
		r, w := httptest.NewRequest(http.MethodGet, "/", nil), httptest.NewRecorder()
		r.Header.Set("Accept-Encoding", accepted)
		r.Header.Set("If-Match", ifMatch)
		(&Exchange{Request: r, Answer: w, server: new(Server)}).SendStatic(file)
		return w
	}

	for accepted, want := range map[string]string{
		"":                "",
		"br, gzip":        "gzip",
		"GZIP ; q=0.5":    "gzip",
		"gzip;q=0":        "",
		"br, gzip; q=0.0": "",
		"notgzip":         "",
	} {
		w := get(accepted, "")
		if h := w.Header(); h.Get("Content-Encoding") != want || h.Get("Content-Length") != strconv.Itoa(w.Body.Len()) {
			t.Errorf("%q: got %d bytes with the header %v", accepted, w.Body.Len(), h)
		}
	}

	if w := get("gzip", `"other"`); w.Code != http.StatusPreconditionFailed || w.Header().Get("Content-Length") != "" {
		t.Errorf("got status %d with the header %v", w.Code, w.Header())
	}
}
