package site

import (
	"encoding/base64"
	"net/http"

	"pyvnode/node/base/text/sheet"
	"pyvnode/node/frontend/web"
)

// TableField is the field in which a page sends an uploaded table back in base64, so that the node
// never stores it. Such a route must allow twice [web.MaxUpload].
const TableField = "file"

// ReadTable returns the table that a form uploads in the named field, or sends back in [TableField].
func ReadTable(x *web.Exchange, name string) (raw []byte, err error) {
	if HasUpload(x) {
		raw, err = ReadUpload(x, name)
	} else if raw, err = base64.StdEncoding.DecodeString(x.PostFormValue(TableField)); err != nil {
		err = web.BadRequest("choose the file again", "the file came back incomplete")
	}
	if len(raw) > web.MaxUpload {
		return nil, &http.MaxBytesError{Limit: web.MaxUpload}
	}
	return raw, err
}

// EncodingChoice is the data of the part "encoding-choice", which asks how a table's letters should
// read. Each button sends the form again with the field "encoding".
type EncodingChoice struct {
	Readings []sheet.Reading
	Kept     []Field // the table and the form's other fields
}

// AskEncoding returns the question for a table that is not UTF-8 and whose encoding the form does not
// name, or nil.
func AskEncoding(x *web.Exchange, raw []byte) *EncodingChoice {
	q := sheet.AskEncoding(raw, x.PostFormValue("encoding"))
	if q == nil || len(q.Readings) == 0 {
		return nil
	}
	return &EncodingChoice{
		Readings: q.Readings,
		Kept:     []Field{{Name: TableField, Value: base64.StdEncoding.EncodeToString(raw)}},
	}
}
