package console

import (
	"time"

	"pyvnode/ledger/record"
)

const (
	// maxRecord limits the body of a request with a record. JSON escaping can make a record six
	// times as long.
	maxRecord = 6*record.MaxRecord + 4096

	// maxBackupUpload is the size limit of an uploaded backup or copy, which is streamed to disk.
	// Larger backups are read from a directory.
	maxBackupUpload = 256 << 20

	// maxListRows is how many voters an uploaded list may have. Commands take more.
	maxListRows = 200_000

	// Limits of live updates.
	feedRows      = 40                     // rows of a topic that are sent at once
	rowsInterval  = 250 * time.Millisecond // minimum time between updates of rows
	stateInterval = time.Second            // minimum time between updates of states
	maxEvents     = 4096                   // events kept for clients that reconnect
	feedIdle      = time.Minute            // time without clients before the feed stops
	logTailLines  = 512                    // log lines kept
	paceInterval  = 10 * time.Second       // time between measurements of the record rate
	paceColumns   = 60                     // measurements kept
)
