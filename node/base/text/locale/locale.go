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

// spoken lists the supported languages with their native names, the default first.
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

// Name returns the native name of a supported language, or "".
func Name(tag language.Tag) string {
	for _, s := range spoken {
		if s.tag == tag {
			return s.name
		}
	}
	return ""
}

// Find looks up a supported language by its tag (such as de or de-AT), native name or English name.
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

// Spoken returns the supported language for tag, or [language.Und] if this release has none.
func Spoken(tag string) language.Tag {
	found, _ := Find(tag)
	return found
}

// Names lists the tags and native names of the supported languages, for help texts.
func Names() string {
	var all []string
	for _, s := range spoken {
		all = append(all, s.tag.String()+" ("+s.name+")")
	}
	return strings.Join(all, ", ")
}

// Direction returns a language's writing direction: "ltr" or "rtl".
func Direction(tag language.Tag) string {
	if script, _ := tag.Script(); script.String() == "Arab" || script.String() == "Hebr" {
		return "rtl"
	}
	return "ltr"
}
