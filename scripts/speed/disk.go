//go:build linux

package main

import (
	"context"
	"fmt"
	"io/fs"
	"path/filepath"
	"syscall"
)

// disk stops the last party, and reports the size of its directory for each record. The party stays down.
func (r *run) disk() error {
	node := r.up - 1
	if p, ok := r.system.(*pyvnode); ok { // A lookup completes the index of keys.
		for _, err := range p.clients[node].History(context.Background(), "note", "none") {
			if err != nil {
				return fmt.Errorf("look up a key: %w", err)
			}
		}
	}
	if err := r.verify(node); err != nil {
		return err
	}
	r.stop(node)
	r.up--

	bytes, err := diskUsage(nameOf(node))
	if err != nil {
		return err
	}
	r.report("disk, bytes per record", float64(bytes)/float64(len(r.written)))
	return nil
}

// diskUsage returns the bytes that are allocated for the files in a directory.
func diskUsage(dir string) (bytes int64, err error) {
	const blockSize = 512 // see stat(2)
	err = filepath.WalkDir(dir, func(_ string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		info, err := entry.Info()
		if err != nil {
			return err
		}
		bytes += info.Sys().(*syscall.Stat_t).Blocks * blockSize
		return nil
	})
	return bytes, err
}
