package sealed

import (
	"testing"

	"pyvnode/ledger/ledgertest"
)

// inputs builds the parts of statements from named inputs.
type inputs struct{ *ledgertest.Inputs }

func (in inputs) point(name string) *point  { return times(int64(in.Int(name)), generator()) }
func (in inputs) encoded(name string) Point { return encodePoint(in.point(name)) }
func (in inputs) proof(name string) Proof   { return Proof{Response: in.Hash(name)} }

const electionInputs = "network ballot title question option min max joint-key "

func (in inputs) election() *Election {
	q := Question{Text: in.Text("question"), Options: []string{in.Text("option"), "b", "c"}, Min: in.Int("min"), Max: 1 + in.Int("max")}
	return sure(NewElection(in.Hash("network"), in.Hash("ballot"), in.Text("title"), []Question{q}, in.encoded("joint-key")))
}

func (in inputs) voteStatement() string { return in.election().voteStatement(in.encoded("card")) }

const answerInputs = "alpha beta last-alpha last-beta "

func (in inputs) ciphertexts() []ciphertext {
	return []ciphertext{{in.encoded("alpha"), in.encoded("beta")}, {in.encoded("last-alpha"), in.encoded("last-beta")}}
}

func (in inputs) shareStatement() *shareStatement {
	sum := in.election().NewSum()
	sum.choices[0][0] = encryptedSum{in.point("alpha"), in.point("beta")}
	sum.choices[0][3] = encryptedSum{in.point("last-alpha"), in.point("last-beta")}
	f := factors{in.point("factor"), generator(), generator(), in.point("last-factor")}
	return &shareStatement{sum: sum, trustee: in.Int("index"), key: in.point("verification-key"), factors: f}
}

func (in inputs) ceremony() *Ceremony {
	return &Ceremony{Network: in.Hash("network"), Ballot: in.Hash("ballot")}
}

// challenge returns a function that computes a Fiat-Shamir challenge from its prefix.
func challenge(prefix func(in inputs) string) func(*ledgertest.Inputs) any {
	return func(from *ledgertest.Inputs) any {
		in := inputs{from}
		return encodeScalar(challengeOf(prefix(in), []Point{in.encoded("commitment"), in.encoded("last-commitment")}))
	}
}

// TestChallengesBindTheirInputs covers every proof, signature and commitment of this package. A
// challenge must hash each part of its statement that the prover can still choose. A complaint has no
// proof: it reveals a key, which is compared with the certificate.
func TestChallengesBindTheirInputs(t *testing.T) {
	t.Parallel()
	const (
		commitments = "commitment last-commitment "
		inEntry     = "the signed entry that carries it binds them"
		certified   = "the trustee's certificate has fixed them"
	)
	ledgertest.CheckBindings(t, []ledgertest.Binding{{
		Name:   "share proof",
		Hashed: challenge(func(in inputs) string { return in.shareStatement().prefix() }),
		Bound:  commitments + electionInputs + answerInputs + "index verification-key factor last-factor",
	}, {
		Name: "decryption proof in an archive",
		Hashed: challenge(func(in inputs) string {
			st := in.shareStatement()
			return st.sum.election.sharePrefix(encodePoint(st.key))
		}),
		Bound:  commitments + electionInputs + "verification-key",
		Exempt: map[string]string{answerInputs + "index factor last-factor": "totals are called proved only with the share proof"},
	}, {
		Name: "choice",
		Hashed: challenge(func(in inputs) string {
			return choicePrefix(in.voteStatement(), ciphertext{in.encoded("alpha"), in.encoded("beta")})
		}),
		Bound:  commitments + electionInputs + "card alpha beta",
		Exempt: map[string]string{"position": "the claim is the same everywhere, and the vote's signature fixes the order"},
	}, {
		Name:   "overall",
		Hashed: challenge(func(in inputs) string { return overallPrefix + wholeStatement(in.voteStatement(), in.ciphertexts()) }),
		Bound:  commitments + electionInputs + answerInputs + "card",
		Exempt: map[string]string{"position": "the election fixes all limits, and the verifier uses those of the position"},
	}, {
		Name:   "blank",
		Hashed: challenge(func(in inputs) string { return blankPrefix + wholeStatement(in.voteStatement(), in.ciphertexts()) }),
		Bound:  commitments + electionInputs + answerInputs + "card",
		Exempt: map[string]string{"position": "the claim is the same everywhere"},
	}, {
		Name: "vote signature",
		Hashed: challenge(func(in inputs) string {
			v := &vote{answers: []answer{{
				choices:    in.ciphertexts(),
				individual: [][2]Proof{{1: in.proof("choice-proof")}},
				overall:    []Proof{in.proof("overall-proof")},
				blank:      [2]Proof{1: in.proof("blank-proof")},
			}}}
			return ballotSignaturePrefix(ballotHash(in.election().unsignedBallot(in.encoded("card"), v)))
		}),
		Bound:  commitments + electionInputs + answerInputs + "card choice-proof overall-proof blank-proof",
		Exempt: map[string]string{"number registration": "the card's statement binds them, and a certificate names the sum"},
	}, {
		Name: "trustee's certificate",
		Hashed: challenge(func(in inputs) string {
			c := in.ceremony()
			c.Trustees = in.Int("size")
			c.Threshold = in.Int("threshold")
			cert := certificate{c.context(in.Int("index")), in.encoded("signing-key"), in.encoded("encryption-key")}
			return signaturePrefix(string(mustJSON(cert)))
		}),
		Bound:  commitments + "size threshold index signing-key encryption-key",
		Exempt: map[string]string{"network ballot": inEntry},
	}, {
		Name: "coefficients",
		Hashed: challenge(func(in inputs) string {
			dealer := &Trustee{ceremony: *in.ceremony(), coefficients: []*scalar{number(int64(in.Int("coefficient")))}}
			message, _ := dealer.coefficientsMessage()
			return signaturePrefix(message)
		}),
		Bound:  commitments + "coefficient",
		Exempt: map[string]string{"signing-key index": certified, "network ballot": "the commitment to the coefficients binds them"},
	}, {
		Name: "deal",
		Hashed: challenge(func(in inputs) string {
			certificates := []SignedMessage{{Message: in.Text("certificate")}, {Message: in.Text("last-certificate")}}
			return signaturePrefix(dealMessage(certificates, []Point{in.encoded("coefficient")}))
		}),
		Bound:  commitments + "certificate last-certificate coefficient",
		Exempt: map[string]string{"index": "the position selects the key", "network ballot secrets": inEntry},
	}, {
		Name:   "knowledge of a key share",
		Hashed: challenge(func(in inputs) string { return knowledgePrefix(in.encoded("verification-key")) }),
		Bound:  commitments + "verification-key",
		Exempt: map[string]string{"network ballot index": "the verifier recomputes the key from the deals"},
	}, {
		Name:   "signature of a verification key",
		Hashed: challenge(func(in inputs) string { return signaturePrefix(in.encoded("verification-key").text()) }),
		Bound:  commitments + "verification-key",
		Exempt: map[string]string{"signing-key index": certified, electionInputs: inEntry},
	}, {
		Name: "commitment to coefficients",
		Hashed: func(in *ledgertest.Inputs) any {
			return inputs{in}.ceremony().commit(in.Int("index"), in.Text("coefficient"))
		},
		Bound: "network ballot index coefficient",
	}, {
		Name: "dealt secret",
		Hashed: func(in *ledgertest.Inputs) any {
			return inputs{in}.ceremony().domain(dealDomain, in.Int("dealer"), in.Int("recipient"))
		},
		Bound:  "network ballot dealer recipient",
		Exempt: map[string]string{"signing-key": "the entry is signed, and the secret is checked against the coefficients"},
	}})
}
