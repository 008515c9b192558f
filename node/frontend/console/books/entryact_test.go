package books

import (
	"reflect"
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/frontend/console/bookpage"
)

// A field that its form's builder does not read would silently drop the user's input.
func TestEveryEntryFieldIsUsed(t *testing.T) {
	in := bookpage.View{BookBalance: new(books.BookBalance)}
	for _, form := range entryForms {
		empty, _ := (&entryData{entryForm: form, Book: in}).act()
		for _, f := range form.Fields {
			typed := map[string]string{f.Name: "x", "named": "on"}
			if f.Kind == kindParts {
				typed[rowsField], typed[partCell("amount", 0)] = "1", "5"
			}
			act, _ := (&entryData{entryForm: form, Book: in, Typed: typed}).act()
			if reflect.DeepEqual(act, empty) {
				t.Errorf("form %s ignores its field %s", form.Name, f.Name)
			}

			if act.Post != nil {
				act.Post.SameAs = books.NoDebt // Otherwise the check for repeats needs the names too.
			}
			if treasury.NeedsNames(&act) {
				t.Errorf("form %s ignores the choice to publish its field %s", form.Name, f.Name)
			}
		}
	}
}
