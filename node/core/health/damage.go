package health

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"pyvnode/ledger/audit"
	"pyvnode/ledger/durable"
	"pyvnode/node/base/problem"
)

// DamageFile is a marker in a data directory: its node has read a damaged part of a ledger since the
// last clean audit or complete rebuild. It holds the path of the damaged file.
const DamageFile = "damage-seen"

// NoteDamage records that the node has read a damaged file.
func NoteDamage(data, file string) error {
	return durable.WriteFile(filepath.Join(data, DamageFile), []byte(file+"\n"), 0o600)
}

// ClearDamage forgets the damage that was seen before a clean audit began.
func ClearDamage(data string, r *audit.Report, began time.Time) error {
	if !r.Clean() {
		return nil
	}
	return ForgetDamage(data, began)
}

// ForgetDamage forgets the damage that was seen before began. The caller has since checked or replaced
// every ledger.
func ForgetDamage(data string, began time.Time) error {
	path := filepath.Join(data, DamageFile)
	info, err := os.Stat(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return fmt.Errorf("look for known damage: %w", err)
	case isSince(info.ModTime(), began):
		return nil
	}
	return os.Remove(path)
}

// SeenDamageWarnings returns a warning if the node has seen damage since the last clean audit.
func SeenDamageWarnings(data string) []Warning {
	info, err := os.Stat(filepath.Join(data, DamageFile))
	if err != nil {
		return nil
	}
	return []Warning{{
		Reason:  "damaged-ledger",
		Message: "this node read a damaged file of its ledger on " + dateAndTime(info.ModTime()),
		Hint:    "this warning stays until an audit is clean. If an audit finds damage, " + problem.HintRebuild,
		ToDo:    problem.Do(problem.RebuildLedger),
		Grave:   true,
	}}
}
