package ledger

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Parties maps origins to the display names of the parties that run them, such as "Electoral
// office" or "Observers". Output for people shows these names instead of peer IDs.
type Parties map[Origin]string

// Of returns the name of o's party, or o's peer ID if it has no name.
func (p Parties) Of(o Origin) string {
	if name := p[o]; name != "" {
		return name
	}
	return o.String()
}

// Parse resolves a party name or a peer ID to an origin.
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

// List returns the party names of the given origins, separated by commas.
func (p Parties) List(all []Origin) string {
	names := make([]string, len(all))
	for i, o := range all {
		names[i] = p.Of(o)
	}
	return strings.Join(names, ", ")
}

// check rejects names for origins that are not in named, duplicate names, and names that would
// display misleadingly.
func (p Parties) check(named []Origin) error {
	taken := map[string]Origin{}
	for _, o := range slices.SortedFunc(maps.Keys(p), Origin.Compare) {
		name := p[o]
		switch other, twice := taken[name]; {
		case !slices.Contains(named, o):
			return fmt.Errorf("parties names %v, which is neither member nor cosigner", o)
		case twice:
			return fmt.Errorf("parties gives both %v and %v the name %q", other, o, name)
		}
		if err := CheckParty(name); err != nil {
			return fmt.Errorf("parties: the name of %v %w", o, err)
		}
		taken[name] = o
	}
	return nil
}

// CheckParty returns an error if name is not a valid party name in a genesis document.
func CheckParty(name string) error {
	if name == "" || len(name) > MaxName {
		return fmt.Errorf("has %d bytes; 1 to %d are allowed", len(name), MaxName)
	}
	if strings.TrimSpace(name) != name {
		return errors.New("begins or ends with a space")
	}
	for _, r := range name {
		if isInvisible(r) {
			return fmt.Errorf("contains %U, which is invisible or changes how other text is displayed", r)
		}
	}
	return nil
}

// isInvisible reports whether r is a control character, a line break, or a zero-width or bidirectional
// formatting character. It avoids package unicode, because validity must not depend on the Unicode
// version.
func isInvisible(r rune) bool {
	return r < 0x20 || (r >= 0x7F && r < 0xA0) || // controls
		r == 0x200B || r == 0x200E || r == 0x200F || r == 0x061C || r == 0xFEFF ||
		(r >= 0x2028 && r <= 0x202E) || (r >= 0x2060 && r <= 0x206F)
}
