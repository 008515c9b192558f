package service

import (
	"fmt"
	"os"
	"path/filepath"

	"pyvnode/ledger/durable"
	"pyvnode/node/base/problem"
)

// lastDataFile returns the file that names the data directory with which the service last ran. It is outside that
// directory, so that it is there when the directory's disk is not. The result is "" unless systemd runs the node.
func lastDataFile() string {
	cache := os.Getenv("CACHE_DIRECTORY")
	if cache == "" {
		return ""
	}
	return filepath.Join(cache, "last-data")
}

// NoteData remembers that the service has run with a data directory.
func NoteData(data string) error {
	path := lastDataFile()
	if path == "" {
		return nil
	}
	if err := durable.WriteFile(path, []byte(data), durable.Private); err != nil {
		return fmt.Errorf("remember the data directory: %w", err)
	}
	return nil
}

// CheckFirstStart returns an error if the service has run with a data directory before. Call it for an empty
// directory: a new node there would overwrite the real one's files as soon as their disk was mounted.
func CheckFirstStart(data string) error {
	if last, _ := os.ReadFile(lastDataFile()); string(last) != data { // without the file, it is the first start
		return nil
	}
	return problem.Refuse(problem.ClassNotFound, "no-ledger",
		"mount its disk or restore a backup, and start the service again; to begin as a new node instead, create a key",
		"%s has no node any more, although the service has run with one there", data).Try(problem.CreateIdentity)
}
