package public

import (
	"bytes"
	"encoding/json"
	"math"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/record"
	"pyvnode/node/frontend/web/scripttest"
)

// judged is a receipt, and in one word what the page has to say of it: see proof.Reason.
type judged struct {
	Name    string `json:"name"`
	Genesis string `json:"genesis"`
	Receipt string `json:"receipt"`
	Reason  string `json:"reason"`
}

// inScript has the script of the page look at things outside of a browser, one after the other: look is what it
// does with a thing, and gives a text. How it does in a browser is tried by scripts/browser.d/verify.test.mjs.
func inScript[T any](t *testing.T, before, look string, things []T) []string {
	t.Helper()
	script := before + verifierScript() + "const look = " + look + `;
const said = [];
for (const thing of input) said.push(await look(thing));
console.log(JSON.stringify(said));
`
	var said []string
	scripttest.Run(t, script, things, &said)
	if len(said) != len(things) {
		t.Fatalf("got %d of %d answers", len(said), len(things))
	}
	return said
}

// judge has the script check receipts.
func judge(t *testing.T, before string, cases []judged) {
	t.Helper()
	said := inScript(t, before, "({ genesis, receipt }) => check(utf8(receipt), utf8(genesis)).then(() => '', ({ reason }) => reason)", cases)
	for i, c := range cases {
		if said[i] != c.Reason {
			t.Errorf("%s: the page says %q, want %q", c.Name, said[i], c.Reason)
		}
	}
}

// TestVerifierVectors checks that all verifiers give the same verdicts on the same receipts,
// with and without the browser's cryptography.
func TestVerifierVectors(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	raw, err := os.ReadFile("../../../../ledger/proof/testdata/receipts.json")
	if err != nil {
		t.Fatal(err)
	}
	var vectors struct {
		Genesis string   `json:"genesis"`
		Cases   []judged `json:"cases"`
	}
	if err := json.Unmarshal(raw, &vectors); err != nil {
		t.Fatal(err)
	}
	for i := range vectors.Cases {
		if c := &vectors.Cases[i]; c.Genesis == "" {
			c.Genesis = vectors.Genesis
		}
	}
	judge(t, "", vectors.Cases)
	judge(t, "Object.defineProperty(crypto.subtle, 'importKey', { value: () => { throw new Error('no such keys'); } });\n", vectors.Cases)
}

// The page reads a genesis document if and only if nodes do. Otherwise somebody could write one that says
// one thing to the page and another to them.
func TestVerifierGenesis(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	doc := ledgertest.Cosigned(ledgertest.Doc("alice", "bob"))
	doc.Parties = ledger.Parties{ledgertest.Origin("alice"): "Oak Party"}
	doc.KindStrength = map[string]int{ledger.KindWitness: 0}
	doc.Predecessor = &ledger.Predecessor{Network: ledger.Hash{1}, Digest: ledger.Hash{2}}
	good := string(ledgertest.Genesis(t, doc).Bytes())
	texts := []string{good, "null", "genesis", good + "{}", good + strings.Repeat(" ", ledger.MaxGenesis)}
	for _, change := range [][2]string{
		{`"test network"`, `"test\ud800network"`}, {`"test network"`, `"test\ude00\ud83dnetwork"`}, {`"test network"`, `"a \ud83d\ude00 pair"`},
		{`"test network"`, `["test network"]`}, {`"test network"`, `"` + strings.Repeat("é", 65) + `"`},
		{`"Oak Party"`, `"Oak Party "`}, {`"Oak Party"`, `"Oak\u202eParty"`}, {`"Oak Party"`, `"Oak\u200dParty"`}, {`"Oak Party"`, `null`},
		{`"quorum": 2`, `"quorum": 1`}, {`"quorum": 2`, `"quorum": 2.0`}, {`"quorum": 2`, `"quorum": 2e0`}, {`"quorum": 2`, `"quorum": 3`},
		{`"max_hops"`, `"private": true, "max_hops"`}, {`"max_hops"`, `"private": 1, "max_hops"`}, {`"max_hops"`, `"private": false, "max_hops"`},
		{`"max_hops": `, `"max_hops": -`}, {`"max_hops"`, `"Max_hops"`}, {`"witness": 0`, `"witness": 0, "witness": 1`}, {`"witness": 0`, `"wit ness": 0`},
		{`{`, `{"open": true,`}, {`{`, `{"open": false,`}, {`{`, `{"surprise": 1,`}, {`{`, `{"members": [],`}, {`{`, "\ufeff{"}, {`{`, " \t\r\n{"},
		{ledgertest.Origin("bob").String(), ledger.Origin{}.String()}, {ledgertest.Origin("bob").String(), ledger.Origin{2}.String()},
		{ledgertest.Origin("bob").String(), ledgertest.Origin("carol").String()}, {ledgertest.Origin("bob").String(), peer.ToCid(ledgertest.Origin("bob").PeerID()).String()},
	} {
		texts = append(texts, strings.Replace(good, change[0], change[1], 1), strings.ReplaceAll(good, change[0], change[1]))
	}
	random := rand.New(rand.NewPCG(1, 2))
	const signs = "{}[]:,\"\\ 0129-.eEn\x00\x7fA"
	for range 1000 {
		at := random.IntN(len(good))
		texts = append(texts, good[:at]+string(signs[random.IntN(len(signs))])+good[at+random.IntN(2):])
	}
	read := 0
	cases := make([]judged, len(texts))
	for i, text := range texts {
		cases[i] = judged{Name: text, Genesis: text, Reason: "genesis"}
		if _, err := ledger.ParseGenesis([]byte(text)); err == nil {
			cases[i].Reason = string(proof.ReasonForm) // of the receipt, which is empty
			read++
		}
	}
	if read < 50 || read > len(texts)-50 {
		t.Errorf("nodes read %d of %d documents: that tries little", read, len(texts))
	}
	judge(t, "", cases)
}

// madeUp makes up a value of those that are easily packed, or written as Python does, in another way.
func madeUp(random *rand.Rand, depth int) record.Value {
	texts := []string{"", "a", "😀", "it's", `"it's" \ `, "tab\tline\n\x00\x7f", "für ½", "€ 井戸", "\u0085\u00a0\u200b\U000e0001\ufeff", "\u0378\u1c8a"}
	floats := []float64{0, math.Copysign(0, -1), 1, -0.5, 1e-6, 0.00005, 0.0001, 1e15, 1e16, 1e22, 8589934592.007812, 123456789.987654, 5e300}
	var some []record.Value
	for range random.IntN(1 + 3*min(depth, 1)) {
		some = append(some, madeUp(random, depth-1))
	}
	switch random.IntN(8) {
	case 0:
		return record.NewInt(random.Int64N(2_000_000) - 1_000_000)
	case 1, 2:
		return record.Float(floats[random.IntN(len(floats))])
	case 3:
		return record.Bytes(texts[random.IntN(len(texts))])
	case 4:
		return record.List(some)
	case 5:
		return record.Tuple(some)
	case 6:
		return madeUpDict(random, some)
	}
	return record.Text(texts[random.IntN(len(texts))])
}

func madeUpDict(random *rand.Rand, values []record.Value) *record.Dict {
	d := new(record.Dict)
	for _, v := range values {
		switch key := madeUp(random, 0).(type) {
		case record.List, *record.Dict: // those are no keys
		default:
			d.Set(key, v)
		}
	}
	return d
}

// The page takes the records that nodes take, and gives them the same names.
func TestVerifierRecords(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	random := rand.New(rand.NewPCG(1, 2))
	var records [][]byte
	for range 1000 {
		raw := ledgertest.Fresh(t, madeUpDict(random, []record.Value{madeUp(random, 3), madeUp(random, 3)}))
		changed := bytes.Clone(raw)
		changed[random.IntN(len(changed))] ^= 1 << random.IntN(8)
		records = append(records, raw, changed)
	}
	said := inScript(t, "", "(raw) => { try { return checkRecord(readRecord(unbase64(raw)), 0).content; } catch { return ''; } }", records)
	var c record.Checker
	for i, raw := range records {
		want := ""
		if facts, err := c.Check(raw, 0); err == nil {
			want = facts.ContentID.String()
		}
		if said[i] != want {
			t.Errorf("the page names it %q, want %q:\n%q", said[i], want, raw)
		}
	}
}

// TestVerifierCertificates checks that the verifier page and the node give the same verdicts on
// certificates.
func TestVerifierCertificates(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Cosigned(ledgertest.Doc("alice", "bob", "carol")))
	doc := &election.Document{Rules: 1, Network: g.Network(), Ballot: record.ContentID{1}, Domain: ledger.Hash{2}, Close: &ledger.Hash{2},
		Questions: []election.QuestionResult{{ID: "ä\u2028😀\"", Outcome: election.Outcome{Elected: []string{"b"}, Tied: []string{}}}}}
	stated := func(party string, domain ledger.Hash) *ledger.Entry {
		digest, err := doc.Digest()
		must(t, err)
		payload, err := (&election.ResultClaim{At: domain, Digest: digest}).Payload(doc.Ballot)
		must(t, err)
		checker := ledger.Checker{Genesis: g}
		draft, err := checker.Draft(election.KindBallot, ledgertest.Fresh(t, payload))
		must(t, err)
		e, err := (&ledger.Log{Origin: ledgertest.Origin(party)}).Sign(g, ledgertest.Key(party), draft, nil, 0, nil)
		must(t, err)
		return e
	}
	c, err := election.NewCertificate(g, doc, []*ledger.Entry{stated("alice", doc.Domain), stated("bob", doc.Domain)})
	must(t, err)
	raw, err := c.Bytes()
	must(t, err)
	good := string(raw)
	written := func(results ...*ledger.Entry) string {
		other := *c
		other.Results = nil
		for _, e := range results {
			other.Results = append(other.Results, e.Append(nil))
		}
		raw, err := other.Bytes()
		must(t, err)
		return string(raw)
	}
	texts := []string{good, "", "{}", `{"certificate":1}`, good + "\n", " " + good, strings.Replace(good, `"rules":1`, `"rules":2`, 1), strings.Replace(good, `"certificate":1`, `"certificate":2`, 1),
		written(stated("carol", doc.Domain), stated("bob", doc.Domain))}
	lacksQuorum := []string{
		written(stated("alice", doc.Domain)),
		written(stated("alice", doc.Domain), stated("alice", doc.Domain)),
		written(stated("alice", doc.Domain), stated("bob", ledger.Hash{3})),
	}
	texts = append(texts, lacksQuorum...)
	random := rand.New(rand.NewPCG(1, 2))
	for range 200 {
		at := random.IntN(len(good))
		texts = append(texts, good[:at]+string("01aZ\"}]"[random.IntN(7)])+good[at+1:])
	}
	type given struct {
		Genesis string `json:"genesis"`
		Text    string `json:"text"`
	}
	cases := make([]given, len(texts))
	for i, text := range texts {
		cases[i] = given{string(g.Bytes()), text}
	}
	said := inScript(t, "", "({ genesis, text }) => checkCertificate(utf8(text), utf8(genesis)).then(({ digest }) => digest, () => '')", cases)
	for i, text := range texts {
		want := ""
		if d, _, err := election.CheckCertificate(g, []byte(text)); err == nil {
			digest, err := d.Digest()
			must(t, err)
			want = digest.String()
		}
		if slices.Contains(lacksQuorum, text) && want != "" {
			t.Errorf("a certificate holds without a quorum: %s", text)
		}
		if said[i] != want || (i == 0 && want == "") {
			t.Errorf("the page says %q, want %q, of %s", said[i], want, text)
		}
	}
}

func TestVerifierReportsUnprovedTotals(t *testing.T) {
	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Cosigned(ledgertest.Doc("alice", "bob", "carol")))
	var cases []map[string]string
	certify := func(rules int, alice, bob election.Decryption) {
		doc := &election.Document{Rules: rules, Network: g.Network(), Ballot: record.ContentID{1}, Sealed: &election.SealedDocument{Opened: 1}}
		digest, err := doc.Digest()
		must(t, err)
		network := ledgertest.NewNetwork(t, g)
		for party, state := range map[string]election.Decryption{"alice": alice, "bob": bob} {
			payload, err := (&election.ResultClaim{Digest: digest, Decryption: state}).Payload(doc.Ballot)
			must(t, err)
			draft, err := (&ledger.Checker{Genesis: g}).Draft(election.KindBallot, ledgertest.Fresh(t, payload))
			must(t, err)
			network.PutDraft(party, draft)
		}
		c, err := election.NewCertificate(g, doc, network.Entries)
		must(t, err)
		raw, err := c.Bytes()
		must(t, err)
		cases = append(cases, map[string]string{"genesis": string(g.Bytes()), "text": string(raw)})
	}
	certify(3, election.DecryptionProved, "")
	certify(3, election.DecryptionProved, election.DecryptionProved)
	certify(5, "", "")

	said := inScript(t, "", "({ genesis, text }) => checkCertificate(utf8(text), utf8(genesis)).then(({ unproved }) => String(unproved))", cases)
	if got := strings.Join(said, " "); got != "true false false" {
		t.Errorf("unproved: %s", got)
	}
}
