package banktext

import (
	"slices"
	"strings"

	"pyvnode/node/base/vault"
)

// Phrase is folded text with a space at each end, so that it contains only whole words.
type Phrase string

// PhraseOf joins texts, and folds their case, accents and punctuation.
func PhraseOf(texts ...string) Phrase {
	return Phrase(" " + vault.Fold(strings.Join(texts, " ")) + " ")
}

// Empty reports whether p has no words.
func (p Phrase) Empty() bool { return len(p) <= len("  ") }

// Words returns the words of p in order.
func (p Phrase) Words() []string { return strings.Fields(string(p)) }

// Has reports whether p contains the words of part, in a row. It is false for an empty part.
func (p Phrase) Has(part Phrase) bool {
	return !part.Empty() && strings.Contains(string(p), string(part))
}

// HasWord reports whether p contains a word, which must be folded.
func (p Phrase) HasWord(word string) bool { return p.Has(Phrase(" " + word + " ")) }

// HasWords reports whether p has all words of other, in any order.
func (p Phrase) HasWords(other Phrase) bool {
	return !other.Empty() && !slices.ContainsFunc(other.Words(), func(w string) bool { return !p.HasWord(w) })
}
