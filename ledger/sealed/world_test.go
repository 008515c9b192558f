package sealed

import (
	"crypto/ed25519"
	"fmt"
	"math/rand/v2"
	"sync"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
)

// world is a sealed ballot that was held with random numbers of one seed.
type world struct {
	*rand.ChaCha8
	ceremony Ceremony
	trustees []*Trustee
	offers   []Offer
	deals    []Deal
	key      *Key
	election *Election
}

func (w *world) below(n int) int { return int(w.Uint64() % uint64(n)) }

func (w *world) bytes32() (b [32]byte) {
	_, _ = w.Read(b[:]) // which never fails
	return b
}

// newWorld makes a key for some questions.
func newWorld(t testing.TB, seed uint64, trustees, threshold int, questions ...Question) *world {
	t.Helper()
	w := &world{ChaCha8: rand.NewChaCha8([32]byte{byte(seed), byte(seed >> 8), byte(seed >> 16), byte(seed >> 24), byte(seed >> 32)})}
	w.ceremony = Ceremony{Network: ledger.Hash(w.bytes32()), Ballot: record.ContentID(w.bytes32()), Trustees: trustees, Threshold: threshold}
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	for i := range trustees {
		trustee, err := NewTrustee(w.ceremony, i+1, w.bytes32())
		must(err)
		offer, err := trustee.Offer(w)
		must(err)
		must(w.ceremony.CheckOffer(i+1, offer))
		w.trustees, w.offers = append(w.trustees, trustee), append(w.offers, *offer)
	}
	for i, trustee := range w.trustees {
		deal, err := trustee.Deal(w.offers, w)
		must(err)
		must(w.ceremony.CheckDeal(i+1, w.offers, deal))
		w.deals = append(w.deals, *deal)
	}
	var err error
	w.key, err = w.ceremony.NewKey(w.offers, w.deals)
	must(err)
	var keys []VerificationKey
	for _, trustee := range w.trustees {
		key, complaint, err := trustee.Ready(w.offers, w.deals, w)
		must(err)
		if complaint != nil {
			t.Fatalf("a complaint about trustee %d", complaint.Dealer)
		}
		keys = append(keys, *key)
	}
	must(w.key.Complete(keys))
	w.election, err = NewElection(w.ceremony.Network, w.ceremony.Ballot, fmt.Sprintf("Ballot %d <&>", seed), questions, w.key.Public())
	must(err)
	return w
}

// question returns one with so many options.
func question(options, least, most int) Question {
	q := Question{Text: "Who?", Min: least, Max: most}
	for i := range options {
		q.Options = append(q.Options, fmt.Sprintf("Option %d", i+1))
	}
	return q
}

// choose returns random choices that are allowed.
func (w *world) choose() [][]bool {
	chosen := make([][]bool, len(w.election.Questions))
	for i, q := range w.election.Questions {
		chosen[i] = make([]bool, len(q.Options))
		if w.below(5) == 0 {
			continue // blank
		}
		for n := q.least() + w.below(q.Max-q.least()+1); n > 0; {
			if at := w.below(len(q.Options)); !chosen[i][at] {
				chosen[i][at] = true
				n--
			}
		}
	}
	return chosen
}

// vote is a card's vote in a world.
type castVote struct {
	card    ed25519.PrivateKey
	sealed  []byte
	opening *Opening
}

func (v castVote) key() Point { return Point(v.card.Public().(ed25519.PublicKey)) }

func (w *world) vote(t testing.TB, n uint64, chosen [][]bool) castVote {
	t.Helper()
	seed := w.bytes32()
	card := ed25519.NewKeyFromSeed(seed[:])
	sealed, opening, err := w.election.Encrypt(card, n, chosen, w)
	if err != nil {
		t.Fatal(err)
	}
	return castVote{card, sealed, opening}
}

// hold holds the ballot for some voters, of whom the first vote. The totals are counted in the open, so
// the archive is right only if opening the sum gives the same.
func (w *world) hold(t testing.TB, voters, votes int, weights bool) *Archive {
	t.Helper()
	a, sum := &Archive{Election: w.election, Key: w.key, Weights: weights}, w.election.NewSum()
	for _, q := range w.election.Questions {
		a.Totals = append(a.Totals, make([]int64, 1+len(q.Options)))
	}
	for i := range voters {
		v := w.vote(t, uint64(i+1), w.choose())
		voter := Voter{Card: v.key(), Weight: 1}
		if weights {
			voter.Weight = int64(1 + w.below(1000))
		}
		if i < votes {
			voter.Vote = v.sealed
			if err := sum.Add(v.sealed, voter.Weight); err != nil {
				t.Fatal(err)
			}
			for i, plain := range v.opening.Plain {
				for n, m := range plain {
					a.Totals[i][n] += int64(m) * voter.Weight
				}
			}
		}
		a.Voters = append(a.Voters, voter)
	}
	a.Sum = sum.Document()
	first := w.below(w.ceremony.Trustees - w.ceremony.Threshold + 1)
	for _, trustee := range w.trustees[first : first+w.ceremony.Threshold] {
		share, err := trustee.Share(w.offers, w.deals, sum, w)
		if err != nil {
			t.Fatal(err)
		}
		a.Shares = append(a.Shares, *share)
	}
	return a
}

// onBothCores is ledgertest.InTurn with two goroutines.
func onBothCores(n int, do func(i int) error) error {
	errs := make([]error, 2)
	var wg sync.WaitGroup
	for core := range errs {
		wg.Go(func() {
			errs[core] = ledgertest.InTurn((n-core+1)/2, func(i int) error { return do(2*i + core) })
		})
	}
	wg.Wait()
	for _, err := range errs {
		if err != nil {
			return err
		}
	}
	return nil
}
