package reach

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strconv"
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
		p := &sharedPolls{next: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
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
		if n, extra := forwarded.Load(), p.extraConnections(); n != 2 || extra != 2*phones {
			t.Errorf("%d requests were forwarded, and %d extra connections are allowed", n, extra)
		}
		close(changed)
		all.Wait()
	})
}
