package sealed

import (
	"bytes"
	"crypto/sha256"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
)

type countVectors struct {
	Archive     ledger.Hash `json:"archive_sha256"`
	Credentials []string
	Result      Totals
	Shares      []Share
	Sum         ledger.Hash
	TotalWeight int64 `json:"total_weight"`
}

// counted are the votes of the vectors that count.
var counted = []int{1, 2, 3, 5, 6}

// vectorCount returns the count of the vectors, before its sum is opened.
func vectorCount(t testing.TB) (*Archive, *Sum) {
	t.Helper()
	v, votes, e := readVectors[countVectors](t, "count.json"), readVectors[voteVectors](t, "votes.json"), vectorElection(t)
	k := readVectors[keyVectors](t, "key.json")
	c := k.ceremony()
	key, err := c.NewKey(k.offers(), k.deals())
	if err != nil {
		t.Fatal(err)
	}
	if err := key.Complete(k.keys()); err != nil {
		t.Fatal(err)
	}
	a, sum := &Archive{Election: e, Key: key, Weights: true}, e.NewSum()
	for _, c := range v.Credentials {
		credential, weight, _ := strings.Cut(c, ",")
		var voter Voter
		if err := voter.Card.UnmarshalText([]byte(credential)); err != nil {
			t.Fatal(err)
		}
		if voter.Weight, err = strconv.ParseInt(weight, 10, 64); err != nil {
			t.Fatal(err)
		}
		for _, i := range counted {
			if Point(votes.Votes[i].Card) == voter.Card {
				voter.Vote = votes.Votes[i].Sealed
				if err := sum.Add(voter.Vote, voter.Weight); err != nil {
					t.Fatal(err)
				}
			}
		}
		a.Voters = append(a.Voters, voter)
	}
	a.Sum = sum.Document()
	return a, sum
}

func TestCountVectors(t *testing.T) {
	t.Parallel()
	v, k := readVectors[countVectors](t, "count.json"), readVectors[keyVectors](t, "key.json")
	a, sum := vectorCount(t)
	if sum.Hash() != v.Sum || sum.Weight != v.TotalWeight {
		t.Errorf("sum %s of weight %d", sum.Document(), sum.Weight)
	}
	shares := v.Shares
	for i, want := range shares {
		if err := sum.CheckShare(a.Key, &shares[i]); err != nil {
			t.Error(err)
		}
		trustee, err := NewTrustee(k.ceremony(), want.Trustee, TrusteeSeed(k.Trustees[want.Trustee-1].Seed))
		if err != nil {
			t.Fatal(err)
		}
		secret, _, err := trustee.secret(k.offers(), k.deals())
		if err != nil {
			t.Fatal(err)
		}
		if got, err := sum.statement(want.Trustee, secret).share(secret, vectorScalars("vectors, share "+strconv.Itoa(want.Trustee))); err != nil || !bytes.Equal(got.Share, want.Share) {
			t.Errorf("share of trustee %d differs, %v", want.Trustee, err)
		}
	}
	wrong := Share{Trustee: 2, Share: shares[0].Share}
	if sum.CheckShare(a.Key, &wrong) == nil {
		t.Error("trustee 1's share passes for trustee 2's")
	}
	if _, err := sum.Totals(a.Key, []Share{shares[0], wrong, shares[2]}); err == nil {
		t.Error("a wrong share opens the sum")
	}
	for without := range shares {
		three := slices.Delete(slices.Clone(shares), without, without+1)
		slices.Reverse(three)
		totals, err := sum.Totals(a.Key, three)
		if diff := cmp.Diff(v.Result, totals); diff != "" || err != nil {
			t.Errorf("without trustee %d: %s, %v", without+1, diff, err)
		}
	}
	if _, err := sum.Totals(a.Key, []Share{shares[0], shares[1], shares[1], shares[0]}); err == nil {
		t.Error("two trustees open the sum")
	}

	a.Shares, a.Totals = shares[:3], v.Result
	var written bytes.Buffer
	if err := a.Write(&written); err != nil {
		t.Fatal(err)
	}
	if sha256.Sum256(written.Bytes()) != v.Archive {
		t.Error("the archive differs")
	}
	read, err := ReadArchive(&written)
	if err != nil {
		t.Fatal(err)
	}
	if err := read.Verify(ledgertest.InTurn); err != nil {
		t.Error(err)
	}
}
