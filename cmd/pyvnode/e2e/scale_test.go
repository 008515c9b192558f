//go:build linux && soak

package e2e

import (
	"bytes"
	"cmp"
	"context"
	"crypto/x509"
	"encoding/csv"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/peer"
	"golang.org/x/sync/errgroup"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/needtest"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/casting"
	"pyvnode/node/apps/ballots/electionapp"
)

// scaleRun is a secret election on four real nodes, of which each step is timed.
type scaleRun struct {
	*parties
	office *party
	voters int
	ballot record.ContentID
	client *http.Client
	pages  []string // the voting page of each node
	flags  []string
}

const scaleTitle = "Board"

// newScaleRun starts the nodes and defines the ballot. They run program, or this build if it is "".
func newScaleRun(t *testing.T, program string) *scaleRun {
	s := &scaleRun{voters: ledgertest.Number(t, "PYVNODE_VOTERS", 1000)}
	s.parties = foundParties(t, func(doc *ledger.GenesisDoc) { doc.Cosigners, doc.Quorum = doc.Members, 3 }, "office", "north", "south", "audit")
	s.office, s.bin = s.all[0], cmp.Or(program, s.bin)
	s.useTLS()
	for _, p := range s.all {
		s.pages = append(s.pages, s.startNode(p))
	}
	s.define()
	return s
}

// TestScaleRoll times only the first step of [TestScale], beside the program in PYVNODE_RELEASE.
func TestScaleRoll(t *testing.T) {
	roll := func(t *testing.T, program string) {
		s := newScaleRun(t, program)
		s.timed("roll and cards", s.enterRoll)
		s.until(s.office, "election", "open", scaleTitle, "--wait", "confirmed")
		for _, p := range s.all {
			p.stop()
		}
		s.all = nil // they have stopped, and keep more files than nothingLeft knows
	}
	t.Run("current", func(t *testing.T) { roll(t, "") })
	t.Run("release", func(t *testing.T) {
		release := os.Getenv("PYVNODE_RELEASE")
		if release == "" {
			needtest.Skip(t, "the absolute path of a release's program in PYVNODE_RELEASE")
		}
		roll(t, release)
	})
}

// TestScale holds a secret election with PYVNODE_VOTERS voters from the roll to an outsider's recount,
// and prints the figures of docs/design/benchmarks.md. It checks the result, and never the times.
func TestScale(t *testing.T) {
	s := newScaleRun(t, "")
	s.timed("roll and cards", s.enterRoll)
	s.until(s.office, "election", "open", scaleTitle, "--wait", "confirmed")
	votes, verifying := s.prepareVotes()

	voting := s.timed("votes", func() { s.cast(votes) })
	rate, limit := float64(s.voters)/voting.Seconds(), 1/verifying.Seconds()/float64(len(s.all))
	t.Logf("figure: %.0f votes/s, which is %.0f %% of the %.0f/s at which four nodes can verify them", rate, 100*rate/limit, limit)

	restarted := s.all[len(s.all)-1]
	s.logMemory(restarted)
	restarted.stop()
	s.timed("restart, until the turnout is known", func() {
		s.startNode(restarted)
		s.awaitTurnout(restarted)
	})
	// The cache gets an ID for every check that runs: one for each card, and one for each vote.
	proofs, err := os.Stat(filepath.Join(restarted.dir, electionapp.ProofsFile))
	must(t, err)
	if checks := int(proofs.Size() / ledger.HashSize); checks != 2*s.voters {
		t.Errorf("the restarted node has run %d checks, want %d", checks, 2*s.voters)
	}
	var digest ledger.Hash
	s.timed("close to result", func() {
		s.run(s.office, "election", "closing", scaleTitle)
		s.until(s.office, "election", "close", scaleTitle)
		digest = s.checkResult(s.until(s.office, "election", "result", scaleTitle))
	})
	export := filepath.Join(s.work, "ledger.entries")
	s.run(s.office, "export", "--raw", "--output", export)
	for _, p := range s.all {
		s.logMemory(p)
		p.stop()
	}
	outsider := &party{of: s.parties, name: "outsider", dir: filepath.Join(s.work, "outsider")}
	s.timed("an outsider's recount", func() {
		if s.checkResult(s.run(outsider, "election", "result", scaleTitle, "--in", export)) != digest {
			t.Error("the outsider gets another result")
		}
	})
	s.all = nil // they have stopped, and keep more files than nothingLeft knows
}

func (s *scaleRun) timed(what string, do func()) time.Duration {
	began := time.Now()
	do()
	took := time.Since(began)
	s.t.Logf("figure: %d voters, %s: %v", s.voters, what, took.Round(100*time.Millisecond))
	return took
}

func (s *scaleRun) run(p *party, args ...string) []byte {
	s.t.Helper()
	var stderr bytes.Buffer
	cmd := p.command(args...)
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		s.t.Fatalf("%s: %q: %v\n%s%s", p.name, args, err, out, &stderr)
	}
	return out
}

// until repeats a command until it succeeds. The test's timeout ends one that never does.
func (s *scaleRun) until(p *party, args ...string) []byte {
	for {
		if out, err := p.command(args...).Output(); err == nil {
			return out
		}
		time.Sleep(250 * time.Millisecond)
	}
}

// useTLS gives the nodes the certificate of package httptest, which its client trusts.
func (s *scaleRun) useTLS() {
	server := httptest.NewTLSServer(nil)
	defer server.Close()
	pair := server.TLS.Certificates[0]
	key, err := x509.MarshalPKCS8PrivateKey(pair.PrivateKey)
	must(s.t, err)
	for flag, block := range map[string]*pem.Block{
		"web-tls-cert": {Type: "CERTIFICATE", Bytes: pair.Certificate[0]}, "web-tls-key": {Type: "PRIVATE KEY", Bytes: key},
	} {
		file := filepath.Join(s.work, flag)
		must(s.t, os.WriteFile(file, pem.EncodeToMemory(block), 0o600))
		s.flags = append(s.flags, "--"+flag, file)
	}
	s.client = server.Client()
	transport := s.client.Transport.(*http.Transport)
	transport.MaxIdleConnsPerHost = scaleClients
	// Nodes limit the requests of an address, so each connection comes from its own, as voters do.
	var dialed atomic.Uint32
	transport.DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
		n := dialed.Add(1)
		d := net.Dialer{LocalAddr: &net.TCPAddr{IP: net.IPv4(127, 1, byte(n>>8), byte(n))}}
		return d.DialContext(ctx, network, address)
	}
}

// startNode starts a node, and returns the address of its voting page.
func (s *scaleRun) startNode(p *party) string {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	must(s.t, err)
	must(s.t, l.Close())
	p.start(append(s.flags, "--web-cast-listen", l.Addr().String())...)
	return "https://" + l.Addr().String()
}

func (s *scaleRun) define() {
	var defined ballots.Acted
	must(s.t, json.Unmarshal(s.until(s.office, "election", "define", "--title", scaleTitle, "--sealed",
		"--option", "ana=Ana", "--option", "ben=Ben", "--option", "cy=Cy"), &defined))
	s.ballot = defined.Ballot.ID
	for _, p := range s.all {
		s.until(p, "election", "trustee", "accept", scaleTitle)
	}
	for !bytes.Contains(s.run(s.office, "election", "status", scaleTitle), []byte(`"key":"made"`)) {
		time.Sleep(250 * time.Millisecond)
	}
}

func (s *scaleRun) enterRoll() {
	list := []byte("Name,Email\n")
	for n := range s.voters {
		list = fmt.Appendf(list, "Member %d,member%d@example.org\n", n, n)
	}
	file, key := filepath.Join(s.work, "members.csv"), filepath.Join(s.work, "vault.key")
	must(s.t, os.WriteFile(file, list, 0o600))
	s.run(s.office, "vault", "init", "--key-file", key)
	s.run(s.office, "election", "roll", file, "--ballot", scaleTitle, "--key-file", key, "--cards", filepath.Join(s.work, "cards"),
		"--node", s.office.tcp())
}

// scaleChoice returns the index of the option that the voter with a number chooses.
func scaleChoice(voter int) int { return voter % 5 % 3 }

// prepareVotes returns every voter's request, and the time per vote when all cores verify them.
func (s *scaleRun) prepareVotes() ([][]byte, time.Duration) {
	table, err := os.ReadFile(filepath.Join(s.work, "cards", "cards.csv"))
	must(s.t, err)
	rows, err := csv.NewReader(bytes.NewReader(table)).ReadAll()
	must(s.t, err)
	registered := map[election.CardKey]record.ContentID{}
	must(s.t, s.office.elections(func(e ballots.Elections) error {
		return e.Voters(s.t.Context(), ballots.VotersQuestion{Ballot: scaleTitle}, nil, func(v *ballots.Voter) error {
			registered[*v.Card] = v.Reg
			return nil
		})
	}))
	paper := s.paper()
	votes, column := make([][]byte, s.voters), slices.Index(rows[0], "card")
	var group errgroup.Group
	group.SetLimit(runtime.GOMAXPROCS(0))
	for n, row := range rows[1:] {
		group.Go(func() error {
			card, err := election.ParseCard(row[column])
			if err != nil {
				return err
			}
			key, own := card.Code.CardKey(paper.Genesis.Network(), s.ballot), *paper
			public, question := election.CardKeyOf(key), &paper.Definition.Questions[0]
			own.Registration = &election.Registration{ID: registered[public], Card: public}
			statement, _, err := own.Next(key, election.ActionCast, election.Choices{question.ID: {question.Options[scaleChoice(n)].ID}}, "", time.Now())
			if err == nil {
				err = statement.Sign(key)
			}
			if err == nil {
				votes[n], err = json.Marshal(casting.Request{Ballot: s.ballot, Card: &public, Statement: statement})
			}
			return err
		})
	}
	must(s.t, group.Wait())

	sample := make([]casting.Request, min(5000, len(votes)))
	for i := range sample {
		must(s.t, json.Unmarshal(votes[i], &sample[i]))
	}
	began := time.Now()
	for _, r := range sample {
		group.Go(func() error { return paper.Key.Election.CheckVote([32]byte(*r.Card), r.Statement.Sealed) })
	}
	must(s.t, group.Wait())
	return votes, time.Since(began) / time.Duration(len(sample))
}

// paper waits until every node takes votes, and returns the ballot as a voter's device sees it.
func (s *scaleRun) paper() (paper *casting.Paper) {
	for _, p := range s.all {
		info, err := peer.AddrInfoFromString(p.tcp())
		must(s.t, err)
		c, err := casting.Dial(s.t.Context(), *info)
		must(s.t, err)
		for paper = nil; paper == nil || !paper.Open; time.Sleep(250 * time.Millisecond) {
			paper, _ = c.Ballot(s.t.Context(), ledger.Hash{}, s.ballot) // fails while the node is catching up
		}
		must(s.t, c.Close())
	}
	return paper
}

// scaleClients is the number of votes that are sent at a time.
const scaleClients = 32

// cast sends the votes to the nodes in turn, and waits until every node has counted them all.
func (s *scaleRun) cast(votes [][]byte) {
	var group errgroup.Group
	group.SetLimit(scaleClients)
	for n, vote := range votes {
		group.Go(func() error {
			answer, err := s.client.Post(s.pages[n%len(s.pages)]+"/api/v1/votes", "application/json", bytes.NewReader(vote))
			if err != nil {
				return err
			}
			defer func() { _ = answer.Body.Close() }()
			body, err := io.ReadAll(answer.Body)
			if err == nil && answer.StatusCode != http.StatusOK {
				err = fmt.Errorf("vote %d: %s: %s", n, answer.Status, body)
			}
			return err
		})
	}
	must(s.t, group.Wait())
	for _, p := range s.all {
		s.awaitTurnout(p)
	}
}

func (s *scaleRun) awaitTurnout(p *party) {
	for {
		var status ballots.BallotStatus
		must(s.t, json.Unmarshal(s.until(p, "election", "status", scaleTitle), &status))
		if status.Roll.Voted.Number == int64(s.voters) {
			return
		}
		time.Sleep(250 * time.Millisecond)
	}
}

// checkResult compares a result document with the votes that were cast, and returns its digest.
func (s *scaleRun) checkResult(raw []byte) ledger.Hash {
	d, err := election.ParseDocument(raw)
	must(s.t, err)
	var want [3]int64
	for n := range s.voters {
		want[scaleChoice(n)]++
	}
	for i, o := range d.Questions[0].All.Options {
		if o.Weight != want[i] {
			s.t.Errorf("%s has %d votes, want %d", o.ID, o.Weight, want[i])
		}
	}
	digest, err := d.Digest()
	must(s.t, err)
	return digest
}

func (s *scaleRun) logMemory(p *party) {
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", p.cmd.Process.Pid))
	must(s.t, err)
	_, rest, _ := strings.Cut(string(status), "VmHWM:")
	var kiB int
	_, err = fmt.Sscan(rest, &kiB)
	must(s.t, err)
	s.t.Logf("figure: %d voters, peak memory of %s: %d MiB", s.voters, p.name, kiB>>10)
}
