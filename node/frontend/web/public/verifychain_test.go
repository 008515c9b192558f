package public

import (
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/handover/handovertest"
	"pyvnode/ledger/ledgertest"
)

// The page and the Python verifier must read a chain of handovers exactly as nodes do.
func TestVerifiersAgreeOnChains(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	alone, pair := ledgertest.Doc("alice"), ledgertest.Doc("alice", "bob")
	four := ledgertest.Cosigned(ledgertest.Doc("alice", "bob", "carol", "dave"))
	open := ledgertest.Doc()
	open.Open, open.Members = true, nil
	extend := func(c *handover.Chain, doc ledger.GenesisDoc, signers ...string) *handover.Chain {
		return handovertest.Extend(t, c, doc, ledger.Hash{1}, signers...)
	}
	first := handover.NewChain(ledgertest.Genesis(t, alone))
	grown := extend(first, four, "alice")
	whole := extend(grown, pair, "alice", "bob", "carol")
	short := extend(grown, pair, "alice", "bob")
	text := string(whole.Bytes())
	signature := whole.Links[1].Signatures[ledgertest.Origin("carol")].String()
	reordered := &handover.Chain{First: whole.First, Links: []handover.Link{whole.Links[1], whole.Links[0]}}

	const invalid = -1
	var cases []ledgertest.Case
	for _, c := range []struct {
		name, chain string
		root        int // number of the last network's first network
	}{
		{"certified twice", text, 0},
		{"no links", string(first.Bytes()), 0},
		{"short quorum", string(short.Bytes()), 2},
		{"certified after an uncertified link", string(extend(short, four, "alice", "bob").Bytes()), 2},
		{"one of two members without cosigners", string(extend(whole, four, "alice").Bytes()), 3},
		{"unsigned", string(extend(first, four).Bytes()), 1},
		{"open network without cosigners", string(extend(handover.NewChain(ledgertest.Genesis(t, open)), four).Bytes()), 1},
		{"signature of a stranger", strings.Replace(text, `"`+ledgertest.Origin("carol").String(), `"`+ledgertest.Origin("erin").String(), 1), 2},
		{"signature of another link", strings.Replace(text, signature, whole.Links[0].Signatures[ledgertest.Origin("alice")].String(), 1), 2},
		{"upper-case signature", strings.Replace(text, signature, strings.ToUpper(signature), 1), 2},
		{"null signature", strings.Replace(text, `"`+signature+`"`, "null", 1), 2},
		{"number as a signature", strings.Replace(text, `"`+signature+`"`, "1", 1), invalid},
		{"repeated signer", strings.Replace(text, `"signatures":{`, `"signatures":{"x":1,"x":null,`, 1), 0},
		{"repeated field", strings.Replace(text, `{`, `{"first":1,`, 1), 0},
		{"field in capitals", strings.Replace(text, `"signatures"`, `"Signatures"`, 1), invalid},
		{"reordered", string(reordered.Bytes()), invalid},
		{"link left out", string((&handover.Chain{First: whole.First, Links: whole.Links[1:]}).Bytes()), invalid},
		{"later format", strings.Replace(text, `"handovers":1`, `"handovers":2`, 1), invalid},
		{"unknown field", strings.Replace(text, `{`, `{"more":1,`, 1), invalid},
		{"line break in base64", strings.Replace(text, `"first":"`, `"first":"\n`, 1), invalid},
	} {
		want, root := "genesis", invalid
		if chain, err := handover.ParseChain([]byte(c.chain)); err == nil {
			var roots []string
			for i := range len(chain.Links) + 1 {
				roots = append(roots, chain.Root(i).Network().String())
			}
			want, root = strings.Join(roots, " "), chain.Index(chain.Root(len(chain.Links)).Network())
		}
		if root != c.root {
			t.Errorf("%s: nodes start from network %d, want %d", c.name, root, c.root)
		}
		cases = append(cases, ledgertest.Case{Name: c.name, Chain: c.chain, Reason: want})
	}
	said := inScript(t, "", "({ chain }) => networksOf(utf8(chain)).then((all) => all.map(({ first }) => first).join(' '), () => 'genesis')", cases)
	for i, c := range cases {
		if said[i] != c.Reason {
			t.Errorf("%s: the page says %q, want %q", c.Name, said[i], c.Reason)
		}
	}
	ledgertest.Verifier(t, first.First, cases)
}
