package auditcmd

import (
	"encoding/json"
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

	isPrivate bool
	document  json.RawMessage // of a private record, if the receipt has it
}

// checkFile checks the file of a verified receipt, and compares it with the file at path, unless that
// is empty. It returns nil for a record that adds no file.
func checkFile(a *cli.App, receipt *client.Receipt, path string) (*fileReport, error) {
	parsed, err := proof.ParseReceipt([]byte(receipt.Text))
	if err != nil {
		return nil, err
	}

	var header notary.Header
	doc, err := notary.CheckFields(parsed.Entry, receipt.File, receipt.Content)
	if err == nil && path != "" {
		err = a.WithInput(path, func(content io.Reader) (err error) {
			header, err = notary.CheckReceipt(parsed.Entry, receipt.File, content)
			return err
		})
	}
	if err != nil {
		return nil, err
	}

	add := notary.Of(parsed.Entry)
	if !add.HasObject() {
		return nil, nil
	}
	return &fileReport{
		ID:        add.FileID(),
		Compared:  path != "" || doc != nil,
		Name:      header.Name,
		isPrivate: add.Action == notary.Put,
		document:  doc,
	}, nil
}

func (f *fileReport) rows() [][2]string {
	switch {
	case f.isPrivate && f.document == nil:
		return [][2]string{{"document", "private, and not in this receipt"}}
	case f.isPrivate:
		return [][2]string{{"document", "private; the one below matches the record"}}
	}
	rows := [][2]string{{"file", f.ID.String()}}
	if !f.Compared {
		return append(rows, [2]string{"content", "file not compared: give it with --content"})
	}
	return append(rows, [2]string{"name", f.Name}, [2]string{"content", "matches"})
}
