package sealed

import (
	"fmt"
	"sync"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
)

// A sealed vote is a compact encoding of the Belenios ballot (§4.17): all its points and scalars
// after the credential, in order, 32 bytes each. For each question it has
//
//	choices            alpha and beta for "blank", then for each option
//	individual proofs  that each of them is 0 or 1
//	overall proof      that the vote is blank or chooses an allowed number of options
//	blank proof        that it is not blank or chooses no option
//
// and it ends with the ballot's signature.

// ciphertext is an exponential ElGamal encryption of m under the key Y: alpha = rG, beta = rY + mG.
type ciphertext struct{ alpha, beta Point }

// answer is a vote's encrypted answer to one question.
type answer struct {
	choices    []ciphertext
	individual [][2]Proof
	overall    []Proof
	blank      [2]Proof
}

// vote is a decoded sealed vote.
type vote struct {
	answers   []answer
	signature Proof
}

// VoteSize returns the size in bytes of every sealed vote in this election.
func (e *Election) VoteSize() int {
	size := proofSize
	for i := range e.Questions {
		q := &e.Questions[i]
		overall := q.Max - q.least() + 2
		size += q.choices()*(2*32+2*proofSize) + (overall+2)*proofSize
	}
	return size
}

// emptyVote allocates a vote with this election's shape.
func (e *Election) emptyVote() *vote {
	v := &vote{answers: make([]answer, len(e.Questions))}
	for i := range e.Questions {
		q, a := &e.Questions[i], &v.answers[i]
		a.choices = make([]ciphertext, q.choices())
		a.individual = make([][2]Proof, len(a.choices))
		a.overall = make([]Proof, q.Max-q.least()+2)
	}
	return v
}

// parse decodes a sealed vote.
func (e *Election) parse(sealed []byte) (*vote, error) {
	if size := e.VoteSize(); len(sealed) != size {
		return nil, fmt.Errorf("a sealed vote of this ballot has %d bytes, not %d", size, len(sealed))
	}
	v := e.emptyVote()
	for _, part := range v.parts() {
		sealed = sealed[copy(part[:], sealed):]
	}
	return v, nil
}

// bytes encodes the vote.
func (v *vote) bytes() []byte {
	var b []byte
	for _, part := range v.parts() {
		b = append(b, part[:]...)
	}
	return b
}

// parts returns pointers to all the vote's points and scalars, in encoding order.
func (v *vote) parts() []*[32]byte {
	var all []*[32]byte
	proofs := func(of []Proof) {
		for i := range of {
			all = append(all, (*[32]byte)(&of[i].Challenge), (*[32]byte)(&of[i].Response))
		}
	}
	for i := range v.answers {
		a := &v.answers[i]
		for n := range a.choices {
			all = append(all, (*[32]byte)(&a.choices[n].alpha), (*[32]byte)(&a.choices[n].beta))
		}
		for n := range a.individual {
			proofs(a.individual[n][:])
		}
		proofs(a.overall)
		proofs(a.blank[:])
	}
	return append(all, (*[32]byte)(&v.signature.Challenge), (*[32]byte)(&v.signature.Response))
}

// statementDomain is the domain separation prefix for casting a sealed vote.
const statementDomain = "pyvnode/vote/2\n"

// statementFields pools encoding buffers, because every vote is encoded several times.
var statementFields = sync.Pool{New: func() any { return new(record.Fields) }}

// AppendStatement appends the message that a card signs to cast a sealed vote. Its SHA-256 is the
// event's ID.
func AppendStatement(dst []byte, network ledger.Hash, ballot, registration record.ContentID, n uint64, sealed []byte) ([]byte, error) {
	f := statementFields.Get().(*record.Fields)
	defer statementFields.Put(f)
	f.Reset()
	f.Text("action", "cast")
	f.Hex("ballot", ballot[:])
	f.Int("n", int64(n))
	f.Hex("network", network[:])
	f.Hex("reg", registration[:])
	f.Value("sealed", record.Bytes(sealed))
	return f.AppendPack(append(dst, statementDomain...))
}
