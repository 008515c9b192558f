package web

import (
	"html/template"
	"strings"

	"pyvnode/node/apps/ballots/announce/sentence"
)

// say renders sentences as running text. render renders the untrusted texts in them.
func (w *texts) say(sentences []sentence.Sentence, render func(string) template.HTML) (template.HTML, error) {
	var all []string
	for _, s := range sentences {
		text, err := w.html(s.Key, sentence.Localize(w.Texts, s, render)...)
		if err != nil {
			return "", err
		}
		all = append(all, string(text))
	}
	return template.HTML(strings.Join(all, " ")), nil
}

// headline is like say, and marks each sentence that has a tone with its colour and symbol.
func (w *texts) headline(sentences []sentence.Sentence) (template.HTML, error) {
	var all []string
	for _, s := range sentences {
		values := sentence.Localize(w.Texts, s, wholeText)
		text, err := w.html(s.Key, values...)
		if s.Tone != sentence.Neutral {
			text, err = w.state(string(s.Tone), s.Key, values...)
		}
		if err != nil {
			return "", err
		}
		all = append(all, string(text))
	}
	return template.HTML(strings.Join(all, " ")), nil
}
