package health

import (
	"encoding/json"
	"errors"
	"io/fs"
	"path/filepath"
	"time"

	"pyvnode/ledger/durable"
)

// BackupFile is the file in a data directory that records the last backup.
const BackupFile = "last-backup.json"

// BackedUp describes a completed backup.
type BackedUp struct {
	Time    time.Time `json:"time"` // when it started, in UTC
	Dir     string    `json:"dir"`
	Secrets time.Time `json:"secrets,omitzero"` // when its secrets were backed up
}

// Backups is a running node's backup status.
type Backups struct {
	Last  *BackedUp     `json:"last,omitempty"`
	Every time.Duration `json:"every,omitempty"` // interval of scheduled backups
	Error string        `json:"error,omitempty"` // why the last one failed
}

// KeepBackup records b in the data directory as the last backup.
func KeepBackup(data string, b *BackedUp) error {
	raw, err := json.Marshal(b)
	if err != nil {
		return err
	}
	return durable.WriteFile(filepath.Join(data, BackupFile), append(raw, '\n'), 0o600)
}

// LastBackup returns the last backup recorded in a data directory, or nil.
func LastBackup(data string) (*BackedUp, error) {
	file := filepath.Join(data, BackupFile)
	raw, err := durable.ReadFile(file, 64<<10)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	b := new(BackedUp)
	if err := json.Unmarshal(raw, b); err != nil {
		return nil, &durable.DamageError{Path: file, Detail: "it is not a valid backup record"}
	}
	return b, nil
}
