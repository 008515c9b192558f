package console

import (
	"encoding/base64"
	"errors"
	"io"
	"net/http"
	"slices"

	"pyvnode/node/ballots/roll"
	"pyvnode/node/web"
)

// maxRowsShown is how many rows of a list a page shows.
const maxRowsShown = 1000

// peopleFile is a spreadsheet of people on its way from upload through preview to import. It is the
// data of the parts in parts-people.html.
type peopleFile struct {
	Form   *web.Form
	Unlock *unlockPrompt
	// Encoded is the file in base64. The preview's form sends it back, so it is never stored.
	Encoded  string
	Findings []roll.Finding
	Lapsed   int
}

// readPeopleFile unlocks the vault and returns the form's file, whether uploaded or sent back by a
// preview. It records what is missing in the form.
func (c *console) readPeopleFile(x *web.Exchange) (f peopleFile, raw []byte, err error) {
	f.Form = x.TypedForm()
	if hasUpload(x) {
		raw, err = c.readUpload(x, "list")
	} else if raw, err = base64.StdEncoding.DecodeString(f.Form.Value("file")); err != nil {
		err = web.BadRequest("choose the file again", "the list came back incomplete")
	}
	if err != nil {
		return f, nil, err
	}
	if len(raw) > web.MaxUpload { // the route allows more, for a file that comes back in base64
		return f, nil, &http.MaxBytesError{Limit: web.MaxUpload}
	}
	if len(raw) == 0 {
		f.Form.Fail("list", x.Text("list.no-file"))
	}
	c.unlockWith(x, f.Form)
	f.Encoded, f.Unlock = base64.StdEncoding.EncodeToString(raw), c.unlockPrompt(f.Form)
	return f, raw, nil
}

// readUpload returns an uploaded file.
func (c *console) readUpload(x *web.Exchange, name string) ([]byte, error) {
	f, header, err := x.FormFile(name)
	if errors.Is(err, http.ErrMissingFile) || errors.Is(err, http.ErrNotMultipart) {
		return nil, web.BadRequest("choose the file, and send the form again", "there is no file")
	}
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }() // it is in memory
	raw := make([]byte, header.Size)
	_, err = io.ReadFull(f, raw)
	return raw, err
}

// options returns the form's choices for reading the file.
func (f peopleFile) options() roll.Options {
	return roll.Options{
		Otherwise: f.Form.Value("otherwise"), Dates: roll.DateOrder(f.Form.Value("dates")), Sheet: f.Form.Value("sheet"), Encoding: f.Form.Value("encoding"),
		RandomIDs: f.Form.Value("random") != "", OmitLapsed: f.Omitting(), MaxRows: maxListRows,
	}
}

// Omitting reports whether the user chose to leave out lapsed members.
func (f peopleFile) Omitting() bool { return f.Form.Value("lapsed") == "omit" }

// Kept returns the fields that a preview's form sends back unchanged. The first value of a field
// counts, so a button placed before them overrides one.
func (f peopleFile) Kept() []field {
	kept := []field{{"file", f.Encoded}}
	for _, name := range []string{"source", "otherwise", "dates", "sheet", "encoding", "random", "beside", "language", "lapsed"} {
		if value := f.Form.Value(name); value != "" {
			kept = append(kept, field{name, value})
		}
	}
	return kept
}

// Encodings returns the encodings that a file can have.
func (peopleFile) Encodings() []string { return roll.Encodings() }

// Errors returns the findings that stop the import.
func (f peopleFile) Errors() []roll.Finding {
	return f.findings(func(one roll.Finding) bool { return one.Wrong })
}

// Questions returns the findings that the user has to confirm.
func (f peopleFile) Questions() []roll.Finding {
	return f.findings(func(one roll.Finding) bool { return one.Asks })
}

// Remarks returns the findings that need no action.
func (f peopleFile) Remarks() []roll.Finding {
	return f.findings(func(one roll.Finding) bool { return !one.Wrong && !one.Asks })
}

func (f peopleFile) findings(keep func(roll.Finding) bool) []roll.Finding {
	return slices.DeleteFunc(slices.Clone(f.Findings), func(one roll.Finding) bool { return !keep(one) })
}
