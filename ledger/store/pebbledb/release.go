package pebbledb

import (
	"bytes"
	"errors"
	"fmt"
	"os"

	"pyvnode/ledger/durable"
)

// endedTableBytes is the memtable size of a database that is no longer written.
const endedTableBytes = 256 << 10

// ReleaseWriteLogs frees the write-ahead logs of the closed database in dir, which will not be written
// again. Pebble keeps several for reuse, and reserves the size of a memtable for each. Opening the
// database once with a tiny memtable flushes and deletes them. A second call does nothing.
func ReleaseWriteLogs(dir string) (err error) {
	if large, err := hasLargeMemtable(dir); !large {
		return err
	}

	unlock, err := durable.LockDir(dir, false)
	if err != nil {
		return fmt.Errorf("lock %s: %w", dir, err)
	}
	defer func() { err = errors.Join(err, unlock()) }()

	db, err := Open(dir, Options{MustExist: true, TableBytes: endedTableBytes, Locked: true, noCompactions: true})
	if err != nil {
		return err
	}
	return db.Close()
}

// hasLargeMemtable reports whether a database exists, and was last written with a memtable size
// other than [endedTableBytes]. It reads Pebble's options files, because the length of a
// write-ahead log does not show how much disk space is reserved for it.
func hasLargeMemtable(dir string) (bool, error) {
	files, err := durable.Glob(dir, "OPTIONS-*")
	if err != nil {
		return false, err
	}

	for _, file := range files {
		options, err := os.ReadFile(file)
		if err != nil {
			return false, err
		}
		if !bytes.Contains(options, fmt.Appendf(nil, "mem_table_size=%d\n", endedTableBytes)) {
			return true, nil
		}
	}
	return false, nil
}
