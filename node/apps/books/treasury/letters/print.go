package letters

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"golang.org/x/text/language"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/donors"
	"pyvnode/node/base/text/paper"
	"pyvnode/node/base/vault"
)

// printedLetter builds the printed form of a letter, which always has dates and amounts for people.
type printedLetter struct {
	letter
	*paper.Document
	language language.Tag
	head     *letterContext
}

// startLetter returns a letter with its sender, recipient, date and greeting. The person may be nil.
func startLetter(tag language.Tag, head *letterContext, b books.BookName, name string, to *vault.Person) printedLetter {
	tag = cmp.Or(tag, language.English)
	l := printedLetter{letter: letterIn(tag), language: tag, head: head}
	l.Document = &paper.Document{
		Sender:   cmp.Or(b.LegalName, head.party, b.Title),
		Address:  Lines(head.Address),
		Date:     l.written.Day(book.DateOf(time.Now())),
		Greeting: l.say("dear-supporter"),
	}
	if b.Registration != "" {
		l.Registration = l.say("registration") + " " + b.Registration
	}
	if name != "" && !books.IsPrivateID(name) {
		l.Greeting = l.say("dear", "Name", name)
		l.Recipient = []string{name}
	}

	if to != nil {
		town := to.Zip + " " + to.City
		if !isTranslated(tag) {
			town = to.City + "\n" + to.Zip
		}
		l.Recipient = Lines(name, to.Address, to.Address2, town, to.Country)
	}
	return l
}

func (l printedLetter) money(amount string, a book.Asset) string {
	if isTranslated(l.language) {
		return l.written.Amount(amount) + " " + a.Name()
	}
	return paper.Money(l.written, amount, a.Name())
}

// finish adds the body, the signature and the small print.
func (l printedLetter) finish(smallPrint paper.Section, body ...paper.Section) *paper.Document {
	l.Sections = append(body, paper.Section{
		Paragraphs: []string{l.say("closing")},
		Signatory:  Lines(cmp.Or(l.head.Signatory, l.Sender), l.head.Role),
	})

	smallPrint.SmallPrint = true
	smallPrint.Paragraphs = l.notes(l.language, smallPrint.Paragraphs...)
	if len(smallPrint.Paragraphs)+len(smallPrint.Facts) > 0 {
		l.Sections = append(l.Sections, smallPrint)
	}
	return l.Document
}

func (d *Statement) document() *paper.Document {
	l := startLetter(d.Language, &d.head, d.BookName, d.Donor, d.person)
	table := &paper.Page{
		Heads:  []paper.Head{{Name: l.say("date")}, {Name: l.say("fund")}, {Name: l.say("amount"), Amount: true}},
		Strong: map[int]bool{},
	}
	for _, g := range d.Gifts {
		if g.InKind {
			g.Fund += " (" + l.say("in-kind") + ")"
		}
		table.Rows = append(table.Rows, []string{l.written.Day(g.Date), g.Fund, l.money(g.Kept, g.Asset)})
	}
	var totals []string
	for _, sum := range d.Totals {
		total := l.money(sum.Balance, sum.Asset)
		totals = append(totals, total)
		table.Strong[len(table.Rows)] = true
		table.Rows = append(table.Rows, []string{l.say("in-all"), "", total})
	}

	l.Title = l.say("gifts-to", "Title", l.Sender)
	opening := paper.Section{Paragraphs: Lines(d.head.Message)}
	if len(d.Gifts) > 0 {
		l.Title = l.say("thanks-for", "Amount", strings.Join(totals, " + "))
		since := cmp.Or(d.Since, d.Gifts[0].Date)
		until := min(d.Until, max(book.DateOf(time.Now()), d.Gifts[len(d.Gifts)-1].Date))
		opening.Paragraphs = append(opening.Paragraphs, l.say("listed", "Since", l.written.Day(since), "Until", l.written.Day(until)))
	}

	var smallPrint paper.Section
	if d.head.Public != "" && !d.head.MembersOnly {
		link := fmt.Sprintf("%s/%v/", d.head.Public, l.language)
		smallPrint.Paragraphs = []string{l.say("read-accounts", "Link", link)}
	}
	return l.finish(smallPrint, opening, paper.Section{Table: table, Paragraphs: d.remarks(l.letter)})
}

// remarks returns the paragraphs below the list of gifts.
func (d *Statement) remarks(l letter) (all []string) {
	if slices.ContainsFunc(d.Gifts, func(g donors.DonatedGift) bool { return g.Kept != g.Given }) {
		all = append(all, l.say("kept-note"))
	}
	for _, f := range d.head.funds {
		if f.Restricted && slices.ContainsFunc(d.Gifts, func(g donors.DonatedGift) bool { return g.Fund == f.Label }) {
			all = append(all, l.say("restricted", "Fund", f.Label))
		}
	}
	if day, err := book.ParseDate(d.declared); err == nil {
		all = append(all, l.say("declared", "Day", l.written.Day(day)))
	}
	return append(all, l.say("tell-us"))
}

// document returns the receipt as a letter, given the facts of its plain form.
func (a *Acknowledgement) document(facts [][2]string) *paper.Document {
	l := startLetter(a.Language, &a.head, a.BookName, a.Donor, a.Person)
	l.Title = l.say("gift", "Number", a.Number)
	pick := func(keys ...string) [][2]string {
		return slices.DeleteFunc(slices.Clone(facts), func(fact [2]string) bool {
			return !slices.ContainsFunc(keys, func(key string) bool { return l.say(key) == fact[0] })
		})
	}

	body := paper.Section{Paragraphs: a.sentences(l.letter), Facts: pick("amount", "given-back", "in-kind", "date", "for", "purpose")}
	smallPrint := paper.Section{Facts: pick("received-by", "book", "reference", "content-id", "follow")}
	if !a.head.MembersOnly {
		smallPrint.Paragraphs = []string{l.say("public")}
	}
	return l.finish(smallPrint, body)
}
