package treasury

import (
	"slices"
	"strings"
	"sync"
	"unicode/utf8"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/banktext"
	"pyvnode/node/base/text/sheet"
	"pyvnode/node/base/vault"
)

// genericFundWords occur in the labels of many funds, so they identify none. They are folded.
var genericFundWords = strings.Fields(`fund funds appeal project campaign account restricted donation donations gift gifts
	the for and of fonds projekt aktion spende spenden fur und der die das pour les des projet don dons fondo para`)

// negations make a mention doubtful, as in "sadaqah, not zakat". They are folded.
var negations = []string{"not", "no", "non", "except", "nicht", "kein", "keine", "pas", "niet", "geen", "degil"}

// minStem is the number of letters from which one word of a label counts as a partial mention.
const minStem = 4

// fundName is an active fund with the words by which a statement line can name it.
type fundName struct {
	*books.BookFund
	words []string // the label's folded words, without generic ones
}

func fundNames(funds []books.BookFund) (names []fundName) {
	for i := range funds {
		all := foldedWords(funds[i].Label)
		words := slices.DeleteFunc(slices.Clone(all), func(word string) bool { return slices.Contains(genericFundWords, word) })
		if len(words) == 0 {
			words = all
		}
		if !funds[i].Retired {
			names = append(names, fundName{&funds[i], words})
		}
	}
	return names
}

// namedIn reports whether the folded words of a text include all words of the label.
func (f *fundName) namedIn(text []string) bool {
	return len(f.words) > 0 && !slices.ContainsFunc(f.words, func(word string) bool { return !slices.Contains(text, word) })
}

// hintedIn reports whether a word of the text starts or ends with a word of the label, as
// "ZAKAT2026" does. Banks cut references short and drop their spaces.
func (f *fundName) hintedIn(text []string) bool {
	return slices.ContainsFunc(f.words, func(stem string) bool {
		return utf8.RuneCountInString(stem) >= minStem &&
			slices.ContainsFunc(text, func(word string) bool { return strings.HasPrefix(word, stem) || strings.HasSuffix(word, stem) })
	})
}

// zakatSpellings are folded.
var zakatSpellings = sync.OnceValue(func() []string { return banktext.PhraseOf(books.ZakatWords()...).Words() })

// foldedWords returns the words of a text, with one spelling of Zakat.
func foldedWords(text string) []string {
	words := strings.Fields(vault.Fold(text))
	for i := range words {
		for _, spelling := range zakatSpellings()[1:] {
			words[i] = strings.Replace(words[i], spelling, zakatSpellings()[0], 1)
		}
	}
	return words
}

func labelsOf(funds []fundName) (labels []string) {
	for _, f := range funds {
		labels = append(labels, f.Label)
	}
	return labels
}

// fundMentions lists the funds that a line mentions.
type fundMentions struct {
	funds []fundName
	// certain is set for incoming money whose description names exactly one fund in full. A
	// counterparty's name is never certain: Mr Wells may not mean the fund for wells.
	certain bool
	// limited is set if the text suggests that some or all of the money is for something else.
	limited bool
}

// mentions finds the funds that a line mentions.
func (c *classifier) mentions(l *line) (m fundMentions) {
	if len(c.funds) < 2 {
		return m
	}
	text, who := foldedWords(l.Text+string(l.noted)), foldedWords(l.Party())
	for _, f := range c.funds {
		if f.mentionedIn(text, who, l.Units > 0) {
			m.funds = append(m.funds, f)
		}
	}

	mixesPurposes := m.restricted() && l.Units > 0 && c.namesSeveralPurposes(l, m)
	m.limited = mixesPurposes || m.negatedIn(text)
	m.certain = l.Units > 0 && len(m.funds) == 1 && m.funds[0].namedIn(text) &&
		!slices.ContainsFunc(foldedWords(l.Text), isNegation) && !m.limited
	return m
}

// mentionedIn reports whether a line mentions the fund, given the folded words of its text and of its
// counterparty. Any fund counts if the text names it in full. A restricted fund also counts if the
// counterparty does, or if the money came in and either has a hint of it.
func (f *fundName) mentionedIn(text, who []string, cameIn bool) bool {
	switch {
	case f.namedIn(text):
		return true
	case !f.Restricted:
		return false
	case f.namedIn(who):
		return true
	}
	return cameIn && (f.hintedIn(text) || f.hintedIn(who))
}

// namesSeveralPurposes reports whether a line's text suggests that only a part of the money is for
// the funds in m, which must not be empty.
func (c *classifier) namesSeveralPurposes(l *line, m fundMentions) bool {
	return c.itemises(l) || m.mixesZakat(foldedWords(l.Text))
}

func isNegation(word string) bool { return slices.Contains(negations, word) }

// negatedIn reports whether a text has one of the funds within three words after a negation.
func (m fundMentions) negatedIn(text []string) bool {
	for i := 1; i < len(text); i++ {
		next := text[i:min(i+3, len(text))]
		isNext := func(f fundName) bool { return f.hintedIn(next) || f.namedIn(next) }
		if isNegation(text[i-1]) && slices.ContainsFunc(m.funds, isNext) {
			return true
		}
	}
	return false
}

var amountInText = sheet.Pattern(`\d+([-/.,]\d+)*`)

// itemises reports whether a line's text has amounts that add up to the line's, as in "roof 30 dues 20".
func (c *classifier) itemises(l *line) bool {
	var items []*entry
	for _, text := range amountInText().FindAllString(l.Text, MaxParts) {
		if units, err := c.account.Asset.Units(strings.ReplaceAll(text, ",", ".")); err == nil && units > 0 && units < l.Units {
			items = append(items, &entry{units: units})
		}
	}
	return addingUpTo(items, l.Units) != nil
}

// voluntaryGiving has the folded words for gifts that are not Zakat.
var voluntaryGiving = []string{"sadaqah", "sadaqa", "sadaka", "sadqa", "lillah"}

// mixesZakat reports whether a text names both Zakat and another kind of gift that its fund does not
// take.
func (m fundMentions) mixesZakat(text []string) bool {
	isVoluntary := func(word string) bool { return slices.Contains(voluntaryGiving, word) }
	return slices.Contains(text, zakatSpellings()[0]) && slices.ContainsFunc(text, isVoluntary) &&
		!slices.ContainsFunc(m.funds[0].words, isVoluntary)
}

func (m fundMentions) restricted() bool {
	return slices.ContainsFunc(m.funds, func(f fundName) bool { return f.Restricted })
}

// only reports whether the line mentions no fund other than the one with this label.
func (m fundMentions) only(label string) bool {
	return !slices.ContainsFunc(m.funds, func(f fundName) bool { return !strings.EqualFold(f.Label, label) })
}

// contradicts reports whether the line mentions a restricted fund, and any fund but the one with this label.
func (m fundMentions) contradicts(label string) bool { return m.restricted() && !m.only(label) }

// coveredBy reports whether a rule's pattern has all the mentions too. The user then gave the
// rule's answer with these words before their eyes.
func (m fundMentions) coveredBy(r *Rule) bool {
	if len(m.funds) == 0 {
		return true
	}
	pattern := foldedWords(r.Says)
	return !slices.ContainsFunc(m.funds, func(f fundName) bool { return !f.namedIn(pattern) && !f.hintedIn(pattern) })
}

// needsFund reports whether the user chooses the answer's fund. A refund or the payment of a debt
// has the fund of the original transaction.
func (a Answer) needsFund() bool {
	switch a.What {
	case "", AsSkipped, AsRefund:
		return false
	case AsOwed:
		return a.Settles == ""
	}
	return true
}
