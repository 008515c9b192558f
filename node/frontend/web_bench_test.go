package frontend_test

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"pyvnode/ledger/book/booktest"
	"pyvnode/ledger/election/electiontest"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/node"
	"pyvnode/node/base/access/users"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/webtest"
)

// BenchmarkPages asks for pages of the console and for everybody, of a ledger with one large election and
// one large book, and says how long each takes. Then visitors come to the result, beside others who fetch a file from
// the same server. PYVNODE_ENTRIES is how many entries each has.
func BenchmarkPages(b *testing.B) {
	entries := ledgertest.Number(b, "PYVNODE_ENTRIES", 20_000)
	s, public, l, kept := newLedger(b, entries)
	c := s.Officer("olga", users.Officer|users.Desk|users.Admin|users.Treasurer)
	ballot, book := fmt.Sprintf("elections/%v", l.Ballot.ID), fmt.Sprintf("books/%v", kept.Book)
	for _, one := range []struct {
		site *webtest.Site
		c    *http.Client
		path string
	}{
		{s, c, "live"}, {s, c, "records"}, {s, c, "network"}, {s, c, "audit"}, {s, c, "administration"}, {s, c, "votes"},
		{s, c, ballot}, {s, c, ""}, {s, c, ballot + "/count"}, {s, c, ballot + "/voters"}, {s, c, ballot + "/voter/" + l.VoterID(7)}, {s, c, "api/v1/" + ballot + "/events"},
		{s, c, "api/v1/records"}, {s, c, book}, {s, c, book + "/report/receipts"},
		{public, s.Browser(), "en/"}, {public, s.Browser(), "en/" + ballot}, {public, s.Browser(), "en/" + ballot + "/my-vote"},
		{public, s.Browser(), "en/" + book}, {public, s.Browser(), "en/" + book + "/my-gift"},
	} {
		name := "console/"
		if one.site == public {
			name = "public/"
		}
		b.Run(name+strings.NewReplacer(l.Ballot.ID.String(), "BALLOT", kept.Book.String(), "BOOK").Replace(one.path), func(b *testing.B) {
			path := "/" + one.path
			for end := time.Now().Add(10 * time.Minute); one.site.Get(one.c, path).StatusCode == http.StatusServiceUnavailable && time.Now().Before(end); {
				time.Sleep(100 * time.Millisecond) // the first count is under way
			}
			for range 20 { // the overview does not wait for the first reading of the books, and gives up after a second
				begin := time.Now()
				if one.site.Get(one.c, path); time.Since(begin) < time.Second {
					break
				}
			}
			for b.Loop() {
				one.site.Get(one.c, path).Want(b, http.StatusOK)
			}
		})
	}
	style := regexp.MustCompile(`/assets/[^"]+\.css`).FindString(public.Get(s.Browser(), "/en/").Text)
	for name, path := range map[string]string{"result": "/en/" + ballot, "file": style} {
		b.Run("visitors/"+name, func(b *testing.B) { visitors(b, public, path) })
	}
}

// visitors lets 64 browsers fetch a page again and again.
func visitors(b *testing.B, s *webtest.Site, path string) {
	const browsers = 64
	var left atomic.Int64
	left.Store(int64(b.N))
	var all sync.WaitGroup
	begin := time.Now()
	for range browsers {
		all.Go(func() {
			c := &http.Client{Transport: &http.Transport{}}
			defer c.CloseIdleConnections()
			for left.Add(-1) >= 0 {
				if a := s.Get(c, path); a.StatusCode != http.StatusOK {
					b.Errorf("%s: %s", path, a.Status)
					return
				}
			}
		})
	}
	all.Wait()
	b.ReportMetric(float64(b.N)/time.Since(begin).Seconds(), "visits/s")
}

// newLedger runs a node over a ledger with an election and a book.
func newLedger(b *testing.B, entries int) (console, public *webtest.Site, l *electiontest.Ledger, kept *booktest.Ledger) {
	b.Helper()
	home, err := os.MkdirTemp("", "w")
	nodetest.Must(b, err)
	b.Cleanup(func() { _ = os.RemoveAll(home) })
	dir := filepath.Join(home, "node")
	names := []string{"alice", "bob", "carol", "dave"}
	doc := ledgertest.Doc(append(names, "erin", "frank")...)
	doc.Cosigners, doc.Quorum = doc.Members[:4], 3
	g := ledgertest.Genesis(b, doc)
	_, err = node.DataDir(dir).Join(b.Context(), g)
	nodetest.Must(b, err)
	d, _, err := store.OpenDir(b.Context(), dir, store.DirOptions{})
	nodetest.Must(b, err)
	l = electiontest.New(b, g, d.Store, names, entries)
	kept = booktest.New(b, g, d.Store, "erin", "frank")
	kept.Post(entries)
	nodetest.Must(b, d.Close())
	console = webtest.RunSite(b, dir, web.Options{}, webtest.Alone, func(o *node.RunOptions) { o.Public = &web.Options{Listen: "127.0.0.1:0"} })
	return console, &webtest.Site{T: b, URL: console.Node.Status().Public, Dir: dir, Node: console.Node}, l, kept
}
