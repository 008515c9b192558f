package manual

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/yuin/goldmark/ast"
)

// indexScript holds the text of all sections, for assets/search.js. It is a script and not JSON, because
// a page that is opened from a file cannot fetch other files.
const indexScript = "assets/sections.js"

// section is a heading, and the text up to the next one.
type section struct {
	URL     string `json:"url"`
	Page    string `json:"page"`
	Heading string `json:"heading"`
	Text    string `json:"text"`
}

// sections splits the page at its headings.
func (p *page) sections() (sections []section) {
	title := p.title()
	for _, heading := range descendants[*ast.Heading](p.root) {
		var texts []string
		for block := heading.NextSibling(); block != nil && block.Kind() != ast.KindHeading; block = block.NextSibling() {
			texts = append(texts, p.plainText(block))
		}

		sections = append(sections, section{
			URL:     SitePath(p.path) + "#" + anchorOf(heading),
			Page:    title,
			Heading: p.plainText(heading),
			Text:    strings.Join(texts, " "),
		})
	}
	return sections
}

// encodeIndex returns the content of indexScript.
func encodeIndex(sections []section) ([]byte, error) {
	raw, err := json.Marshal(sections)
	if err != nil {
		return nil, fmt.Errorf("encode the search index: %w", err)
	}
	return fmt.Appendf(nil, "globalThis.manualSections = %s;\n", raw), nil
}
