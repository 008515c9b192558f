package web

import (
	"html/template"
	"io/fs"

	"golang.org/x/text/language"

	"pyvnode/node/apps/ballots/announce/sentence"
	"pyvnode/node/base/text/locale"
)

// readTexts reads the texts of all pages of a site, in all languages. A page has a file for each language,
// texts/PAGE.LANGUAGE.json, in which its keys begin with its name.
func readTexts(site ...fs.FS) (*locale.Catalogue, error) {
	return locale.Read(append([]fs.FS{commonFiles, sentence.Files}, site...)...)
}

// language picks the site's best language for an Accept-Language header. If none matches, it
// returns the default and false.
func (s *Server) language(accept string) (tag string, wanted bool) {
	const maxAccept = 256                                                              // bytes; bounds the parsing time
	wishes, _, _ := language.ParseAcceptLanguage(accept[:min(len(accept), maxAccept)]) // an invalid header means no preference
	_, i, sure := s.languages.Match(wishes...)
	return s.site.Languages[i].String(), sure > language.No
}

// texts renders the texts of one language.
type texts struct{ *locale.Texts }

// html returns a text with values in it. Those that are not template.HTML are escaped.
func (w *texts) html(key string, pairs ...any) (template.HTML, error) {
	return w.HTML(w.format, key, pairs...)
}

// Format returns how dates and numbers are written in the language of the Exchange.
func (x *Exchange) Format() *locale.Format { return x.server.templates[x.Language].texts.Format }

// Text returns the plain text for a key in the request's language.
func (x *Exchange) Text(key string, pairs ...any) string {
	return x.server.templates[x.Language].texts.Plain(key, pairs...)
}
