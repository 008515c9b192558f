package locale

import (
	"embed"
	"fmt"
	"html"
	"html/template"
	"io/fs"
	"strings"
	"sync"

	"github.com/nicksnyder/go-i18n/v2/i18n"
	"golang.org/x/text/language"
)

// Catalogue holds the messages of all languages.
type Catalogue struct{ bundle *i18n.Bundle }

// Read loads texts/*.json from each file system.
func Read(from ...fs.FS) (*Catalogue, error) {
	c := &Catalogue{i18n.NewBundle(language.English)}
	for _, dir := range from {
		files, err := parseOnce(dir)
		if err != nil {
			return nil, err
		}
		for _, file := range files {
			if err := c.bundle.AddMessages(file.Tag, file.Messages...); err != nil {
				return nil, fmt.Errorf("%s: %w", file.Path, err)
			}
		}
	}
	return c, nil
}

// parsed maps each [embed.FS] to its message files. Several sites share the same files, and parsing
// them takes most of the time that a site needs to start.
var parsed sync.Map

// parseOnce is like parseFiles, but caches the result for embedded files, which cannot change.
func parseOnce(dir fs.FS) ([]*i18n.MessageFile, error) {
	if _, isEmbedded := dir.(embed.FS); !isEmbedded {
		return parseFiles(dir)
	}
	if files, ok := parsed.Load(dir); ok {
		return files.([]*i18n.MessageFile), nil
	}

	files, err := parseFiles(dir)
	if err == nil {
		parsed.Store(dir, files)
	}
	return files, err
}

// parseFiles parses texts/*.json.
func parseFiles(dir fs.FS) (files []*i18n.MessageFile, err error) {
	names, err := fs.Glob(dir, "texts/*.json")
	if err != nil {
		return nil, err
	}
	for _, name := range names {
		raw, err := fs.ReadFile(dir, name)
		if err != nil {
			return nil, err
		}
		file, err := i18n.ParseMessageFileBytes(raw, name, nil)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		files = append(files, file)
	}
	return files, nil
}

// In returns the messages of one language.
func (c *Catalogue) In(tag language.Tag) *Texts {
	return &Texts{Format: FormatOf(tag), localizer: i18n.NewLocalizer(c.bundle, tag.String())}
}

// Texts holds the messages and formats of one language.
type Texts struct {
	*Format
	localizer *i18n.Localizer
	private   bool
}

// PrivateSuffix ends the key of a message that replaces another one in a private network.
const PrivateSuffix = "-private"

// Private returns the messages for a private network. They prefer keys with [PrivateSuffix], and
// call the ledger the shared record.
func (t *Texts) Private() *Texts {
	return &Texts{Format: t.Format, localizer: t.localizer, private: true}
}

// HTML renders a message as HTML. pairs are alternating names and values; show formats each value
// for its {{.Name}} placeholder. The value named Count also selects the plural form.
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

// placeholder stands in for a value while the message is escaped. It uses private-use characters,
// which no message contains.
func placeholder(i int) string { return fmt.Sprintf("\ue000%d\ue001", i) }

// Plain renders a message as plain text. For a missing message it returns the key, which tests
// detect.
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
	if !t.private {
		return t.localizer.Localize(c)
	}
	variant := *c
	variant.MessageID += PrivateSuffix
	if text, err := t.localizer.Localize(&variant); err == nil {
		return text, nil
	}
	text, err := t.localizer.Localize(c)
	return strings.ReplaceAll(text, "public record", "shared record"), err
}
