package recounttest

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"math/big"
	"slices"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/ledger/book/livebook"
	"pyvnode/ledger/count"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
)

// Report is the report of rule A4, without its human-readable messages.
type Report struct {
	Networks []Network `json:"networks"`
	Fails    bool      `json:"-"` // by rule A3
}

// Network is the part of a [Report] about one network.
type Network struct {
	Network      ledger.Hash                  `json:"network"`
	Entries      map[ledger.Hash]string       `json:"entries"`
	Alarms       []election.Alarm             `json:"alarms"`
	Ballots      map[record.ContentID]*Ballot `json:"ballots"`
	Signed       map[ledger.Hash]bool         `json:"signed"`
	Books        map[record.ContentID]Book    `json:"books"`
	BookVerdicts count.Verdicts               `json:"book_verdicts"`
}

// Ballot is the result of a ballot or meeting.
type Ballot struct {
	Document   json.RawMessage     `json:"document"`
	Digest     ledger.Hash         `json:"digest"`
	Verdicts   count.Verdicts      `json:"verdicts"`
	Decryption election.Decryption `json:"decryption"`

	// If the registrar is frozen, rule M12 may give several usual entries or none. Summary and
	// SummaryDigest are then omitted from the report on the whole ledger.
	Summary       json.RawMessage `json:"summary,omitempty"`
	SummaryDigest json.RawMessage `json:"summary_digest,omitempty"`
}

// Book is the state of a book (rule B17).
type Book struct {
	Title        string                     `json:"title"`
	Transactions int                        `json:"transactions"`
	Balances     []Balance                  `json:"balances"`
	Promises     map[record.ContentID]int64 `json:"promises"`
	Closed       book.Date                  `json:"closed"`
}

// Balance is an account's balance in one fund.
type Balance struct {
	Account record.ContentID `json:"account"`
	Fund    record.ContentID `json:"fund"`
	book.Balance
}

// Count returns this program's report on an entry file. It covers the causal past of the entry with
// the hash at, or all networks if at is zero. The report has no network if the file lacks that entry.
func Count(tb testing.TB, file []byte, at ledger.Hash) *Report {
	tb.Helper()
	report := new(Report)
	reader, err := ledger.NewEntryFileReader(bytes.NewReader(file))
	must(tb, err)

	var later []*book.Book // of the networks read so far
	for reader != nil {
		c := newCounter(tb, reader)
		c.at = c.places[at]
		if at.IsZero() || c.at != nil {
			report.Networks = slices.Insert(report.Networks, 0, c.network())
			report.Fails = report.Fails || c.fails || slices.ContainsFunc(later, c.contradicts)
			later = append(later, c.books...)
		}
		must(tb, c.store.Close())
		reader, err = reader.Predecessor()
		must(tb, err)
	}
	return report
}

// counter counts one network.
type counter struct {
	tb        testing.TB
	store     *store.Store
	rules     *ledger.Rules
	entries   []*ledger.Entry
	places    map[ledger.Hash]*election.Place
	counted   *livecount.Ledger
	graph     count.Graph
	elections *livetally.Elections
	at        *election.Place // nil for the whole ledger

	books []*book.Book // the official ones
	fails bool
}

func newCounter(tb testing.TB, file *ledger.EntryFileReader) *counter {
	tb.Helper()
	c := &counter{tb: tb, rules: &file.Genesis().Rules, places: map[ledger.Hash]*election.Place{}}
	c.store, c.entries = load(tb, file)
	for _, e := range c.entries {
		c.places[e.Hash] = &election.Place{Origin: e.Header.Origin, Seq: e.Header.Seq, Hash: e.Hash}
	}

	c.counted = livecount.New(c.store, ledger.Origin{})
	c.elections = livetally.New(c.store, c.counted, ledger.Origin{})
	must(tb, c.elections.Update(tb.Context()))
	c.counted.View(func(g *count.Graph, _ *count.Counter, _ *store.Held) { g.Snapshot(&c.graph) })
	return c
}

func (c *counter) id(p *election.Place) count.ID {
	id, ok := c.graph.Find(p.Origin, p.Seq, p.Hash)
	if !ok {
		c.tb.Fatalf("entry %d of %v was not counted", p.Seq, p.Origin)
	}
	return id
}

func (c *counter) network() Network {
	n := Network{
		Network: c.store.Genesis().Network(),
		Entries: map[ledger.Hash]string{},
		Alarms:  []election.Alarm{},
		Ballots: map[record.ContentID]*Ballot{},
		Signed:  map[ledger.Hash]bool{},
		Books:   map[record.ContentID]Book{},
	}
	c.addStates(&n)
	c.addBooks(&n)
	for _, e := range c.entries {
		if state, held := n.Entries[e.Hash]; held && state != "unsound" {
			c.addRecord(&n, e)
			c.fails = c.fails || c.hasNewerRules(e)
		}
	}
	return n
}

func (c *counter) addStates(n *Network) {
	c.counted.View(func(g *count.Graph, states *count.Counter, _ *store.Held) {
		if c.at != nil {
			states = count.NewCounter(g, c.rules, nil)
			states.AddAll(g.Past(c.id(c.at)))
			states.Settle()
		}
		for hash, place := range c.places {
			if id := c.id(place); states.Has(id) {
				n.Entries[hash] = stateOf(states.Standing(id))
			}
		}

		tip := func(id count.ID) election.AlarmEntry {
			return election.AlarmEntry{Seq: g.Seq(id), Key: fmt.Sprintf("%x", g.Key(id))}
		}
		for _, a := range states.Alarms() {
			n.Alarms = append(n.Alarms, election.Alarm{Origin: a.Origin, A: tip(a.A), B: tip(a.B), Cosigners: a.Both})
		}
	})
}

func stateOf(s count.Standing) string {
	switch {
	case !s.Sound:
		return "unsound"
	case s.Confirmed:
		return "confirmed"
	case s.Backed:
		return "backed"
	}
	return "recorded"
}

// hasNewerRules reports whether a sound entry is a party's definition with newer rules than those of
// the specification. It implements rule A3 again, so that the expected exit code depends on neither
// this program's count nor the Python verifier.
func (c *counter) hasNewerRules(e *ledger.Entry) bool {
	definitions := map[string]struct {
		action record.Text
		newest int64
	}{
		election.KindBallot: {"define", 5},
		book.Kind:           {"create", 2},
	}
	want, ok := definitions[e.Header.Kind]
	if !ok || !c.rules.Names(e.Header.Origin) {
		return false
	}

	r, err := record.Parse(e.Record)
	must(c.tb, err)
	action, _ := r.Payload().Get(record.Text("Action"))
	value, _ := r.Payload().Get(record.Text("rules"))
	rules, isInt := value.(record.Int)
	return action == want.action && isInt && rules.Big().Cmp(big.NewInt(want.newest)) > 0
}

// addRecord adds the ballot that a sound entry defines, or the result that it signs.
func (c *counter) addRecord(n *Network, e *ledger.Entry) {
	if e.Header.Kind != election.KindBallot {
		return
	}
	r, err := record.Parse(e.Record)
	must(c.tb, err)
	event := election.Decode(e.Header.Kind, r)
	origin := e.Header.Origin

	if d := event.Definition; d != nil && d.Registrar == origin && c.rules.Names(origin) {
		n.Ballots[d.ID] = c.ballot(d)
	}
	if c.at != nil {
		return
	}
	if agrees, signed := c.checkSigned(origin, &event); signed {
		n.Signed[e.Hash] = agrees
		c.fails = c.fails || !agrees
	}
}

func (c *counter) ballot(d *election.Definition) *Ballot {
	result, document := c.result(d.ID, c.at)
	if result == nil {
		c.fails = true
		return nil
	}
	b := &Ballot{
		Document:   document,
		Digest:     sha256.Sum256(document),
		Verdicts:   result.Verdicts,
		Decryption: result.Sealed.Decryption(),
	}

	if c.store.EvidenceOf(d.Registrar) != nil && c.at == nil {
		return b
	}
	b.Summary = []byte("null")
	b.SummaryDigest = []byte("null")
	if summary := c.summary(d.ID, c.at); summary != nil {
		b.Summary = summary
		b.SummaryDigest = fmt.Appendf(nil, `"%x"`, sha256.Sum256(summary))
	}
	return b
}

// result returns a ballot's result and its document, or nil if there is none.
func (c *counter) result(ballot record.ContentID, at *election.Place) (r *election.Result, document []byte) {
	var err error
	if at == nil {
		r, err = c.elections.Result(c.tb.Context(), ballot, nil)
	} else {
		r, err = c.elections.CountAt(c.tb.Context(), ballot, *at, nil)
	}
	if c.isMissing(err) {
		return nil, nil
	}
	c.fails = c.fails || r.Sealed.Decryption() == election.DecryptionContradicted

	d, err := c.elections.Document(r)
	must(c.tb, err)
	document, err = d.Bytes()
	must(c.tb, err)
	return r, document
}

// summary returns a ballot's summary, or nil if there is none.
func (c *counter) summary(ballot record.ContentID, at *election.Place) []byte {
	s, err := c.elections.Summary(c.tb.Context(), ballot, at, nil)
	if c.isMissing(err) {
		return nil
	}
	raw, err := s.Bytes()
	must(c.tb, err)
	return raw
}

// isMissing reports whether err means that the rules give no result. Other errors fail the test.
func (c *counter) isMissing(err error) bool {
	if err == nil {
		return false
	}
	tallyFails := errors.Is(err, election.ErrTwoVerdicts) // rule V10
	if !tallyFails && !errors.Is(err, election.ErrItemSummary) && !errors.As(err, new(*election.UnknownBallotError)) {
		c.tb.Fatal(err)
	}
	return true
}

// checkSigned applies rule A2 to a record.
func (c *counter) checkSigned(origin ledger.Origin, e *election.Event) (agrees, signed bool) {
	claim := e.Certification
	if e.Result != nil {
		claim = &election.Certification{Ballot: e.Ballot, Digest: e.Result.Digest, At: e.Result.At}
	}
	if claim == nil {
		return false, false
	}
	d, err := c.elections.Definition(c.tb.Context(), claim.Ballot)
	if c.isMissing(err) {
		return false, false
	}
	signers := c.rules.Cosigners
	if e.Result == nil {
		signers, _ = election.Certifiers(c.rules, d.Registrar)
	}
	if !slices.Contains(signers, origin) {
		return false, false
	}

	var document []byte
	switch at := c.places[claim.At]; {
	case at == nil:
	case e.Result != nil:
		_, document = c.result(d.ID, at)
	default:
		document = c.summary(d.ID, at)
	}
	return document != nil && sha256.Sum256(document) == claim.Digest, true
}

func (c *counter) addBooks(n *Network) {
	live := livebook.New(c.store, c.counted)
	must(c.tb, live.Update(c.tb.Context()))
	live.View(func(books *book.Books, domain *book.Domain) {
		if c.at != nil {
			domain = books.Past(c.id(c.at))
		}
		n.BookVerdicts = append(count.Verdicts{}, books.Verdicts(domain)...)
		for _, id := range books.All(domain) {
			b, err := books.Book(domain, id)
			must(c.tb, err)
			if c.rules.Names(b.Definition().Writer) {
				n.Books[id] = describeBook(b)
				c.books = append(c.books, b) // valid from now on, because nothing updates it
			}
		}
	})
}

func describeBook(b *book.Book) Book {
	out := Book{
		Title:        b.Definition().Title,
		Transactions: b.Transactions(),
		Balances:     []Balance{},
		Promises:     map[record.ContentID]int64{},
		Closed:       b.Closed(),
	}
	for cell, balance := range b.Balances() {
		if balance != (book.Balance{}) {
			out.Balances = append(out.Balances, Balance{cell.Account, cell.Fund, balance})
		}
	}
	for p := range b.Promises() {
		out.Promises[p.ID] = p.Open
	}
	return out
}

// contradicts reports whether a book of a later network was brought forward from this one, and does
// not match its earlier book (rule B16).
func (c *counter) contradicts(later *book.Book) bool {
	forward := later.Forward()
	if forward == nil || forward.Network != c.store.Genesis().Network() {
		return false
	}
	return !slices.ContainsFunc(c.books, func(earlier *book.Book) bool {
		joined, _ := later.Join(earlier)
		return joined != nil
	})
}
