package locale

import (
	"encoding/json"
	"fmt"
	"html"
	"html/template"
	"io/fs"
	"strings"

	"github.com/nicksnyder/go-i18n/v2/i18n"
	"golang.org/x/text/language"
)

// Catalogue has texts in all languages.
type Catalogue struct{ bundle *i18n.Bundle }

// Read reads the catalogues in the directories texts.
func Read(from ...fs.FS) (*Catalogue, error) {
	c := &Catalogue{i18n.NewBundle(language.English)}
	c.bundle.RegisterUnmarshalFunc("json", json.Unmarshal)
	for _, dir := range from {
		files, err := fs.Glob(dir, "texts/*.json")
		if err != nil {
			return nil, err
		}
		for _, name := range files {
			if _, err := c.bundle.LoadMessageFileFS(dir, name); err != nil {
				return nil, fmt.Errorf("%s: %w", name, err)
			}
		}
	}
	return c, nil
}

// Add adds an English text.
func (c *Catalogue) Add(key, text string) error {
	return c.bundle.AddMessages(language.English, &i18n.Message{ID: key, Other: text})
}

// In returns the texts of one language.
func (c *Catalogue) In(tag language.Tag) *Texts {
	return &Texts{Format: FormatOf(tag), localizer: i18n.NewLocalizer(c.bundle, tag.String())}
}

// Texts are the texts of one language.
type Texts struct {
	*Format
	localizer *i18n.Localizer
}

// HTML returns a text as HTML. Values follow the key in pairs of name and value, and fill {{.Name}} as show writes
// them. Count also selects singular or plural.
func (t *Texts) HTML(show func(any) template.HTML, key string, pairs ...any) (template.HTML, error) {
	var shown []string
	out, err := t.localize(key, pairs, func(value any) string {
		shown = append(shown, string(show(value)))
		return placeholder(len(shown) - 1)
	})
	if err != nil {
		return "", err
	}
	out = html.EscapeString(out)
	for i, s := range shown {
		out = strings.ReplaceAll(out, placeholder(i), s)
	}
	return template.HTML(out), nil
}

// placeholder marks the place of a value while the text is escaped. No text uses such characters.
func placeholder(i int) string { return fmt.Sprintf("\ue000%d\ue001", i) }

// Plain returns a text without HTML; the key if there is none, which tests find.
func (t *Texts) Plain(key string, pairs ...any) string {
	out, err := t.localize(key, pairs, func(value any) string { return fmt.Sprint(value) })
	if err != nil {
		return key
	}
	return out
}

func (t *Texts) localize(key string, pairs []any, show func(any) string) (string, error) {
	c := &i18n.LocalizeConfig{MessageID: key}
	data := map[string]string{}
	for i := 0; i+1 < len(pairs); i += 2 {
		name, _ := pairs[i].(string)
		if name == "Count" {
			c.PluralCount = fmt.Sprint(pairs[i+1])
		}
		data[name] = show(pairs[i+1])
	}
	c.TemplateData = data
	return t.localizer.Localize(c)
}
