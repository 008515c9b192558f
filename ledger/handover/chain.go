package handover

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
)

const (
	// ChainFile is the name of the chain in a data directory, in a backup and on the public pages.
	ChainFile = "handovers.json"
	// MaxChain is the maximum size of an encoded chain in bytes.
	MaxChain = ledger.MaxHandovers

	chainFormat = 1
)

// Chain is the history of a network: its first genesis document and each successor. It is
// immutable.
type Chain struct {
	First *ledger.Genesis
	Links []Link
}

// Link is a successor network, with the signatures of its predecessor's signers.
type Link struct {
	Genesis    *ledger.Genesis
	Signatures map[ledger.Origin]Signature // only valid ones
	// Certified reports that a quorum of the predecessor's signers signed.
	Certified bool
}

// NewChain returns the chain of a network without known predecessors.
func NewChain(first *ledger.Genesis) *Chain { return &Chain{First: first} }

// Extend returns the chain with next appended, which must name the last network as its
// predecessor. Signatures that are invalid, or not a signer's, are dropped. With too few, the link
// is uncertified.
func (c *Chain) Extend(next *ledger.Genesis, signatures map[ledger.Origin]Signature) (*Chain, error) {
	link, err := newLink(c.Last(), next, signatures)
	if err != nil {
		return nil, err
	}
	return &Chain{First: c.First, Links: append(slices.Clip(c.Links), link)}, nil
}

func newLink(old, next *ledger.Genesis, signatures map[ledger.Origin]Signature) (Link, error) {
	if next.Predecessor == nil || next.Predecessor.Network != old.Network() {
		return Link{}, fmt.Errorf("network %s does not succeed network %s", next.Network().Short(), old.Network().Short())
	}
	link := Link{Genesis: next, Signatures: map[ledger.Origin]Signature{}}
	signers, quorum := Signers(old)
	for _, o := range signers {
		if sig, ok := signatures[o]; ok && sig.Verify(o, old.Network(), ActionSign, next.Network()) {
			link.Signatures[o] = sig
		}
	}
	link.Certified = quorum > 0 && len(link.Signatures) >= quorum
	return link, nil
}

// At returns network number i. The first is number 0, and Links[i] leads from i to i+1.
func (c *Chain) At(i int) *ledger.Genesis {
	if i == 0 {
		return c.First
	}
	return c.Links[i-1].Genesis
}

// Last returns the newest network.
func (c *Chain) Last() *ledger.Genesis { return c.At(len(c.Links)) }

// Index returns the number of a network, or -1 if it is not in the chain.
func (c *Chain) Index(network ledger.Hash) int {
	for i := range len(c.Links) + 1 {
		if c.At(i).Network() == network {
			return i
		}
	}
	return -1
}

// Find returns the genesis document of a network, or nil if it is not in the chain.
func (c *Chain) Find(network ledger.Hash) *ledger.Genesis {
	if i := c.Index(network); i >= 0 {
		return c.At(i)
	}
	return nil
}

// Certifies reports whether a certified link leads to a network.
func (c *Chain) Certifies(network ledger.Hash) bool {
	i := c.Index(network)
	return i > 0 && c.Links[i-1].Certified
}

// Root returns the earliest network from which only certified links lead to network number i. Its
// ID is the one that people compare.
func (c *Chain) Root(i int) *ledger.Genesis {
	for i > 0 && c.Links[i-1].Certified {
		i--
	}
	return c.At(i)
}

// Continues reports whether the last network is the given one, or follows it by certified links.
func (c *Chain) Continues(network ledger.Hash) bool {
	return c.Index(network) >= c.Index(c.Root(len(c.Links)).Network())
}

// Merge returns c with everything that another chain adds to it: earlier networks, certificates for
// its links, and certified links beyond its end. It returns c itself if there is nothing to add.
func (c *Chain) Merge(other *Chain) *Chain {
	merged, changed := &Chain{First: c.First}, false
	if i := other.Index(c.First.Network()); i > 0 {
		merged.First, merged.Links, changed = other.First, slices.Clone(other.Links[:i]), true
	}
	for _, link := range c.Links {
		if i := other.Index(link.Genesis.Network()); !link.Certified && i > 0 && other.Links[i-1].Certified {
			link, changed = other.Links[i-1], true
		}
		merged.Links = append(merged.Links, link)
	}
	for i := other.Index(c.Last().Network()); i >= 0 && i < len(other.Links) && other.Links[i].Certified; i++ {
		merged.Links, changed = append(merged.Links, other.Links[i]), true
	}
	if !changed {
		return c
	}
	return merged
}

// Rival returns a network that the other chain certifies as the successor of one that has a
// different certified successor in c, or nil. It proves that too many signers are Byzantine.
func (c *Chain) Rival(other *Chain) *ledger.Genesis {
	for i, link := range c.Links {
		j := other.Index(c.At(i).Network())
		if !link.Certified || j < 0 || j == len(other.Links) {
			continue
		}
		if theirs := other.Links[j]; theirs.Certified && theirs.Genesis.Network() != link.Genesis.Network() {
			return theirs.Genesis
		}
	}
	return nil
}

// ChainOf returns the chain in an entry file, which ends with the file's newest network.
func ChainOf(f *ledger.EntryFileReader) (*Chain, error) {
	encoded := f.Handovers()
	if len(encoded) == 0 {
		return NewChain(f.Genesis()), nil
	}

	c, err := ParseChain(encoded)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ledger.ErrEntryFile, err)
	}
	if c.Last().Network() != f.Genesis().Network() {
		return nil, fmt.Errorf("%w: its handovers lead to another network", ledger.ErrEntryFile)
	}
	return c, nil
}

// IsChain reports whether raw is meant as a chain rather than a genesis document.
func IsChain(raw []byte) bool {
	var fields struct{ Handovers json.RawMessage }
	return len(raw) <= MaxChain && json.Unmarshal(raw, &fields) == nil && fields.Handovers != nil
}

// ParseChain parses a chain and verifies its signatures. A link that does not name the previous
// network is an error. A link with too few valid signatures is merely uncertified.
func ParseChain(raw []byte) (*Chain, error) {
	c, err := parseChain(raw)
	if err != nil {
		return nil, fmt.Errorf("chain of handovers: %w", err)
	}
	return c, nil
}

func parseChain(raw []byte) (*Chain, error) {
	if len(raw) > MaxChain {
		return nil, fmt.Errorf("more than %d bytes", MaxChain)
	}
	var (
		format int
		first  string
		links  json.RawMessage
	)
	if err := decodeObject(raw, map[string]any{"handovers": &format, "first": &first, "links": &links}); err != nil {
		return nil, err
	}
	if format != chainFormat {
		return nil, fmt.Errorf("format %d; this version reads %d", format, chainFormat)
	}
	g, err := parseDocument(first)
	if err != nil {
		return nil, err
	}
	c := NewChain(g)
	// Decode one link at a time, so that a long list of junk fails at its first item.
	dec := json.NewDecoder(bytes.NewReader(links))
	if open, err := dec.Token(); err != nil || open != json.Delim('[') {
		return nil, errors.New("links is not a list")
	}
	for dec.More() {
		var item json.RawMessage
		if err := dec.Decode(&item); err != nil {
			return nil, err
		}
		link, err := parseLink(c.Last(), item)
		if err != nil {
			return nil, fmt.Errorf("link %d: %w", len(c.Links)+1, err)
		}
		c.Links = append(c.Links, link)
	}
	return c, nil
}

func parseLink(old *ledger.Genesis, raw []byte) (Link, error) {
	const maxLink = 1 << 20 // twice the largest document with every possible signature
	if len(raw) > maxLink {
		return Link{}, fmt.Errorf("more than %d bytes", maxLink)
	}
	var (
		document string
		members  map[string]json.RawMessage // raw, so that only the last of a repeated member is decoded
	)
	if err := decodeObject(raw, map[string]any{"genesis": &document, "signatures": &members}); err != nil {
		return Link{}, err
	}
	texts := map[string]string{}
	for signer, value := range members {
		var text string
		if json.Unmarshal(value, &text) != nil {
			return Link{}, errors.New("signatures is missing or has the wrong type")
		}
		texts[signer] = text
	}
	next, err := parseDocument(document)
	if err != nil {
		return Link{}, err
	}
	signatures := map[ledger.Origin]Signature{}
	signers, _ := Signers(old)
	for _, o := range signers {
		if sig, err := parseSignature(texts[o.String()]); err == nil {
			signatures[o] = sig
		}
	}
	return newLink(old, next, signatures)
}

// decodeObject decodes a JSON object that has exactly the given fields. Unlike decoding into a
// struct, it is case-sensitive, as verifiers in other languages are.
func decodeObject(raw []byte, into map[string]any) error {
	if err := json.Unmarshal(raw, new(struct{})); err != nil {
		return errors.New(record.ExplainJSON(raw, err))
	}

	// Stop at the first extra field, since millions of them would fill memory.
	fields := map[string]json.RawMessage{}
	dec := json.NewDecoder(bytes.NewReader(raw))
	_, _ = dec.Token() // the opening brace; raw is valid, so dec cannot fail
	for dec.More() {
		var value json.RawMessage
		name, _ := dec.Token()
		_ = dec.Decode(&value)
		fields[fmt.Sprint(name)] = value
		if len(fields) > len(into) {
			return fmt.Errorf("unknown field: there are more than %d", len(into))
		}
	}

	for _, name := range slices.Sorted(maps.Keys(into)) {
		if value := fields[name]; value == nil || string(value) == "null" || json.Unmarshal(value, into[name]) != nil {
			return fmt.Errorf("%s is missing or has the wrong type", name)
		}
	}
	return nil
}

func parseDocument(text string) (*ledger.Genesis, error) {
	raw, err := base64.StdEncoding.DecodeString(text)
	if err != nil || base64.StdEncoding.EncodeToString(raw) != text {
		return nil, errors.New("a genesis document is not in canonical base64")
	}
	return ledger.ParseGenesis(raw)
}

// Bytes returns the chain's encoding.
func (c *Chain) Bytes() []byte {
	raw := fmt.Appendf(nil, `{"handovers":%d,"first":"%s","links":[`, chainFormat, base64.StdEncoding.EncodeToString(c.First.Bytes()))
	for i, link := range c.Links {
		if i > 0 {
			raw = append(raw, ',')
		}
		var signatures []string
		for o, sig := range link.Signatures {
			signatures = append(signatures, fmt.Sprintf(`"%v":"%v"`, o, sig))
		}
		slices.Sort(signatures)
		raw = fmt.Appendf(raw, `{"genesis":"%s","signatures":{%s}}`,
			base64.StdEncoding.EncodeToString(link.Genesis.Bytes()), strings.Join(signatures, ","))
	}
	return append(raw, "]}\n"...)
}
