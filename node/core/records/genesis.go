package records

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
)

// NoLedgerError reports that a data directory has no ledger.
type NoLedgerError struct{ Path string }

func (e *NoLedgerError) Error() string { return "there is no ledger in " + e.Path }

// Explain implements [problem.Explained].
func (e *NoLedgerError) Explain() *problem.Problem {
	if _, err := store.ReadGenesisFile(e.Path); err == nil { // only the database is gone
		return problem.Because(problem.ClassNotFound, "no-ledger", problem.HintRebuild).Try(problem.RebuildLedger)
	}
	return problem.Because(problem.ClassNotFound, "no-ledger", HintNoLedger).Try(problem.JoinNetwork)
}

// HintNoLedger is the advice for a data directory without a ledger. Usually the path is wrong, and
// creating a ledger there would found an unwanted network.
const HintNoLedger = "name the node's directory; a new node has to join a network first"

// MissingLedger converts a file-not-found error to a [*NoLedgerError] and returns other errors
// unchanged.
func MissingLedger(path string, err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return &NoLedgerError{Path: path}
	}
	return err
}

// GenesisError reports an invalid genesis document.
type GenesisError struct{ Err error }

func (e *GenesisError) Error() string { return e.Err.Error() }

// Unwrap returns the underlying error.
func (e *GenesisError) Unwrap() error { return e.Err }

// Explain implements [problem.Explained].
func (e *GenesisError) Explain() *problem.Problem {
	return problem.Because(problem.ClassUsage, "bad-genesis", "")
}

// OwnGenesis reads the genesis document of a data directory. It returns a [*NoLedgerError] if there
// is none.
func OwnGenesis(dir string) (*ledger.Genesis, error) {
	g, err := store.ReadGenesisFile(dir)
	return g, MissingLedger(dir, err)
}

// ReadGenesis reads a genesis document from a file, which is either the document itself or an entry
// file.
func ReadGenesis(file string) (*ledger.Genesis, error) {
	c, err := readNetworks(file)
	if err != nil {
		return nil, err
	}
	return c.Last(), nil
}

// readNetworks reads a genesis document, or the networks that an entry file names.
func readNetworks(file string) (*handover.Chain, error) {
	f, err := os.Open(file)
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }()
	start := make([]byte, 64)
	n, err := io.ReadFull(f, start)
	if err != nil && !errors.Is(err, io.EOF) && !errors.Is(err, io.ErrUnexpectedEOF) {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	if _, err := f.Seek(0, io.SeekStart); err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	if ledger.IsEntryFile(start[:n]) {
		r, err := ledger.NewEntryFileReader(f)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
		return handover.ChainOf(r)
	}
	raw, err := io.ReadAll(io.LimitReader(f, ledger.MaxGenesis+1))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	g, err := ledger.ParseGenesis(raw)
	if err != nil {
		return nil, &GenesisError{fmt.Errorf("%s: %w", file, err)}
	}
	return handover.NewChain(g), nil
}

// ReadChain reads a chain of handovers from a file. A genesis document, or an entry file without
// handovers, is a chain of one network.
func ReadChain(file string) (*handover.Chain, error) {
	c, err := readNetworks(file)
	if err == nil {
		return c, nil
	}
	raw, failed := durable.ReadFile(file, handover.MaxChain)
	if failed != nil || !handover.IsChain(raw) {
		return nil, err
	}
	chain, err := handover.ParseChain(raw)
	if err != nil {
		return nil, &GenesisError{fmt.Errorf("%s: %w", file, err)}
	}
	return chain, nil
}

// WrongGenesisError reports a genesis document that belongs to a different network than expected.
type WrongGenesisError struct {
	Where    string // human-readable description of the document
	Is, Want ledger.Hash
}

func (e *WrongGenesisError) Error() string {
	return fmt.Sprintf("%s is the genesis document of network %v, not of %v", e.Where, e.Is, e.Want)
}

// Explain implements [problem.Explained].
func (e *WrongGenesisError) Explain() *problem.Problem {
	const hint = "this is a different network, and may have other parties; check the ID with the person who gave it to you"
	return problem.Because(problem.ClassBad, string(ledger.ReasonNetwork), hint)
}
