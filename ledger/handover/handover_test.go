package handover_test

import (
	"bytes"
	"reflect"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/handover/handovertest"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
)

var origin = ledgertest.Origin

// cosigned returns a document in which all parties cosign, with a simple majority as the quorum.
func cosigned(parties ...string) ledger.GenesisDoc {
	return ledgertest.Cosigned(ledgertest.Doc(parties...))
}

// grown returns the chain of a network that grows from one party to four, and then loses one.
func grown(tb testing.TB, lastSigners ...string) *handover.Chain {
	c := handover.NewChain(ledgertest.Genesis(tb, ledgertest.Doc("a")))
	c = handovertest.Extend(tb, c, cosigned("a", "b", "c", "d"), ledger.Hash{1}, "a")
	return handovertest.Extend(tb, c, cosigned("a", "b", "e"), ledger.Hash{2}, lastSigners...)
}

func TestLinkNeedsQuorum(t *testing.T) {
	for signers, certified := range map[string]bool{"a b c": true, "a b c d": true, "a b": false, "a b e": false, "": false} {
		c, err := handover.ParseChain(grown(t, strings.Fields(signers)...).Bytes())
		if err != nil {
			t.Fatal(err)
		}
		root := c.Last()
		if certified {
			root = c.First
		}
		if !c.Links[0].Certified || c.Links[1].Certified != certified || c.Root(2) != root {
			t.Errorf("signed by %q: certified is %t, want %t", signers, c.Links[1].Certified, certified)
		}
	}
}

func TestLinkIgnoresOtherSignatures(t *testing.T) {
	c := grown(t, "a", "b", "c")
	old, next, key := c.At(1).Network(), c.Last().Network(), ledgertest.Key("c")
	for name, sig := range map[string]handover.Signature{
		"another action":    handover.Sign(key, old, handover.ActionSeal, next),
		"another network":   handover.Sign(key, c.First.Network(), handover.ActionSign, next),
		"another successor": handover.Sign(key, old, handover.ActionSign, old),
		"another signer":    c.Links[1].Signatures[origin("a")],
	} {
		raw := strings.Replace(string(c.Bytes()), c.Links[1].Signatures[origin("c")].String(), sig.String(), 1)
		if got, err := handover.ParseChain([]byte(raw)); err != nil || got.Links[1].Certified {
			t.Errorf("%s: certified, or error %v", name, err)
		}
	}
}

func TestOpenNetworkHasNoCertifiedSuccessor(t *testing.T) {
	doc := ledgertest.Doc()
	doc.Open = true
	if c := handovertest.Extend(t, handover.NewChain(ledgertest.Genesis(t, doc)), doc, ledger.Hash{1}); c.Links[0].Certified {
		t.Error("a link without signatures is certified")
	}
}

func TestParseChainRejects(t *testing.T) {
	c := grown(t, "a", "b", "c")
	good := string(c.Bytes())
	reordered := handover.Chain{First: c.First, Links: []handover.Link{c.Links[1], c.Links[0]}}
	for want, raw := range map[string]string{
		"link 1: network":     string(reordered.Bytes()),
		"format 2":            strings.Replace(good, `"handovers":1`, `"handovers":2`, 1),
		"first is missing":    strings.Replace(good, `"first"`, `"First"`, 1),
		"unknown field":       strings.Replace(good, `{`, `{"x":1,`, 1),
		"canonical base64":    strings.Replace(good, `"first":"`, `"first":"\n`, 1),
		"links is not a list": good[:strings.Index(good, "[")] + "{}}",
		"link 1: more than":   strings.Replace(good, `"signatures":{`, `"signatures":{`+strings.Repeat(`"":"",`, 1<<18), 1),
		"are more than 3":     `{"a":0,"b":0,"c":0,"d":0}`,
		"more than":           good + strings.Repeat(" ", handover.MaxChain),
	} {
		if _, err := handover.ParseChain([]byte(raw)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
	if !handover.IsChain(c.Bytes()) || handover.IsChain(c.First.Bytes()) {
		t.Error("IsChain confuses chains and genesis documents")
	}
}

func FuzzParseChain(f *testing.F) {
	f.Add(grown(f, "a", "b", "c").Bytes())
	f.Add(grown(f).Bytes())
	f.Fuzz(func(t *testing.T, raw []byte) {
		c, err := handover.ParseChain(raw)
		if err != nil {
			return
		}
		again, err := handover.ParseChain(c.Bytes())
		if err != nil || !reflect.DeepEqual(c, again) {
			t.Fatalf("the chain changes when it is encoded and parsed: %v", err)
		}
	})
}

// rotation returns a network and terms that replace the key of its party c by e.
func rotation(tb testing.TB) (*ledger.Genesis, *handover.Terms) {
	old := ledgertest.Genesis(tb, cosigned("a", "b", "c"))
	terms := handovertest.Terms(tb, old, "a", cosigned("a", "b", "e"))
	terms.Keys = map[ledger.Origin]ledger.Origin{origin("c"): origin("e")}
	terms.Books = map[record.ContentID]handover.Roles{{1}: {Approver: origin("e"), Above: []handover.Amount{{Asset: "EUR:2", Units: 1<<62 + 1}}}}
	return old, terms
}

func encode(tb testing.TB, terms *handover.Terms) []byte {
	tb.Helper()
	raw, err := terms.Encode()
	if err != nil {
		tb.Fatal(err)
	}
	return raw
}

func TestTerms(t *testing.T) {
	old, terms := rotation(t)
	raw := encode(t, terms)
	if got, err := handover.ParseTerms(old, raw); err != nil || !reflect.DeepEqual(got, terms) {
		t.Fatalf("got %+v, %v; want %+v", got, err, terms)
	}
	if _, err := handover.ParseTerms(old, bytes.Replace(raw, []byte("{"), []byte(`{"a":1,`), 1)); err == nil {
		t.Error("an unknown field is accepted")
	}
	placeholder := handover.Placeholder.String()
	for want, spoil := range map[string]func(*handover.Terms){
		"not a signer":    func(t *handover.Terms) { t.Proposer = origin("e") },
		"not a departing": func(t *handover.Terms) { t.Keys = map[ledger.Origin]ledger.Origin{origin("b"): origin("e")} },
		"not a new key":   func(t *handover.Terms) { t.Keys[origin("c")] = origin("b") },
		"not a party":     func(t *handover.Terms) { t.Books[record.ContentID{1}] = handover.Roles{Writer: origin("c")} },
		"another network": func(t *handover.Terms) {
			t.Genesis = strings.Replace(t.Genesis, old.Network().String(), ledger.Hash{1}.String(), 1)
		},
		"occur once": func(t *handover.Terms) {
			t.Genesis = strings.Replace(t.Genesis, `"name": "`, `"name": "`+placeholder, 1)
		},
		"predecessor's digest": func(t *handover.Terms) {
			t.Genesis = strings.Replace(t.Genesis, placeholder, `\u0066`+placeholder[1:], 1)
			t.Genesis = strings.Replace(t.Genesis, `"name": "`, `"name": "`+placeholder, 1)
		},
	} {
		_, terms := rotation(t)
		spoil(terms)
		if _, err := handover.ParseTerms(old, encode(t, terms)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
}

func FuzzParseTerms(f *testing.F) {
	old, terms := rotation(f)
	f.Add(encode(f, terms))
	f.Fuzz(func(t *testing.T, raw []byte) {
		terms, err := handover.ParseTerms(old, raw)
		if err != nil {
			return
		}
		want := ledger.Predecessor{Network: old.Network(), Digest: ledger.Hash{7}}
		if next, err := terms.Successor(want.Digest); err != nil || *next.Predecessor != want {
			t.Fatalf("valid terms give no successor: %v", err)
		}
	})
}

func TestRecordRoundTrip(t *testing.T) {
	old, terms := rotation(t)
	for _, action := range []handover.Action{"propose", "withdraw", "approve", "seal", "sign"} {
		r := handovertest.Record(t, old, "a", action, terms, ledger.Hash{1})
		if got, err := handover.Decode(r.Payload()); err != nil || !reflect.DeepEqual(got, r) {
			t.Errorf("%s: got %+v, %v", action, got, err)
		}
		for key := range r.Payload().All() {
			short := r.Payload()
			short.Delete(key)
			if _, err := handover.Decode(short); err == nil {
				t.Errorf("%s without %v is accepted", action, key)
			}
		}
	}
}
