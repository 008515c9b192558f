package classify

import (
	"slices"
	"strings"
	"unicode/utf8"

	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/text/sheet"
)

// negations make a mention doubtful, as in "sadaqah, not zakat". They are folded.
var negations = []string{"not", "no", "non", "except", "nicht", "kein", "keine", "pas", "niet", "geen", "degil"}

// minStem is the number of letters from which one word of a label counts as a partial mention.
const minStem = 4

// isNamedIn reports whether the folded words of a text include all words of the label.
func isNamedIn(f *model.FundName, text []string) bool {
	return len(f.Words) > 0 && !slices.ContainsFunc(f.Words, func(word string) bool { return !slices.Contains(text, word) })
}

// isHintedIn reports whether a word of the text starts or ends with a word of the label, as
// "ZAKAT2026" does. Banks cut references short and drop their spaces.
func isHintedIn(f *model.FundName, text []string) bool {
	return slices.ContainsFunc(f.Words, func(stem string) bool {
		return utf8.RuneCountInString(stem) >= minStem &&
			slices.ContainsFunc(text, func(word string) bool { return strings.HasPrefix(word, stem) || strings.HasSuffix(word, stem) })
	})
}

// fundMentions lists the funds that a line mentions.
type fundMentions struct {
	funds []model.FundName
	// limited is set if the text suggests that some or all of the money is for something else.
	limited bool
}

// mentions finds the funds that a line mentions.
func (c *Classifier) mentions(l *model.Line) (m fundMentions) {
	if len(c.Funds) < 2 {
		return m
	}
	text, who := model.FoldedWords(l.Text+string(l.Noted)), model.FoldedWords(l.Party())
	for _, f := range c.Funds {
		if isMentionedIn(&f, text, who, l.Units > 0) {
			m.funds = append(m.funds, f)
		}
	}

	mixesPurposes := m.restricted() && l.Units > 0 && c.namesSeveralPurposes(l, m)
	m.limited = mixesPurposes || m.negatedIn(text)
	return m
}

// isMentionedIn reports whether a line mentions the fund, given the folded words of its text and of its
// counterparty. Any fund counts if the text names it in full. A restricted fund also counts if the
// counterparty does, or if the money came in and either has a hint of it.
func isMentionedIn(f *model.FundName, text, who []string, cameIn bool) bool {
	switch {
	case isNamedIn(f, text):
		return true
	case !f.Restricted:
		return false
	case isNamedIn(f, who):
		return true
	}
	return cameIn && (isHintedIn(f, text) || isHintedIn(f, who))
}

// namesSeveralPurposes reports whether a line's text suggests that only a part of the money is for
// the funds in m, which must not be empty.
func (c *Classifier) namesSeveralPurposes(l *model.Line, m fundMentions) bool {
	return c.itemises(l) || m.mixesZakat(model.FoldedWords(l.Text))
}

func isNegation(word string) bool { return slices.Contains(negations, word) }

// negatedIn reports whether a text has one of the funds within three words after a negation.
func (m fundMentions) negatedIn(text []string) bool {
	for i := 1; i < len(text); i++ {
		next := text[i:min(i+3, len(text))]
		isNext := func(f model.FundName) bool { return isHintedIn(&f, next) || isNamedIn(&f, next) }
		if isNegation(text[i-1]) && slices.ContainsFunc(m.funds, isNext) {
			return true
		}
	}
	return false
}

var amountInText = sheet.Pattern(`\d+([-/.,]\d+)*`)

// itemises reports whether a line's text has amounts that add up to the line's, as in "roof 30 dues 20".
func (c *Classifier) itemises(l *model.Line) bool {
	var sum int64
	seen := map[int64]bool{}
	for _, text := range amountInText().FindAllString(l.Text, model.MaxParts) {
		units, err := c.Account.Asset.Units(strings.ReplaceAll(text, ",", "."))
		if err != nil || units <= 0 || units >= l.Units {
			continue
		}
		if seen[l.Units-units] {
			return true
		}
		seen[units] = true
		sum += units
	}
	return sum == l.Units
}

// voluntaryGiving has the folded words for gifts that are not Zakat.
var voluntaryGiving = []string{"sadaqah", "sadaqa", "sadaka", "sadqa", "lillah"}

// mixesZakat reports whether a text names both Zakat and another kind of gift that its fund does not
// take.
func (m fundMentions) mixesZakat(text []string) bool {
	isVoluntary := func(word string) bool { return slices.Contains(voluntaryGiving, word) }
	return slices.Contains(text, model.ZakatSpellings()[0]) && slices.ContainsFunc(text, isVoluntary) &&
		!slices.ContainsFunc(m.funds[0].Words, isVoluntary)
}

func (m fundMentions) restricted() bool {
	return slices.ContainsFunc(m.funds, func(f model.FundName) bool { return f.Restricted })
}

// restrictedBesides reports whether a line mentions a restricted fund other than the one with a label, and
// which a known text does not mention too.
func (m fundMentions) restrictedBesides(label, known string) bool {
	return slices.ContainsFunc(m.funds, func(f model.FundName) bool {
		if !f.Restricted || strings.EqualFold(f.Label, label) {
			return false
		}
		words := model.FoldedWords(known)
		return !isNamedIn(&f, words) && !isHintedIn(&f, words)
	})
}
