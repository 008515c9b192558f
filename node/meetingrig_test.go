package node

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"fmt"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/host"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/casting"
	"pyvnode/node/apps/ballots/trustee"
	"pyvnode/node/base/explain"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/identity"
	"pyvnode/node/frontend/web"
	"pyvnode/p2p"
)

// meetingRig is a meeting on real nodes, of which the first is the office. Several nodes all cosign.
type meetingRig struct {
	testing.TB
	options []RunOptions
	nodes   []*Running // nil while stopped
	id      record.ContentID
	cards   map[string]election.Code // by voter ID
}

// newMeetingRig starts the nodes. With quick, they do not pause for votes that are on their way.
func newMeetingRig(t testing.TB, parties int, quick bool, options ...func(*ledger.GenesisDoc, *RunOptions)) *meetingRig {
	t.Helper()
	r := &meetingRig{TB: t, nodes: make([]*Running, parties), cards: map[string]election.Code{}}
	doc := datadir.DefaultGenesis()
	if doc.Parties = (ledger.Parties{}); quick {
		doc.Strength = 0
	}
	for i := range parties {
		o := RunOptions{
			Options: Options{Data: filepath.Join(shortTemp(t), "node"), Logger: quietLog}, Cast: true, Patience: time.Minute,
			Network: p2p.Options{Listen: []string{"/ip4/127.0.0.1/tcp/0"}}, CastPage: &web.Options{Listen: "127.0.0.1:0"},
		}
		if quick {
			o.ViewAfter, o.WitnessAfter = 100*time.Millisecond, 100*time.Millisecond
		}
		for _, apply := range options {
			apply(&doc, &o)
		}
		must(t, durable.MkdirAll(o.Data))
		key, _, err := identity.Create(o.Data, rand.Reader)
		must(t, err)
		doc.Members, doc.Parties[ledger.OriginOf(key)] = append(doc.Members, ledger.OriginOf(key)), fmt.Sprint("party ", i)
		r.options = append(r.options, o)
	}
	g, _, err := FoundNetwork(t.Context(), r.options[0].Data, doc)
	must(t, err)
	t.Cleanup(func() {
		for i := range r.nodes {
			r.stop(i)
		}
	})
	for i := range parties {
		if i > 0 {
			_, err := DataDir(r.options[i].Data).Join(t.Context(), g)
			must(t, err)
		}
		r.start(i)
	}
	r.until("the nodes know each other", func() bool {
		return !slices.ContainsFunc(doc.Members, func(o ledger.Origin) bool {
			return o != r.nodes[0].host.Own && !r.nodes[0].host.Reachable(o)
		})
	})
	return r
}

func (r *meetingRig) start(i int) {
	r.Helper()
	o := r.options[i]
	for _, other := range r.nodes {
		if other != nil {
			o.Network.Peers = append(o.Network.Peers, *host.InfoFromHost(other.host.Streams))
		}
	}
	var err error
	r.nodes[i], err = Run(context.WithoutCancel(r.Context()), o)
	must(r, err)
}

func (r *meetingRig) stop(i int) {
	if r.nodes[i] != nil {
		must(r, r.nodes[i].Close())
		r.nodes[i] = nil
	}
}

func (r *meetingRig) until(what string, done func() bool) {
	r.Helper()
	for deadline := time.Now().Add(2 * time.Minute); !done(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(deadline) {
			r.Fatalf("timed out until %s", what)
		}
	}
}

func (r *meetingRig) elections(i int) ballots.Elections {
	return r.nodes[i].elections.Office(r.nodes[i].host.Writer)
}

func (r *meetingRig) meetings(i int) ballots.Meetings { return ballots.MeetingsOf(r.elections(i)) }

func (r *meetingRig) act(i int, a ballots.Act) *ballots.Acted {
	r.Helper()
	done, err := r.elections(i).Act(r.Context(), a, nil)
	must(r, err)
	return done
}

func voterID(i int) string { return fmt.Sprintf("m%04d", i) }

func voterIDs(from, to int) (ids []string) {
	for i := from; i < to; i++ {
		ids = append(ids, voterID(i))
	}
	return ids
}

// newCard gives a member a new code, and returns its public key.
func (r *meetingRig) newCard(voter string) string {
	r.cards[voter] = election.NewCode()
	return election.CardKeyOf(r.key(voter)).String()
}

func (r *meetingRig) key(voter string) ed25519.PrivateKey {
	return r.cards[voter].CardKey(r.genesis().Network(), r.id)
}

func (r *meetingRig) genesis() *ledger.Genesis {
	return r.nodes[slices.IndexFunc(r.nodes, func(n *Running) bool { return n != nil })].host.Genesis()
}

// convene defines and opens a meeting to which every trustee consents. change may edit the members.
func (r *meetingRig) convene(d ballots.BallotDraft, members int, change func(int, *ballots.Registering)) {
	r.Helper()
	d.Title = "General meeting"
	r.id = r.act(0, ballots.Act{Action: election.ActionDefine, Draft: &d}).Ballot.ID
	var all []ballots.Registering
	for i := range members {
		in := ballots.Registering{VoterID: voterID(i), Commit: fmt.Sprintf("%064d", i), Card: r.newCard(voterID(i))}
		if change != nil {
			change(i, &in)
		}
		all = append(all, in)
	}
	for some := range slices.Chunk(all, ballots.MaxEnrolled) {
		_, err := r.elections(0).Enroll(r.Context(), ballots.Enrolling{Ballot: r.id.String(), Voters: some}, nil)
		must(r, err)
	}
	r.act(0, ballots.Act{Action: election.ActionOpen, Ballot: r.id.String()})
	for i := 1; i < len(r.nodes); i++ {
		r.until("the partner's officer is asked to consent", func() bool {
			list, err := r.elections(i).List(r.Context(), ballots.ListBallots{Deciding: true}, nil)
			return err == nil && len(list) == 1 && list[0].Decides == election.ActionConsent
		})
		r.act(i, ballots.Act{Action: election.ActionConsent, Ballot: r.id.String()})
	}
	r.until("all have consented", func() bool {
		return !slices.ContainsFunc(r.status(0).Trustees, func(t ballots.MeetingTrustee) bool { return !t.Consented })
	})
}

func (r *meetingRig) status(i int) *ballots.MeetingStatus {
	r.Helper()
	s, err := r.meetings(i).Meeting(r.Context(), ballots.MeetingQuestion{Meeting: r.id.String()}, nil)
	must(r, err)
	return s
}

func (r *meetingRig) tryChair(c ballots.Chairing) (*ballots.MeetingStatus, error) {
	c.Meeting = r.id.String()
	return r.meetings(0).Chair(r.Context(), c, nil)
}

func (r *meetingRig) chair(c ballots.Chairing) *ballots.MeetingStatus {
	r.Helper()
	s, err := r.tryChair(c)
	must(r, err)
	return s
}

func (r *meetingRig) attend(in, out []string) {
	r.Helper()
	_, err := r.meetings(0).Attend(r.Context(), ballots.Attending{Meeting: r.id.String(), In: in, Out: out}, nil)
	must(r, err)
}

// motion returns the draft of an item with one motion.
func motion(title string, secret bool) ballots.BallotDraft {
	return ballots.BallotDraft{Title: title, Recorded: !secret, Questions: []ballots.DraftQuestion{{Text: title, Motion: true}}}
}

func (r *meetingRig) add(drafts ...ballots.BallotDraft) {
	r.Helper()
	r.chair(ballots.Chairing{Action: ballots.ChairAdd, Drafts: drafts})
}

// follow waits as a phone does until the state at a node is as wanted.
func (r *meetingRig) follow(node int, want func(*ballots.MeetingState) bool) *ballots.MeetingState {
	r.Helper()
	q := ballots.MeetingQuestion{Meeting: r.id.String()}
	for deadline := time.Now().Add(2 * time.Minute); ; {
		s, err := r.meetings(node).State(r.Context(), q, nil)
		must(r, err)
		if q.After = s.Version; want(s) {
			return s
		}
		if time.Now().After(deadline) {
			r.Fatalf("the meeting stays at %+v, with the item %+v", s, s.Item)
		}
	}
}

// offered waits until every running node offers an open item, and returns it.
func (r *meetingRig) offered() (item *ballots.ItemState) {
	r.Helper()
	agenda := r.status(0).Agenda
	id := *agenda[slices.IndexFunc(agenda, func(i ballots.AgendaItem) bool { return i.Phase == ballots.ItemOpen })].Ballot
	for i, n := range r.nodes {
		if n != nil {
			item = r.follow(i, func(s *ballots.MeetingState) bool { return s.Item != nil && s.Item.Ballot == id }).Item
		}
	}
	return item
}

func (r *meetingRig) open() *ballots.ItemState {
	r.Helper()
	r.chair(ballots.Chairing{Action: ballots.ChairOpen})
	return r.offered()
}

// counted waits for the result of the current item at a node.
func (r *meetingRig) counted(node int) *ballots.Tally {
	r.Helper()
	return r.follow(node, func(s *ballots.MeetingState) bool { return s.Item.Phase == ballots.ItemCounted }).Result
}

func (r *meetingRig) close() *ballots.Tally {
	r.Helper()
	r.chair(ballots.Chairing{Action: ballots.ChairClose})
	return r.counted(0)
}

// hallAddress is the address that all phones share.
var hallAddress = netip.MustParseAddr("203.0.113.5")

// send signs a statement with a card and sends it to a node. It is for the meeting, or else its item.
func (r *meetingRig) send(node int, key ed25519.PrivateKey, inMeeting bool, action election.Action, choices ...string) error {
	p, s, err := r.sign(node, key, inMeeting, action, choices...)
	if err == nil {
		_, err = r.nodes[node].casting.Client(hallAddress).Send(r.Context(), p.Genesis, s, election.CardKeyOf(key), casting.Recorded)
	}
	return err
}

// sign returns the statement for send, and the paper that it answers.
func (r *meetingRig) sign(node int, key ed25519.PrivateKey, inMeeting bool, action election.Action, choices ...string) (*casting.Paper, *election.Statement, error) {
	c, card := r.nodes[node].casting.Client(hallAddress), election.CardKeyOf(key)
	p, err := c.Card(r.Context(), r.genesis().Network(), r.id, card)
	if err == nil && !inMeeting {
		p, err = c.Item(r.Context(), p, card)
	}
	if err != nil {
		return nil, nil, err
	}
	chosen, err := p.Definition.Choose(choices)
	if err != nil {
		return nil, nil, err
	}
	s, _, err := p.Next(key, action, chosen, "", time.Now())
	if err == nil {
		err = s.Sign(key)
	}
	return p, s, err
}

// vote casts the same vote for several members, and waits until the office counts it.
func (r *meetingRig) vote(node int, choice string, voters ...string) {
	r.Helper()
	for _, voter := range voters {
		var err error
		r.until(voter+" is on the roll", func() bool {
			err = r.send(node, r.key(voter), false, election.ActionCast, choice)
			return reasonOf(err) != string(casting.RefusedNotRegistered)
		})
		must(r, err)
	}
	r.until("the votes reach the office", func() bool {
		all, err := r.meetings(0).Attendees(r.Context(), ballots.AttendeesQuestion{Meeting: r.id.String()}, nil)
		must(r, err)
		return !slices.ContainsFunc(all, func(a ballots.Attendee) bool { return !a.Voted && slices.Contains(voters, a.VoterID) })
	})
}

// keysDestroyed waits until no running node has a key share.
func (r *meetingRig) keysDestroyed() {
	r.Helper()
	r.until("the keys are destroyed", func() bool {
		return !slices.ContainsFunc(r.nodes, func(n *Running) bool {
			kept, err := trustee.In(n.o.Data).Ballots()
			return err != nil || len(kept) > 0
		})
	})
}

func reasonOf(err error) string {
	if err == nil {
		return ""
	}
	return explain.Error(err).Reason
}

// totals describes the first question of a result.
func totals(t *ballots.Tally) string {
	q, o := t.Document.Questions[0], t.OutcomeOf(0)
	var parts []string
	for _, option := range q.All.Options {
		parts = append(parts, fmt.Sprint(option.ID, " ", option.Measure(t.Weights)))
	}
	return fmt.Sprintf("%s of %d: %s%s", strings.Join(parts, ", "), q.All.Registered.Number, o.Motion, strings.Join(o.Elected, " "))
}

func (r *meetingRig) want(t *ballots.Tally, want string) {
	r.Helper()
	if got := totals(t); got != want {
		r.Errorf("%s: %s, want %s", t.Title, got, want)
	}
}

func (r *meetingRig) refused(err error, reason string) {
	r.Helper()
	if reasonOf(err) != reason {
		r.Errorf("the error is %v, want %s", err, reason)
	}
}
