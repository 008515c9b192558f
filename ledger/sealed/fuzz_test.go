package sealed

import (
	"bytes"
	"testing"
)

// What reads bytes of others never fails on them, and takes one form only: what it takes is written as
// it was read.

func FuzzElection(f *testing.F) {
	f.Add(vectorElection(f).Document())
	f.Fuzz(func(t *testing.T, document []byte) {
		if e, err := ParseElection(document); err == nil && !bytes.Equal(e.Document(), document) {
			t.Errorf("written as %s", e.Document())
		}
	})
}

func FuzzKey(f *testing.F) {
	f.Add(newWorld(f, 1, 2, 2, question(1, 0, 1)).key.Document())
	f.Fuzz(func(t *testing.T, document []byte) {
		if k, err := ParseKey(document); err == nil && !bytes.Equal(k.Document(), document) {
			t.Errorf("written as %s", k.Document())
		}
	})
}

// FuzzMessages reads what trustees say: a text as each kind of message, and as one that is signed.
func FuzzMessages(f *testing.F) {
	w := newWorld(f, 1, 2, 2, question(1, 0, 1))
	key, err := w.ceremony.verifyCertificate(1, &w.offers[0].Certificate)
	if err != nil {
		f.Fatal(err)
	}
	f.Add(MessageText(w.offers[0].Certificate))
	f.Add(MessageText(w.deals[0].Signature))
	f.Add(MessageText(w.key.document.VerificationKeys[0]))
	f.Add(w.offers[0].Certificate.Message)
	f.Add(w.deals[0].Coefficients.Message)
	f.Fuzz(func(t *testing.T, text string) {
		if m, err := ParseMessage[SignedMessage](text); err == nil && MessageText(m) != text {
			t.Errorf("written as %s", MessageText(m))
		}
		if m, err := ParseMessage[Proof](text); err == nil && MessageText(m) != text {
			t.Errorf("written as %s", MessageText(m))
		}
		if m, err := ParseMessage[VerificationKey](text); err == nil && MessageText(m) != text {
			t.Errorf("written as %s", MessageText(m))
		}
		signed := SignedMessage{text, w.offers[0].Certificate.Signature}
		if _, err := w.ceremony.verifyCertificate(1, &signed); (err == nil) != (text == w.offers[0].Certificate.Message) {
			t.Errorf("the certificate: %v", err)
		}
		signed.Signature = w.deals[0].Coefficients.Signature
		if _, _, err := w.ceremony.coefficients(key, &signed); (err == nil) != (text == w.deals[0].Coefficients.Message) {
			t.Errorf("the coefficients: %v", err)
		}
	})
}

// FuzzVote checks bytes as a vote, a share and a secret. None but the right votes and shares may pass.
func FuzzVote(f *testing.F) {
	w := newWorld(f, 1, 2, 2, question(1, 0, 1))
	a := w.hold(f, 1, 1, false)
	vote, share, secret := a.Voters[0], a.Shares[0], w.deals[0].Secrets[1]
	sum := w.election.NewSum()
	if err := sum.Add(vote.Vote, 1); err != nil {
		f.Fatal(err)
	}
	f.Add(vote.Vote)
	f.Add(share.Share)
	f.Add(secret)
	f.Fuzz(func(t *testing.T, raw []byte) {
		if err := w.election.CheckVote(vote.Card, raw); (err == nil) != bytes.Equal(raw, vote.Vote) {
			t.Errorf("as a vote: %v", err)
		}
		if err := sum.CheckShare(w.key, &Share{Trustee: share.Trustee, Share: raw}); (err == nil) != bytes.Equal(raw, share.Share) {
			t.Errorf("as a share: %v", err)
		}
		deals := []Deal{w.deals[0], w.deals[1]}
		deals[0].Secrets = [][]byte{w.deals[0].Secrets[0], raw}
		if s, complaint, err := w.trustees[1].secret(w.offers, deals); err != nil || (s == nil) == (complaint == nil) || (bytes.Equal(raw, secret) && s == nil) {
			t.Errorf("as a secret: %v, %v", complaint, err)
		}
	})
}

func FuzzBallot(f *testing.F) {
	e, v := vectorElection(f), readVectors[voteVectors](f, "votes.json").Votes[0]
	ballot, err := e.BeleniosBallot(Point(v.Card), v.Sealed)
	if err != nil {
		f.Fatal(err)
	}
	f.Add(ballot)
	f.Fuzz(func(t *testing.T, ballot []byte) {
		card, sealed, err := e.ParseBallot(ballot)
		if err != nil {
			return
		}
		if again, err := e.BeleniosBallot(card, sealed); err != nil || !bytes.Equal(again, ballot) {
			t.Errorf("written as %s, %v", again, err)
		}
	})
}

func FuzzArchive(f *testing.F) {
	f.Add(newWorld(f, 1, 2, 2, question(1, 0, 1)).hold(f, 2, 1, true).bytes(f))
	f.Fuzz(func(t *testing.T, raw []byte) {
		a, err := ReadArchive(bytes.NewReader(raw))
		if err != nil {
			return
		}
		if again := a.bytes(t); !bytes.Equal(again, raw) {
			t.Errorf("written as %d other bytes", len(again))
		}
	})
}
