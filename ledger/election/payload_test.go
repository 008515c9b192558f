package election

import (
	"testing"

	"pyvnode/ledger/record"
)

// TestPrim: what a vote says to the original's programs is never something else than what it chooses.
// Such a vote would be refused.
func TestPrim(t *testing.T) {
	t.Parallel()
	d := &Definition{Questions: []Question{{ID: "q", Max: 1, Options: []Option{
		{ID: "yes", Label: "Yes"}, {ID: "none", Label: "None"}, {ID: "a", Label: "b"}, {ID: "b", Label: "a"}, {ID: "None", Label: "None"}, {ID: "c", Label: ""},
	}}}}
	for id, want := range map[string]string{"yes": "Yes", "none": "none", "a": "a", "b": "b", "None": "", "c": "c"} {
		choices := Choices{"q": {id}}
		p := act(ActionCast)
		p.chosen(choices, d)
		prim, has := p.dict.Get(record.Text(fieldVPrim))
		if has != (want != "") || (has && prim != record.Text(want)) {
			t.Errorf("%s: vprim is %v, want %q", id, prim, want)
		}
		l := Labels{HasPrim: has}
		if has {
			l.Prim = want
		}
		if !l.fit(d, new(Registration), doesCast, choices) {
			t.Errorf("%s: the vote would be malformed", id)
		}
	}
}
