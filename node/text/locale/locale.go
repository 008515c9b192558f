package locale

import (
	"strings"

	"github.com/go-playground/locales"
	"github.com/go-playground/locales/ar"
	"github.com/go-playground/locales/de"
	"github.com/go-playground/locales/en_GB"
	"github.com/go-playground/locales/es"
	"github.com/go-playground/locales/fr"
	"github.com/go-playground/locales/tr"
	"github.com/go-playground/locales/ur"
	"golang.org/x/text/language"
)

// spoken are the languages, the default one first, with what each calls itself.
var spoken = []struct {
	tag           language.Tag
	name, english string
	calendar      func() locales.Translator
}{
	{language.English, "English", "English", en_GB.New},
	{language.Arabic, "العربية", "Arabic", ar.New},
	{language.French, "Français", "French", fr.New},
	{language.Spanish, "Español", "Spanish", es.New},
	{language.German, "Deutsch", "German", de.New},
	{language.Turkish, "Türkçe", "Turkish", tr.New},
	{language.Urdu, "اردو", "Urdu", ur.New},
}

// Languages returns the languages that voters and donors can choose, the default one first.
func Languages() []language.Tag {
	tags := make([]language.Tag, len(spoken))
	for i, s := range spoken {
		tags[i] = s.tag
	}
	return tags
}

// Name returns what one of the [Languages] calls itself; empty for others.
func Name(tag language.Tag) string {
	for _, s := range spoken {
		if s.tag == tag {
			return s.name
		}
	}
	return ""
}

// Find finds one of the [Languages] by its tag, such as de or de-AT, by what it calls itself, or by its English name.
func Find(text string) (language.Tag, bool) {
	text = strings.TrimSpace(text)
	base, _, _ := strings.Cut(strings.ReplaceAll(text, "_", "-"), "-")
	for _, s := range spoken {
		if strings.EqualFold(base, s.tag.String()) || strings.EqualFold(text, s.name) || strings.EqualFold(text, s.english) {
			return s.tag, true
		}
	}
	return language.Und, false
}

// Spoken returns one of the [Languages] by its tag; none for a text that names no language, or one that only other
// releases have.
func Spoken(tag string) language.Tag {
	found, _ := Find(tag)
	return found
}

// Names returns what the [Languages] call themselves, with their tags, for who may choose one.
func Names() string {
	var all []string
	for _, s := range spoken {
		all = append(all, s.tag.String()+" ("+s.name+")")
	}
	return strings.Join(all, ", ")
}

// Direction returns in which direction a language is written: ltr or rtl.
func Direction(tag language.Tag) string {
	if script, _ := tag.Script(); script.String() == "Arab" || script.String() == "Hebr" {
		return "rtl"
	}
	return "ltr"
}
