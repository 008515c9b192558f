package letters

import (
	"bytes"
	"strings"
	"testing"

	"golang.org/x/text/language"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/text/locale/localetest"
)

func TestLetterOmitsPagesOfMembersBook(t *testing.T) {
	t.Parallel()
	letter := &Acknowledgement{Gift: books.BookTransaction{Moves: []books.BookMove{{}}}}
	letter.head.Letterhead = Letterhead{Public: "https://example.org", MembersOnly: true}
	if p := letter.Page(); p.Scan != "" || strings.Contains(strings.Join(p.Notes, " "), "public") {
		t.Errorf("the letter links to %q, and says %q", p.Scan, p.Notes)
	}
}

// TestLetters: donors get letters in their language, with dates and amounts as it writes them.
func TestLetters(t *testing.T) {
	t.Parallel()
	localetest.Complete(t, localetest.Messages(t, letterFiles, "texts/*.en.json"), letterFiles)
	given := []books.AssetBalance{{Asset: "EUR/2", Balance: "1234.50"}}
	letter := &Acknowledgement{Number: 7, Donor: "Amina", Gift: books.BookTransaction{Ref: "A17", Date: 20261204, Given: given, Moves: []books.BookMove{{Fund: "Zakat"}}}}
	letter.Gift.Type, letter.head.Letterhead = book.InKind, Letterhead{Logo: "PNG", Public: "https://example.org/results"}
	for tag, parts := range map[language.Tag][]string{
		language.Und:     {`lang="en"`, "Donation receipt no. 7", "1234.50 EUR", "2026-12-04"},
		language.German:  {`lang="de"`, "Spendenbestätigung Nr. 7", "1.234,50 EUR", "4. Dezember 2026", "Sachspende", "Maschinelle Übersetzung", "https://example.org/results/de/books/", `class="qr"`, "data:image/png;base64,UE5H"},
		language.Turkish: {`lang="tr"`, "Bağış makbuzu no. 7", "1.234,50 EUR", "4 Aralık 2026"},
		language.Urdu:    {`lang="ur" dir="rtl"`, "1,234.50 EUR", "4 دسمبر، 2026"},
	} {
		letter.Language = tag
		var out bytes.Buffer
		if err := letter.Page().HTML(&out); err != nil {
			t.Fatal(err)
		}
		for _, part := range parts {
			if !strings.Contains(out.String(), part) {
				t.Errorf("%s: there is no %q in %s", tag, part, out.String())
			}
		}
	}
	statement := &Statement{Donor: "Amina", Language: language.French, Days: books.Days{Since: 20260101, Until: 20261231}, Totals: given}
	if p := statement.Page(); p.About[1][1] != "1 janvier 2026 – 31 décembre 2026" || p.About[2][1] != "1\u00a0234,50 EUR" {
		t.Errorf("%+v", p)
	}
}
