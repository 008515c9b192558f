package sealed

import (
	"crypto/ed25519"
	"errors"
	"io"
	"slices"
	"testing"

	"filippo.io/edwards25519"
)

// TestVotes encrypts random votes, and demands that each part of them matters.
func TestVotes(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 7, 3, 2, question(1, 0, 1), question(3, 2, 3))
	for n := range uint64(6) {
		v := w.vote(t, n+1, w.choose())
		if len(v.sealed) != w.election.VoteSize() {
			t.Fatalf("a vote of %d bytes, want %d", len(v.sealed), w.election.VoteSize())
		}
		if err := w.election.CheckOpening(v.key(), v.sealed, v.opening); err != nil {
			t.Fatal(err)
		}
		ballot, err := w.election.BeleniosBallot(v.key(), v.sealed)
		if err != nil {
			t.Fatal(err)
		}
		if card, sealed, err := w.election.ParseBallot(ballot); card != v.key() || !slices.Equal(sealed, v.sealed) || err != nil {
			t.Errorf("the ballot says another vote, %v", err)
		}
		if n > 0 {
			continue
		}
		for at := 0; at < len(v.sealed); at += 32 {
			changed := slices.Clone(v.sealed)
			changed[at+w.below(32)] ^= 1 << w.below(8)
			if err := w.election.CheckVote(v.key(), changed); !errors.Is(err, ErrProof) {
				t.Errorf("taken with part %d changed: %v", at/32, err)
			}
		}
		for _, plain := range v.opening.Plain {
			plain[1] = 1 - plain[1]
			if w.election.CheckOpening(v.key(), v.sealed, v.opening) == nil {
				t.Error("a device can lie about an option")
			}
			plain[1] = 1 - plain[1]
		}
	}
	seed := make([]byte, ed25519.SeedSize)
	for _, chosen := range [][][]bool{
		nil,
		{{true}},
		{{true}, {true}},
		{{true}, {true, false, false}},
		{{true, false}, {true, true, false}},
	} {
		if _, _, err := w.election.Encrypt(ed25519.NewKeyFromSeed(seed), 1, chosen, w); err == nil {
			t.Errorf("%v is encrypted", chosen)
		}
	}
}

// TestPoorGenerator uses a generator that always gives the same: no two proofs may share a random
// scalar, or they give away the secret.
func TestPoorGenerator(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 8, 3, 2, question(2, 0, 1))
	seen := make(map[Point]string)
	commitment := func(what string, p Proof, key Point) {
		challenge, response, err := p.values()
		if err != nil {
			t.Fatal(err)
		}
		public, err := key.onCurve()
		if err != nil {
			t.Fatal(err)
		}
		c := encodePoint(new(point).VarTimeDoubleScalarBaseMult(challenge, public, response))
		if before := seen[c]; before != "" {
			t.Errorf("%s and %s have one random scalar", before, what)
		}
		seen[c] = what
	}
	for _, seed := range []byte{1, 2} {
		card := ed25519.NewKeyFromSeed(slices.Repeat([]byte{seed}, 32))
		for n := range uint64(2) {
			sealed, _, err := w.election.Encrypt(card, n+1, [][]bool{{true, false}}, zeros{})
			if err != nil {
				t.Fatal(err)
			}
			v, err := w.election.parse(sealed)
			if err != nil {
				t.Fatal(err)
			}
			commitment("a vote", v.signature, Point(card.Public().(ed25519.PublicKey)))
			if alpha := v.answers[0].choices[1].alpha; seen[alpha] != "" {
				t.Error("two votes are encrypted alike")
			} else {
				seen[alpha] = "a choice"
			}
		}
	}
	trustee, a := w.trustees[0], w.hold(t, 2, 2, false)
	offer, err := trustee.Offer(zeros{})
	if err != nil {
		t.Fatal(err)
	}
	deal, err := trustee.Deal(w.offers, zeros{})
	if err != nil {
		t.Fatal(err)
	}
	ready, _, err := trustee.Ready(w.offers, w.deals, zeros{})
	if err != nil {
		t.Fatal(err)
	}
	signing := encodePoint(w.key.signers[0])
	commitment("the offer", offer.Certificate.Signature, signing)
	commitment("the coefficients", deal.Coefficients.Signature, signing)
	commitment("the deal", deal.Signature, signing)
	commitment("the knowledge", ready.Knowledge, ready.Key)
	commitment("the key", ready.Signature, signing)
	sum := w.election.NewSum()
	for _, v := range a.Voters {
		if err := sum.Add(v.Vote, 1); err != nil {
			t.Fatal(err)
		}
		share, err := trustee.Share(w.offers, w.deals, sum, zeros{})
		if err != nil {
			t.Fatal(err)
		}
		_, proofs, err := share.split(w.election.choices())
		if err != nil {
			t.Fatal(err)
		}
		for _, p := range proofs {
			commitment("a share", p, ready.Key)
		}
	}
	if _, _, err := w.election.Encrypt(ed25519.NewKeyFromSeed(make([]byte, 32)), 1, w.choose(), io.LimitReader(w, 31)); err == nil {
		t.Error("31 bytes of randomness are enough")
	}
}

// zeros is the poorest generator.
type zeros struct{}

func (zeros) Read(p []byte) (int, error) { clear(p); return len(p), nil }

// TestWrongSecrets has dealers and trustees lie about secrets.
func TestWrongSecrets(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 9, 4, 3, question(2, 0, 1))
	c := &w.ceremony
	victim, other := w.trustees[2], w.trustees[3]
	honest := w.deals[1].Secrets[2]
	key, err := c.verifyCertificate(3, &w.offers[2].Certificate)
	if err != nil {
		t.Fatal(err)
	}
	wrong, err := c.sealSecret(key, 2, 3, w.trustees[1].valueAt(4))
	if err != nil {
		t.Fatal(err)
	}
	for what, secret := range map[string][]byte{
		"the secret of another trustee": w.deals[1].Secrets[3],
		"the secret of another dealer":  w.deals[0].Secrets[2],
		"another value":                 wrong,
		"zeros":                         make([]byte, sealedSecretSize),
	} {
		deals := slices.Clone(w.deals)
		deals[1].Secrets = slices.Clone(deals[1].Secrets)
		deals[1].Secrets[2] = secret
		if err := c.CheckDeal(2, w.offers, &deals[1]); err != nil {
			t.Errorf("%s: everybody sees it: %v", what, err)
		}
		ready, complaint, err := victim.Ready(w.offers, deals, w)
		if ready != nil || complaint == nil || complaint.Dealer != 2 || err != nil {
			t.Fatalf("%s: %v, %v, %v", what, ready, complaint, err)
		}
		if guilty, err := c.Judge(3, *complaint, w.offers, deals); guilty != 2 || err != nil {
			t.Errorf("%s: trustee %d is to blame, %v", what, guilty, err)
		}
		if _, err := victim.Share(w.offers, deals, w.election.NewSum(), w); err == nil {
			t.Errorf("%s: a share of a key that was never made", what)
		}
	}
	w.deals[1].Secrets[2] = honest
	for what, complaint := range map[string]Complaint{
		"nothing is wrong":      {2, victim.secretKey},
		"another trustee's key": {2, other.secretKey},
		"no key":                {2, [32]byte{}},
		"no dealer":             {5, victim.secretKey},
	} {
		if guilty, err := c.Judge(3, complaint, w.offers, w.deals); guilty != 3 || err != nil {
			t.Errorf("%s: trustee %d is to blame, %v", what, guilty, err)
		}
	}
}

// TestCeremonyParts changes what trustees say, part by part.
func TestCeremonyParts(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 10, 3, 2, question(2, 0, 1))
	c := &w.ceremony
	if err := c.CheckOffer(2, &w.offers[0]); err == nil {
		t.Error("trustee 1's offer passes for trustee 2's")
	}
	others := *c
	others.Threshold = 3
	if err := others.CheckOffer(1, &w.offers[0]); err == nil {
		t.Error("an offer passes with another threshold")
	}
	offer := w.offers[0]
	offer.Certificate.Signature.Response[3] ^= 1
	if err := c.CheckOffer(1, &offer); err == nil {
		t.Error("an offer passes with another signature")
	}
	offers := slices.Clone(w.offers)
	offers[0].Commit[5] ^= 1
	if err := c.CheckDeal(1, offers, &w.deals[0]); err == nil {
		t.Error("a deal passes that the offer was not bound to")
	}
	again, err := NewTrustee(*c, 2, w.bytes32())
	if err != nil {
		t.Fatal(err)
	}
	second, err := again.Offer(w)
	if err != nil {
		t.Fatal(err)
	}
	offers = []Offer{w.offers[0], *second, w.offers[2]}
	if err := c.CheckDeal(1, offers, &w.deals[0]); err == nil {
		t.Error("a deal passes with a second offer of another trustee")
	}
	for what, change := range map[string]func(d *Deal){
		"other coefficients":         func(d *Deal) { d.Coefficients = w.deals[1].Coefficients },
		"another signature":          func(d *Deal) { d.Signature = w.deals[1].Signature },
		"an unsigned coefficient":    func(d *Deal) { d.Coefficients.Signature = d.Signature },
		"a secret missing":           func(d *Deal) { d.Secrets = d.Secrets[:2] },
		"a secret of another length": func(d *Deal) { d.Secrets = [][]byte{d.Secrets[0], d.Secrets[1][1:], d.Secrets[2]} },
	} {
		d := w.deals[0]
		change(&d)
		if c.CheckDeal(1, w.offers, &d) == nil {
			t.Errorf("a deal passes with %s", what)
		}
	}
	key := w.key.document.VerificationKeys[0]
	for what, change := range map[string]func(k *VerificationKey){
		"another key":       func(k *VerificationKey) { k.Key = w.key.document.VerificationKeys[1].Key },
		"another proof":     func(k *VerificationKey) { k.Knowledge.Response[0] ^= 1 },
		"another signature": func(k *VerificationKey) { k.Signature.Challenge[0] ^= 1 },
	} {
		k := key
		change(&k)
		if w.key.CheckPart(1, &k) == nil {
			t.Errorf("a verification key passes with %s", what)
		}
	}
}

// TestLogarithms looks for totals at the ends of what is possible.
func TestLogarithms(t *testing.T) {
	t.Parallel()
	for _, limit := range []int64{0, 1, 2, 3, 1000, MaxWeight} {
		l := newDlogTable(limit, 1)
		for _, n := range []int64{0, 1, limit / 3, limit - 1, limit} {
			if n < 0 || n > limit {
				continue
			}
			if got, ok := l.of(times(n, edwards25519.NewGeneratorPoint())); got != n || !ok {
				t.Errorf("up to %d: %d, %t; want %d", limit, got, ok, n)
			}
		}
		for _, n := range []int64{limit + 1, limit + l.size + 1, 2*limit + 2} {
			if got, ok := l.of(times(n, edwards25519.NewGeneratorPoint())); ok {
				t.Errorf("up to %d: found %d for %d", limit, got, n)
			}
		}
		if _, ok := l.of(new(point).Negate(edwards25519.NewGeneratorPoint())); ok {
			t.Errorf("up to %d: found -1", limit)
		}
	}
}

// TestFewerSharesThanTheThresholdMissTheKey interpolates every subset of the trustees' key shares.
func TestFewerSharesThanTheThresholdMissTheKey(t *testing.T) {
	t.Parallel()
	const trustees, threshold = 4, 3
	w := newWorld(t, 9, trustees, threshold, question(2, 0, 1))
	var shares []*scalar
	for _, trustee := range w.trustees {
		share, _, err := trustee.secret(w.offers, w.deals)
		shares = append(shares, sure(share, err))
	}
	for subset := range 1 << trustees {
		colluding, key := map[int]factors{}, number(0)
		for i := range trustees {
			if subset&(1<<i) != 0 {
				colluding[i+1] = factors{}
			}
		}
		for i := range colluding {
			key.MultiplyAdd(lagrange(i, colluding), shares[i-1], key)
		}
		if found := encodePoint(new(point).ScalarBaseMult(key)) == w.election.Key; found != (len(colluding) >= threshold) {
			t.Errorf("trustees %04b find the key: %v", subset, found)
		}
	}
}
