package ledger_test

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
)

func TestGenesisIdentity(t *testing.T) {
	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Doc("alice"))
	if g.Network() != sha256.Sum256(g.Bytes()) {
		t.Error("the network is not the SHA-256 of the document")
	}
	back, err := ledger.ParseGenesis(g.Bytes())
	if err != nil || back.Network() != g.Network() {
		t.Errorf("read back as %v, %v", back, err)
	}
	if !g.MayWrite(ledgertest.Origin("alice")) || g.MayWrite(ledgertest.Origin("bob")) {
		t.Error("alice is the only member")
	}
	if !g.Names(ledgertest.Origin("alice")) || g.Names(ledgertest.Origin("bob")) {
		t.Error("alice alone is named")
	}
	open := ledgertest.Doc()
	open.Open, open.Cosigners, open.Quorum = true, []ledger.Origin{ledgertest.Origin("bob")}, 1
	if o := ledgertest.Genesis(t, open); !o.MayWrite(ledgertest.Origin("alice")) || o.Names(ledgertest.Origin("alice")) || !o.Names(ledgertest.Origin("bob")) {
		t.Error("in the open network everybody may write, and bob alone is named")
	}
	if !g.IsPrivate("voter") || g.IsPrivate("vote") {
		t.Error("voter is the only private kind")
	}
}

// TestGenesisGolden: a document says nothing of what its network does without, so networks keep
// their identity when fields are added.
func TestGenesisGolden(t *testing.T) {
	t.Parallel()
	plain := ledgertest.Doc("alice", "bob")
	cosigned := plain
	cosigned.Cosigners, cosigned.Quorum = cosigned.Members, 2
	cosigned.KindStrength = map[string]int{ledger.KindWitness: 0}
	successor := cosigned
	successor.Predecessor = &ledger.Predecessor{Network: ledger.Hash{1}, Digest: ledger.Hash{2}}
	for network, doc := range map[string]ledger.GenesisDoc{
		"d965973db529291d4051ec78f4b84d5e522c145dc4b15a9687fa686e5e88892c": plain,
		"b20e12c70471a38e266d50f27694c3c285e4832af6dd119d90d021a961f8b7bf": cosigned,
		"be7c957f8e5b85f0e7d74c05f592a224cc17ed8dc2249d46aa1e440b949c9b63": successor,
	} {
		if g := ledgertest.Genesis(t, doc); g.Network().String() != network {
			t.Errorf("network %v, want %s, of the document\n%s", g.Network(), network, g.Bytes())
		}
	}
}

func TestGenesisRefuses(t *testing.T) {
	t.Parallel()
	alice, bob := ledgertest.Origin("alice"), ledgertest.Origin("bob")
	cases := map[string]func(d *ledger.GenesisDoc){
		"pyvnode_genesis": func(d *ledger.GenesisDoc) { d.Format = 2 },
		"name":            func(d *ledger.GenesisDoc) { d.Name = "" },
		"name has":        func(d *ledger.GenesisDoc) { d.Name = strings.Repeat("x", 129) },
		"nonce":           func(d *ledger.GenesisDoc) { d.Nonce = d.Nonce[:15] },
		"no members":      func(d *ledger.GenesisDoc) { d.Members = nil },
		"must not list":   func(d *ledger.GenesisDoc) { d.Open = true },
		"twice":           func(d *ledger.GenesisDoc) { d.Members = append(d.Members, alice) },
		"open networks":   func(d *ledger.GenesisDoc) { d.OriginBits = 1 },
		"origin_bits":     func(d *ledger.GenesisDoc) { d.Open, d.Members, d.OriginBits = true, nil, 49 },
		"max_hops":        func(d *ledger.GenesisDoc) { d.MaxHops = 17 },
		"max_record":      func(d *ledger.GenesisDoc) { d.MaxRecord = -1 },
		"strength":        func(d *ledger.GenesisDoc) { d.Strength = 11 },
		"quorum is 1":     func(d *ledger.GenesisDoc) { d.Cosigners, d.Quorum = []ledger.Origin{alice, bob}, 1 },
		"quorum is 3":     func(d *ledger.GenesisDoc) { d.Cosigners, d.Quorum = []ledger.Origin{alice, bob}, 3 },
		"quorum without":  func(d *ledger.GenesisDoc) { d.Quorum = 1 },
		"is not a member": func(d *ledger.GenesisDoc) {
			d.Cosigners, d.Quorum = []ledger.Origin{alice, bob}, 2
		},
		"neither member":    func(d *ledger.GenesisDoc) { d.Parties = ledger.Parties{bob: "Bob"} },
		"has 0 bytes":       func(d *ledger.GenesisDoc) { d.Parties = ledger.Parties{alice: ""} },
		"ends with a space": func(d *ledger.GenesisDoc) { d.Parties = ledger.Parties{alice: "Oak "} },
		"contains U+202E":   func(d *ledger.GenesisDoc) { d.Parties = ledger.Parties{alice: "Oak\u202e"} },
		"parties gives both": func(d *ledger.GenesisDoc) {
			d.Members, d.Parties = []ledger.Origin{alice, bob}, ledger.Parties{alice: "Oak", bob: "Oak"}
		},
		"kind_strength": func(d *ledger.GenesisDoc) { d.KindStrength = map[string]int{"../x": 1} },
		"kind_strength of": func(d *ledger.GenesisDoc) {
			d.KindStrength = map[string]int{"vote": -1}
		},
		"private_kinds":       func(d *ledger.GenesisDoc) { d.PrivateKinds = []string{""} },
		"private_kinds lists": func(d *ledger.GenesisDoc) { d.PrivateKinds = []string{"a", "b", "a"} },
		"members lists": func(d *ledger.GenesisDoc) { // no point of the curve
			d.Members = append(d.Members, ledger.Origin{2})
		},
		"cosigners lists": func(d *ledger.GenesisDoc) { // of order 4
			d.Cosigners, d.Quorum = []ledger.Origin{{}}, 1
		},
	}
	for want, change := range cases {
		doc := ledgertest.Doc("alice")
		change(&doc)
		if _, err := ledger.NewGenesis(doc); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("error %v does not speak of %q", err, want)
		}
	}
	good, err := json.Marshal(ledgertest.Doc("alice"))
	if err != nil {
		t.Fatal(err)
	}
	hash := strings.Repeat("ab", 32)
	predecessor := func(fields string) string {
		return strings.Replace(string(good), "{", `{"predecessor":{`+fields+`},`, 1)
	}
	party := func(pairs ...string) string {
		var fields []string
		for pair := range slices.Chunk(pairs, 2) {
			fields = append(fields, fmt.Sprintf("%q:%q", pair[0], pair[1]))
		}
		return strings.Replace(string(good), "{", `{"parties":{`+strings.Join(fields, ",")+`},`, 1)
	}
	if g, err := ledger.ParseGenesis([]byte(party(alice.String(), "Oak Party"))); err != nil || g.Parties.Of(alice) != "Oak Party" || g.Parties.Of(bob) != bob.String() {
		t.Errorf("a party is read as %v, %v", g, err)
	}
	if g, err := ledger.ParseGenesis([]byte(predecessor(`"network":"` + hash + `","digest":"` + hash + `"`))); err != nil || g.Predecessor.Network.String() != hash || g.Predecessor.Digest.String() != hash {
		t.Errorf("a predecessor is read as %v, %v", g, err)
	}
	for name, raw := range map[string]string{
		"unknown field":                strings.Replace(string(good), "{", `{"surprise":1,`, 1),
		"field twice":                  strings.Replace(string(good), "{", `{"strength":4,`, 1),
		"other letters":                strings.Replace(string(good), `"strength"`, `"Strength"`, 1),
		"kind twice":                   strings.Replace(string(good), "{", `{"kind_strength":{"a":1,"a":2},`, 1),
		"trailing text":                string(good) + "{}",
		"not JSON":                     "genesis",
		"not UTF-8":                    strings.Replace(string(good), "test network", "test\xffnetwork", 1),
		"null":                         strings.Replace(string(good), "{", `{"origin_bits":null,`, 1),
		"null members":                 strings.Replace(string(good), `"members":[`, `"members":[null,`, 1),
		"null for all":                 "null",
		"capital hex":                  regexp.MustCompile(`"nonce":"[0-9a-f]*"`).ReplaceAllStringFunc(string(good), func(s string) string { return `"nonce":"` + strings.Repeat("AB", 16) + `"` }),
		"half a pair":                  strings.Replace(string(good), "test network", `test\ud800network`, 1),
		"other half":                   strings.Replace(string(good), "test network", `test\udc00network`, 1),
		"half at end":                  strings.Replace(string(good), "test network", `test network\ud83d`, 1),
		"halves turned":                strings.Replace(string(good), "test network", `test\ude00\ud83dnetwork`, 1),
		"half in a key":                strings.Replace(string(good), "{", `{"kind_strength":{"\ud800":2},`, 1),
		"point":                        strings.Replace(string(good), "{", `{"origin_bits":0.0,`, 1),
		"exponent":                     strings.Replace(string(good), "{", `{"origin_bits":0e1,`, 1),
		"minus nothing":                strings.Replace(string(good), "{", `{"origin_bits":-0,`, 1),
		"predecessor of another type":  strings.Replace(string(good), "{", `{"predecessor":"`+hash+`",`, 1),
		"predecessor without a digest": strings.Replace(string(good), "{", `{"predecessor":{"network":"`+hash+`"},`, 1),
		"predecessor null":             strings.Replace(string(good), "{", `{"predecessor":null,`, 1),
		"predecessor field unknown":    predecessor(`"network":"` + hash + `","digest":"` + hash + `","name":"x"`),
		"predecessor field twice":      predecessor(`"network":"` + hash + `","network":"` + hash + `","digest":"` + hash + `"`),
		"predecessor other letters":    predecessor(`"Network":"` + hash + `","digest":"` + hash + `"`),
		"predecessor zero":             predecessor(`"network":"` + hash + `","digest":"` + strings.Repeat("0", 64) + `"`),
		"predecessor capital hex":      predecessor(`"network":"` + strings.ToUpper(hash) + `","digest":"` + hash + `"`),
		"predecessor short":            predecessor(`"network":"` + hash[2:] + `","digest":"` + hash + `"`),
		"predecessor number":           predecessor(`"network":1,"digest":"` + hash + `"`),
		"other form of a peer ID": strings.Replace(string(good), ledgertest.Origin("alice").String(),
			peer.ToCid(ledgertest.Origin("alice").PeerID()).String(), 1),
		"party twice":          party(alice.String(), "Oak", alice.String(), "Ash"),
		"party in other form":  party(peer.ToCid(alice.PeerID()).String(), "Oak"),
		"party without a name": strings.Replace(party(alice.String(), "Oak"), `"Oak"`, "null", 1),
		"too long":             string(good) + strings.Repeat(" ", ledger.MaxGenesis),
	} {
		if _, err := ledger.ParseGenesis([]byte(raw)); err == nil {
			t.Errorf("%s: accepted", name)
		}
	}
	for _, name := range []string{`a \ud83d\ude00 pair`, `\\ud800 is text`, `\ufffd`, "\ufffd", `\u0041\\`} {
		g, err := ledger.ParseGenesis([]byte(strings.Replace(string(good), "test network", name, 1)))
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		var want string
		if err := json.Unmarshal([]byte(`"`+name+`"`), &want); err != nil || g.Name != want {
			t.Errorf("%s is read as %q", name, g.Name)
		}
	}
}

func FuzzParseGenesis(f *testing.F) {
	good, err := json.Marshal(ledgertest.Doc("alice"))
	if err != nil {
		f.Fatal(err)
	}
	f.Add(good)
	doc := ledgertest.Doc("alice", "bob")
	doc.Cosigners, doc.Quorum = doc.Members, 2
	doc.Predecessor = &ledger.Predecessor{Network: ledger.Hash{1}, Digest: ledger.Hash{2}}
	if good, err = json.Marshal(doc); err != nil {
		f.Fatal(err)
	}
	f.Add(good)
	f.Fuzz(func(t *testing.T, raw []byte) {
		if g, err := ledger.ParseGenesis(raw); err == nil && g.Network() != sha256.Sum256(raw) {
			t.Error("network does not follow from the bytes")
		}
	})
}
