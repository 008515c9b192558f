package files

import (
	"fmt"
	"io"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"pyvnode/ledger/notary"
)

// slowHolder serves ranges of an object over a simulated link.
type slowHolder struct {
	size  int64
	rate  int64         // bytes a second
	delay time.Duration // before each response but the first
}

func (h *slowHolder) RoundTrip(r *http.Request) (*http.Response, error) {
	var first, last int64
	if _, err := fmt.Sscanf(r.Header.Get("Range"), "bytes=%d-%d", &first, &last); err != nil {
		return nil, err
	}
	time.Sleep(time.Millisecond)
	if first > 0 {
		time.Sleep(h.delay)
	}

	length := last - first + 1
	return &http.Response{
		StatusCode:    http.StatusPartialContent,
		Header:        http.Header{"Content-Range": {fmt.Sprintf("bytes %d-%d/%d", first, last, h.size)}},
		ContentLength: length,
		Body:          io.NopCloser(io.LimitReader(h, length)),
	}, nil
}

func (h *slowHolder) Read(p []byte) (int, error) {
	time.Sleep(time.Duration(len(p)) * time.Second / time.Duration(h.rate))
	return len(p), nil
}

func TestRangeLengthFollowsTheLink(t *testing.T) {
	const size = 100 << 20
	for name, c := range map[string]struct {
		holder slowHolder
		want   int64
	}{
		"fast link":            {slowHolder{size: size, rate: 1 << 30}, maxRange},
		"fast link, busy node": {slowHolder{size: size, rate: 1 << 30, delay: 50 * time.Millisecond}, maxRange},
		"slow link":            {slowHolder{size: size, rate: 1 << 20}, minRange},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				download := &transfer{
					source: &c.holder,
					add:    &statement{Statement: &notary.Statement{Size: size}},
					length: firstRange,
				}
				for range 10 {
					if err := download.fetchRange(t.Context(), io.Discard); err != nil {
						t.Fatal(err)
					}
				}
				if download.length != c.want {
					t.Errorf("after ten ranges, the next has %d bytes, want %d", download.length, c.want)
				}
			})
		})
	}
}
