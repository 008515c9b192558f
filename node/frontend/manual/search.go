package manual

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/yuin/goldmark/ast"
	tableast "github.com/yuin/goldmark/extension/ast"

	"pyvnode/docs"
	"pyvnode/node/frontend/manual/search"
)

// indexScript holds the search index, for assets/search.js. It is a script and not JSON, because a page
// that is opened from a file cannot fetch other files.
const indexScript = "assets/index.js"

// Search returns up to limit sections of the manual that match a query, the best first.
func Search(query string, limit int) ([]search.Hit, error) {
	pages, err := readPages(docs.Files, docs.Pages())
	if err != nil {
		return nil, err
	}
	index, err := buildIndex(pages)
	if err != nil {
		return nil, err
	}
	return index.Find(query, limit), nil
}

// buildIndex indexes the sections of the pages.
func buildIndex(pages []*page) (*search.Index, error) {
	keywords := search.Keywords()

	var sources []search.Source
	for _, p := range pages {
		if p.path != docs.ContentsPage { // it would match nearly every search
			sources = append(sources, p.sources(keywords)...)
		}
	}

	index, err := search.Build(sources)
	if err != nil {
		return nil, fmt.Errorf("build the search index: %w", err)
	}
	return index, nil
}

// sources splits the page at its headings.
func (p *page) sources(keywords map[string][]string) (sources []search.Source) {
	topic := docs.Topic(p.path)
	title := p.title()
	parent := ""

	for _, heading := range descendants[*ast.Heading](p.root) {
		var source search.Source
		source.Topic = topic + "#" + anchorOf(heading)
		source.URL = SitePath(p.path) + "#" + anchorOf(heading)
		source.Page = title
		source.Heading = p.plainText(heading)

		switch heading.Level {
		case 1:
			source.Topic = topic
			source.Labels = []string{topic}
		case 2:
			parent = source.Heading
		default:
			source.Parent = parent
		}
		source.Keywords = keywords[source.Topic]

		for block := heading.NextSibling(); block != nil && block.Kind() != ast.KindHeading; block = block.NextSibling() {
			source.Passages = append(source.Passages, p.passages(block)...)
			source.Labels = append(source.Labels, p.labels(block)...)
		}
		if len(source.Passages)+len(source.Keywords) > 0 {
			sources = append(sources, source)
		}
	}
	return sources
}

// passages returns the text of a block, split into the items of a list, the rows of a table or lines of code.
func (p *page) passages(block ast.Node) (passages []string) {
	switch block.(type) {
	case *ast.List:
		for item := block.FirstChild(); item != nil; item = item.NextSibling() {
			passages = append(passages, p.plainText(item))
		}
	case *tableast.Table:
		for _, row := range descendants[*tableast.TableRow](block) {
			var cells []string
			for _, cell := range descendants[*tableast.TableCell](row) {
				if text := p.plainText(cell); text != "" {
					cells = append(cells, text)
				}
			}
			passages = append(passages, strings.Join(cells, " – "))
		}
	case *ast.CodeBlock, *ast.FencedCodeBlock:
		commands := strings.FieldsFunc(p.ownText(block), func(r rune) bool { return r == '\n' })
		for _, command := range commands {
			passages = append(passages, strings.Join(strings.Fields(command), " "))
		}
	default:
		text := p.plainText(block)
		if _, isPicture := block.FirstChild().(*ast.Image); isPicture {
			text = "Picture: " + text
		}
		passages = []string{text}
	}
	return passages
}

// labels returns a block's bold text, and the first cell of each of its rows.
func (p *page) labels(block ast.Node) (labels []string) {
	for _, emphasis := range descendants[*ast.Emphasis](block) {
		labels = append(labels, p.plainText(emphasis))
	}
	for _, row := range descendants[*tableast.TableRow](block) {
		labels = append(labels, p.plainText(row.FirstChild()))
	}
	return labels
}

// encodeIndex returns the content of indexScript.
func encodeIndex(index *search.Index) ([]byte, error) {
	raw, err := json.Marshal(index)
	if err != nil {
		return nil, fmt.Errorf("encode the search index: %w", err)
	}
	return fmt.Appendf(nil, "globalThis.manualIndex = %s;\n", raw), nil
}
