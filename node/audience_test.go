package node

import (
	"bytes"
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/host"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/ledger/sealed"
	"pyvnode/ledger/store"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/casting"
	"pyvnode/node/apps/books"
	"pyvnode/node/core/network/change"
	"pyvnode/node/core/records"
	"pyvnode/node/core/tlog/tiles"
	"pyvnode/node/frontend/console"
	"pyvnode/node/frontend/web"
	"pyvnode/node/frontend/web/public"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
	"pyvnode/node/services/audience"
	"pyvnode/p2p"
)

// The markers of each subject, and of the whole ledger.
var (
	meetingMarkers = []string{"motion", "secret-item", "minute", "member"}
	voteMarkers    = []string{"other-vote", "other-voter"}
	bookMarkers    = []string{"book", "gift", "salary"}
	ledgerMarkers  = slices.Concat(meetingMarkers, voteMarkers, bookMarkers, []string{"note"})
)

func marked(name string) string { return "planted-" + name + "-marker" }

// sightings maps each marker that a visitor has seen to one place where it was.
type sightings map[string]string

// scan records the markers that occur in raw.
func (s sightings) scan(where string, raw []byte) {
	var markers []string
	for _, name := range ledgerMarkers {
		markers = append(markers, marked(name))
	}

	found := nodetest.FindSecrets(raw, markers...)
	for _, name := range ledgerMarkers {
		if slices.Contains(found, marked(name)) {
			s[name] = where
		}
	}
}

func (s sightings) want(t testing.TB, who string, markers ...string) {
	t.Helper()
	for _, name := range ledgerMarkers {
		switch where, seen := s[name]; {
		case seen && !slices.Contains(markers, name):
			t.Errorf("%s reads the %s at %s", who, name, where)
		case !seen && slices.Contains(markers, name):
			t.Errorf("%s cannot read the %s", who, name)
		}
	}
}

// markedSite is a node with a marker in every kind of record that has text.
type markedSite struct {
	*meetingRig
	ballotIDs            []record.ContentID
	otherVote, book      record.ContentID
	card, replaced, peer ed25519.PrivateKey // of the meeting, replaced in it, and of the other vote
	replacedPasses       []string           // its own and the shared one, from before it was replaced
	wildcards            map[string][]string
}

// privateIf is an option of [newMeetingRig].
func privateIf(private bool) func(*ledger.GenesisDoc, *RunOptions) {
	return func(doc *ledger.GenesisDoc, o *RunOptions) {
		doc.Private, o.Public = private, &web.Options{Listen: "127.0.0.1:0"}
	}
}

func newMarkedSite(t *testing.T, private bool) *markedSite {
	t.Helper()
	s := &markedSite{meetingRig: newMeetingRig(t, 1, true, privateIf(private))}
	s.holdMeeting()

	s.otherVote = s.act(0, ballots.Act{Action: election.ActionDefine, Draft: new(motion(marked("other-vote"), false))}).Ballot.ID
	s.peer = election.NewCode().CardKey(s.genesis().Network(), s.otherVote)
	s.act(0, ballots.Act{Action: election.ActionRegister, Ballot: s.otherVote.String(), Register: &ballots.Registering{
		VoterID: marked("other-voter"), Commit: strings.Repeat("0", 64), Card: election.CardKeyOf(s.peer).String(),
	}})
	s.act(0, ballots.Act{Action: election.ActionOpen, Ballot: s.otherVote.String()})
	s.ballotIDs = append(s.ballotIDs, s.id, s.otherVote)

	n := s.nodes[0]
	b := n.books.Books(n.host.Writer)
	_, err := books.Start(t.Context(), b, books.Setup{NewBook: books.NewBook{Title: marked("book")}, Currency: "GBP"}, nil)
	must(t, err)
	for _, post := range []*books.NewTransaction{
		{Type: "donation", Amount: "50", From: "Donations", To: books.BankAccount, Purpose: marked("gift")},
		{Type: "payment", Amount: "20", From: books.BankAccount, Purpose: marked("salary"), Motion: s.ballotIDs[0].String()},
	} {
		done, err := b.Act(t.Context(), books.BookAct{Book: marked("book"), Post: post}, nil)
		must(t, err)
		s.book = done.Book.ID
	}
	note := new(record.Dict)
	note.Set(record.Text("text"), record.Text(marked("note")))
	last, err := n.host.Writer.WriteOne(t.Context(), records.Make(t.Context(), s.genesis(), records.ToMake{Kind: "note", Payload: note}))
	must(t, err)
	s.fillWildcards(last.Ack.Origin, last.Ack.Seq)
	return s
}

func (s *markedSite) holdMeeting() {
	member := marked("member")
	s.convene(ballots.BallotDraft{Meeting: new(ballots.DraftMeeting)}, 1, func(_ int, in *ballots.Registering) { in.VoterID = member })
	s.replaced = s.key(voterID(0))
	if s.genesis().Private {
		own := passAt(s, s.nodes[0], s.replaced, &s.id)
		s.replacedPasses = []string{own, s.sharedPass(own)}
	}
	s.act(0, ballots.Act{Action: election.ActionRegister, Ballot: s.id.String(), Register: &ballots.Registering{Replaces: member, Card: s.newCard(member)}})
	s.card = s.key(member)
	s.attend([]string{member}, nil)
	s.add(motion(marked("motion"), false), motion(marked("secret-item"), true))
	for range 2 {
		item := s.open()
		s.ballotIDs = append(s.ballotIDs, item.Ballot)
		s.vote(0, "yes", member)
		s.chair(ballots.Chairing{Action: ballots.ChairClose, NoWait: true})
		if item.Secret { // so few votes need approval
			s.until("the count is approved", func() bool {
				_, err := s.elections(0).Act(s.Context(), ballots.Act{Action: election.ActionCountSum, Ballot: item.Ballot.String()}, nil)
				return err == nil || s.status(0).Item.Phase == ballots.ItemCounted
			})
		}
		s.counted(0)
	}
	s.chair(ballots.Chairing{Action: ballots.ChairNote, Text: marked("minute")})
	s.chair(ballots.Chairing{Action: ballots.ChairEnd})
}

// fillWildcards lists the values for the routes' wildcards, as a former observer would know them.
func (s *markedSite) fillWildcards(own ledger.Origin, last uint64) {
	network := s.genesis().Network()
	w := map[string][]string{
		"{$}": {""}, "{version}": {"0"}, "{file}": {"style.css"}, "{range}": {"all"}, "{bucket}": {"b"},
		"{book}": {s.book.String()}, "{origin}": {own.String()}, "{network}": {network.Short()},
		"{log}": {tiles.Name(network, own).String()}, "{tile...}": {"0/000.p/1", "entries/000.p/1"},
		"{name}": strings.Fields(`result.json ballot.receipt summary.json certificate.json minutes-en.html results.csv events.csv
			participation.csv balances.csv annual.csv receipts.csv income.csv spending.csv owed.csv ledger.csv book.beancount book.journal`),
	}
	w["{block}"] = []string{"0"}
	w["{statement}"] = []string{"0"}
	w["{name}"] = append(w["{name}"], sealed.ArchiveName(s.ballotIDs[1]), sealed.ProofsName(s.ballotIDs[1]))
	for _, id := range s.ballotIDs {
		w["{ballot}"] = append(w["{ballot}"], id.String())
	}
	for _, key := range []ed25519.PrivateKey{s.card, s.replaced, s.peer} {
		w["{card}"] = append(w["{card}"], election.CardKeyOf(key).String())
	}
	for seq := range last + 1 {
		w["{seq}"] = append(w["{seq}"], fmt.Sprint(seq))
		e, err := s.nodes[0].host.Reader.Store().Get(s.Context(), store.Ref{Origin: own, Seq: seq})
		must(s, err)
		w["{entry}"] = append(w["{entry}"], e.Hash.String())
	}
	s.wildcards = w
}

var routeWildcard = regexp.MustCompile(`\{[^}]*\}`)

func (s *markedSite) expand(pattern string) (paths []string) {
	wildcard := routeWildcard.FindString(pattern)
	if wildcard == "" {
		return []string{pattern}
	}
	if s.wildcards[wildcard] == nil {
		s.Fatalf("the walk has no values for %s in %s", wildcard, pattern)
	}
	for _, value := range s.wildcards[wildcard] {
		paths = append(paths, s.expand(strings.Replace(pattern, wildcard, value, 1))...)
	}
	return paths
}

// walk requests every route of both public sites with a pass, and queries the cast protocol with a
// card. Either may be missing.
func (s *markedSite) walk(pass string, card ed25519.PrivateKey) sightings {
	seen, sites := sightings{}, s.nodes[0].pages
	for site, routes := range map[string][]web.Route{sites.public.URL(): public.Routes(), sites.cast.URL(): public.CastingRoutes()} {
		for _, route := range routes {
			method, pattern, _ := strings.Cut(route.Pattern, " ")
			for _, path := range s.expand(pattern) {
				if route.Localized {
					path = strings.TrimSuffix("/en"+path, "/")
				}
				seen.scan(path, s.fetch(method, site+path+"?pass="+pass))
			}
		}
	}
	maps.Copy(seen, s.walkCast(card))
	return seen
}

func (s *markedSite) fetch(method, url string) (body []byte) {
	s.until(url+" is ready", func() bool {
		request, err := http.NewRequestWithContext(s.Context(), method, url, nil)
		must(s, err)
		response, err := http.DefaultClient.Do(request) // which undoes gzip
		must(s, err)
		body, err = io.ReadAll(response.Body)
		must(s, errors.Join(err, response.Body.Close()))
		if policy := response.Header.Get("Cache-Control"); s.genesis().Private && policy != "no-store" && strings.TrimSuffix(policy, ", no-transform") != "private, no-cache" {
			s.Errorf("%s may be cached: %q", url, policy)
		}
		return response.StatusCode != http.StatusServiceUnavailable
	})
	return body
}

// walkCast asks about every card in every ballot, with the visitor's own card as the proof. It reads
// the raw answers, of which a client would drop parts.
func (s *markedSite) walkCast(own ed25519.PrivateKey) sightings {
	seen, node := sightings{}, s.nodes[0].host.Streams
	client, err := p2p.NewClientHost()
	must(s, err)
	defer func() { must(s, client.Close()) }()
	must(s, client.Connect(s.Context(), *host.InfoFromHost(node)))
	q := casting.Request{Rules: election.ProofRulesVersion}
	if own != nil {
		q.Proof = ed25519.Sign(own, fmt.Appendf(nil, "pyvnode/cast-query/1\n%v\n%v", node.ID(), client.ID()))
	}
	for _, q.Ballot = range s.ballotIDs {
		for _, q.Card = range []*election.CardKey{nil, new(election.CardKeyOf(s.card)), new(election.CardKeyOf(s.replaced)), new(election.CardKeyOf(s.peer))} {
			stream, err := client.NewStream(s.Context(), node.ID(), casting.ProtocolID)
			must(s, err)
			must(s, errors.Join(json.NewEncoder(stream).Encode(q), stream.CloseWrite()))
			raw, err := io.ReadAll(stream)
			must(s, err)
			_ = stream.Close()
			seen.scan("the cast protocol", raw)
		}
	}
	return seen
}

// passAt returns the pass that a node gives for a key, or "" if it refuses.
func passAt(t testing.TB, n *Running, key ed25519.PrivateKey, ballot *record.ContentID) string {
	t.Helper()
	pass, err := audience.RequestPass(t.Context(), http.DefaultClient, n.pages.public.URL(), key, ballot)
	if reasonOf(err) != "denied" {
		must(t, err)
	}
	return pass
}

// sharedPass polls the meeting with a pass, and returns the one for the next poll.
func (r *meetingRig) sharedPass(pass string) string {
	r.Helper()
	var hall struct{ Pass string }
	must(r, getJSON(r.Context(), http.DefaultClient, fmt.Sprintf("%s/api/v1/meetings/%v?pass=%s", r.nodes[0].pages.cast.URL(), r.id, pass), &hall))
	return hall.Pass
}

func memberLinkOf(t testing.TB, n *Running, replace bool) ed25519.PrivateKey {
	t.Helper()
	link, err := n.audiences(n.host.Writer).Link(t.Context(), replace)
	must(t, err)
	_, code, err := audience.ParseLink(link.URL)
	must(t, err)
	return audience.LinkKey(code)
}

func chooseAudience(t testing.TB, n *Running, name, to string) error {
	t.Helper()
	s := n.audiences(n.host.Writer)
	subject, err := s.Find(t.Context(), name)
	must(t, err)
	return s.Set(t.Context(), subject, to)
}

func TestAudienceIsDeclared(t *testing.T) {
	for _, r := range slices.Concat(public.Routes(), public.CastingRoutes()) {
		if r.Audience == 0 {
			t.Errorf("%s declares no audience", r.Pattern)
		}
	}
	withoutLedger := regexp.MustCompile(` /(assets|help|login|logout|welcome|account|api/v1/openapi\.json)(/|$)`)
	for _, r := range console.Routes() {
		if want := withoutLedger.MatchString(r.Pattern); want != (r.Audience == web.Anybody) || (r.Open && !want) {
			t.Errorf("the console's %s has the audience %d", r.Pattern, r.Audience)
		}
	}
}

func TestAudienceOfPublicNetwork(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	s := newMarkedSite(t, false)
	s.walk("", nil).want(t, "a stranger", ledgerMarkers...)
	s.walkCast(nil).want(t, "a stranger's client", "motion", "secret-item", "member", "other-vote", "other-voter")
	s.refused(chooseAudience(t, s.nodes[0], marked("book"), audience.Members), "public-network")
}

func TestAudienceOfPrivateNetwork(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	s := newMarkedSite(t, true)
	n := s.nodes[0]
	link := memberLinkOf(t, n, false)
	pass := passAt(t, n, link, nil)
	s.walk(pass, nil).want(t, "a member", ledgerMarkers...) // first, to fill the caches
	s.walk("", nil).want(t, "a stranger")
	s.walk(passAt(t, n, s.card, &s.id), s.card).want(t, "the meeting's card", meetingMarkers...)
	s.walkCast(s.card).want(t, "the card's client", "motion", "secret-item", "member")
	s.walk(passAt(t, n, s.peer, &s.otherVote), s.peer).want(t, "another vote's card", voteMarkers...)
	s.walk(strings.Join(s.replacedPasses, "&pass="), s.replaced).want(t, "a replaced card")

	memberLinkOf(t, n, true)
	s.walk(pass, link).want(t, "an old link")
	if got := passAt(t, n, link, nil) + passAt(t, n, s.peer, &s.id) + passAt(t, n, s.card, nil) + passAt(t, n, s.replaced, &s.id); got != "" {
		t.Errorf("a wrong key gets the pass %s", got)
	}

	must(t, chooseAudience(t, n, marked("book"), audience.Everyone))
	must(t, chooseAudience(t, n, marked("other-vote"), audience.Everyone))
	s.walk("", nil).want(t, "a reader of published subjects", slices.Concat(bookMarkers, voteMarkers)...)
	must(t, chooseAudience(t, n, marked("other-vote"), audience.Members))
	s.walkCast(nil).want(t, "a stranger, after the vote was restricted")
}

func TestAudienceRecountsWithMemberLink(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	s := newMarkedSite(t, true)
	site, link := s.nodes[0].pages.public.URL(), memberLinkOf(t, s.nodes[0], false)
	var export bytes.Buffer
	must(t, audience.Download(t.Context(), http.DefaultClient, site, link, &export))
	file := func(ballot record.ContentID, name string) []byte {
		return s.fetch(http.MethodGet, fmt.Sprintf("%s/files/%v/%s?pass=%s", site, ballot, name, passAt(t, s.nodes[0], link, nil)))
	}
	secret := s.ballotIDs[1]
	ledgertest.Verifier(t, s.genesis(), []ledgertest.Case{
		{Name: "meeting", Export: export.Bytes(), Summary: file(s.id, "summary.json")},
		{Name: "secret item", Archive: file(secret, sealed.ArchiveName(secret)), Proofs: file(secret, sealed.ProofsName(secret))},
	})
}

func TestAudienceOfAmendedBallot(t *testing.T) {
	t.Parallel()
	r := newMeetingRig(t, 1, true, privateIf(true))
	r.id = r.act(0, ballots.Act{Action: election.ActionDefine, Draft: new(motion("Rof", false))}).Ballot.ID
	r.act(0, ballots.Act{Action: election.ActionRegister, Ballot: "Rof", Register: &ballots.Registering{Commit: strings.Repeat("0", 64), Card: r.newCard("ana")}})
	amended := r.act(0, ballots.Act{Action: ballots.ActionAmend, Ballot: "Rof", Draft: new(motion("Roof", false))}).Ballot.ID
	c, err := casting.Dial(t.Context(), *host.InfoFromHost(r.nodes[0].host.Streams))
	must(t, err)
	defer func() { must(t, c.Close()) }()
	for _, id := range []record.ContentID{amended, r.id} {
		p, _, err := c.CardOf(t.Context(), r.genesis().Network(), id, r.cards["ana"])
		must(t, err)
		if p.Definition.Title != "Roof" || p.Registration == nil {
			t.Errorf("the card opens %+v", p)
		}
		_, _, err = c.CardOf(t.Context(), r.genesis().Network(), id, election.NewCode())
		r.refused(err, string(casting.RefusedNotRegistered))
	}
}

func TestAudienceAfterReplacingCard(t *testing.T) {
	t.Parallel()
	r := newMeetingRig(t, 1, true, privateIf(true))
	r.convene(ballots.BallotDraft{Meeting: new(ballots.DraftMeeting)}, 2, nil)
	ctx, n, network, lost := t.Context(), r.nodes[0], r.genesis().Network(), r.cards[voterID(0)]
	other := passAt(t, n, r.key(voterID(1)), &r.id)
	before := r.sharedPass(other)
	r.act(0, ballots.Act{Action: election.ActionRegister, Ballot: r.id.String(), Register: &ballots.Registering{Replaces: voterID(0), Card: r.newCard(voterID(0))}})
	if after := r.sharedPass(other); after == before || r.sharedPass(after) != after {
		t.Errorf("another card's shared pass goes from %s to %s", before, after)
	}

	c, err := casting.Dial(ctx, *host.InfoFromHost(n.host.Streams))
	must(t, err)
	defer func() { must(t, c.Close()) }()
	_, key, err := c.CardOf(ctx, network, r.id, lost)
	r.refused(err, string(casting.RefusedReplaced))
	p, err := c.ObjectionPaper(ctx, network, election.CardKeyOf(key), err)
	must(t, err)
	objection, _, err := p.Next(key, election.ActionChallenge, nil, "I lost no card", time.Now())
	must(t, err)
	must(t, objection.Sign(key))
	receipt, err := c.Send(ctx, p.Genesis, objection, election.CardKeyOf(key), casting.Recorded)
	must(t, err)
	if !receipt.New || bytes.Contains(receipt.Entry.Record, []byte("General meeting")) {
		t.Errorf("the receipt is %+v", receipt)
	}
}

func TestAudienceAtPartner(t *testing.T) {
	t.Parallel()
	r := newMeetingRig(t, 2, true, privateIf(true))
	r.convene(ballots.BallotDraft{Meeting: new(ballots.DraftMeeting)}, 1, nil)
	office, partner := r.nodes[0], r.nodes[1]
	r.refused(chooseAudience(t, partner, "General meeting", audience.Everyone), "denied")
	link := memberLinkOf(t, office, false)
	r.until("the partner accepts the link", func() bool { return passAt(t, partner, link, nil) != "" })
	memberLinkOf(t, office, true)
	r.until("the partner refuses the old link", func() bool { return passAt(t, partner, link, nil) == "" })
}

func TestAudienceAfterHandover(t *testing.T) {
	t.Parallel()
	dir := shortTempDir(t)
	old, _, err := FoundNetwork(t.Context(), dir, ledger.GenesisDoc{Name: "Choir", Private: true, Strength: 1, Parties: ledger.Parties{{}: "Office"}})
	must(t, err)
	p := runParty(t, dir)
	e := p.elections.Office(p.host.Writer)
	roof := ballottest.Act(t, e, ballots.Act{Action: election.ActionDefine, Draft: ballottest.Roof()}).Ballot.ID.String()
	ballottest.VoteAtDesk(t, e, roof, ballottest.Choosing("Yes")...)
	ballottest.Act(t, e, ballots.Act{Action: election.ActionClosing, Ballot: roof})
	ballottest.Act(t, e, ballots.Act{Action: election.ActionClose, Ballot: roof})
	fees, err := p.books.Books(p.host.Writer).Act(t.Context(), books.BookAct{Create: &books.NewBook{Title: "Fees"}}, nil)
	must(t, err)
	must(t, chooseAudience(t, p.Running, "Fees", audience.Everyone))
	link := memberLinkOf(t, p.Running, false)
	pass := passAt(t, p.Running, link, nil)

	_, err = p.core.Parties().Propose(t.Context(), change.Plan{Name: "Choir of the town"})
	must(t, err)
	await(t, "the handover finishes", func() bool {
		return p.core.Parties().Finish(t.Context(), change.Finishing{}) == nil || len(p.core.Restarts()) > 0
	})
	for len(p.core.Earlier()) == 0 {
		p.again(t)
	}
	site := p.Status().Public
	await(t, "strangers see the carried book", func() bool { return strings.Contains(page(t, site+"/en"), "Fees") })
	if !link.Equal(memberLinkOf(t, p.Running, false)) {
		t.Error("the member link has changed")
	}

	must(t, chooseAudience(t, p.Running, "Fees", audience.Members))
	for _, base := range []string{site, site + "/earlier/" + old.Network().Short()} {
		for _, path := range []string{"/en/elections/" + roof, "/en/books/" + fees.ID.String(), "/files/chain.entries"} {
			for query, status := range map[string]string{"": "403", "?pass=" + pass: "200"} {
				if text := page(t, base+path+query); !strings.HasPrefix(text, status) {
					t.Errorf("%s: %.30s, want %s", base+path+query, text, status)
				}
			}
		}
	}
}
