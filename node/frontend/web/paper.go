package web

import (
	"bytes"
	"html/template"
	"io/fs"
	"path"

	"golang.org/x/text/language"

	"pyvnode/ledger"
	"pyvnode/node/base/text/locale"
)

// paperLayout is the layout of a standalone page.
const paperLayout = "paper.html"

// Paper renders a public page as a standalone file, to save, print or open in a word processor. It
// needs no server and has no links, so it is identical wherever it is generated.
func Paper(site Site, g *ledger.Genesis, tag language.Tag, page string, data any) ([]byte, error) {
	s := &Server{o: Options{Genesis: g}, site: site, assets: new(assets)}
	all, err := readTexts(site.Files...)
	if err != nil {
		return nil, err
	}
	in, err := s.readTemplates(&texts{all.In(tag)})
	if err != nil {
		return nil, err
	}
	style, err := fs.ReadFile(AssetFiles, path.Join("assets", "style.css"))
	if err != nil {
		return nil, err
	}
	var out bytes.Buffer
	err = in.render(&out, page, paperLayout, struct {
		Language, Direction string
		Style               template.CSS
		Data                any
	}{tag.String(), locale.Direction(tag), template.CSS(style), data})
	return out.Bytes(), err
}
