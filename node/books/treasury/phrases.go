package treasury

import (
	"slices"
	"strings"

	"pyvnode/node/books/bank"
	"pyvnode/node/vault"
)

// phraseSet is a fixed list of phrases to look for in statement lines. Unlike [bank.Line.Says], it
// folds them once instead of for every line.
type phraseSet []string

func newPhraseSet(phrases []string) phraseSet {
	for i, phrase := range phrases {
		phrases[i] = " " + vault.Fold(phrase) + " "
	}
	return phrases
}

// in reports whether the line contains any of the phrases as whole words.
func (set phraseSet) in(l *bank.Line) bool { return set.find(l) != "" }

// find returns the first of the phrases that the line contains, or "".
func (set phraseSet) find(l *bank.Line) string {
	said := " " + vault.Fold(l.Who+" "+l.Text) + " "
	if i := slices.IndexFunc(set, func(phrase string) bool { return strings.Contains(said, phrase) }); i >= 0 {
		return strings.TrimSpace(set[i])
	}
	return ""
}
