package roll

import (
	"bytes"
	"encoding/csv"

	"pyvnode/node/base/text/sheet"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/original/desktop"
)

// ofOriginal converts the original server's voters.pydb to CSV. The first voter is on line 2.
func ofOriginal(raw []byte) ([]byte, error) {
	voters, err := desktop.Voters(raw)
	if err != nil {
		return nil, sheet.Unreadable("this is not a complete "+desktop.VotersFile+" of the original server: "+err.Error(), "copy it again while the original server's programs are closed")
	}
	var out bytes.Buffer
	w := csv.NewWriter(&out)
	names := vault.FieldNames()
	if err := w.Write(names); err != nil {
		return nil, err
	}
	for i := range voters {
		cells := make([]string, 0, len(names))
		for _, f := range voters[i].Fields() {
			cells = append(cells, *f.Text)
		}
		if err := w.Write(cells); err != nil {
			return nil, err
		}
	}
	w.Flush()
	return out.Bytes(), w.Error()
}
