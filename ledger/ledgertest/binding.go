package ledgertest

import (
	"reflect"
	"slices"
	"strings"
	"testing"
)

// Binding describes which public inputs a proof or a signature hashes.
type Binding struct {
	Name string
	// Hashed returns the hashed bytes, or a digest of them. It takes each input from in.
	Hashed func(in *Inputs) any
	Bound  string            // the inputs that must change the bytes, separated by spaces
	Exempt map[string]string // other inputs of the statement, with the reason why they need not
}

// Inputs supplies the inputs of a [Binding], of which at most one is changed.
type Inputs struct {
	changed string
	read    []string
}

// Byte returns the value of an input: 1, or 2 if it is the changed one.
func (in *Inputs) Byte(name string) byte {
	in.read = append(in.read, name)
	if name == in.changed {
		return 2
	}
	return 1
}

// Int is like [Inputs.Byte].
func (in *Inputs) Int(name string) int { return int(in.Byte(name)) }

// Text is like [Inputs.Byte].
func (in *Inputs) Text(name string) string { return strings.Repeat("x", in.Int(name)) }

// Hash is like [Inputs.Byte]. The values differ in their last byte, which exposes truncation.
func (in *Inputs) Hash(name string) [32]byte { return [32]byte{31: in.Byte(name)} }

// CheckBindings changes each input in turn. Bound ones must change the hashed bytes and exempt ones
// must not, so that no reason goes stale. Every input that is read must be one or the other.
func CheckBindings(t *testing.T, all []Binding) {
	t.Helper()
	for _, b := range all {
		t.Run(b.Name, func(t *testing.T) {
			base := new(Inputs)
			want := b.Hashed(base)
			if !reflect.DeepEqual(b.Hashed(new(Inputs)), want) {
				t.Fatal("the same inputs give different bytes")
			}

			bound, exempt := strings.Fields(b.Bound), []string(nil)
			for names := range b.Exempt {
				exempt = append(exempt, strings.Fields(names)...)
			}
			names := slices.Concat(bound, exempt, base.read)
			slices.Sort(names)
			for _, name := range slices.Compact(names) {
				changes := !reflect.DeepEqual(b.Hashed(&Inputs{changed: name}), want)
				if changes && !slices.Contains(bound, name) {
					t.Errorf("%s changes the hashed bytes, but is not listed as bound", name)
				}
				if !changes && !slices.Contains(exempt, name) {
					t.Errorf("%s does not change the hashed bytes, and no reason is given", name)
				}
			}
		})
	}
}
