// Package docx converts our printable HTML pages to Word documents (ECMA-376), so that one template
// serves both.
//
// This package is internal to pyvnode, and can change with every release.
//
// It knows headings, paragraphs, lists, simple tables, and bold, small, inserted and deleted text. Of
// other elements it keeps the text. These classes have a meaning:
//
//	new-page     the block starts a page
//	page-footer  the block goes at the foot of every page, with the page number
//	signature    the block is the caption below a line to sign on
//	write        the block is a line to write on
//	wording      line breaks in the text are kept
//	row          the children share one paragraph
//
// The page's text only ever becomes character data: never a field, a link or markup.
package docx

import (
	"archive/zip"
	"bytes"
	_ "embed" // the parts of the package
	"encoding/xml"
	"fmt"
	"strings"
	"text/template"

	"golang.org/x/net/html"
)

// MediaType is the media type of a Word document.
const MediaType = "application/vnd.openxmlformats-officedocument.wordprocessingml.document"

//go:embed parts.xml.tmpl
var partTemplates string

// partNames lists the files in a document. Each has a template of the same name.
var partNames = []string{
	"[Content_Types].xml",
	"_rels/.rels",
	"word/_rels/document.xml.rels",
	"word/document.xml",
	"word/styles.xml",
	"word/footer.xml",
	"word/settings.xml",
}

// FromHTML converts a page to an A4 document. The same page always gives the same bytes.
func FromHTML(page []byte) ([]byte, error) {
	root, err := html.Parse(bytes.NewReader(page))
	if err != nil {
		return nil, fmt.Errorf("parse the page: %w", err)
	}
	parts, err := template.New("").Funcs(template.FuncMap{"escape": escape}).Parse(partTemplates)
	if err != nil {
		return nil, err
	}

	doc := convert(root)
	var out bytes.Buffer
	archive := zip.NewWriter(&out)
	for _, name := range partNames {
		w, err := archive.Create(name)
		if err == nil {
			err = parts.ExecuteTemplate(w, name, doc)
		}
		if err != nil {
			return nil, fmt.Errorf("write %s: %w", name, err)
		}
	}
	if err := archive.Close(); err != nil {
		return nil, err
	}
	return out.Bytes(), nil
}

// escape also replaces the characters that XML cannot hold.
func escape(text string) (string, error) {
	var out strings.Builder
	err := xml.EscapeText(&out, []byte(text))
	return out.String(), err
}
