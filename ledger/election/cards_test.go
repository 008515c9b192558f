package election

import (
	"crypto/ed25519"
	"encoding/hex"
	"encoding/json"
	"errors"
	"os"
	"strings"
	"testing"

	"filippo.io/edwards25519"
	"pgregory.net/rapid"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
)

// statementVector is a statement as testdata/cards.json has it.
type statementVector struct {
	Network ledger.Hash
	Ballot  record.ContentID
	Reg     record.ContentID
	Action  Action
	Choices Choices
	N       uint64
	Text    string
	Sig     Signature

	Signed string
	Event  ledger.Hash
	Why    string // a word of why it is malformed
}

func (v *statementVector) statement() Statement {
	return Statement{Network: v.Network, Ballot: v.Ballot, Reg: v.Reg, Action: v.Action, Choices: v.Choices, N: v.N, Text: v.Text, Sig: v.Sig}
}

// cardVectors are made by testdata/cards.py, which shares nothing with this package but the text of
// docs/design/formats.md.
type cardVectors struct {
	Network ledger.Hash
	Ballot  record.ContentID
	Codes   []struct {
		Canonical, Print, Seed string
		Also                   []string
		Card                   CardKey
		Slip                   ledger.Hash
	}
	BadCodes []struct {
		Text             string
		Fault            CodeFault
		Length, Position int
		Character        string
	} `json:"bad_codes"`
	Card       CardKey
	Statements []statementVector
	Malformed  []statementVector
}

func readCardVectors(t testing.TB) (v cardVectors) {
	t.Helper()
	raw, err := os.ReadFile("testdata/cards.json")
	if err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(raw, &v); err != nil {
		t.Fatal(err)
	}
	return v
}

func TestCodeVectors(t *testing.T) {
	t.Parallel()
	v := readCardVectors(t)
	for _, want := range v.Codes {
		for _, text := range append(want.Also, want.Canonical, want.Print) {
			c, err := ParseCode(text)
			if err != nil {
				t.Errorf("%q: %v", text, err)
				continue
			}
			if c.Canonical() != want.Canonical || c.Print() != want.Print {
				t.Errorf("%q is read as %s, printed %s", text, c.Canonical(), c.Print())
			}
			key := c.CardKey(v.Network, v.Ballot)
			if got := hex.EncodeToString(key.Seed()); got != want.Seed {
				t.Errorf("%q: seed %s, want %s", text, got, want.Seed)
			}
			if got := CardKeyOf(key); got != want.Card {
				t.Errorf("%q: card %v, want %v", text, got, want.Card)
			}
			if got := c.SlipHash(); got != want.Slip {
				t.Errorf("%q: slip %v, want %v", text, got, want.Slip)
			}
		}
	}
}

func TestBadCodes(t *testing.T) {
	t.Parallel()
	for _, bad := range readCardVectors(t).BadCodes {
		c, err := ParseCode(bad.Text)
		want := CodeError{Fault: bad.Fault, Length: bad.Length, Position: bad.Position}
		for _, r := range bad.Character {
			want.Character = r
		}
		if got := new(CodeError); !errors.As(err, &got) || *got != want || !c.IsZero() {
			t.Errorf("%q: %#v, want %#v", bad.Text, err, want)
		}
	}
	if _, err := ParseCode(strings.Repeat(" ", maxCodeText+1)); err == nil {
		t.Error("a long text is read to its end")
	}
}

func TestCodeErrorSaysWhere(t *testing.T) {
	t.Parallel()
	_, err := ParseCode("00000-0u000-00000-00000")
	if err == nil || !strings.Contains(err.Error(), `character 7 of the code (number 2 of group 2) is 'u'`) {
		t.Errorf("%v", err)
	}
}

// A wrong character is found at least in most places: the check is five bits.
func TestCheckCharacter(t *testing.T) {
	t.Parallel()
	missed, tried := 0, 0
	for range 20 {
		text := []byte(NewCode().Canonical())
		for i, right := range text {
			for _, wrong := range []byte(codeAlphabet) {
				if wrong == right {
					continue
				}
				text[i] = wrong
				if _, err := ParseCode(string(text)); err == nil {
					missed++
				}
				tried++
			}
			text[i] = right
		}
	}
	if missed > tried/16 {
		t.Errorf("%d of %d wrong characters are not found", missed, tried)
	}
}

func TestNewCode(t *testing.T) {
	t.Parallel()
	seen := map[Code]bool{}
	letters := map[rune]bool{}
	for range 1000 {
		c := NewCode()
		if again, err := ParseCode(c.Print()); err != nil || again != c {
			t.Fatalf("%s: %v", c.Print(), err)
		}
		if seen[c] {
			t.Fatal("a code comes twice")
		}
		seen[c] = true
		for _, r := range c.Canonical() {
			letters[r] = true
		}
	}
	if len(letters) != len(codeAlphabet) {
		t.Errorf("%d different characters", len(letters))
	}
}

func TestStatementVectors(t *testing.T) {
	t.Parallel()
	v := readCardVectors(t)
	code, err := ParseCode(v.Codes[2].Canonical)
	if err != nil {
		t.Fatal(err)
	}
	key := code.CardKey(v.Network, v.Ballot)
	for _, want := range v.Statements {
		s := want.statement()
		if got := string(s.Bytes()); got != want.Signed {
			t.Errorf("signed is\n%s, want\n%s", got, want.Signed)
		}
		if s.ID() != want.Event {
			t.Errorf("%s: event %v, want %v", want.Signed, s.ID(), want.Event)
		}
		if !s.Check(v.Card) {
			t.Errorf("%s: its signature is refused", want.Signed)
		}
		again := s
		again.Sig = Signature{}
		if err := again.Sign(key); err != nil || again.Sig != s.Sig {
			t.Errorf("%s: signed again it is %v, %v", want.Signed, again.Sig, err)
		}
	}
}

func TestMalformedStatements(t *testing.T) {
	t.Parallel()
	v := readCardVectors(t)
	for _, bad := range v.Malformed {
		s := bad.statement()
		if err := s.Validate(); err == nil || !strings.Contains(err.Error(), bad.Why) {
			t.Errorf("%+v: %v, want %q", bad, err, bad.Why)
		}
		if s.Check(v.Card) {
			t.Errorf("%+v is taken", bad)
		}
		if s.Sign(ed25519.NewKeyFromSeed(make([]byte, 32))) == nil {
			t.Errorf("%+v is signed", bad)
		}
	}
	for _, s := range []Statement{
		{Action: ActionChallenge, N: 1, Text: "\xff"},
		{Action: ActionCast, N: 1, Choices: Choices{"q": {"\xff"}}},
		{Action: ActionCast, N: 1, Choices: Choices{"\xff": nil}},
	} {
		if s.Validate() == nil || s.Check(v.Card) {
			t.Errorf("%q is taken", s.Text)
		}
	}
}

// Everything that is signed changes the event, and no signature is good for another one.
func TestStatementBindsAllFields(t *testing.T) {
	t.Parallel()
	v := readCardVectors(t)
	base := v.Statements[1].statement()
	for name, change := range map[string]func(*Statement){
		"network":   func(s *Statement) { s.Network[0] ^= 1 },
		"ballot":    func(s *Statement) { s.Ballot[31] ^= 1 },
		"reg":       func(s *Statement) { s.Reg[5] ^= 1 },
		"action":    func(s *Statement) { s.Action, s.Choices = ActionUncast, nil },
		"choice":    func(s *Statement) { s.Choices = Choices{"q": {"b"}} },
		"more":      func(s *Statement) { s.Choices = Choices{"q": {"a", "b"}} },
		"question":  func(s *Statement) { s.Choices = Choices{"r": {"a"}} },
		"empty":     func(s *Statement) { s.Choices = Choices{"q": {"a"}, "r": {}} },
		"n":         func(s *Statement) { s.N++ },
		"signature": func(s *Statement) { s.Sig[0] ^= 1 },
	} {
		s := base
		change(&s)
		if s.Check(v.Card) {
			t.Errorf("%s changed, and the signature is still good", name)
		}
		if (s.ID() == base.ID()) != (name == "signature") {
			t.Errorf("%s: the event ID is %v", name, s.ID())
		}
	}
	other := CardKeyOf(NewCode().CardKey(v.Network, v.Ballot))
	if base.Check(other) {
		t.Error("another card's key is taken")
	}
}

// A key that anybody can sign for, or that has two encodings, belongs to no card.
func TestCardKeyOfSmallOrder(t *testing.T) {
	t.Parallel()
	s := Statement{Action: ActionUncast, N: 1}
	var identity CardKey
	copy(identity[:], edwards25519.NewIdentityPoint().Bytes())
	s.Sig = Signature{0: 1} // R is the identity and S is 0, which is valid under a key of small order
	if s.Check(identity) {
		t.Error("a key of small order is taken")
	}
	if _, err := ParseCardKey(identity.String()); err == nil {
		t.Error("a key of small order is read")
	}
	for _, text := range []string{"", "00", strings.Repeat("A", 64), strings.Repeat("g", 64), strings.Repeat("f", 63) + "é"} {
		if _, err := ParseCardKey(text); err == nil {
			t.Errorf("card key %q is read", text)
		}
	}
	if _, err := ParseSignature(strings.Repeat("0", 126)); err == nil {
		t.Error("a short signature is read")
	}
}

// Choices in any order and with repeats have one canonical form.
func TestChoicesCanonical(t *testing.T) {
	t.Parallel()
	id := rapid.StringMatching(`[a-zé]{1,3}`)
	rapid.Check(t, func(t *rapid.T) {
		c := Choices(rapid.MapOfN(id, rapid.SliceOfN(id, 0, 6), 0, 4).Draw(t, "choices"))
		canonical := c.Canonical()
		if err := canonical.Validate(); err != nil {
			t.Fatal(err)
		}
		a := Statement{Action: ActionCast, N: 1, Choices: canonical}
		b := Statement{Action: ActionCast, N: 1, Choices: canonical.Canonical()}
		if a.ID() != b.ID() {
			t.Fatal("canonical twice is another")
		}
	})
}

func FuzzParseCode(f *testing.F) {
	for _, bad := range []string{"", "00000-00000-00000-00000", "o0il", "\xff\xfe", NewCode().Print()} {
		f.Add(bad)
	}
	f.Fuzz(func(t *testing.T, text string) {
		c, err := ParseCode(text)
		if err != nil {
			if !c.IsZero() || err.Error() == "" {
				t.Fatalf("%q: %v with an error", text, c)
			}
			return
		}
		if again, err := ParseCode(c.Print()); err != nil || again != c {
			t.Fatalf("%q: %s: %v", text, c.Print(), err)
		}
	})
}

func TestCardText(t *testing.T) {
	t.Parallel()
	code := NewCode()
	node := "/ip4/192.0.2.7/tcp/4711/p2p/" + ledger.OriginOf(ed25519.NewKeyFromSeed(make([]byte, 32))).String()
	whole := &Card{Code: code, Network: ledger.Hash{1}, Ballot: record.ContentID{2}, Nodes: []string{node, node}}
	for _, c := range []*Card{
		whole,
		{Code: code},
		{Ballot: record.ContentID{3}, Nodes: []string{node}},
	} {
		text := c.Print()
		for _, written := range []string{text, " " + text + "\r\n", "\ufeff" + text, text[:30] + "\n  " + text[30:]} {
			got, err := ParseCard(written)
			if err != nil || got.Print() != text {
				t.Errorf("%q: %v, %v", written, got, err)
			}
		}
		if strings.Contains(c.String(), code.Print()[:11]) {
			t.Errorf("the code is shown: %v", c)
		}
	}
	if got, err := ParseCard(strings.ToLower(code.Print())); err != nil || got.Code != code {
		t.Errorf("a code alone: %v, %v", got, err)
	}
	for text, why := range map[string]string{
		"":                                    "0 characters",
		"pyvnode:card/2?code=" + code.Print(): "unsupported card type",
		"pyvnode:card/1?":                     "unknown field",
		"pyvnode:card/1?code=00000":           "code: the code has 5 characters",
		"pyvnode:card/1?network=00":           "network: hash",
		"pyvnode:card/1?ballot=zz":            "ballot: ",
		"pyvnode:card/1?node=/ip4/1.2.3.4":    "node: ",
		"pyvnode:card/1?colour=red":           "colour: ",
		"pyvnode:card/1?ballot=" + whole.Ballot.String() + "&ballot=" + whole.Ballot.String(): "more than one ballot field",
		"pyvnode:card/1?" + strings.Repeat("&node="+node, 9)[1:]:                              "more than 8",
		strings.Repeat(" ", MaxCardText+1):                                                    "are allowed",
	} {
		if _, err := ParseCard(text); err == nil || !strings.Contains(err.Error(), why) {
			t.Errorf("%q: %v, want %q", text, err, why)
		}
	}
}

func FuzzParseCard(f *testing.F) {
	f.Add("pyvnode:card/1?code=&network=&ballot=&node=")
	f.Add((&Card{Code: NewCode(), Network: ledger.Hash{1}}).Print())
	f.Fuzz(func(t *testing.T, text string) {
		c, err := ParseCard(text)
		if err != nil {
			return
		}
		if again, err := ParseCard(c.Print()); err != nil || again.Print() != c.Print() {
			t.Fatalf("%q: %v", text, err)
		}
	})
}

// TestChoose reads choices as people type them.
func TestChoose(t *testing.T) {
	t.Parallel()
	def := &Definition{Questions: []Question{
		{ID: "chair", Text: "Who?", Min: 0, Max: 1, Options: []Option{{ID: "ana", Label: "Ana Núñez"}, {ID: "ben", Label: "Ben"}}},
		{ID: "board", Text: "Board?", Min: 2, Max: 3, Options: []Option{{ID: "a", Label: "b"}, {ID: "b", Label: "B"}, {ID: "c", Label: "C"}, {ID: "d", Label: "D"}}},
	}}
	for text, want := range map[string]string{
		"chair=ana":             "chair: Ana Núñez; board: blank",
		"chair=Ana Núñez":       "chair: Ana Núñez; board: blank",
		"board=c,b":             "chair: blank; board: B, C",
		"chair=ben|board=b,d,a": "chair: Ben; board: b, B, D",
		"chair=|board=a,C":      "chair: blank; board: b, C",
	} {
		c, err := def.Choose(strings.Split(text, "|"))
		if err != nil {
			t.Errorf("%s: %v", text, err)
		}
		if got := def.Say(c); got != want {
			t.Errorf("%s: %s, want %s", text, got, want)
		}
	}
	for text, want := range map[string]string{
		"ana":                 `"ana" names no question`,
		"mayor=ana":           "names no question",
		"chair=carl":          `question "chair" has no option "carl"`,
		"chair=ana,ben":       `in question "chair" 2 options are chosen, and it takes exactly 1`,
		"board=a":             `in question "board" 1 option is chosen, and it takes 2 to 3`,
		"board=a,a":           "chosen twice",
		"chair=ana|chair=ben": "answered twice",
	} {
		if _, err := def.Choose(strings.Split(text, "|")); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", text, err, want)
		}
	}
	names := &Definition{Questions: []Question{{ID: "a=b", Text: "Who?", Max: 2, Options: []Option{
		{ID: "okoro-ben", Label: "Okoro, Ben"}, {ID: "okoro-ana", Label: "Okoro, Ana"}, {ID: "okoro", Label: "Okoro"}}}}}
	for text, want := range map[string]string{
		"a=b=Okoro, Ben":        "Okoro, Ben",
		"Okoro, Ana,Okoro, Ben": "Okoro, Ben, Okoro, Ana",
		"Okoro,Okoro, Ben":      "Okoro, Ben, Okoro",
	} {
		if c, err := names.Choose([]string{text}); err != nil || names.Say(c) != want {
			t.Errorf("%s: %s, %v, want %s", text, names.Say(c), err, want)
		}
	}
	if _, err := names.Choose([]string{"Okoro, Cem"}); err == nil || !strings.Contains(err.Error(), `no option "Cem"`) {
		t.Errorf("%v", err)
	}
	one := &Definition{Questions: def.Questions[:1]}
	if c, err := one.Choose([]string{"ben"}); err != nil || c["chair"][0] != "ben" {
		t.Errorf("%v, %v", c, err)
	}
}
