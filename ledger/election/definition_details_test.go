package election

import (
	"reflect"
	"strings"
	"testing"

	"pyvnode/ledger/record"
)

func TestValidLink(t *testing.T) {
	t.Parallel()
	for link, want := range map[string]bool{
		"https://example.org/ana?x=1#y": true, "http://192.0.2.1:8080": true, "https://bücher.example/é": true,
		"": false, "example.org": false, "//example.org": false, "https://": false, "https:example.org": false,
		"javascript:alert(1)": false, "data:text/html,x": false, " https://example.org": false,
		"https://example.org@evil.example": false, "https://example.org/\u202egpj": false,
		"https://example.org/" + strings.Repeat("x", MaxLink): false,
	} {
		if got := ValidLink(link); got != want {
			t.Errorf("ValidLink(%q) = %v, want %v", link, got, want)
		}
	}
}

// An invalid explanation is never written. If another program writes one, the question stays valid,
// as it does for release 0.1.0.
func TestExplanation(t *testing.T) {
	t.Parallel()
	decoded := func(q Question) Question {
		f := newFields(q.payload())
		out := f.question(StatutesRulesVersion)
		if f.Why != "" {
			t.Errorf("malformed: %s", f.Why)
		}
		return out
	}
	plain := Question{ID: "q", Max: 1, Seats: 1, Options: []Option{{ID: "a", Label: "Ann"}}}
	full := plain
	full.Details, full.Shuffle = "One line.\nAnother.", true
	full.Options = []Option{{ID: "a", Label: "Ann", Statement: "Treasurer since 2020.", Link: "https://example.org/ann"}}
	if got := decoded(full); !reflect.DeepEqual(got, full) {
		t.Errorf("decoded %+v, want %+v", got, full)
	}
	for name, spoil := range map[string]func(*Question){
		"details":   func(q *Question) { q.Details = strings.Repeat("x", MaxDetails+1) },
		"statement": func(q *Question) { q.Options[0].Statement = strings.Repeat("x", MaxStatement+1) },
		"link":      func(q *Question) { q.Options[0].Link = "javascript:alert(1)" },
		"shuffled":  func(q *Question) { q.Shuffle, q.Motion = true, true },
	} {
		q := decoded(plain)
		spoil(&q)
		if _, err := (&Definition{Questions: []Question{q}}).Payload(); err == nil || !strings.Contains(err.Error(), name) {
			t.Errorf("%s: Payload returned %v", name, err)
		}
		got := decoded(q)
		if got.Motion = false; !reflect.DeepEqual(got, plain) {
			t.Errorf("%s: decoded %+v, want %+v", name, got, plain)
		}
	}
	f := newFields(plain.payload().Set(record.Text(fieldDetails), record.NewInt(1)).Set(record.Text(fieldShuffle), record.Text("yes")))
	if got := f.question(StatutesRulesVersion); f.Why != "" || !reflect.DeepEqual(got, plain) {
		t.Errorf("wrong types: decoded %+v, malformed %q", got, f.Why)
	}
}
