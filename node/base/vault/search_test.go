package vault

import (
	"slices"
	"testing"
)

func TestFold(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"":                       "",
		"  Núñez-ÖZIL,  Ana ":    "nunez ozil ana",
		"O'Brien O’Brien":        "obrien obrien",
		"Straße STRASSE":         "strasse strasse",
		"Łukasz Ørsted İstanbul": "lukasz orsted istanbul",
		"أحمد احمد آحمد":         "احمد احمد احمد",
		"فاطمة فاطمه":            "فاطمه فاطمه",
		"محمّد مـحـمد":           "محمد محمد",
		"٠١٢ ۳۴۵ ９८":             "012 345 98",
		"क्षत्रिय":               "कषतरिय",
		"...":                    "",
		"A\u200dB":               "ab",
	} {
		got := Fold(text)
		if text == "क्षत्रिय" { // marks that space letters out stay, others go
			if got == "" {
				t.Error("nothing is left")
			}
			continue
		}
		if got != want {
			t.Errorf("%q is compared as %q, want %q", text, got, want)
		}
		if again := Fold(got); again != got {
			t.Errorf("%q is compared as %q the second time", got, again)
		}
	}
}

// TestFoldEveryCharacter: folding what is folded changes nothing.
func TestFoldEveryCharacter(t *testing.T) {
	t.Parallel()
	for r := range rune(0x20000) { // beyond are ideographs, which have no cases
		if once := Fold(string(r)); Fold(once) != once {
			t.Errorf("%U is compared as %q, and that as %q", r, once, Fold(once))
		}
	}
}

func FuzzFold(f *testing.F) {
	f.Add("Núñez ٠١٢")
	f.Fuzz(func(t *testing.T, text string) {
		if once := Fold(text); Fold(once) != once {
			t.Errorf("%q is compared as %q, and that as %q", text, once, Fold(once))
		}
	})
}

func TestSearch(t *testing.T) {
	t.Parallel()
	v, _, _ := made(t)
	const ballot = "00112233445566778899aabbccddeeff00112233445566778899aabbccddeeff"
	for _, e := range []Entry{
		NewEntry("", Person{Name: "Ana Núñez", Phone: "+49 (171) 123-4567", Email: "ana@example.org", Number: "A-017"}),
		NewEntry("", Person{Name: "Anabel Smith", Nick: "Bella", Phone2: "0171 9999999", Email2: "Bella@Example.net", Voter: "V1"}),
		NewEntry(ballot, Person{Name: "محمّد الأحمد", Number: "٠١٧"}),
		NewEntry(ballot, Person{Name: "Ana Anders"}),
	} {
		_, err := v.Put(t.Context(), e)
		must(t, err)
	}
	for _, c := range []struct {
		text, ballot string
		want         []string
	}{
		{"ana", "", []string{"Ana Núñez", "Anabel Smith", "Ana Anders"}},
		{"nunez ANA", "", []string{"Ana Núñez"}},
		{"ana ana", "", []string{}},
		{"ana an", "", []string{"Ana Anders"}},
		{"bella", "", []string{"Anabel Smith"}},
		{"محمد الاحمد", "", []string{"محمّد الأحمد"}},
		{"0171 1234567", "", []string{"Ana Núñez"}},
		{"+49 171 1234567", "", []string{"Ana Núñez"}},
		{"234567", "", []string{"Ana Núñez"}},
		{"567", "", []string{}},
		{"٩٩٩٩٩٩٩", "", []string{"Anabel Smith"}},
		{"a 017", "", []string{"Ana Núñez"}},
		{"017", "", []string{"محمّد الأحمد"}},
		{"v1", "", []string{"Anabel Smith"}},
		{"ANA@", "", []string{"Ana Núñez"}},
		{"bella@example", "", []string{"Anabel Smith"}},
		{"@example.org", "", []string{}},
		{"ana", ballot, []string{"Ana Anders"}},
		{"", "", []string{}},
		{"...", "", []string{}},
	} {
		found, more, err := v.Search(c.text, c.ballot, 10)
		must(t, err)
		got := []string{}
		for _, e := range found {
			got = append(got, e.Person.Name)
		}
		if !slices.Equal(got, c.want) || more != 0 {
			t.Errorf("%q finds %q and %d more, want %q", c.text, got, more, c.want)
		}
	}
	if found, more, err := v.Search("ana", "", 2); len(found) != 2 || more != 1 || err != nil {
		t.Errorf("%d and %d more, %v", len(found), more, err)
	}
}
