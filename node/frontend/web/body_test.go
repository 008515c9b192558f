package web

import (
	"bytes"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"testing"
	"testing/iotest"

	"pyvnode/node/base/inflight"
)

func post(t *testing.T, url string, body io.Reader) *http.Response {
	t.Helper()
	response, err := http.Post(url, "application/x-www-form-urlencoded", body)
	must(t, err)
	must(t, response.Body.Close())
	return response
}

func acceptAll(x *Exchange) error { return x.SendJSON(true) }

func TestLargeRequestIsToldWhenToRetry(t *testing.T) {
	t.Parallel()
	budget := inflight.NewBudget()
	s := served(t, Options{Budget: budget}, Route{Pattern: "POST /api/v1/large", Open: true, MaxBody: 4 << 20, Handle: acceptAll})
	go func() { must(t, s.Serve()) }()
	url := s.URL() + "/api/v1/large"
	large := bytes.Repeat([]byte("100%;"), 400<<10) // not a valid form

	var others []*inflight.Body // of another listener
	for {
		body, err := budget.Receive(bytes.NewReader(large), nil)
		if err != nil {
			break
		}
		others = append(others, body)
	}

	if r := post(t, url, bytes.NewReader(large)); r.StatusCode != http.StatusServiceUnavailable || r.Header.Get("Retry-After") == "" {
		t.Errorf("without room: got %s with %v", r.Status, r.Header)
	}
	if r := post(t, url, bytes.NewReader(large[:1000])); r.StatusCode != http.StatusOK {
		t.Errorf("a small request: got %s", r.Status)
	}

	others[0].Release()
	others[1].Release()
	for range 10 { // each returns its share
		if r := post(t, url, bytes.NewReader(large)); r.StatusCode != http.StatusOK {
			t.Fatalf("with room: got %s", r.Status)
		}
	}
}

func TestUnfinishedUploadsDoNotDelayAnother(t *testing.T) {
	t.Parallel()
	streaming := make(chan struct{})
	s := served(t, Options{},
		Route{Pattern: "POST /api/v1/upload", Open: true, MaxBody: MaxUpload, Handle: acceptAll},
		Route{Pattern: "POST /api/v1/stream", Open: true, MaxBody: MaxUpload, Streamed: true, Handle: func(x *Exchange) error {
			close(streaming)
			_, err := io.Copy(io.Discard, x.Body)
			return bodyError(err)
		}})
	go func() { must(t, s.Serve()) }()

	for _, path := range []string{"/api/v1/upload", "/api/v1/stream"} {
		body, writer := io.Pipe()
		defer func() { _ = writer.CloseWithError(io.ErrUnexpectedEOF) }()
		go func() {
			if response, err := http.Post(s.URL()+path, "text/plain", body); err == nil {
				_ = response.Body.Close()
			}
		}()
		_, err := writer.Write(make([]byte, 1<<20))
		must(t, err)
	}
	<-streaming

	if r := post(t, s.URL()+"/api/v1/upload", bytes.NewReader(make([]byte, 1<<20))); r.StatusCode != http.StatusOK {
		t.Error(r.Status)
	}
}

func TestBodyThatCannotArriveIsRefused(t *testing.T) {
	t.Parallel()
	s := served(t, Options{}, Route{Pattern: "POST /api/v1/small", Open: true, Handle: acceptAll})
	send := func(body io.Reader, length int64) int {
		r := httptest.NewRequest(http.MethodPost, s.URL()+"/api/v1/small", body)
		r.RemoteAddr = "127.0.0.1:1"
		r.ContentLength = length
		r.Header.Set("Expect", "100-continue")
		w := httptest.NewRecorder()
		s.ServeHTTP(w, r)
		return w.Code
	}

	if status := send(iotest.ErrReader(os.ErrDeadlineExceeded), 10); status != http.StatusRequestTimeout {
		t.Errorf("a slow body: got status %d", status)
	}
	large := bytes.NewReader(make([]byte, 2*maxBody))
	if status := send(large, large.Size()); status != http.StatusRequestEntityTooLarge || large.Len() < 2*maxBody {
		t.Errorf("a large body: got status %d, with %d bytes unread", status, large.Len())
	}
}
