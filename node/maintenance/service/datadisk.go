package service

import (
	"fmt"
	"os"
	"path/filepath"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/durable/jsonfile"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/backup"
	"pyvnode/node/core/identity"
)

const maxLastDataFile = 64 << 10 // bytes

// lastDataFile returns the file that describes the data directory with which the service last ran. It is outside that
// directory, so that it is there when the directory's disk is not. The result is "" unless systemd runs the node.
func lastDataFile() string {
	cache := os.Getenv("CACHE_DIRECTORY")
	if cache == "" {
		return ""
	}
	return filepath.Join(cache, "last-data")
}

// dataState describes a data directory.
type dataState struct {
	Path       string `json:"path"`
	Key        string `json:"key"`      // the node's public key, or "" if that cannot be read
	HasOwnDisk bool   `json:"own_disk"` // it is not on the disk of the [lastDataFile]
}

func stateOf(data string) dataState {
	path, _ := filepath.Abs(data) // Without a working directory, the node cannot start.
	state := dataState{Path: path, HasOwnDisk: backup.DiskOf(data) != backup.DiskOf(lastDataFile())}
	if key, err := identity.Read(data); err == nil {
		state.Key = ledger.OriginOf(key).String()
	}
	return state
}

// NoteData remembers that the service has run with a data directory.
func NoteData(data string) error {
	path := lastDataFile()
	if path == "" {
		return nil
	}
	if err := jsonfile.Write(path, stateOf(data), durable.Private); err != nil {
		return fmt.Errorf("remember the data directory: %w", err)
	}
	return nil
}

// CheckDataDisk returns an error if the disk of the service's data directory seems not to be mounted. A node that ran
// below the mount point would take the real one's place, and its records would vanish when the disk was mounted.
func CheckDataDisk(data string, isEmpty bool) error {
	path := lastDataFile()
	if path == "" {
		return nil
	}
	var last dataState
	_, _ = jsonfile.Read(path, maxLastDataFile, &last) // Without a usable file, this counts as the first start.
	now := stateOf(data)
	if last.Path != now.Path {
		return nil
	}

	isOtherNode := now.Key != "" && now.Key != last.Key
	switch {
	case last.HasOwnDisk && !now.HasOwnDisk && (isEmpty || isOtherNode):
		return problem.Refuse(problem.ClassNotFound, "no-ledger",
			"mount its disk or restore a backup, and start the service again; to go on without that node, delete "+path,
			"%s is no longer on a disk of its own, and lacks the node that the service last ran", data)
	case isEmpty:
		return problem.Refuse(problem.ClassNotFound, "no-ledger",
			"mount its disk or restore a backup, and start the service again; to begin as a new node instead, create a key",
			"%s has no node any more, although the service has run with one there", data).Try(problem.CreateIdentity)
	}
	return nil
}
