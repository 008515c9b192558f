package ledger

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Parties says which party each named origin speaks for: "Electoral office", "Observers". People
// read these names where programs read peer IDs.
type Parties map[Origin]string

// Of returns the name of an origin's party, or its peer ID if the party has none.
func (p Parties) Of(o Origin) string {
	if name := p[o]; name != "" {
		return name
	}
	return o.String()
}

// Parse reads what a person calls an origin: the name of its party, or its peer ID.
func (p Parties) Parse(text string) (Origin, error) {
	for o, name := range p {
		if name == text {
			return o, nil
		}
	}
	o, err := ParseOrigin(text)
	if err != nil && len(p) > 0 {
		return o, fmt.Errorf("%q is neither a party of this network nor a peer ID", clip(text, 80))
	}
	return o, err
}

// List returns the parties of origins, in a sentence.
func (p Parties) List(all []Origin) string {
	names := make([]string, len(all))
	for i, o := range all {
		names[i] = p.Of(o)
	}
	return strings.Join(names, ", ")
}

// check refuses names of origins that are not named, names that two parties share, and names that
// would not show as they are.
func (p Parties) check(named []Origin) error {
	taken := map[string]Origin{}
	for _, o := range slices.SortedFunc(maps.Keys(p), Origin.Compare) {
		name := p[o]
		switch other, twice := taken[name]; {
		case !slices.Contains(named, o):
			return fmt.Errorf("parties names %v, which is neither member nor cosigner", o)
		case twice:
			return fmt.Errorf("parties calls both %v and %v %q", other, o, name)
		}
		if err := CheckParty(name); err != nil {
			return fmt.Errorf("parties: the name of %v %w", o, err)
		}
		taken[name] = o
	}
	return nil
}

// CheckParty says why a text cannot be the name of a party in a genesis document; nil if it can.
func CheckParty(name string) error {
	if name == "" || len(name) > MaxName {
		return fmt.Errorf("has %d bytes; 1 to %d are allowed", len(name), MaxName)
	}
	if strings.TrimSpace(name) != name {
		return errors.New("begins or ends with a space")
	}
	for _, r := range name {
		if unseen(r) {
			return fmt.Errorf("holds %U, which does not show or changes how the rest is shown", r)
		}
	}
	return nil
}

// unseen reports whether a character is a control character, a line break, or one that marks the
// direction of text. It does not ask package unicode: what is valid must not depend on the version
// of Unicode.
func unseen(r rune) bool {
	return r < 0x20 || r >= 0x7F && r < 0xA0 || // controls
		r == 0x200B || r == 0x200E || r == 0x200F || r == 0x061C || r == 0xFEFF ||
		r >= 0x2028 && r <= 0x202E || r >= 0x2060 && r <= 0x206F
}
