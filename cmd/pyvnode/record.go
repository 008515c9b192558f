package main

import (
	"bytes"
	"encoding/json"
	"fmt"

	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
)

func placeText(o ledger.Origin, seq uint64) string { return fmt.Sprintf("%v/%d", o, seq) }

// prettyRecord formats a record as indented JSON, with terminal control characters escaped.
func prettyRecord(raw json.RawMessage) (string, error) {
	var out bytes.Buffer
	if err := json.Indent(&out, raw, "", "  "); err != nil {
		return "", err
	}
	return terminal.PrintableLines(out.String()), nil
}
