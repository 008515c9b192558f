package vault

import (
	"slices"
	"strings"
	"testing"
)

func TestDocuments(t *testing.T) {
	t.Parallel()
	v, _, _ := made(t, "Ana")
	all := []string{"first", strings.Repeat("two  spaces", MaxNotes), "last"}
	for _, text := range all {
		must(t, v.PutDocument(t.Context(), MemberList, "note", text))
	}
	expect := func(want ...string) {
		t.Helper()
		if got, err := Documents[string](v, "note", MemberList); err != nil || !slices.Equal(got, want) {
			t.Errorf("got %.20q, %v; want %.20q", got, err, want)
		}
	}
	expect(all...)

	for e, err := range v.Named("note", MemberList) {
		must(t, err)
		if e.Person.Number == "1" {
			_, err := v.Forget(t.Context(), e.ID)
			must(t, err)
		}
	}
	expect("first", "last")
}
