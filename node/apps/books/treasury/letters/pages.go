package letters

import (
	"cmp"
	"embed"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"

	"golang.org/x/text/language"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/contact"
	"pyvnode/node/base/text/locale"
	"pyvnode/node/base/text/paper"
)

//go:embed texts/*.json
var letterFiles embed.FS

var letterTexts = sync.OnceValue(func() *locale.Catalogue {
	all, err := locale.Read(letterFiles)
	if err != nil {
		panic(err) // the texts are embedded
	}
	return all
})

// letter formats a letter to a donor. Without a language it uses English, with dates and amounts in
// file format.
type letter struct {
	*locale.Texts
	written paper.Words
}

func letterIn(tag language.Tag) letter {
	l := letter{Texts: letterTexts().In(cmp.Or(tag, language.English))}
	if tag != language.Und {
		l.written.Format = l.Format
	}
	return l
}

func (l letter) say(key string, pairs ...any) string { return l.Plain("letter."+key, pairs...) }

// sender returns the organisation's legal name and registration number, if they are set.
func (l letter) sender(b books.BookName) [][2]string {
	facts := books.OrganisationFacts(b)
	for i := range facts {
		facts[i][0] = l.say(facts[i][0])
	}
	return facts
}

func isTranslated(tag language.Tag) bool { return tag != language.Und && tag != language.English }

// notes returns the closing sentences, and labels a translation.
func (l letter) notes(tag language.Tag, sentences ...string) []string {
	if isTranslated(tag) {
		sentences = append(sentences, l.say("machine"))
	}
	return sentences
}

// Link returns the address at which the donor can follow the gift, or "" without public pages. The
// gift's ID is in the fragment, which browsers do not send.
func (a *Acknowledgement) Link() string {
	if a.head.Public == "" || a.head.MembersOnly {
		return ""
	}
	return fmt.Sprintf("%s/%v/books/%v/my-gift#%v", a.head.Public, cmp.Or(a.Language, language.English), a.ID, a.Gift.ID)
}

// Page returns the donor's statement as a printable page.
func (d *Statement) Page() *paper.Page {
	l := letterIn(d.Language)
	days := d.Days.String()
	if l.written.Format != nil {
		days = l.written.Day(d.Days.Since) + " – " + l.written.Day(d.Days.Until)
	}
	title := l.say("gifts-to", "Title", cmp.Or(d.LegalName, d.Title))
	p := &paper.Page{Language: d.Language, Title: title, About: [][2]string{{l.say("donor"), d.Donor}, {l.say("period"), days}},
		Logo: []byte(d.head.Logo), Notes: l.notes(d.Language, l.say("thanks"), l.say("kept-note"))}
	if d.person != nil {
		if address := contact.PostalAddress(d.person); address != "" {
			p.About = slices.Insert(p.About, 1, [2]string{l.say("address"), address})
		}
	}
	for _, key := range []string{"date", "reference", "fund", "given", "kept", "asset"} {
		p.Heads = append(p.Heads, paper.Head{Name: l.say(key), Amount: key == "given" || key == "kept"})
		if !isTranslated(d.Language) {
			p.Heads[len(p.Heads)-1].Column = key
		}
	}
	for _, sum := range d.Totals {
		p.About = append(p.About, [2]string{l.say("in-all"), l.written.Amount(sum.Balance) + " " + sum.Asset.Name()})
	}
	p.About = append(l.sender(d.BookName), p.About...)
	for _, g := range d.Gifts {
		p.Rows = append(p.Rows, []string{l.written.Day(g.Date), g.Ref, g.Fund, l.written.Amount(g.Given), l.written.Amount(g.Kept), g.Asset.Name()})
	}

	p.Notes = slices.Concat(Lines(d.head.Message), p.Notes)
	p.PrintAs(d.document())
	return p
}

// sentences returns the acknowledgement's thanks. For a corrected gift, it adds which receipts this
// one replaces, so that the donor does not hold two valid receipts for one gift.
func (a *Acknowledgement) sentences(l letter) []string {
	thanks := l.say("thanks")
	if len(a.replaces) == 0 {
		return []string{thanks}
	}

	numbers := make([]string, len(a.replaces))
	for i, n := range a.replaces {
		numbers[i] = strconv.Itoa(n)
	}
	return []string{thanks, l.say("replaces", "Numbers", strings.Join(numbers, ", "))}
}

// Page returns the acknowledgement as a printable page.
func (a *Acknowledgement) Page() *paper.Page {
	g, l := &a.Gift, letterIn(a.Language)
	p := &paper.Page{Language: a.Language, Logo: []byte(a.head.Logo), Scan: a.Link(), Title: l.say("gift", "Number", a.Number),
		About: [][2]string{{l.say("received-by"), cmp.Or(a.LegalName, a.By, a.Title)}, {l.say("donor"), cmp.Or(a.Donor, l.say("private"))}}}
	p.About = append(l.sender(a.BookName), p.About...)
	add := func(key, value string) {
		if value != "" {
			p.About = append(p.About, [2]string{l.say(key), value})
		}
	}
	if who := a.Person; who != nil {
		add("address", contact.PostalAddress(who))
	}
	for _, given := range g.Given {
		add("amount", l.written.Amount(given.Balance)+" "+given.Asset.Name())
	}
	for _, back := range g.Refunded {
		add("given-back", l.written.Amount(back.Balance)+" "+back.Asset.Name())
	}
	if g.Type == book.InKind {
		add("in-kind", l.say("yes"))
	}
	add("date", l.written.Day(g.Day()))
	add("for", g.Moves[0].Fund)
	add("purpose", g.Purpose)
	add("book", a.Title+", "+a.Short())
	add("reference", g.Ref)
	add("content-id", g.ID.String())
	add("follow", a.Link())
	notes := a.sentences(l)
	if !a.head.MembersOnly {
		notes = append(notes, l.say("public"))
	}
	p.Notes = l.notes(a.Language, notes...)
	p.PrintAs(a.document(p.About))
	return p
}
