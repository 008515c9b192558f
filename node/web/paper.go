package web

import (
	"bytes"
	"html/template"
	"io/fs"
	"path"

	"golang.org/x/text/language"

	"pyvnode/ledger"
	"pyvnode/node/text/locale"
)

// paperLayout is the layout of a page that is a file.
const paperLayout = "paper.html"

// Paper returns a page of a public site as a file that stands alone: to be saved, printed, or opened in a word
// processor. No server is needed for it, and it has no links, so it is the same wherever it is made.
func Paper(site Site, g *ledger.Genesis, tag language.Tag, page string, data any) ([]byte, error) {
	s := &Server{o: Options{Genesis: g}, site: site, assets: new(assets)}
	all, err := readTexts(site.Files)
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
