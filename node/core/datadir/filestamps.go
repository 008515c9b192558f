package datadir

import (
	"log/slog"
	"os"
	"path"
	"path/filepath"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/cache"
	"pyvnode/ledger/store/pebbledb"
)

// FileStamps identifies the immutable files of a data directory's ledgers, by their paths in it. A file
// whose stamp changes was written by another program, such as one that put a copy back.
type FileStamps map[string]fileStamp

// fileStamp changes whenever a file is replaced or overwritten, even by identical content. Its fields
// are exported for encoding/gob.
type fileStamp struct {
	ID       fileID
	Modified int64 // Unix nanoseconds
	Changed  int64 // see changeTime
}

// immutableFiles matches the files that a ledger never changes once they are complete. Most entries are
// in the database's tables, but compactions delete those, so the list also has two files that last.
var immutableFiles = []string{
	store.LedgerDir + "/" + pebbledb.TablePattern,
	store.LedgerDir + "/" + pebbledb.FormatMarkerPattern,
	store.GenesisFile,
}

// auditedStampsFile holds the stamps as of the last clean audit.
var auditedStampsFile = cache.File{Name: "audited-files", Version: 1}

// StampFiles returns the current stamps of a data directory. It skips files that it cannot open, which
// a compaction has deleted or an audit will report.
func StampFiles(data string) FileStamps {
	stamps := FileStamps{}
	for _, dir := range []string{".", store.EarlierDir + "/*"} {
		for _, pattern := range immutableFiles {
			files, _ := durable.Glob(data, path.Join(dir, pattern)) // the patterns are valid
			for _, file := range files {
				stamps.add(data, file)
			}
		}
	}
	return stamps
}

func (s FileStamps) add(data, file string) {
	name, err := filepath.Rel(data, file)
	if err != nil {
		return
	}
	f, err := os.Open(file)
	if err != nil {
		return
	}
	defer func() { _ = f.Close() }()

	if info, err := f.Stat(); err == nil {
		s[name] = fileStamp{ID: fileIDOf(f), Modified: info.ModTime().UnixNano(), Changed: changeTime(f)}
	}
}

// SaveAsAudited records that a clean audit covers these files. A failure only causes a full audit, so
// it is logged.
func (s FileStamps) SaveAsAudited(data string, network ledger.Hash, log *slog.Logger) {
	cache.Dir{Path: store.CachePath(data), Network: network, Logger: log}.Save(auditedStampsFile, s)
}

// MatchAudited reports whether every file that the last clean audit covered is either untouched or gone.
func (s FileStamps) MatchAudited(data string, network ledger.Hash) bool {
	var audited FileStamps
	if !(cache.Dir{Path: store.CachePath(data), Network: network}).Load(auditedStampsFile, &audited) {
		return false
	}

	for name, was := range audited {
		if now, exists := s[name]; exists && now != was {
			return false
		}
	}
	return true
}
