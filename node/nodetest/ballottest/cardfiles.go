package ballottest

import (
	"bytes"
	"path/filepath"

	"github.com/google/uuid"

	"pyvnode/ledger/durable"
	"pyvnode/node/apps/ballots/cards"
)

// WriteCardFile writes one voter's card into a ballot's directory, as the console of early releases did.
func WriteCardFile(dir string, about *cards.About, card *cards.Voter) error {
	if err := durable.MkdirAll(dir); err != nil {
		return err
	}
	var sheet bytes.Buffer
	if err := cards.Sheets(&sheet, about, []cards.Voter{*card}); err != nil {
		return err
	}
	name := "card-" + uuid.NewString()[:8] + ".html"
	return durable.WriteFile(filepath.Join(dir, name), sheet.Bytes(), 0o600)
}
