package public

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/text/language"

	"pyvnode/ledger"
	"pyvnode/node/frontend/web"
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// listen returns a server with some routes.
func listen(t testing.TB, routes ...web.Route) *web.Server {
	t.Helper()
	o := web.Options{Listen: "127.0.0.1:0", Genesis: &ledger.Genesis{}, Log: slog.New(slog.DiscardHandler)}
	s, err := web.Listen(t.Context(), o, web.Site{Name: "public pages", Public: true, Languages: []language.Tag{language.English}, Files: []fs.FS{files}, Routes: routes})
	must(t, err)
	return s
}

// stalledClient is a ResponseWriter whose writes block until resume is closed.
type stalledClient struct {
	http.ResponseWriter
	resume chan struct{}
}

func (stalledClient) SetWriteDeadline(time.Time) error { return nil }

func (c stalledClient) Write(p []byte) (int, error) {
	<-c.resume
	return len(p), nil
}

func TestConcurrentDownloadsAreLimited(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newServer(nil, nil)
		s.Server = listen(t, web.Route{Pattern: "GET /api/v1/file", Open: true, Handle: func(x *web.Exchange) error {
			return s.sendDownload(x, "file", "application/octet-stream", func(_ context.Context, w io.Writer) error {
				_, err := io.WriteString(w, "content")
				return err
			})
		}})
		defer func() { must(t, s.Shutdown()) }()
		s.downloads = newDownloads(s.Server, t.TempDir())
		download := func(w http.ResponseWriter) {
			r := httptest.NewRequest(http.MethodGet, "http://localhost/api/v1/file", nil)
			r.RemoteAddr = "127.0.0.1:1"
			s.ServeHTTP(w, r)
		}
		resume := make(chan struct{})
		for range addressDownloads {
			go download(stalledClient{httptest.NewRecorder(), resume})
		}

		during, after := httptest.NewRecorder(), httptest.NewRecorder()
		synctest.Wait()
		download(during)
		close(resume)
		synctest.Wait()
		download(after)

		if during.Code != http.StatusServiceUnavailable || during.Header().Get("Retry-After") == "" || after.Code != http.StatusOK {
			t.Errorf("got %d %v during the other downloads, and %d after", during.Code, during.Header(), after.Code)
		}
	})
}

// backgroundOnly is a server that answers no requests.
type backgroundOnly struct {
	sync.WaitGroup
	ctx context.Context
}

func (b *backgroundOnly) Stopping() context.Context { return b.ctx }

// TestDownloads makes a file once, serves the old one while it makes a new one, and removes what it
// made.
func TestDownloads(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		s := new(backgroundOnly)
		ctx, stop := context.WithCancel(t.Context())
		s.ctx = ctx
		d := newDownloads(s, dir)
		n := 0
		read := func() string {
			f, _, err := d.open(t.Context(), "x", func(_ context.Context, w io.Writer) error {
				n++
				_, err := fmt.Fprint(w, n)
				return err
			})
			must(t, err)
			raw, err := io.ReadAll(f)
			must(t, errors.Join(err, f.Close()))
			return string(raw)
		}
		got := []string{read(), read()}
		time.Sleep(time.Hour)
		got = append(got, read(), read())
		if strings.Join(got, "") != "1122" {
			t.Errorf("read %v", got)
		}
		if _, _, err := d.open(t.Context(), "y", func(context.Context, io.Writer) error { return io.ErrUnexpectedEOF }); !errors.Is(err, io.ErrUnexpectedEOF) {
			t.Errorf("a file that cannot be made: %v", err)
		}
		stop()
		s.Wait()
		if files, err := os.ReadDir(dir); err != nil || len(files) != 1 {
			t.Errorf("%v, %v", files, err)
		}
	})
}

func TestExpiringDownloadsTakeATwentiethOfTheTime(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		s := &backgroundOnly{ctx: t.Context()}
		defer s.Wait()
		d := newDownloads(s, dir)

		made := 0
		for start := time.Now(); time.Since(start) < 100*time.Second; time.Sleep(100 * time.Millisecond) {
			if errors.Is(d.expire("x"), errMaking) {
				continue
			}
			f, _, err := d.open(t.Context(), "x", func(context.Context, io.Writer) error {
				made++
				time.Sleep(time.Second)
				return nil
			})
			must(t, err)
			must(t, f.Close())
		}

		if files, err := os.ReadDir(dir); made != 5 || len(files) != 1 {
			t.Errorf("made %d files of one second in 100 seconds and kept %d, want 5 and 1: %v", made, len(files), err)
		}
	})
}
