package auditcmd

import (
	"io"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/ledger"
	"pyvnode/ledger/notary"
	"pyvnode/ledger/proof"
	"pyvnode/node/client"
)

// fileReport is the part of the output of "verify" that concerns a notarised file.
type fileReport struct {
	ID       ledger.Hash `json:"id"`
	Compared bool        `json:"compared"`
	Name     string      `json:"name,omitempty"` // only a comparison authenticates it
}

// checkFile checks the file of a verified receipt, and compares it with the file at path, unless that
// is empty. It returns nil for a record that adds no file.
func checkFile(a *cli.App, receipt *client.Receipt, path string) (*fileReport, error) {
	parsed, err := proof.ParseReceipt([]byte(receipt.Text))
	if err != nil {
		return nil, err
	}

	var header notary.Header
	if path == "" {
		err = notary.CheckLine(parsed.Entry, receipt.File)
	} else {
		err = a.WithInput(path, func(content io.Reader) (err error) {
			header, err = notary.CheckReceipt(parsed.Entry, receipt.File, content)
			return err
		})
	}
	if err != nil {
		return nil, err
	}

	add := notary.AddOf(parsed.Entry)
	if add == nil {
		return nil, nil
	}
	return &fileReport{ID: add.FileID(), Compared: path != "", Name: header.Name}, nil
}

func (f *fileReport) rows() [][2]string {
	rows := [][2]string{{"file", f.ID.String()}}
	if !f.Compared {
		return append(rows, [2]string{"content", "file not compared: give it with --content"})
	}
	return append(rows, [2]string{"name", f.Name}, [2]string{"content", "matches"})
}
