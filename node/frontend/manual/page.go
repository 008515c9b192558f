package manual

import (
	"fmt"
	"io/fs"
	"net/url"
	"path"
	"regexp"
	"strings"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/ast"
	"github.com/yuin/goldmark/extension"
	"github.com/yuin/goldmark/text"
	"github.com/yuin/goldmark/util"

	"pyvnode/docs"
)

// page is a parsed Markdown file.
type page struct {
	path   string
	source []byte
	root   ast.Node
}

// newMarkdown returns a parser and renderer. Table cells are aligned by an attribute, because the
// console's Content-Security-Policy forbids inline styles.
func newMarkdown() goldmark.Markdown {
	tables := extension.NewTable(extension.WithTableCellAlignMethod(extension.TableCellAlignAttribute))
	return goldmark.New(goldmark.WithExtensions(tables))
}

// readPage parses a page, and gives its headings their anchors. Raw HTML becomes text, and so do links
// to files that the manual lacks.
func readPage(files fs.FS, name string) (*page, error) {
	source, err := fs.ReadFile(files, name)
	if err != nil {
		return nil, fmt.Errorf("read the manual: %w", err)
	}

	p := &page{path: name, source: source}
	p.root = newMarkdown().Parser().Parse(text.NewReader(source))
	p.quoteHTML()
	p.addAnchors()
	p.unlinkMissing(files)
	return p, nil
}

// readPages parses the named pages.
func readPages(files fs.FS, names []string) (pages []*page, err error) {
	for _, name := range names {
		p, err := readPage(files, name)
		if err != nil {
			return nil, err
		}
		pages = append(pages, p)
	}
	return pages, nil
}

// descendants returns the nodes of type T below root, in the order of the document.
func descendants[T ast.Node](root ast.Node) (found []T) {
	for child := root.FirstChild(); child != nil; child = child.NextSibling() {
		if node, ok := child.(T); ok {
			found = append(found, node)
		}
		found = append(found, descendants[T](child)...)
	}
	return found
}

// quoteHTML turns raw HTML into text. It drops comments and empty anchors, which a code host hides too.
func (p *page) quoteHTML() {
	for _, block := range descendants[*ast.HTMLBlock](p.root) {
		if block.HTMLBlockType != ast.HTMLBlockType2 { // not a comment
			code := ast.NewCodeBlock()
			code.SetLines(block.Lines())
			if block.HasClosure() {
				code.Lines().Append(block.ClosureLine)
			}
			block.Parent().InsertBefore(block.Parent(), block, code)
		}
		block.Parent().RemoveChild(block.Parent(), block)
	}

	for _, tag := range descendants[*ast.RawHTML](p.root) {
		raw := tag.Segments.Value(p.source)
		if !hiddenTag.Match(raw) {
			tag.Parent().InsertBefore(tag.Parent(), tag, ast.NewString(raw))
		}
		tag.Parent().RemoveChild(tag.Parent(), tag)
	}
}

var hiddenTag = regexp.MustCompile(`^(<!--|<a id=|</a>)`)

// addAnchors gives each heading an ID. Repeated headings are numbered, as on GitHub.
func (p *page) addAnchors() {
	uses := map[string]int{}
	for _, heading := range descendants[*ast.Heading](p.root) {
		anchor := docs.Anchor(p.plainText(heading))
		uses[anchor]++
		if n := uses[anchor]; n > 1 {
			anchor = fmt.Sprintf("%s-%d", anchor, n-1)
		}
		heading.SetAttributeString("id", anchor)
	}
}

func anchorOf(heading *ast.Heading) string {
	id, _ := heading.AttributeString("id")
	return id.(string)
}

// unlinkMissing replaces each link to a source file by its label and the file's path in the repository.
func (p *page) unlinkMissing(files fs.FS) {
	for _, link := range descendants[*ast.Link](p.root) {
		file := p.target(link)
		if file == "" {
			continue
		}
		if info, err := fs.Stat(files, file); err == nil && !info.IsDir() {
			continue
		}

		parent := link.Parent()
		for link.HasChildren() {
			parent.InsertBefore(parent, link, link.FirstChild())
		}
		note := " (" + path.Join("docs", file) + " in the source code)"
		parent.ReplaceChild(parent, link, ast.NewString([]byte(note)))
	}
}

// target returns the file that a link names. It returns "" if the link leads to another site, or to a
// heading of the same page.
func (p *page) target(link *ast.Link) string {
	u, err := url.Parse(string(link.Destination))
	if err != nil || u.IsAbs() || u.Path == "" {
		return ""
	}
	return docs.Resolve(p.path, u.Path)
}

// title returns the page's first heading.
func (p *page) title() string {
	if headings := descendants[*ast.Heading](p.root); len(headings) > 0 {
		return p.plainText(headings[0])
	}
	return docs.Topic(p.path)
}

// plainText returns the words of a node on one line, without markup.
func (p *page) plainText(node ast.Node) string {
	var b strings.Builder
	_ = ast.Walk(node, func(n ast.Node, entering bool) (ast.WalkStatus, error) { // it returns no error
		if entering {
			b.WriteString(p.ownText(n))
		} else if n.Type() == ast.TypeBlock {
			b.WriteString(" ")
		}
		return ast.WalkContinue, nil
	})
	return strings.Join(strings.Fields(b.String()), " ")
}

// ownText returns the text of a leaf of the syntax tree, and nothing for other nodes.
func (p *page) ownText(node ast.Node) string {
	switch n := node.(type) {
	case *ast.Text:
		value := n.Value(p.source)
		if !n.IsRaw() {
			value = util.UnescapePunctuations(util.ResolveEntityNames(value))
		}
		if n.SoftLineBreak() || n.HardLineBreak() {
			return string(value) + " "
		}
		return string(value)
	case *ast.String:
		return string(n.Value)
	case *ast.AutoLink:
		return string(n.Label(p.source))
	case *ast.CodeBlock, *ast.FencedCodeBlock:
		return string(n.Lines().Value(p.source))
	}
	return ""
}
