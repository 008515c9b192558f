package ballots_test

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger/election"
	"pyvnode/ledger/election/electiontest"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/sealed"
	"pyvnode/ledger/store"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/core/records"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
)

// secretNode holds a secret ballot as the node of one of its trustees.
type secretNode struct {
	*electiontest.Secret
	t     *testing.T
	node  *nodetest.Party
	e     ballots.Elections
	q     ballots.BallotQuestion
	taken int
}

func newSecretNode(t *testing.T, weights bool) *secretNode {
	t.Helper()
	return nodeOf(t, electiontest.NewSecret(t, weights))
}

// nodeOf returns a node that holds everything written so far.
func nodeOf(t *testing.T, s *electiontest.Secret) *secretNode {
	t.Helper()
	p := nodetest.Opened(t, s.Network.Genesis, store.Options{Key: ledgertest.Key("anna")})
	p.Own = ledgertest.Origin("anna")
	p.Reader = records.NewReader(p.S, &p.Own)
	n := &secretNode{Secret: s, t: t, node: p, e: ballottest.Elections(p), q: ballots.BallotQuestion{Ballot: s.Definition.ID.String()}}
	n.take()
	return n
}

// take lets the node have what was written.
func (n *secretNode) take() {
	n.t.Helper()
	_, err := n.node.S.Ingest(n.t.Context(), n.Network.Entries[n.taken:]...)
	nodetest.Must(n.t, err)
	nodetest.Must(n.t, n.node.S.VerifySignatures(n.t.Context(), nil))
	n.taken = len(n.Network.Entries)
}

func (n *secretNode) tally() *ballots.Tally {
	n.t.Helper()
	tally, err := n.e.Tally(n.t.Context(), ballots.TallyQuestion{BallotQuestion: n.q}, nil)
	nodetest.Must(n.t, err)
	return tally
}

// table returns a table as a spreadsheet has it.
func (n *secretNode) table(name string) string {
	n.t.Helper()
	table, err := ballots.NewBallotTable(n.t.Context(), n.e, n.q, name, nil)
	nodetest.Must(n.t, err)
	var out bytes.Buffer
	nodetest.Must(n.t, table.CSV(&out))
	return out.String()
}

// hides wants nothing to be known but the turnout, and words that say so.
func (n *secretNode) hides(words string) {
	n.t.Helper()
	status, err := n.e.Status(n.t.Context(), n.q, nil)
	nodetest.Must(n.t, err)
	if !strings.Contains(status.Secrecy(), words) || status.Roll.Voted.Number != electiontest.SecretVoters-1 {
		n.t.Errorf("%d voted, and the status says %q; want %q", status.Roll.Voted.Number, status.Secrecy(), words)
	}
	sums, err := n.e.Tally(n.t.Context(), ballots.TallyQuestion{BallotQuestion: n.q, Sums: true}, nil)
	nodetest.Must(n.t, err)
	for _, t := range []*ballots.Tally{sums, n.tally()} {
		raw, err := json.Marshal(t.Document)
		nodetest.Must(n.t, err)
		if t.Secrecy() != status.Secrecy() || strings.Contains(string(raw), `"options"`) || strings.Contains(string(raw), `"blank"`) || strings.Contains(string(raw), `"valid"`) {
			n.t.Errorf("the count says %q, and %s", t.Secrecy(), raw)
		}
		if _, err := t.ResultDocument(); nodetest.Reason(err) != "count-not-open" {
			n.t.Errorf("a result document: %v", err)
		}
	}
	if text := n.table(ballots.ResultsTable); regexp.MustCompile(`\bAna\b`).MatchString(text) || strings.Contains(text, "blank") || !strings.Contains(text, words) {
		n.t.Errorf("the table of results is %s", text)
	}
	if _, err := n.e.Certificate(n.t.Context(), n.q, nil); !slices.Contains([]string{"not-closed", "count-not-open"}, nodetest.Reason(err)) {
		n.t.Errorf("a certificate: %v", err)
	}
	if err := ballots.WriteArchive(n.t.Context(), n.e, n.q, nil, new(bytes.Buffer)); nodetest.Reason(err) != "count-not-open" || !strings.Contains(err.Error(), words) {
		n.t.Errorf("an archive: %v", err)
	}
}

// tracked wants the story of each voter to have the tracker that the voter's device showed, and no choice.
func (n *secretNode) tracked() {
	n.t.Helper()
	events := n.table(ballots.EventsTable)
	for v, vote := range n.Votes[:electiontest.SecretVoters-1] {
		tracker, err := n.Election.Tracker(sealed.Point(n.Voters[v].Card), vote)
		nodetest.Must(n.t, err)
		for _, what := range []string{n.Voters[v].VoterID, tracker} {
			story, err := n.e.Explain(n.t.Context(), ballots.ExplainQuestion{BallotQuestion: n.q, What: what}, nil)
			nodetest.Must(n.t, err)
			i := slices.IndexFunc(story.Events, func(e ballots.ToldEvent) bool { return e.Class == election.Counted })
			if story.Voter != n.Voters[v].VoterID || !strings.Contains(story.Outcome, " "+tracker+" counts") || i < 0 || story.Events[i].Tracker != tracker || story.Events[i].Chosen != "" {
				n.t.Fatalf("%s is told %+v, want the tracker %s", what, story, tracker)
			}
		}
		if !strings.Contains(events, tracker) {
			n.t.Errorf("the table of events lacks %s", tracker)
		}
	}
	if strings.Contains(events, "blank") || !strings.Contains(events, "tracker") {
		n.t.Errorf("the table of events says what was chosen: %s", events)
	}
}

// TestSecretBallot checks that responses reveal only the turnout of a secret ballot until the
// trustees decrypt its tally. Voters can find their trackers both before and after the decryption.
func TestSecretBallot(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	n := newSecretNode(t, false)
	n.hides("the count is opened after the close by any 2 of these 3 parties: Anna's club, Bert's bank, Cora's church")
	n.tracked()
	n.Close()
	n.take()
	n.hides("It waits for Anna's club, Bert's bank, Cora's church")
	refused(t, n.e, ballots.Act{Action: election.ActionResult, Ballot: "Board"}, "count-not-open", "there is no result to state yet")

	n.OpenCount()
	n.take()
	n.tracked()
	tally := n.tally()
	all := tally.Document.Questions[0].All
	if tally.Secrecy() != "" || all.Options[0].Number != 7 || all.Options[1].Number != 3 || all.Blank.Number != 1 || all.NotVoted.Number != 1 ||
		tally.Outcome(&tally.Document.Questions[0], "a") != "elected" {
		t.Errorf("the count is %+v", all)
	}
	if text := n.table(ballots.ResultsTable); !strings.Contains(text, ",a,Ana,7,7,elected") || !strings.Contains(text, ",,blank votes,1,1,") {
		t.Errorf("the table of results is %s", text)
	}
	n.Sign(&election.ResultClaim{At: *tally.Document.Close, Digest: tally.Digest})
	n.take()
	certificate, err := n.e.Certificate(t.Context(), n.q, nil)
	nodetest.Must(t, err)
	file := filepath.Join(t.TempDir(), "certificate.json")
	nodetest.Must(t, os.WriteFile(file, certificate.Bytes, 0o600))
	checked, err := ballots.CheckCertificate(n.Network.Genesis, file)
	nodetest.Must(t, err)
	if got := checked.Results(); len(checked.Signed) != 2 || !slices.Contains(got, [2]string{"q", "a: 7 (weight 7), elected"}) {
		t.Errorf("%d signed that the result is %q", len(checked.Signed), got)
	}

	var archive bytes.Buffer
	nodetest.Must(t, ballots.WriteArchive(t.Context(), n.e, n.q, nil, &archive))
	ledgertest.Verifier(t, n.Network.Genesis, append(n.forged(), ledgertest.Case{Name: "the count with its certificate", Archive: archive.Bytes(), Certificate: certificate.Bytes}))
	if want := `{"result":[[1,7,3]`; !bytes.Contains(archive.Bytes(), []byte(want)) {
		t.Errorf("the archive lacks the totals %s", want)
	}
}

// forged returns archives of two voters' votes in which somebody who has all keys changed something, and one that is right.
func (n *secretNode) forged() (cases []ledgertest.Case) {
	n.t.Helper()
	key, err := n.Ballot.NewKey(n.Offers, n.Deals)
	nodetest.Must(n.t, err)
	var parts []sealed.VerificationKey
	for number := range n.Trustees.Ballot.Trustees {
		parts = append(parts, n.Ready(number+1, 0, nil, n.Offers, n.Deals).Key)
	}
	nodetest.Must(n.t, key.Complete(parts))
	add := func(name, reason string, change func(*sealed.Archive)) {
		sum := n.Election.NewSum()
		a := &sealed.Archive{Election: n.Election, Key: key, Totals: sealed.Totals{{1, 0, 1}}}
		for _, v := range []int{2, 3, electiontest.SecretVoters - 1} { // Ben, nobody, and one who did not vote
			if a.Voters = append(a.Voters, sealed.Voter{Card: sealed.Point(n.Voters[v].Card), Weight: 1, Vote: bytes.Clone(n.Votes[v])}); n.Votes[v] != nil {
				nodetest.Must(n.t, sum.Add(n.Votes[v], 1))
			}
		}
		a.Sum = sum.Document()
		for _, number := range []int{1, 3} {
			a.Shares = append(a.Shares, n.Share(number, 0, sum).Share)
		}
		change(a)
		if err := a.Verify(ledgertest.InTurn); (err == nil) != (reason == "") {
			n.t.Errorf("%s: %v", name, err)
		}
		var out bytes.Buffer
		nodetest.Must(n.t, a.Write(&out))
		cases = append(cases, ledgertest.Case{Name: name, Reason: reason, Archive: out.Bytes()})
	}
	add("two votes", "", func(*sealed.Archive) {})
	add("another result", "count", func(a *sealed.Archive) { a.Totals[0] = []int64{1, 1, 0} })
	add("a vote is left out", "count", func(a *sealed.Archive) { a.Voters[0].Vote = nil })
	add("a vote with a false proof", "count", func(a *sealed.Archive) { a.Voters[0].Vote[len(a.Voters[0].Vote)-100] ^= 1 })
	add("a share of another trustee", "count", func(a *sealed.Archive) { a.Shares[0].Trustee = 2 })
	add("a vote counts twice", "count", func(a *sealed.Archive) { a.Weights, a.Voters[0].Weight = true, 2 })
	return cases
}

// TestSecretWeights: where secret votes count by weight, nobody knows how many chose an option, and nothing says that nobody did.
func TestSecretWeights(t *testing.T) {
	t.Parallel()
	n := newSecretNode(t, true)
	n.Close()
	n.OpenCount()
	n.take()
	tally := n.tally()
	all := &tally.Document.Questions[0].All
	if !all.WeightsAlone() || all.Options[0].Weight != 100 || all.Options[1].Weight != 40 || all.Voted().Number != electiontest.SecretVoters-1 {
		t.Errorf("the count is %+v", all)
	}
	raw, err := tally.ResultDocument()
	nodetest.Must(t, err)
	if !strings.Contains(string(raw), `"options":[{"id":"a","weight":100},{"id":"b","weight":40}]`) {
		t.Errorf("the document is %s", raw)
	}
	if again, err := election.ParseDocument(raw); err != nil || !slices.Equal(again.Questions[0].All.Options, all.Options) {
		t.Errorf("the document is read as %+v, %v", again, err)
	}
	if text := n.table(ballots.ResultsTable); !strings.Contains(text, ",a,Ana,,100,elected") {
		t.Errorf("the table of results is %s", text)
	}
}
