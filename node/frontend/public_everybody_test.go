package frontend_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/transparency-dev/merkle/rfc6962"
	tlog "github.com/transparency-dev/tessera/api"
	"github.com/transparency-dev/tessera/client"
	"github.com/transparency-dev/tessera/fsck"
	"golang.org/x/mod/sumdb/note"
	"golang.org/x/text/language"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/ranked"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/record"
	"pyvnode/node"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/casting"
	"pyvnode/node/apps/books"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
	"pyvnode/node/core/tlog/tiles"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/frontend/localapi/remote"
	"pyvnode/node/frontend/web"
	"pyvnode/node/frontend/web/public"
	"pyvnode/node/frontend/web/published"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/webtest"
	"pyvnode/p2p"
)

// open is a node with pages for everybody, and an election that is open.
type open struct {
	*webtest.Site               // its address is that of the public pages
	cast          *webtest.Site // that of the page on which cards vote
	ballot        ballots.BallotName
	codes         []election.Code
	voters        []string
}

// newOpen starts a node with a ballot and voters with cards. The title is hostile.
func newOpen(t *testing.T, cards int) *open {
	t.Helper()
	dir, err := os.MkdirTemp("", "w")
	nodetest.Must(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	dir = filepath.Join(dir, "node")
	_, _, err = node.FoundNetwork(t.Context(), dir, ledger.GenesisDoc{Name: "City <election>", Strength: 1})
	nodetest.Must(t, err)
	r, err := node.Run(t.Context(), node.RunOptions{
		Options: node.Options{Data: dir}, Cast: true,
		Network: p2p.Options{Listen: []string{"/ip4/127.0.0.1/tcp/0"}},
		Public:  &web.Options{Listen: "127.0.0.1:0"}, CastPage: &web.Options{Listen: "127.0.0.1:0"},
	})
	nodetest.Must(t, err)
	t.Cleanup(func() { nodetest.Must(t, r.Close()) })
	o := &open{Site: &webtest.Site{T: t, URL: r.Status().Public, Dir: dir, Node: r}}
	o.cast = &webtest.Site{T: t, URL: r.Status().CastPage, Dir: dir, Node: r}

	c, err := localapi.Dial(t.Context(), dir)
	nodetest.Must(t, err)
	t.Cleanup(c.Close)
	act := func(a ballots.Act) *ballots.Acted {
		acted, err := remote.Elections(c).Act(t.Context(), a, nil)
		nodetest.Must(t, err)
		return acted
	}
	o.ballot = act(ballots.Act{Action: election.ActionDefine, Draft: &ballots.BallotDraft{
		Recorded: true,
		Title:    `<script>alert(1)</script> \u202evote`, Contact: webtest.Hostile[0], Proxies: 1, Language: "Turkish", Zone: "Europe/Istanbul", Closes: "2030-01-02 20:00",
		Questions: []ballots.DraftQuestion{{ID: "q", Text: webtest.Hostile[1], Options: []ballots.DraftOption{{ID: "a", Label: webtest.Hostile[2]}, {ID: "b", Label: "Ben"}}},
			{ID: "fee", Text: "Shall the fee be raised?", Motion: true, Turnout: &ballots.DraftThreshold{Least: [2]int64{1, 2}}},
			{ID: "chair", Text: "Who takes the chair?", Rule: ranked.InstantRunoff, Options: []ballots.DraftOption{{ID: "ana", Label: "Ana"}, {ID: "cem", Label: webtest.Hostile[3]}}}},
	}}).Ballot
	for i := range cards {
		voter := &ballots.Registering{VoterID: fmt.Sprint("v", i), NewCard: true, Commit: fmt.Sprintf("%064d", i)}
		if i == 1 {
			voter.Proxy = "v0"
		}
		acted := act(ballots.Act{Action: election.ActionRegister, Ballot: o.ballot.ID.String(), Register: voter})
		code, err := election.ParseCode(acted.Code)
		nodetest.Must(t, err)
		o.codes, o.voters = append(o.codes, code), append(o.voters, acted.Voter)
	}
	act(ballots.Act{Action: election.ActionOpen, Ballot: o.ballot.ID.String()})
	return o
}

// book makes a book whose texts are hostile, with a gift, of which some was spent.
func (o *open) book() books.BookName {
	o.T.Helper()
	c, err := localapi.Dial(o.T.Context(), o.Dir)
	nodetest.Must(o.T, err)
	defer c.Close()
	var book books.BookName
	for _, a := range []books.BookAct{
		{Create: &books.NewBook{Title: webtest.Hostile[0]}},
		{Fund: &books.NewFund{Label: webtest.Hostile[1], Purpose: webtest.Hostile[2], Categories: []string{webtest.Hostile[3]}, Administration: "a", Cap: "1/8", Budget: []string{"5 USD/2"}}},
		{Account: &books.NewAccount{Label: "Cash", Class: "holding", Asset: "USD/2"}},
		{Account: &books.NewAccount{Label: "Gifts", Class: "income", Asset: "USD/2"}},
		{Account: &books.NewAccount{Label: "Aid", Class: "spending", Asset: "USD/2"}},
		{Post: &books.NewTransaction{Type: "donation", Ref: "A17", Date: "2026-11-03", Amount: "90", Donor: webtest.Hostile[0]}},
		{Post: &books.NewTransaction{Type: "payment", Ref: "P1", Amount: "62.50", Purpose: webtest.Hostile[1]}}, // it breaks the terms
		{Post: &books.NewTransaction{Type: "payment", Ref: "P2", Amount: "100", Category: webtest.Hostile[3]}},  // it overdraws
		{Pledge: &books.NewPromise{Amount: "20", Due: "2027-01-01"}},
		{Assert: &books.NewAssertion{Account: "Cash", Date: "2026-12-31", Amount: "1"}},
	} {
		if a.Create == nil {
			a.Book = book.ID.String()
		}
		acted, err := remote.Books(c).Act(o.T.Context(), a, nil)
		nodetest.Must(o.T, err)
		book = acted.Book
	}
	return book
}

// TestMyGift looks for a gift as a browser does, by every number that a donor may have.
func TestMyGift(t *testing.T) {
	t.Parallel()
	o := newOpen(t, 1)
	id := o.book().ID.String()
	o.Get(o.Browser(), "/en").Want(t, http.StatusOK, "/en/books/"+id)
	o.Get(o.Browser(), "/en/books/"+id).Want(t, http.StatusOK, "90.00 USD", "<dt>Donated</dt>", "162.50 USD", "-72.50 USD", "below zero", "exceeds the budget of", "the statement and this book differ")
	at := "/api/v1/books/" + id + "/gifts/b"
	answer := o.Get(o.Browser(), at).Want(t, http.StatusOK, `"used":[{"ref":"P1"`, `"spent":[{"asset":"USD/2","balance":"90.00","units":9000}]`)
	gifts := webtest.Decode[struct{ Rows []published.PublishedGift }](t, answer)
	if len(gifts.Rows) != 3 {
		t.Fatalf("%d names, want those of the reference, the number and the ID", len(gifts.Rows))
	}
	for _, name := range []string{"a17", "1", gifts.Rows[0].ID.String()} {
		if sum := sha256.Sum256([]byte(name)); !strings.Contains(answer.Text, fmt.Sprintf(`"name":"%x"`, sum[:8])) {
			t.Errorf("the gift is not found by %q", name)
		}
	}
	o.Get(o.Browser(), at+"1").Want(t, http.StatusNotFound)
	o.Get(o.Browser(), "/files/books/"+id+"/receipts.csv").Want(t, http.StatusOK, "received", "90.00")
	o.Get(o.Browser(), "/files/books/"+id+"/nothing.csv").Want(t, http.StatusNotFound)
	o.Get(o.Browser(), "/en/books/"+o.ballot.ID.String()).Want(t, http.StatusNotFound, "This book was not found")
}

// paper is what the casting page is told of a card.
type paper struct {
	Reg   record.ContentID
	Open  bool
	Known []election.Statement
}

// statement makes what a card signs next.
func (o *open) statement(card int, choices election.Choices) (*election.Statement, election.CardKey) {
	o.T.Helper()
	network := o.Node.Status().Network
	key := o.codes[card].CardKey(network, o.ballot.ID)
	p := webtest.Decode[paper](o.T, o.cast.Get(o.Browser(), fmt.Sprintf("/api/v1/cards/%v/%v", o.ballot.ID, election.CardKeyOf(key))).Want(o.T, http.StatusOK))
	s := &election.Statement{Network: network, Ballot: o.ballot.ID, Reg: p.Reg, Action: election.ActionCast, Choices: choices, N: uint64(len(p.Known) + 1)}
	nodetest.Must(o.T, s.Sign(key))
	return s, election.CardKeyOf(key)
}

func (o *open) send(q *casting.Request) webtest.Answer {
	o.T.Helper()
	raw, err := json.Marshal(q)
	nodetest.Must(o.T, err)
	r, err := http.NewRequest(http.MethodPost, o.cast.URL+"/api/v1/votes", bytes.NewReader(raw))
	nodetest.Must(o.T, err)
	r.Header.Set("Content-Type", "application/json")
	return o.cast.Do(o.Browser(), r)
}

// TestVoteInPage votes as a browser does, again, and with what somebody changed on the way; and looks
// for the vote on the public pages, by every number that the voter may have.
func TestVoteInPage(t *testing.T) {
	t.Parallel()
	o := newOpen(t, 2)
	s, card := o.statement(0, election.Choices{"q": {"a"}, "fee": {"yes"}, "chair": {"001.cem", "002.ana"}})
	q := &casting.Request{Ballot: s.Ballot, Card: &card, Statement: s}
	o.send(q).Want(t, http.StatusOK, `"new":true`, `"level":"recorded"`, `"header"`)
	o.send(q).Want(t, http.StatusOK, `"new":false`)
	forged := *s
	forged.Choices = election.Choices{"q": {"b"}}
	o.send(&casting.Request{Ballot: s.Ballot, Card: &card, Statement: &forged}).Want(t, http.StatusUnprocessableEntity, `"reason":"bad-signature"`)
	_, other := o.statement(1, nil)
	o.send(&casting.Request{Ballot: s.Ballot, Card: &other, Statement: s}).Want(t, http.StatusForbidden, `"reason":"other-registration"`)
	o.send(&casting.Request{Ballot: s.Ballot, Card: &card}).Want(t, http.StatusBadRequest)

	at := "/api/v1/elections/" + o.ballot.ID.String() + "/voters/b"
	for _, id := range []string{o.voters[0], card.String()} {
		sum := sha256.Sum256([]byte(id))
		deadline := time.Now().Add(time.Minute)
		for !strings.Contains(o.Get(o.Browser(), at).Want(t, http.StatusOK, fmt.Sprintf(`"name":"%x"`, sum[:8])).Text, `"class":"counted"`) {
			if time.Now().After(deadline) {
				t.Fatal("the vote is not shown")
			}
		}
	}
	o.Get(o.Browser(), at+"1").Want(t, http.StatusNotFound) // which would be half of the voters
	page := "/en/elections/" + o.ballot.ID.String()
	a := o.Get(o.Browser(), page).Want(t, http.StatusOK, "Voted: ", "is ahead", "So far, the motion would be carried.", "more than <bdi>1/2</bdi> of the votes for and against",
		"unless at least <bdi>1/2</bdi> of all voters take part", "Voters rank the options.", "First choices are counted.", "Needed: <bdi>1</bdi>")
	o.Get(o.Browser(), "/ar/elections/"+o.ballot.ID.String()).Want(t, http.StatusOK, "حتى الآن، سيُقَرّ المقترح.", "تُفرز الاختيارات الأولى.")
	r, err := http.NewRequest(http.MethodGet, o.URL+page, nil)
	nodetest.Must(t, err)
	r.Header.Set("If-None-Match", a.Header.Get("ETag"))
	if a := o.Do(o.Browser(), r).Want(t, http.StatusNotModified); a.Text != "" {
		t.Errorf("a page that is known is sent: %q", a.Text)
	}
	o.prints(t)
}

// prints closes the ballot, and looks at its papers: they are the same as pages, as files, and as commands make them.
func (o *open) prints(t *testing.T) {
	t.Helper()
	id := o.ballot.ID.String()
	at, files := "/tr/elections/"+id, "/files/"+id
	o.Get(o.Browser(), at+"/minutes").Want(t, http.StatusNotFound, "Henüz sonuç yok.")
	g, err := records.OwnGenesis(o.Dir)
	nodetest.Must(t, err)
	c, err := localapi.Dial(t.Context(), o.Dir)
	nodetest.Must(t, err)
	defer c.Close()
	for _, action := range []election.Action{election.ActionClosing, election.ActionClose} {
		_, err := remote.Elections(c).Act(t.Context(), ballots.Act{Action: action, Ballot: id}, nil)
		nodetest.Must(t, err)
	}
	_, err = public.Paper(t.Context(), remote.Elections(c), g, ballots.BallotQuestion{Ballot: id}, public.Certificate, language.Und, nil)
	if err == nil {
		t.Error("there is a certificate that nobody signed")
	}
	for deadline := time.Now().Add(time.Minute); o.Get(o.Browser(), at+"/minutes").StatusCode != http.StatusOK; {
		if time.Now().After(deadline) {
			t.Fatal("the ballot is not closed")
		}
	}
	page := o.Get(o.Browser(), at+"/minutes").Want(t, http.StatusOK, "Tutanak", "2 Ocak 2030, 20:00 Europe/Istanbul", "Önerge kabul edildi.", "%100", "İmzalar")
	webtest.CheckPage(t, at+"/minutes", page.Text)
	file := o.Get(o.Browser(), files+"/minutes-tr.html").Want(t, http.StatusOK, `lang="tr"`, "@page paper")
	made, err := public.Paper(t.Context(), remote.Elections(c), g, ballots.BallotQuestion{Ballot: id}, public.Minutes, language.Und, nil)
	nodetest.Must(t, err)
	if file.Text != string(made) || !strings.HasPrefix(file.Header.Get("Content-Disposition"), "attachment") {
		t.Error("the file is not what the command writes")
	}
	_, paper, _ := strings.Cut(page.Text, "<article")
	paper, _, _ = strings.Cut(paper, "</article>")
	if !strings.Contains(file.Text, paper) || strings.Contains(file.Text, "<a ") || strings.Contains(file.Text, "<script") {
		t.Error("the file does not say what the page says, and nothing else")
	}
	for _, name := range []string{"minutes.html", "minutes-xx.html", "minutes-TR.html", "other-tr.html", "certificate-tr.html"} {
		o.Get(o.Browser(), files+"/"+name).Want(t, http.StatusNotFound)
	}
	_, err = records.CheckReceipt(g, []byte(o.Get(o.Browser(), files+"/ballot.receipt").Want(t, http.StatusOK).Text))
	nodetest.Must(t, err)
}

// TestNobodyWrites tries every method on every path of the pages for everybody.
func TestNobodyWrites(t *testing.T) {
	t.Parallel()
	o := newOpen(t, 1)
	before := o.Node.Status().Digest
	paths := []string{"/", "/en", "/ar", "/en/check", "/en/elections/" + o.ballot.ID.String(), "/login", "/logout", "/api/v1/status", "/api/v1/records", "/api/v1/votes",
		"/api/v1/elections", "/files/chain.entries", "/administration", "/audit"}
	for _, s := range []*webtest.Site{o.Site, o.cast} {
		for _, path := range paths {
			for _, method := range []string{http.MethodPost, http.MethodPut, http.MethodDelete, http.MethodPatch, http.MethodOptions} {
				r, err := http.NewRequest(method, s.URL+path, strings.NewReader(`{"kind":"note","payload":{"a":"b"}}`))
				nodetest.Must(t, err)
				if a := s.Do(s.Browser(), r); a.StatusCode < http.StatusBadRequest || a.StatusCode >= http.StatusInternalServerError {
					t.Errorf("%s %s%s: %s", method, s.URL, path, a.Status)
				}
			}
		}
		for _, path := range []string{"/login", "/logout", "/api/v1/status", "/api/v1/records", "/administration", "/audit", "/en/login"} {
			s.Get(s.Browser(), path).Want(t, http.StatusNotFound)
		}
		s.FindsNoWay(s.Browser(), append(webtest.WaysAround[:len(webtest.WaysAround):len(webtest.WaysAround)], "/en/../login", "/en//check", "/en/api/v1/status", "/files/..%2fidentity.key", "/files/../genesis.json"))
		for _, host := range webtest.OtherHosts {
			r, err := http.NewRequest(http.MethodGet, s.URL+"/en", nil)
			nodetest.Must(t, err)
			r.Host = host
			s.Do(s.Browser(), r).Want(t, http.StatusMisdirectedRequest)
		}
	}
	if o.Node.Status().Digest != before {
		t.Error("something was written")
	}
	r, err := http.NewRequest(http.MethodPost, o.cast.URL+"/api/v1/votes", strings.NewReader(strings.Repeat(" ", casting.MaxRequest+1)))
	nodetest.Must(t, err)
	o.cast.Do(o.Browser(), r).Want(t, http.StatusRequestEntityTooLarge)
	s, card := o.statement(0, nil)
	raw, err := json.Marshal(&casting.Request{Ballot: s.Ballot, Card: &card, Statement: s})
	nodetest.Must(t, err)
	r, err = http.NewRequest(http.MethodPost, o.cast.URL+"/api/v1/votes", bytes.NewReader(raw))
	nodetest.Must(t, err)
	r.Header.Set("Origin", "https://evil.example.org")
	r.Header.Set("Sec-Fetch-Site", "cross-site")
	o.cast.Do(o.Browser(), r).Want(t, http.StatusForbidden, "cross-origin")
}

// TestTiles has a tool that is not ours check a log over HTTP, and takes a receipt.
func TestTiles(t *testing.T) {
	t.Parallel()
	o := newOpen(t, 3)
	g, err := ledger.ParseGenesis([]byte(o.Get(o.Browser(), "/files/genesis.json").Want(t, http.StatusOK).Text))
	nodetest.Must(t, err)
	own := g.Members[0]
	log := "/tlog/" + tiles.Name(g.Network(), own).String() + "/"
	root, err := url.Parse(o.URL + log)
	nodetest.Must(t, err)
	f, err := client.NewHTTPFetcher(root, nil)
	nodetest.Must(t, err)
	var policy strings.Builder
	nodetest.Must(t, proof.WritePolicy(&policy, g, []ledger.Origin{own}))
	_, key, _ := strings.Cut(policy.String(), "\nlog ")
	key, _, _ = strings.Cut(key, "\n")
	v, err := note.NewVerifier(key)
	nodetest.Must(t, err)
	hashes := func(bundle []byte) (all [][]byte, err error) {
		var b tlog.EntryBundle
		err = b.UnmarshalText(bundle)
		for _, e := range b.Entries {
			all = append(all, rfc6962.DefaultHasher.HashLeaf(e))
		}
		return all, err
	}
	nodetest.Must(t, fsck.New(proof.PartyName(g.Network(), own), v, f, hashes, fsck.Opts{}).Check(t.Context()))

	a := o.Get(o.Browser(), log+"tile/0/000.p/2").Want(t, http.StatusOK)
	if len(a.Text) != 64 || !strings.Contains(a.Header.Get("Cache-Control"), "immutable") {
		t.Errorf("a tile has %d bytes, %v", len(a.Text), a.Header)
	}
	r, err := http.NewRequest(http.MethodGet, o.URL+log+"tile/0/000.p/2", nil)
	nodetest.Must(t, err)
	r.Header.Set("Range", "bytes=32-")
	if part := o.Do(o.Browser(), r).Want(t, http.StatusPartialContent); part.Text != a.Text[32:] {
		t.Error("the second half of a tile is another one")
	}
	_, err = records.CheckReceipt(g, []byte(o.Get(o.Browser(), fmt.Sprintf("/receipts/%v/1", own)).Want(t, http.StatusOK).Text))
	nodetest.Must(t, err)
	for _, path := range []string{log, log + "tile/0/001", log + "record/1000", log + "record/x", "/tlog/00/checkpoint", "/tlog/" + strings.Repeat("0", 64) + "/checkpoint",
		"/receipts/x/1", fmt.Sprintf("/receipts/%v/1000", own), fmt.Sprintf("/receipts/%v/-1", own)} {
		o.Get(o.Browser(), path).Want(t, http.StatusNotFound)
	}
}

// TestPagesForEverybody goes to every page that links lead to, in both languages, of a ballot and a book whose
// texts are hostile.
func TestPagesForEverybody(t *testing.T) {
	t.Parallel()
	o := newOpen(t, 3)
	s, card := o.statement(0, election.Choices{"q": {"a"}})
	o.send(&casting.Request{Ballot: s.Ballot, Card: &card, Statement: s}).Want(t, http.StatusOK)
	o.book()
	seen, left := map[string]bool{"/en": true}, []string{"/en"}
	for len(left) > 0 {
		path := left[0]
		left = left[1:]
		a := o.Get(o.Browser(), path).Want(t, http.StatusOK)
		if len(a.Cookies()) > 0 || a.Header.Get("X-Robots-Tag") != "noindex" {
			t.Errorf("%s: %v", path, a.Header)
		}
		if strings.HasPrefix(a.Header.Get("Content-Disposition"), "attachment") { // browsers save it, and show nothing of it
			continue
		}
		if !strings.HasPrefix(a.Header.Get("Content-Type"), "text/html") {
			t.Errorf("%s is shown by browsers: %v", path, a.Header)
			continue
		}
		webtest.CheckHeaders(t, a, "no-cache")
		text := strings.ReplaceAll(a.Text, `href="`+o.cast.URL, `href="/cast`) // the one address of another site
		for _, link := range webtest.CheckPage(t, path, text) {
			if !seen[link] && !strings.HasPrefix(link, "/cast") {
				seen[link] = true
				left = append(left, link)
			}
		}
	}
	if len(seen) < 24 {
		t.Errorf("only %d pages were found: %v", len(seen), seen)
	}
	o.Get(o.Browser(), "/en/elections/"+o.ballot.ID.String()).Want(t, http.StatusOK, "Voters with a proxy: 1.")
	webtest.CheckPage(t, "the casting page", strings.ReplaceAll(o.cast.Get(o.Browser(), "/ar").Want(t, http.StatusOK).Text, `href="`+o.URL, `href="/public`))
}

// TestWishedLanguage: a page without a language leads to the browser's, and so does one in a language that only other
// releases have. A page about a ballot leads to that of the ballot if the browser wants none that there is.
func TestWishedLanguage(t *testing.T) {
	t.Parallel()
	o := newOpen(t, 1)
	about := "/elections/" + o.ballot.ID.String()
	for _, wish := range []string{"", "ja", "*", "x;;q=,"} {
		r, err := http.NewRequest(http.MethodGet, o.URL+about+"/my-vote", nil)
		nodetest.Must(t, err)
		r.Header.Set("Accept-Language", wish)
		if a := o.Do(o.Browser(), r); a.Header.Get("Location") != "/tr"+about+"/my-vote" {
			t.Errorf("%q leads to %q", wish, a.Header.Get("Location"))
		}
	}
	r, err := http.NewRequest(http.MethodGet, o.cast.URL, nil)
	nodetest.Must(t, err)
	if a := o.cast.Do(o.Browser(), r); a.Header.Get("Location") != "/tr" {
		t.Errorf("the casting page leads to %q", a.Header.Get("Location"))
	}
	for path, want := range map[string]string{about: "/de" + about, "/check": "/de/check", "/it/check": "/de/check", "/it": "/de", "/it/files/genesis.json": "", "/xx/check": "", "/de/files/genesis.json": ""} {
		r, err := http.NewRequest(http.MethodGet, o.URL+path, nil)
		nodetest.Must(t, err)
		r.Header.Set("Accept-Language", "pl, de-AT;q=0.8, en;q=0.5")
		if a := o.Do(o.Browser(), r); a.Header.Get("Location") != want || (want == "") != (a.StatusCode == http.StatusNotFound) {
			t.Errorf("%s: %d, %q", path, a.StatusCode, a.Header.Get("Location"))
		}
	}
}

// TestDownload takes the whole record in parts, and counts it.
func TestDownload(t *testing.T) {
	t.Parallel()
	o := newOpen(t, 1)
	whole := o.Get(o.Browser(), "/files/chain.entries").Want(t, http.StatusOK)
	r, err := http.NewRequest(http.MethodGet, o.URL+"/files/chain.entries", nil)
	nodetest.Must(t, err)
	half := len(whole.Text) / 2
	r.Header.Set("Range", fmt.Sprintf("bytes=%d-", half))
	r.Header.Set("If-Range", whole.Header.Get("ETag"))
	rest := o.Do(o.Browser(), r).Want(t, http.StatusPartialContent)
	if whole.Text[half:] != rest.Text {
		t.Error("the second half is another one")
	}
	page := o.Get(o.Browser(), "/files/"+public.VerifierName).Want(t, http.StatusOK)
	if page.Text != string(public.Verifier()) || !strings.HasPrefix(page.Header.Get("Content-Disposition"), "attachment") {
		t.Errorf("the page that checks receipts has %d bytes, of %d, and is %q", len(page.Text), len(public.Verifier()), page.Header.Get("Content-Disposition"))
	}
	g, err := ledger.ParseGenesis([]byte(o.Get(o.Browser(), "/files/genesis.json").Want(t, http.StatusOK).Text))
	nodetest.Must(t, err)
	if g.Network() != o.Node.Status().Network {
		t.Errorf("the genesis document is of network %v", g.Network())
	}
	file := filepath.Join(t.TempDir(), "chain.entries")
	nodetest.Must(t, os.WriteFile(file, []byte(whole.Text), 0o600))
	side, err := intake.OpenEntryFile(t.Context(), file)
	nodetest.Must(t, err)
	defer func() { nodetest.Must(t, side.Close()) }()
	f, err := side.Frontier(t.Context())
	nodetest.Must(t, err)
	if f.Digest(g.Network()) != o.Node.Status().Digest {
		t.Error("the file holds something else than the node")
	}
}
