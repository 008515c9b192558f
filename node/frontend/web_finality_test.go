package frontend_test

import (
	"crypto/rand"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
	"pyvnode/node"
	"pyvnode/node/base/access/users"
	"pyvnode/node/core/identity"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/webtest"
)

// scriptedBallot writes the logs of an office and three cosigners, of which two are a quorum. The
// cosigner cora may fork her log.
type scriptedBallot struct {
	t       *testing.T
	genesis *ledger.Genesis
	id      record.ContentID
	logs    map[string]*ledger.Log
	heads   map[string]ledger.Citation // the head of each party's log, which the next entry will cite
	entries []*ledger.Entry
}

// openScriptedBallot returns an open ballot with one voter.
func openScriptedBallot(t *testing.T) *scriptedBallot {
	parties := []string{"anna", "bert", "cora", "office"}
	doc := ledgertest.Doc(parties...)
	doc.Cosigners = slices.Clone(doc.Members[:3])
	doc.Quorum = 2
	doc.Parties = ledger.Parties{}
	for i, name := range []string{"Anna's club", "Bert's bank", "Cora's church", "Election office"} {
		doc.Parties[doc.Members[i]] = name
	}
	b := &scriptedBallot{
		t:       t,
		genesis: ledgertest.Genesis(t, doc),
		logs:    map[string]*ledger.Log{},
		heads:   map[string]ledger.Citation{},
	}
	for _, party := range parties {
		b.logs[party] = &ledger.Log{Origin: ledgertest.Origin(party)}
	}

	options := []election.Option{{ID: "a", Label: "Ana"}, {ID: "b", Label: "Ben"}}
	definition := &election.Definition{
		Registrar: ledgertest.Origin("office"),
		Title:     "Board",
		UUID:      "u",
		Voters:    election.ByCard,
		Questions: []election.Question{{ID: "q", Text: "Who chairs?", Max: 1, Seats: 1, Options: options}},
	}
	payload, err := definition.Payload()
	b.id = b.write("office", election.KindBallot, payload, err)

	voter := &election.Registration{
		Ballot:       b.id,
		BUUID:        "u",
		VoterID:      "v",
		ElectronicID: "e",
		Weight:       1,
		Commit:       "x",
		Card:         election.CardKeyOf(ledgertest.Key("voter")),
	}
	payload, err = voter.Payload()
	b.write("office", election.KindVote, payload, err)

	payload, err = (&election.Open{Registered: 1, Weight: 1}).Payload(b.id)
	b.write("office", election.KindBallot, payload, err)
	return b
}

// add appends a record to a party's log, citing the heads of other parties.
func (b *scriptedBallot) add(party string, draft *ledger.Draft, cited ...string) {
	var seen []ledger.Citation
	for _, other := range cited {
		if head, ok := b.heads[other]; ok {
			seen = append(seen, head)
		}
	}

	log := b.logs[party]
	e, err := log.Sign(b.genesis, ledgertest.Key(party), draft, seen, ledgertest.Start.UnixMilli(), nil)
	nodetest.Must(b.t, err)
	log.Advance(e)
	b.heads[party] = e.Citation()
	b.entries = append(b.entries, e)
}

// vouch adds a note that cites the heads of other parties.
func (b *scriptedBallot) vouch(party string, cited ...string) {
	b.add(party, ledgertest.Draft(b.t, b.genesis, "note", len(b.entries)), cited...)
}

// write adds a record that cites all other parties but cora.
func (b *scriptedBallot) write(party, kind string, payload *record.Dict, err error) record.ContentID {
	b.t.Helper()
	nodetest.Must(b.t, err)
	checker := ledger.Checker{Genesis: b.genesis}
	draft, err := checker.Draft(kind, ledgertest.Fresh(b.t, payload))
	nodetest.Must(b.t, err)

	others := slices.DeleteFunc([]string{"anna", "bert", "office"}, func(p string) bool { return p == party })
	b.add(party, draft, others...)
	return draft.Facts.ContentID
}

// close closes the ballot, but leaves the close record unconfirmed. The cosigners anna and bert
// both cite it. Confirmation would need both to see the other's citation, and only anna does.
func (b *scriptedBallot) close() {
	payload, err := election.OfficerPayload(election.ActionClosing, b.id)
	b.write("office", election.KindBallot, payload, err)
	closing := b.entries[len(b.entries)-1].Hash
	for _, cosigner := range []string{"anna", "bert", "anna"} {
		b.vouch(cosigner, "office")
	}
	for _, cosigner := range []string{"anna", "bert"} {
		payload, err := election.ClosingsPayload(election.ActionView, []ledger.Hash{closing})
		b.write(cosigner, election.KindBallot, payload, err)
	}

	payload, err = election.OfficerPayload(election.ActionClose, b.id)
	b.write("office", election.KindBallot, payload, err)
	b.vouch("bert", "office")
	b.vouch("anna", "office", "bert")
}

// fork makes cora sign a second first entry, which becomes her head.
func (b *scriptedBallot) fork() {
	b.logs["cora"] = &ledger.Log{Origin: ledgertest.Origin("cora")}
	b.vouch("cora")
}

// save returns the data directory of an observer that has all entries.
func (b *scriptedBallot) save() string {
	t := b.t
	home, err := os.MkdirTemp("", "w") // short enough for a socket
	nodetest.Must(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(home) })
	dir := filepath.Join(home, "node")
	nodetest.Must(t, store.CreateDir(t.Context(), dir, b.genesis))

	d, _, err := store.OpenDir(t.Context(), dir, store.DirOptions{})
	nodetest.Must(t, err)
	for _, e := range b.entries {
		_, err := d.IngestDisputed(t.Context(), e)
		if evidence := storetest.Evidence(t, d.Store, err); evidence != nil {
			_, err = d.AddEvidence(t.Context(), evidence)
			nodetest.Must(t, err)
			_, err = d.IngestDisputed(t.Context(), e)
		}
		nodetest.Must(t, err)
	}
	nodetest.Must(t, d.Close())

	_, _, err = identity.Create(dir, rand.Reader)
	nodetest.Must(t, err)
	return dir
}

func TestPagesCallAResultFinalOnlyWithoutDoubt(t *testing.T) {
	t.Parallel()
	const final = "This result is final."
	for name, c := range map[string]struct {
		hold    func(*scriptedBallot)
		console string // text expected on the console's ballot and count pages
		public  string // text expected on the members' page and in the minutes
	}{
		"confirmed": {
			hold: func(b *scriptedBallot) {
				b.close()
				b.vouch("cora", "anna", "bert", "office")
			},
			console: final,
		},
		"unconfirmed": {
			hold:    (*scriptedBallot).close,
			console: "will be final",
			public:  "provisional until partners confirm",
		},
		"lapsed": {
			hold: func(b *scriptedBallot) {
				b.close()
				b.vouch("cora", "anna", "bert", "office")
				b.fork()
			},
			console: "has since signed conflicting records",
			public:  "has since signed conflicting records",
		},
		"alarm": {
			hold: func(b *scriptedBallot) {
				b.vouch("cora")
				b.vouch("anna", "cora")
				b.fork()
				b.vouch("bert", "cora")
				b.close()
				b.vouch("bert", "anna")
			},
			console: "cannot be trusted",
			public:  "cannot be trusted",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := openScriptedBallot(t)
			c.hold(b)
			s := webtest.RunSite(t, b.save(), web.Options{}, func(o *node.RunOptions) { o.Public = &web.Options{Listen: "127.0.0.1:0"} })
			public := &webtest.Site{T: t, URL: s.Node.Status().Public}
			officer := s.Officer("olga", users.Officer)

			path := "/elections/" + b.id.String()
			for _, page := range []webtest.Answer{
				s.Get(officer, path).Want(t, http.StatusOK, c.console),
				s.Get(officer, path+"/count").Want(t, http.StatusOK, c.console),
				s.Get(officer, path+"/files/minutes.html").Want(t, http.StatusOK, c.public),
				public.Get(public.Browser(), "/en"+path).Want(t, http.StatusOK, c.public),
			} {
				assures := strings.Contains(page.Text, final) || strings.Contains(page.Text, "Final result")
				if assures != (name == "confirmed") {
					t.Errorf("%s calls the result final: %v", page.Request.URL.Path, assures)
				}
			}
		})
	}
}
