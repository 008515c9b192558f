package cli

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"io/fs"
	"strings"
	"time"

	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
)

// Mint creates a record with the current time and computes its proof of work.
func (a *App) Mint(ctx context.Context, payload *record.Dict, strength int) (*record.Record, error) {
	r, err := record.New(payload, time.Now(), rand.Reader)
	if err != nil {
		return nil, err
	}
	p := a.Progress("minting", "hashes", uint64(record.ExpectedAttempts(strength)))
	defer p.Stop()
	return r, record.Minter{Strength: max(strength, 1), Workers: a.Config.Workers(), Progress: p.Set}.Mint(ctx, r)
}

// StrengthOf returns the proof of work for a record that is printed instead of stored. If there is no
// network, or it requires none, that is the strength of original servers, where the record may be sent.
func (a *App) StrengthOf(kind string) (int, error) {
	if a.Config.Data() == "" {
		return ledger.DefaultStrength, nil
	}
	g, err := store.ReadGenesisFile(a.Config.Data())
	if errors.Is(err, fs.ErrNotExist) {
		return ledger.DefaultStrength, nil
	}
	if err != nil {
		return 0, err
	}
	return cmp.Or(g.StrengthOf(kind), ledger.DefaultStrength), nil
}

// MintedLine encodes a record as a line that "put" accepts.
func MintedLine(kind string, r *record.Record, packed bool) ([]byte, error) {
	switch {
	case packed:
		normal, err := r.Normal()
		if err != nil {
			return nil, err
		}
		if strings.ContainsAny(string(normal), "\r\n") {
			return nil, &terminal.Failure{Code: terminal.ExitFailure, Reason: "line-break",
				Message: "the record holds a line break, so its packed text is not one line", Hint: "leave out --packed: JSON writes line breaks as \\n"}
		}
		return append(normal, '\n'), nil
	case kind == "":
		line, err := r.MarshalJSON()
		return append(line, '\n'), err
	}
	return ledger.AppendJSONLine(nil, &ledger.JSONLine{Kind: kind, Record: r})
}
