package peoplefile

import (
	"embed"
	"encoding/base64"
	"slices"

	"pyvnode/node/apps/ballots/roll"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
)

// Files holds the package's template parts.
//
//go:embed templates/*.html
var Files embed.FS

// maxListRows is how many voters an uploaded list may have. Commands take more.
const maxListRows = 200_000

// MaxRowsShown is how many rows of a list a page shows.
const MaxRowsShown = 1000

// Upload is a spreadsheet of people on its way from upload through preview to import. It is the
// data of the parts in parts-people.html.
type Upload struct {
	Form   *web.Form
	Unlock *site.UnlockPrompt
	// Encoded is the file in base64. The preview's form sends it back, so it is never stored.
	Encoded  string
	Encoding *site.EncodingChoice // nil unless the user has to choose one
	Findings []roll.Finding
	Lapsed   int
}

// Read unlocks the vault and returns the form's file, whether uploaded or sent back by a
// preview. It records what is missing in the form.
func Read(s *site.Site, x *web.Exchange) (f Upload, raw []byte, err error) {
	f.Form = x.TypedForm()
	if raw, err = site.ReadTable(x, "list"); err != nil {
		return f, nil, err
	}
	if len(raw) == 0 {
		f.Form.Fail("list", x.Text("list.no-file"))
	}
	s.UnlockWith(x, f.Form)
	f.Encoded, f.Unlock = base64.StdEncoding.EncodeToString(raw), s.UnlockPrompt(f.Form)
	if !f.Form.Failed() {
		if f.Encoding = site.AskEncoding(x, raw); f.Encoding != nil {
			f.Encoding.Kept = f.Kept()
		}
	}
	return f, raw, nil
}

// NeedsAnswer reports whether the page must be shown again before the file can be read.
func (f Upload) NeedsAnswer() bool { return f.Form.Failed() || f.Encoding != nil }

// Options returns the form's choices for reading the file.
func (f Upload) Options() roll.Options {
	return roll.Options{
		Otherwise: f.Form.Value("otherwise"), Dates: roll.DateOrder(f.Form.Value("dates")), Sheet: f.Form.Value("sheet"), Encoding: f.Form.Value("encoding"),
		RandomIDs: f.Form.Value("random") != "", OmitLapsed: f.Omitting(), MaxRows: maxListRows,
	}
}

// Omitting reports whether the user chose to leave out lapsed members.
func (f Upload) Omitting() bool { return f.Form.Value("lapsed") == "omit" }

// Kept returns the fields that a preview's form sends back unchanged. The first value of a field
// counts, so a button placed before them overrides one.
func (f Upload) Kept() []site.Field {
	kept := []site.Field{{Name: site.TableField, Value: f.Encoded}}
	for _, name := range []string{"source", "otherwise", "dates", "sheet", "encoding", "random", "beside", "language", "lapsed"} {
		if value := f.Form.Value(name); value != "" {
			kept = append(kept, site.Field{Name: name, Value: value})
		}
	}
	return kept
}

// Encodings returns the encodings that a file can have.
func (Upload) Encodings() []string { return roll.Encodings() }

// Errors returns the findings that stop the import.
func (f Upload) Errors() []roll.Finding {
	return f.findings(func(one roll.Finding) bool { return one.Wrong })
}

// Questions returns the findings that the user has to confirm.
func (f Upload) Questions() []roll.Finding {
	return f.findings(func(one roll.Finding) bool { return one.Asks })
}

// Remarks returns the findings that need no action.
func (f Upload) Remarks() []roll.Finding {
	return f.findings(func(one roll.Finding) bool { return !one.Wrong && !one.Asks })
}

func (f Upload) findings(keep func(roll.Finding) bool) []roll.Finding {
	return slices.DeleteFunc(slices.Clone(f.Findings), func(one roll.Finding) bool { return !keep(one) })
}
