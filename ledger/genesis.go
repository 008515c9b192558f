package ledger

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"

	"pyvnode/ledger/record"
)

// GenesisFormat is the version of the genesis document this package reads and writes.
const GenesisFormat = 1

// DefaultStrength is the default proof of work for a record, in leading zero hex digits. It matches
// the records that the original clients produce. A genesis document may override it.
const DefaultStrength = 4

// Genesis is the document that founds a network. The network's identity is the SHA-256 of its exact
// bytes, which any tool can compute, so the document must never be edited.
type Genesis struct {
	Rules

	raw     []byte
	network Hash
}

// GenesisDoc is the JSON form of a genesis document.
type GenesisDoc struct {
	// Format is [GenesisFormat].
	Format int `json:"pyvnode_genesis"`
	// Name is the network's display name: 1 to [MaxName] bytes.
	Name string `json:"name"`
	// Nonce is 16 random bytes that distinguish networks with the same name and members.
	Nonce HexBytes `json:"nonce"`
	// Open lets any origin write if it presents OriginBits of proof of work. Otherwise only Members
	// may write.
	Open bool `json:"open,omitempty"`
	// Private tells nodes to serve the ledger only to the parties and the readers that they admit.
	// It excludes Open, and does not affect which entries are valid.
	Private bool `json:"private,omitempty"`
	// OriginBits is the proof of work, in leading zero bits, that an open network requires in the
	// first entry of each log.
	OriginBits int `json:"origin_bits,omitempty"`
	// Members lists the origins that may write. It is empty in an open network.
	Members []Origin `json:"members,omitempty"`
	// Cosigners vouch for entries by citing them. An entry is backed once Quorum of them have cited
	// it, and confirmed once a quorum has seen that it is backed; see package count. Quorum must be
	// a strict majority, so that any two quorums intersect. In a closed network every cosigner is a
	// member.
	Cosigners []Origin `json:"cosigners,omitempty"`
	Quorum    int      `json:"quorum,omitempty"`
	// Parties names the party behind each member and cosigner.
	Parties Parties `json:"parties,omitempty"`
	// MaxHops limits how many times a record is forwarded over replication links: 0 to [MaxHops].
	MaxHops int `json:"max_hops"`
	// MaxRecord is the maximum length of a record in bytes; 0 means [MaxRecord].
	MaxRecord int `json:"max_record,omitempty"`
	// Strength is the proof of work required of a record, in leading zero hex digits. KindStrength
	// overrides it per kind.
	Strength     int            `json:"strength"`
	KindStrength map[string]int `json:"kind_strength,omitempty"`
	// PrivateKinds are never published: an entry of such a kind is invalid.
	PrivateKinds []string `json:"private_kinds,omitempty"`
	// Predecessor is the network that this one succeeds, or nil.
	Predecessor *Predecessor `json:"predecessor,omitempty"`
}

// Predecessor identifies the previous network and its state when the successor was founded. No
// entries are carried over, but anyone with a copy of that ledger can verify that it matches.
type Predecessor struct {
	Network Hash `json:"network"`
	Digest  Hash `json:"digest"` // digest of its final frontier
}

// HexBytes is a byte slice that is encoded as hex in JSON.
type HexBytes []byte

// MarshalText implements [encoding.TextMarshaler].
func (b HexBytes) MarshalText() ([]byte, error) { return hex.AppendEncode(nil, b), nil }

// UnmarshalText implements [encoding.TextUnmarshaler].
func (b *HexBytes) UnmarshalText(text []byte) error {
	decoded, err := hex.DecodeString(string(text))
	if err != nil {
		return fmt.Errorf("%q is not hexadecimal", clip(string(text), 40))
	}
	if hex.EncodeToString(decoded) != string(text) {
		return fmt.Errorf("%q: hex digits are 0-9 and a-f", clip(string(text), 40))
	}
	*b = decoded
	return nil
}

// NewGenesis validates doc and serializes it, which fixes the network's identity.
func NewGenesis(doc GenesisDoc) (*Genesis, error) {
	raw, err := json.MarshalIndent(doc, "", "  ")
	if err != nil {
		return nil, fmt.Errorf("genesis document: %w", err)
	}
	return ParseGenesis(append(raw, '\n'))
}

// ParseGenesis parses a genesis document and validates every field. It rejects unknown fields,
// because a rule that this version does not know must not be silently ignored. It also rejects
// anything that JSON or key parsers interpret differently: the network is identified by the bytes,
// so every party must read the same rules from them.
func ParseGenesis(raw []byte) (*Genesis, error) {
	if len(raw) > MaxGenesis {
		return nil, fmt.Errorf("genesis document has %d bytes, more than the limit of %d", len(raw), MaxGenesis)
	}
	switch what, _ := record.ForeignForm(raw); {
	case len(record.TrimMark(raw)) < len(raw): // stripping the byte order mark would change the network's identity
		return nil, errors.New("genesis document: it begins with a byte order mark, probably added by an editor; use the original file, unchanged")
	case what != "":
		return nil, fmt.Errorf("genesis document: it is %s; use the original file, unchanged", what)
	case !utf8.Valid(raw):
		return nil, errors.New("genesis document is not UTF-8 text")
	}
	if err := checkGenesisNames(raw); err != nil {
		return nil, fmt.Errorf("genesis document: %w", err)
	}
	if err := checkGenesisValues(raw); err != nil {
		return nil, fmt.Errorf("genesis document: %w", err)
	}
	var doc GenesisDoc
	dec := json.NewDecoder(bytes.NewReader(raw))
	dec.DisallowUnknownFields()
	if err := dec.Decode(&doc); err != nil {
		return nil, fmt.Errorf("genesis document: %s", record.ExplainJSON(raw, err))
	}
	if _, err := dec.Token(); err != io.EOF {
		return nil, errors.New("genesis document: text after the JSON object")
	}
	if err := doc.check(); err != nil {
		return nil, fmt.Errorf("genesis document: %w", err)
	}
	return &Genesis{Rules: newRules(doc), raw: bytes.Clone(raw), network: sha256.Sum256(raw)}, nil
}

// checkGenesisNames rejects names that JSON parsers, and therefore parties, could interpret
// differently: duplicate fields, fields in the wrong case, and non-canonical peer IDs or hashes.
func checkGenesisNames(raw []byte) error {
	known := distinctNames(reflect.TypeFor[GenesisDoc]())
	return eachMember(raw, func(name string, value json.RawMessage) error {
		if err := known(name, value); err != nil {
			return err
		}
		switch name {
		case "kind_strength":
			return eachMember(value, distinctNames(nil))
		case "members", "cosigners":
			var texts []string
			if err := json.Unmarshal(value, &texts); err != nil {
				return err
			}
			return checkSpelling(ParseOrigin, texts...)
		case "parties":
			known := distinctNames(nil)
			return eachMember(value, func(name string, value json.RawMessage) error {
				return errors.Join(known(name, value), checkSpelling(ParseOrigin, name))
			})
		case "predecessor":
			known := distinctNames(reflect.TypeFor[Predecessor]())
			return eachMember(value, func(name string, value json.RawMessage) error {
				if err := known(name, value); err != nil {
					return err
				}
				var text string
				if err := json.Unmarshal(value, &text); err != nil {
					return err
				}
				return checkSpelling(ParseHash, text)
			})
		}
		return nil
	})
}

// distinctNames returns a visitor for an object's members that rejects duplicate names. Unless the
// given struct type is nil, the visitor also rejects names that are not among its JSON fields.
func distinctNames(of reflect.Type) func(name string, value json.RawMessage) error {
	known, seen := map[string]bool{}, map[string]bool{}
	if of != nil {
		for f := range of.Fields() {
			name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
			known[name] = true
		}
	}
	return func(name string, _ json.RawMessage) error {
		if of != nil && !known[name] {
			return errors.New("unknown field")
		}
		if seen[name] {
			return errors.New("duplicate field")
		}
		seen[name] = true
		return nil
	}
}

// checkSpelling rejects texts that are not in canonical form, the form in which people compare and
// copy them: base58 for peer IDs, lower case for hashes.
func checkSpelling[T fmt.Stringer](parse func(string) (T, error), texts ...string) error {
	for _, text := range texts {
		value, err := parse(text)
		if err != nil {
			return err
		}
		if value.String() != text {
			return fmt.Errorf("%q is a non-canonical spelling of %v", clip(text, 80), value)
		}
	}
	return nil
}

// checkGenesisValues rejects values that JSON parsers interpret differently: null, which some treat
// as an absent field; -0 and numbers with a fraction or exponent; and unpaired surrogates, which
// some replace with U+FFFD. raw must be valid JSON.
func checkGenesisValues(raw []byte) error {
	dec := json.NewDecoder(bytes.NewReader(raw))
	dec.UseNumber()
	for {
		token, err := dec.Token()
		if err == io.EOF {
			break
		}
		if err != nil {
			return fmt.Errorf("not JSON: %s", record.ExplainJSON(raw, err))
		}
		switch v := token.(type) {
		case nil:
			return errors.New("null is not allowed; omit the field")
		case json.Number:
			if v == "-0" || strings.ContainsAny(string(v), ".eE") {
				return fmt.Errorf("number %s: want a whole number in decimal digits", clip(string(v), 40))
			}
		}
	}
	for at := 0; at < len(raw); at++ {
		if raw[at] != '\\' {
			continue
		}
		high := parseEscape(raw[at:])
		if utf16.IsSurrogate(high) {
			if utf16.DecodeRune(high, parseEscape(raw[at+escapeLen:])) == unicode.ReplacementChar {
				return fmt.Errorf("%s is an unpaired surrogate", raw[at:at+escapeLen])
			}
			at += escapeLen
		}
		at++ // skip the escaped character, which may be a backslash
	}
	return nil
}

const escapeLen = len(`\u0000`)

// parseEscape decodes the \u escape at the start of text. It returns -1 if there is none.
func parseEscape(text []byte) rune {
	if len(text) < escapeLen || text[0] != '\\' || text[1] != 'u' {
		return -1
	}
	n, err := strconv.ParseUint(string(text[2:escapeLen]), 16, 16)
	if err != nil {
		return -1
	}
	return rune(n)
}

// check returns an error for the first rule that the document breaks. In this order:
//
//   - Each single field is within its limits, and the network is either open or has members.
//   - The members are distinct, valid keys.
//   - So are the cosigners, who must be able to write. The quorum is a majority of them.
//   - Only members and cosigners have party names.
//   - The settings for kinds name valid kinds.
//
// For example, a closed network with four cosigners must list them as members, with a quorum of 3 or 4.
func (d *GenesisDoc) check() error {
	if err := d.checkFields(); err != nil {
		return err
	}
	if err := checkDistinct("members", d.Members); err != nil {
		return err
	}
	if err := d.checkCosigners(); err != nil {
		return err
	}
	if err := d.Parties.check(slices.Concat(d.Members, d.Cosigners)); err != nil {
		return err
	}
	return d.checkKinds()
}

// checkFields checks the limits of single fields, and the fields that depend on Open.
func (d *GenesisDoc) checkFields() error {
	switch {
	case d.Format != GenesisFormat:
		return fmt.Errorf("pyvnode_genesis is %d; this version reads %d", d.Format, GenesisFormat)
	case d.Name == "" || len(d.Name) > MaxName:
		return fmt.Errorf("name has %d bytes; 1 to %d are allowed", len(d.Name), MaxName)
	case len(d.Nonce) != 16:
		return fmt.Errorf("nonce has %d bytes instead of 16", len(d.Nonce))
	case d.Open && d.Private:
		return errors.New("an open network cannot be private")
	case d.Open && len(d.Members) > 0:
		return errors.New("an open network must not list members")
	case !d.Open && len(d.Members) == 0:
		return errors.New("no members, so nobody could ever write; list some or set open")
	case !d.Open && d.OriginBits != 0:
		return errors.New("origin_bits is for open networks only")
	case d.OriginBits < 0 || d.OriginBits > MaxOriginBits:
		return fmt.Errorf("origin_bits is %d; 0 to %d are allowed", d.OriginBits, MaxOriginBits)
	case d.MaxHops < 0 || d.MaxHops > MaxHops:
		return fmt.Errorf("max_hops is %d; 0 to %d are allowed", d.MaxHops, MaxHops)
	case d.MaxRecord < 0 || d.MaxRecord > MaxRecord:
		return fmt.Errorf("max_record is %d; 0 to %d are allowed", d.MaxRecord, MaxRecord)
	case d.Strength < 0 || d.Strength > MaxStrength:
		return fmt.Errorf("strength is %d; 0 to %d are allowed", d.Strength, MaxStrength)
	case d.Predecessor != nil && (d.Predecessor.Network.IsZero() || d.Predecessor.Digest.IsZero()):
		return errors.New("predecessor: network and digest are required and must not be zero")
	}
	return nil
}

// checkCosigners checks the cosigners and the quorum.
func (d *GenesisDoc) checkCosigners() error {
	if err := checkDistinct("cosigners", d.Cosigners); err != nil {
		return err
	}

	n := len(d.Cosigners)
	isMajority := 2*d.Quorum > n && d.Quorum <= n
	switch {
	case n == 0 && d.Quorum != 0:
		return errors.New("quorum without cosigners")
	case n > 0 && !isMajority:
		return fmt.Errorf("quorum is %d of %d cosigners; it must be more than half and at most all", d.Quorum, n)
	}

	for _, o := range d.Cosigners {
		if !d.Open && !slices.Contains(d.Members, o) {
			return fmt.Errorf("cosigner %v is not a member, so it cannot write; list it as a member too", o)
		}
	}
	return nil
}

// checkKinds checks the settings that apply to single kinds.
func (d *GenesisDoc) checkKinds() error {
	for kind, strength := range d.KindStrength {
		if err := CheckKind(kind); err != nil {
			return fmt.Errorf("kind_strength: %w", err)
		}
		if strength < 0 || strength > MaxStrength {
			return fmt.Errorf("kind_strength of %q is %d; 0 to %d are allowed", kind, strength, MaxStrength)
		}
	}
	for i, kind := range d.PrivateKinds {
		if err := CheckKind(kind); err != nil {
			return fmt.Errorf("private_kinds: %w", err)
		}
		if slices.Contains(d.PrivateKinds[:i], kind) {
			return fmt.Errorf("private_kinds lists %q twice", kind)
		}
	}
	return nil
}

func checkDistinct(field string, origins []Origin) error {
	if len(origins) > MaxMembers {
		return fmt.Errorf("%s lists %d origins, more than the limit of %d", field, len(origins), MaxMembers)
	}
	sorted := slices.SortedFunc(slices.Values(origins), Origin.Compare)
	for i, o := range sorted {
		if i > 0 && o == sorted[i-1] {
			return fmt.Errorf("%s lists %v twice", field, o)
		}
		if !o.IsKey() {
			return fmt.Errorf("%s lists %v, which is an invalid or weak Ed25519 key", field, o)
		}
	}
	return nil
}

// Bytes returns the document's original bytes. The caller must not modify them.
func (g *Genesis) Bytes() []byte { return g.raw }

// Network returns the identity of the network: the SHA-256 of the document.
func (g *Genesis) Network() Hash { return g.network }

// CheckKind returns an error unless kind is 1 to [MaxKind] ASCII letters, digits, '_', '-' or '.',
// starting with a letter or digit. Such a name is safe in file names, keys and URLs.
func CheckKind(kind string) error {
	if kind == "" || len(kind) > MaxKind {
		return fmt.Errorf("kind %q has %d characters; 1 to %d are allowed", clip(kind, MaxKind), len(kind), MaxKind)
	}
	for i := range len(kind) {
		c := kind[i]
		alnum := (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9')
		punctuation := c == '_' || c == '-' || c == '.'
		if allowed := alnum || (punctuation && i > 0); !allowed {
			return fmt.Errorf("kind %q: character %q at %d; use letters, digits, '_', '-' and '.', starting with a letter or digit",
				clip(kind, MaxKind), c, i)
		}
	}
	return nil
}
