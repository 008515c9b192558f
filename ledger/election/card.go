package election

import (
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
)

// cardScheme is the prefix of a card's text. The number is the format version.
const cardScheme = "pyvnode:card/1?"

// Limits on a card's text.
const (
	MaxCardText  = 4096 // bytes
	MaxCardNodes = 8
)

// Card is a voter's credential, handed out on paper as a QR code or in a file. Every field but
// Ballot may be missing, in which case the voter is asked for it. A card without a code is not
// secret.
type Card struct {
	Code    Code
	Network ledger.Hash      // zero if not specified
	Ballot  record.ContentID // content ID of the definition
	Nodes   []string         // multiaddrs with peer IDs, in the order to try
	// NetworkPrefix is the beginning of the network's ID if the card was read from its compact form,
	// and Network is then zero.
	NetworkPrefix []byte
}

// compactNetwork is the number of bytes of the network's ID in a card's compact form. The key
// depends on all of them, so a card cannot vote in another network anyway.
const compactNetwork = 16

// compactIDs is the length of the encoded IDs in a card's compact form.
var compactIDs = base64.RawURLEncoding.EncodedLen(len(record.ContentID{}) + compactNetwork)

// Compact returns the card's short form for links: the ballot's ID and the first 16 bytes of the
// network's in base64url, a dot, and the code without dashes. It names no nodes.
func (c *Card) Compact() string {
	ids := slices.Concat(c.Ballot[:], c.Network[:compactNetwork])
	return base64.RawURLEncoding.EncodeToString(ids) + "." + strings.ReplaceAll(c.Code.Print(), "-", "")
}

// parseCompact parses the compact form. A link may add a dot and a label for the voting page, which
// is ignored.
func parseCompact(ids, rest string) (*Card, error) {
	code, _, _ := strings.Cut(rest, ".")
	raw, err := base64.RawURLEncoding.DecodeString(ids)
	if err != nil {
		return nil, errors.New("the link is damaged")
	}
	c := &Card{Ballot: record.ContentID(raw), NetworkPrefix: raw[len(record.ContentID{}):]}
	if c.Code, err = ParseCode(code); err != nil {
		return nil, fmt.Errorf("the card's code: %w", err)
	}
	return c, nil
}

// String returns the card's text without its code, for use in messages.
func (c *Card) String() string {
	public := *c
	public.Code = Code{}
	return public.Print()
}

// Print returns the card's text as stored in QR codes and files:
//
//	pyvnode:card/1?code=7K3QP-…&network=<64 hex digits>&ballot=<64 hex digits>&node=/ip4/…/p2p/12D3KooW…
//
// Unset fields are omitted, and "node" is repeated for each node. Nothing is escaped.
func (c *Card) Print() string {
	var fields []string
	if !c.Code.IsZero() {
		fields = append(fields, "code="+c.Code.Print())
	}
	if !c.Network.IsZero() {
		fields = append(fields, "network="+c.Network.String())
	}
	if c.Ballot != (record.ContentID{}) {
		fields = append(fields, "ballot="+c.Ballot.String())
	}
	for _, node := range c.Nodes {
		fields = append(fields, "node="+node)
	}
	return cardScheme + strings.Join(fields, "&")
}

// ParseCard parses a card's text, its compact form or a bare code. It ignores all whitespace, so the text may be
// wrapped, and a leading URL up to a #. The error names the invalid field, and wraps a [*CodeError]
// if that is the code. It never quotes the code.
func ParseCard(text string) (*Card, error) {
	if len(text) > MaxCardText {
		return nil, fmt.Errorf("the card has %d bytes; %d are allowed", len(text), MaxCardText)
	}
	whole := strings.Map(func(r rune) rune {
		if unicode.IsSpace(r) || r == '\ufeff' {
			return -1
		}
		return r
	}, text)
	if page, text, ok := strings.Cut(whole, "#"); ok && (strings.HasPrefix(page, "https://") || strings.HasPrefix(page, "http://")) {
		whole = text
	}
	if ids, code, ok := strings.Cut(whole, "."); ok && len(ids) == compactIDs && !strings.HasPrefix(ids, "pyvnode:") {
		return parseCompact(ids, code)
	}
	rest, ok := strings.CutPrefix(whole, cardScheme)
	if !ok {
		if strings.HasPrefix(whole, "pyvnode:") {
			return nil, fmt.Errorf("unsupported card type or version: the card must begin with %s", cardScheme)
		}
		code, err := ParseCode(whole)
		if err != nil {
			return nil, err
		}
		return &Card{Code: code}, nil
	}
	c := new(Card)
	seen := map[string]bool{}
	for field := range strings.SplitSeq(rest, "&") {
		name, value, _ := strings.Cut(field, "=")
		if seen[name] && name != "node" {
			return nil, fmt.Errorf("the card has more than one %s field", name)
		}
		seen[name] = true
		if err := c.set(name, value); err != nil {
			return nil, fmt.Errorf("the card's %s: %w", name, err)
		}
	}
	return c, nil
}

var errZero = errors.New("an all-zero hash is not valid")

func (c *Card) set(name, value string) (err error) {
	switch name {
	case "code":
		c.Code, err = ParseCode(value)
	case "network":
		if c.Network, err = ledger.ParseHash(value); err == nil && c.Network.IsZero() {
			err = errZero // zero means unset
		}
	case "ballot":
		if c.Ballot, err = record.ParseContentID(value); err == nil && c.Ballot == (record.ContentID{}) {
			err = errZero
		}
	case "node":
		if len(c.Nodes) == MaxCardNodes {
			return fmt.Errorf("there are more than %d", MaxCardNodes)
		}
		err = checkNodeAddress(value)
		c.Nodes = append(c.Nodes, value)
	default:
		return fmt.Errorf("unknown field; valid fields are code, network, ballot and node")
	}
	return err
}
