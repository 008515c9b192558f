package treasury

import (
	"slices"
	"strings"
	"unicode/utf8"

	"pyvnode/node/books"
	"pyvnode/node/books/bank"
	"pyvnode/node/vault"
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
		all := strings.Fields(vault.Fold(funds[i].Label))
		words := slices.DeleteFunc(slices.Clone(all), func(word string) bool { return slices.Contains(genericFundWords, word) })
		if len(words) == 0 {
			words = all
		}
		if !funds[i].Retired && len(words) > 0 {
			names = append(names, fundName{&funds[i], words})
		}
	}
	return names
}

// namedIn reports whether the folded words of a text include all words of the label.
func (f *fundName) namedIn(text []string) bool {
	return !slices.ContainsFunc(f.words, func(word string) bool { return !slices.Contains(text, word) })
}

// hintedIn reports whether a word of the text starts or ends with a word of the label, as
// "ZAKAT2026" does. Banks cut references short and drop their spaces.
func (f *fundName) hintedIn(text []string) bool {
	return slices.ContainsFunc(f.words, func(stem string) bool {
		return utf8.RuneCountInString(stem) >= minStem &&
			slices.ContainsFunc(text, func(word string) bool { return strings.HasPrefix(word, stem) || strings.HasSuffix(word, stem) })
	})
}

func foldedWords(text string) []string { return strings.Fields(vault.Fold(text)) }

// fundMentions lists the funds that a line mentions.
type fundMentions struct {
	funds []fundName
	// certain is set for incoming money whose description names exactly one fund in full. A
	// counterparty's name is never certain: Mr Wells may not mean the fund for wells.
	certain bool
}

// mentions finds the funds that a line mentions.
func (s *statement) mentions(l *bank.Line) (m fundMentions) {
	if len(s.funds) < 2 {
		return m
	}
	text, who := foldedWords(l.Text), foldedWords(l.Who)
	for _, f := range s.funds {
		if f.namedIn(text) || f.Restricted && (f.namedIn(who) || l.Units > 0 && (f.hintedIn(text) || f.hintedIn(who))) {
			m.funds = append(m.funds, f)
		}
	}
	m.certain = l.Units > 0 && len(m.funds) == 1 && m.funds[0].namedIn(text) &&
		!slices.ContainsFunc(text, func(word string) bool { return slices.Contains(negations, word) })
	return m
}

func (m fundMentions) restricted() bool {
	return slices.ContainsFunc(m.funds, func(f fundName) bool { return f.Restricted })
}

// only reports whether the line mentions no fund other than the one with this label.
func (m fundMentions) only(label string) bool {
	return !slices.ContainsFunc(m.funds, func(f fundName) bool { return !strings.EqualFold(f.Label, label) })
}

// coveredBy reports whether a rule's pattern has all the mentions too. The user then gave the
// rule's answer with these words before their eyes.
func (m fundMentions) coveredBy(r *Rule) bool {
	if len(m.funds) == 0 {
		return true
	}
	pattern := foldedWords(r.Says)
	return !slices.ContainsFunc(m.funds, func(f fundName) bool { return !f.namedIn(pattern) && !f.hintedIn(pattern) })
}

// question asks which fund a line belongs to.
func (m fundMentions) question() string {
	var labels []string
	for _, f := range m.funds {
		labels = append(labels, f.Label)
	}
	return "its text mentions " + strings.Join(labels, " and ") + ", so say which fund it belongs to"
}

// needsFund reports whether the user chooses the answer's fund. A refund or the payment of a debt
// has the fund of the original transaction.
func (a *Answer) needsFund() bool {
	return a.What != "" && a.What != AsSkipped && a.What != AsRefund && (a.What != AsOwed || a.Settles == "")
}

// proposeFund checks a proposed answer against the funds that the line mentions. The line's text
// outranks the counterparty's last fund, and a restricted fund also outranks the default fund. If
// the text is not conclusive, proposeFund clears the fund and reports that the user must choose.
func (m fundMentions) proposeFund(a *Answer, rule *Rule) (ask bool) {
	remembered := rule != nil && rule.Fund != ""
	switch {
	case !a.needsFund(), m.only(a.Fund), remembered && m.coveredBy(rule), !remembered && !m.restricted():
		return false
	case m.certain && (a.What == AsGift || a.What == AsIncome):
		a.Fund = m.funds[0].Label
		return false
	}
	a.Fund = ""
	return true
}
