package reach

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
)

func TestIdenticalPollsAreForwardedOnce(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var forwarded atomic.Int32
		changed := make(chan struct{})
		p := &sharedPolls{shares: newVisitorShares(visitorPolls), next: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			forwarded.Add(1)
			<-changed
			_, _ = io.WriteString(w, r.URL.RawQuery+r.Header.Get("Cookie"))
		})}
		const phones = 200
		var all sync.WaitGroup
		for i := range phones {
			all.Go(func() {
				query := "after=s" + strconv.Itoa(i%2)
				r := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/api/v1/meetings/4f1d22?"+query, nil)
				r.Header.Set("Cookie", "private")
				w := httptest.NewRecorder()
				if p.ServeHTTP(w, r); w.Body.String() != query {
					t.Errorf("%s is answered with %q", query, w.Body)
				}
			})
		}
		synctest.Wait()
		if n := forwarded.Load(); n != 2 {
			t.Errorf("%d requests were forwarded", n)
		}
		close(changed)
		all.Wait()
	})
}

func TestOneVisitorCannotUseUpRelay(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var requests, polls atomic.Int32
		answer := make(chan struct{})
		node := func(count *atomic.Int32) http.Handler {
			return http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
				count.Add(1)
				<-answer
			})
		}
		relay := admit(node(&requests), node(&polls))
		send := func(from, method, path string, body io.Reader) {
			r := httptest.NewRequestWithContext(t.Context(), method, path, body)
			r.RemoteAddr = from
			go relay.ServeHTTP(httptest.NewRecorder(), r)
		}
		want := func(wantRequests, wantPolls int32) {
			t.Helper()
			synctest.Wait()
			if requests.Load() != wantRequests || polls.Load() != wantPolls {
				t.Errorf("%d requests and %d polls reached the node, want %d and %d", requests.Load(), polls.Load(), wantRequests, wantPolls)
			}
		}

		unfinished, upload := io.Pipe()
		send("192.0.2.1:1", http.MethodPost, "/api/v1/votes", unfinished)
		send("192.0.2.1:1", http.MethodPost, "/api/v1/votes", strings.NewReader(strings.Repeat("x", maxForwardedBody+1)))
		want(0, 0)
		upload.CloseWithError(io.ErrUnexpectedEOF)

		for i := range 200 {
			from := fmt.Sprintf("[2001:db8::%d]:1", i)
			send(from, http.MethodGet, "/en", nil)
			send(from, http.MethodGet, fmt.Sprint("/api/v1/meetings/4f1d22?after=", i), nil)
		}
		want(visitorRequests, visitorPolls)
		send("192.0.2.1:1", http.MethodGet, "/en", nil)
		send("192.0.2.1:1", http.MethodGet, "/api/v1/meetings/4f1d22?after=new", nil)
		want(visitorRequests+1, visitorPolls+1)
		close(answer)
		want(201, 201)
	})
}
