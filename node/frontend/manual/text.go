package manual

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/yuin/goldmark/ast"
	tableast "github.com/yuin/goldmark/extension/ast"

	"pyvnode/docs"
)

// TextStyle says how to print a page on a terminal.
type TextStyle struct {
	Width int
	// Wrap breaks a paragraph into lines of at most the given width.
	Wrap func(text string, width int) []string
	// Command returns the command line that prints a topic, or a section that is named as TOPIC#ANCHOR.
	Command func(topic string) string
}

// Text returns a page of package docs as plain text. If anchor names one of its headings, it returns only
// that section and its subsections. Code is never wrapped, so that it can be copied.
func Text(name, anchor string, style TextStyle) (string, error) {
	p, err := readPage(docs.Files, name)
	if err != nil {
		return "", err
	}
	p.keepSection(anchor)
	return textRenderer{p, style}.text(), nil
}

// keepSection removes everything outside the section with the given anchor, if the page has that section.
func (p *page) keepSection(anchor string) {
	headings := descendants[*ast.Heading](p.root)
	at := slices.IndexFunc(headings, func(h *ast.Heading) bool { return anchorOf(h) == anchor })
	if at < 0 {
		return
	}
	start := headings[at]

	section := ast.NewDocument()
	for block := ast.Node(start); block != nil; {
		if heading, ok := block.(*ast.Heading); ok && heading != start && heading.Level <= start.Level {
			break
		}
		next := block.NextSibling()
		section.AppendChild(section, block)
		block = next
	}
	p.root = section
}

type textRenderer struct {
	*page
	TextStyle
}

// nested is the indentation of code, quotations and table cells.
const nested = "    "

func (r textRenderer) text() string {
	return strings.Join(r.blocks(r.root, r.Width), "\n") + "\n"
}

// blocks returns the lines of a node's children, with an empty line between them unless they are in a
// tight list.
func (r textRenderer) blocks(parent ast.Node, width int) (lines []string) {
	for child := parent.FirstChild(); child != nil; child = child.NextSibling() {
		if previous := child.PreviousSibling(); previous != nil && previous.Kind() != ast.KindTextBlock {
			lines = append(lines, "")
		}
		lines = append(lines, r.block(child, width)...)
	}
	return lines
}

func (r textRenderer) block(node ast.Node, width int) []string {
	switch n := node.(type) {
	case *ast.Heading:
		return r.heading(n, width)
	case *ast.List:
		return r.list(n, width)
	case *tableast.Table:
		return r.table(n, width)
	case *ast.Blockquote:
		return indent(nested, r.blocks(n, width-len(nested)))
	case *ast.CodeBlock, *ast.FencedCodeBlock:
		return indent(nested, strings.Split(strings.TrimRight(r.ownText(n), "\n"), "\n"))
	}
	return r.Wrap(r.inline(node), width)
}

func (r textRenderer) heading(heading *ast.Heading, width int) []string {
	underline := "-"
	if heading.Level == 1 {
		underline = "="
	}
	lines := r.Wrap(r.plainText(heading), width)
	return append(lines, strings.Repeat(underline, len([]rune(lines[0]))))
}

func (r textRenderer) list(list *ast.List, width int) (lines []string) {
	number := list.Start
	for item := list.FirstChild(); item != nil; item = item.NextSibling() {
		marker := "* "
		if list.IsOrdered() {
			marker = fmt.Sprintf("%d. ", number)
			number++
		}
		if !list.IsTight && len(lines) > 0 {
			lines = append(lines, "")
		}
		lines = append(lines, indent(marker, r.blocks(item, width-len(marker)))...)
	}
	return lines
}

// table prints each cell on lines of its own, after the heading of its column. Most tables hold
// sentences, which do not fit side by side.
func (r textRenderer) table(table *tableast.Table, width int) (lines []string) {
	headings := descendants[*tableast.TableCell](table.FirstChild())
	for _, row := range descendants[*tableast.TableRow](table) {
		if len(lines) > 0 {
			lines = append(lines, "")
		}
		for column, cell := range descendants[*tableast.TableCell](row) {
			content := r.inline(cell)
			if content == "" {
				continue
			}
			if heading := r.plainText(headings[column]); heading != "" {
				content = heading + ": " + content
			}

			if column == 0 {
				lines = append(lines, r.Wrap(content, width)...)
			} else {
				lines = append(lines, indent(nested, r.Wrap(content, width-len(nested)))...)
			}
		}
	}
	return lines
}

// inline returns the content of a paragraph or a cell on one line.
func (r textRenderer) inline(parent ast.Node) string {
	var b strings.Builder
	for child := parent.FirstChild(); child != nil; child = child.NextSibling() {
		content := r.ownText(child) + r.inline(child)
		switch n := child.(type) {
		case *ast.CodeSpan:
			content = "`" + content + "`"
		case *ast.Emphasis:
			content = "*" + content + "*"
		case *ast.Image:
			content = "[Picture: " + content + "]"
		case *ast.Link:
			content += r.reference(n)
		}
		b.WriteString(content)
	}
	return b.String()
}

// reference returns the words after a link's label, which say how to follow the link.
func (r textRenderer) reference(link *ast.Link) string {
	file := r.target(link)
	switch {
	case file == r.path || strings.HasPrefix(string(link.Destination), "#"):
		return ""
	case file == "":
		return " (" + string(link.Destination) + ")"
	case path.Ext(file) == ".md":
		topic := docs.Topic(file)
		if _, anchor, ok := strings.Cut(string(link.Destination), "#"); ok {
			topic += "#" + anchor
		}
		return " (" + r.Command(topic) + ")"
	}
	return " (/help/" + file + " in the console)"
}

// indent puts a marker before the first line, and as many spaces before the others.
func indent(marker string, lines []string) []string {
	for i, line := range lines {
		lines[i] = strings.TrimRight(marker+line, " ")
		marker = strings.Repeat(" ", len(marker))
	}
	return lines
}
