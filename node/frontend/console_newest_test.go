package frontend_test

import (
	"html"
	"net/http"
	"regexp"
	"strconv"
	"testing"

	"pyvnode/node/base/access/users"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/webtest"
)

var (
	recordLink = regexp.MustCompile(`/record\?ref=\w+/(\d+)@`)
	olderLink  = regexp.MustCompile(`href="([^"]*)">Older records`)
)

func TestNewestRecordsHaveNoGaps(t *testing.T) {
	t.Parallel()
	const total = 160
	s := webtest.NewSite(t, web.Options{})
	s.Fill("early", 0, 30)
	s.Fill("late", 30, total)
	reader := s.Officer("anna", users.Admin)

	want := total - 1
	for path := "/records"; path != ""; {
		page := s.Get(reader, path).Want(t, http.StatusOK).Text
		for _, link := range recordLink.FindAllStringSubmatch(page, -1) {
			if link[1] != strconv.Itoa(want) {
				t.Fatalf("%s lists entry %s, want %d", path, link[1], want)
			}
			want--
		}
		path = ""
		if older := olderLink.FindStringSubmatch(page); older != nil {
			path = html.UnescapeString(older[1])
		}
	}
	if want != -1 {
		t.Errorf("the list ends before entry %d", want)
	}

	live, older, err := s.Node.Core().Host().Reader.Newest(t.Context(), 50)
	nodetest.Must(t, err)
	if len(live) != 50 || live[49].Seq != total-50 || older != total-50 {
		t.Errorf("the live list has %d entries back to %d, and %d older ones", len(live), live[len(live)-1].Seq, older)
	}
}
