package console

import (
	"time"

	"pyvnode/ledger/record"
)

const (
	// maxRecord is how many bytes a program may send with a record: as JSON it can take six times as
	// many as it has.
	maxRecord = 6*record.MaxRecord + 4096

	// maxBackupUpload is the size limit of an uploaded backup or copy, which is streamed to disk.
	// Larger backups are read from a directory.
	maxBackupUpload = 256 << 20

	// maxListRows is how many voters an uploaded list may have. Commands take more.
	maxListRows = 200_000

	// What pages and programs follow live.
	feedRows      = 40                     // rows of a topic that are sent at once
	rowsInterval  = 250 * time.Millisecond // at least, between rows
	stateInterval = time.Second            // at least, between states
	maxEvents     = 4096                   // that are remembered for those who were away
	feedIdle      = time.Minute            // without anybody who follows, before the feed stops
	logTailLines  = 512                    // of the node's log that are remembered
	paceInterval  = 10 * time.Second       // between measurements of how many records come in
	paceColumns   = 60                     // of these that are remembered
)
