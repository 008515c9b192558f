// Package ledgertest builds ledgers for tests. It is deterministic: the same names and numbers
// always give the same bytes, so tests can be exact and failures reproduced.
//
// This package is internal to pyvnode, and can change with every release.
//
// Parties have names, from which their keys are derived ([Key]). A [Network] writes the logs of
// several parties that cite each other. [Forks], in forks.go, generates entries by honest parties
// and by Byzantine ones that fork their logs.
package ledgertest

import (
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"fmt"
	"math/rand/v2"
	"os"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
)

// Start is the time at which generated histories begin.
var Start = time.Date(2026, 11, 22, 1, 22, 44, 0, time.UTC)

var keys sync.Map // cache by name; deriving a key costs as much as a signature

// Key returns the signing key of a named party.
func Key(name string) ed25519.PrivateKey {
	if key, ok := keys.Load(name); ok {
		return key.(ed25519.PrivateKey)
	}
	seed := sha256.Sum256([]byte("pyvnode test party " + name))
	key, _ := keys.LoadOrStore(name, ed25519.NewKeyFromSeed(seed[:]))
	return key.(ed25519.PrivateKey)
}

// Origin returns the origin of a named party.
func Origin(name string) ledger.Origin { return ledger.OriginOf(Key(name)) }

// Doc returns a genesis document in which the named parties are members and records need no proof
// of work.
func Doc(members ...string) ledger.GenesisDoc {
	doc := ledger.GenesisDoc{
		Format:       ledger.GenesisFormat,
		Name:         "test network",
		Nonce:        make([]byte, 16),
		MaxHops:      1,
		PrivateKinds: []string{"voter"},
	}
	for _, m := range members {
		doc.Members = append(doc.Members, Origin(m))
	}
	return doc
}

// Cosigned returns doc with all members as cosigners and a simple majority as the quorum.
func Cosigned(doc ledger.GenesisDoc) ledger.GenesisDoc {
	doc.Cosigners, doc.Quorum = doc.Members, len(doc.Members)/2+1
	return doc
}

// Number returns the integer in an environment variable that scales a test or benchmark, or
// otherwise if it is not set.
func Number(tb testing.TB, variable string, otherwise int) int {
	tb.Helper()
	text := os.Getenv(variable)
	if text == "" {
		return otherwise
	}
	n, err := strconv.Atoi(text)
	if err != nil {
		tb.Fatalf("%s: %v", variable, err)
	}
	return n
}

// Apart returns the step between the bytes that a corruption test damages, for tests in which each
// attempt takes milliseconds. It is 1 in make soak, and always odd so that every bit position is
// covered.
func Apart() int {
	if Stride == 1 {
		return 1
	}
	return 7 * Stride
}

// Genesis calls ledger.NewGenesis and fails the test on error.
func Genesis(tb testing.TB, doc ledger.GenesisDoc) *ledger.Genesis {
	tb.Helper()
	g, err := ledger.NewGenesis(doc)
	if err != nil {
		tb.Fatal(err)
	}
	return g
}

// Record returns record number n in normal form, with a minimal proof of work.
func Record(tb testing.TB, n int) []byte {
	tb.Helper()
	return Minted(tb, n, 0)
}

// Minted returns record number n in normal form with a proof of work.
func Minted(tb testing.TB, n, strength int) []byte {
	tb.Helper()
	random := NewRand(uint64(n))
	payload := new(record.Dict)
	payload.Set(record.Text("Default"), record.Text("None"))
	payload.Set(record.Text("name"), record.Text(fmt.Sprintf("Voter %d", n)))
	payload.Set(record.Text("vprim"), record.Text(fmt.Sprintf("can%d", n%5)))
	r, err := record.New(payload, Start.Add(time.Duration(n)*time.Millisecond), random)
	if err != nil {
		tb.Fatal(err)
	}
	minter := record.Minter{Strength: max(strength, 1), Workers: 1, Rand: random}
	if err := minter.Mint(context.Background(), r); err != nil {
		tb.Fatal(err)
	}
	normal, err := r.Normal()
	if err != nil {
		tb.Fatal(err)
	}
	return normal
}

// Records returns packed records of strength 1, dated a second apart. Different seeds give
// different records.
func Records(tb testing.TB, seed uint64, count int) [][]byte {
	tb.Helper()
	random := rand.NewChaCha8([32]byte{byte(seed), byte(seed >> 8)})
	var out [][]byte
	for i := range count {
		payload := new(record.Dict).Set(record.Text("n"), record.NewInt(int64(i)))
		r, err := record.New(payload, time.Unix(1795310564+int64(i), 0), random)
		if err != nil {
			tb.Fatal(err)
		}
		if err := (record.Minter{Strength: 1, Workers: 1, Rand: random}).Mint(tb.Context(), r); err != nil {
			tb.Fatal(err)
		}
		normal, err := r.Normal()
		if err != nil {
			tb.Fatal(err)
		}
		out = append(out, normal)
	}
	return out
}

// Texts builds a payload from alternating keys and values.
func Texts(pairs ...string) *record.Dict {
	d := new(record.Dict)
	for i := 0; i < len(pairs); i += 2 {
		d.Set(record.Text(pairs[i]), record.Text(pairs[i+1]))
	}
	return d
}

var lastFresh atomic.Uint64

// Fresh returns a packed record of strength 1 that is different on every call.
func Fresh(tb testing.TB, payload *record.Dict) []byte {
	tb.Helper()
	n := lastFresh.Add(1)
	random := NewRand(1<<32 + n)
	r, err := record.New(payload, time.Unix(1795310564+int64(n), 0), random)
	if err == nil {
		err = record.Minter{Strength: 1, Workers: 1, Rand: random}.Mint(tb.Context(), r)
	}
	if err != nil {
		tb.Fatal(err)
	}
	normal, err := r.Normal()
	if err != nil {
		tb.Fatal(err)
	}
	return normal
}

// Draft returns record number n as a draft of a kind.
func Draft(tb testing.TB, g *ledger.Genesis, kind string, n int) *ledger.Draft {
	tb.Helper()
	checker := ledger.Checker{Genesis: g}
	d, err := checker.Draft(kind, Record(tb, n))
	if err != nil {
		tb.Fatal(err)
	}
	return d
}

// Sign signs record number n as party's next entry in log, without advancing the log.
func Sign(tb testing.TB, g *ledger.Genesis, party string, log *ledger.Log, n int, seen ...ledger.Citation) *ledger.Entry {
	tb.Helper()
	e, err := log.Sign(g, Key(party), Draft(tb, g, "vote", n), seen, 0, nil)
	if err != nil {
		tb.Fatal(err)
	}
	return e
}

// Rand is a deterministic stream of random bytes.
type Rand struct{ *rand.ChaCha8 }

// NewRand returns the stream of a seed.
func NewRand(seed uint64) Rand {
	return Rand{rand.NewChaCha8(sha256.Sum256(fmt.Append(nil, seed)))}
}

// Network writes logs of several parties that cite each other.
type Network struct {
	tb      testing.TB
	Genesis *ledger.Genesis
	Entries []*ledger.Entry // in creation order, which is causal

	logs  map[ledger.Origin]*ledger.Log
	heads map[ledger.Origin]ledger.Citation
	next  int
}

// NewNetwork starts a network whose members are the named parties.
func NewNetwork(tb testing.TB, g *ledger.Genesis) *Network {
	return &Network{tb: tb, Genesis: g, logs: map[ledger.Origin]*ledger.Log{}, heads: map[ledger.Origin]ledger.Citation{}}
}

// Put adds a record of kind vote to party's log, citing the heads of the named parties.
func (n *Network) Put(party string, cite ...string) *ledger.Entry {
	n.tb.Helper()
	n.next++
	return n.PutDraft(party, Draft(n.tb, n.Genesis, "vote", n.next), cite...)
}

// PutDraft adds a record to party's log, citing the heads of the named parties.
func (n *Network) PutDraft(party string, d *ledger.Draft, cite ...string) *ledger.Entry {
	n.tb.Helper()
	key, o := Key(party), Origin(party)
	log := n.logs[o]
	if log == nil {
		log = &ledger.Log{Origin: o}
		n.logs[o] = log
	}
	var seen []ledger.Citation
	for _, other := range cite {
		if c, ok := n.heads[Origin(other)]; ok {
			seen = append(seen, c)
		}
	}
	e, err := log.Sign(n.Genesis, key, d, seen, Start.UnixMilli()+int64(len(n.Entries)), nil)
	if err != nil {
		n.tb.Fatal(err)
	}
	log.Advance(e)
	n.heads[o] = e.Citation()
	n.Entries = append(n.Entries, e)
	return e
}

// Log returns a copy of the state of a party's log.
func (n *Network) Log(party string) *ledger.Log {
	if log := n.logs[Origin(party)]; log != nil {
		return log.Clone()
	}
	return &ledger.Log{Origin: Origin(party)}
}

// Random makes count entries by random parties with random citations.
func (n *Network) Random(seed uint64, count int, parties ...string) {
	n.tb.Helper()
	r := rand.New(rand.NewPCG(seed, 0))
	for range count {
		who := r.IntN(len(parties))
		var cite []string
		for i, p := range parties {
			if i != who && r.IntN(2) == 0 {
				cite = append(cite, p)
			}
		}
		n.Put(parties[who], cite...)
	}
}

// Vouching returns a network of four cosigners with a quorum of three and the given number of
// entries. Each entry cites 1.5 other logs on average.
func Vouching(tb testing.TB, entries int) *Network {
	tb.Helper()
	cosigners := []string{"alice", "bob", "carol", "dave"}
	n := NewNetwork(tb, Genesis(tb, Cosigned(Doc(cosigners...))))
	n.Random(1, entries, cosigners...)
	return n
}
