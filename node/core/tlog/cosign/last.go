package cosign

import (
	"fmt"
	"sync"

	"pyvnode/ledger"
	"pyvnode/ledger/durable/jsonfile"
)

// maxLast is the maximum number of tracked logs, in addition to those of named parties. maxLastFile
// is the maximum size of the file in bytes.
const (
	maxLast     = 4096
	maxLastFile = 1 << 20
)

// signedSizes tracks the size of the newest checkpoint of each log that this node has cosigned. A
// cosigner never signs an older one afterwards (C2SP tlog-cosignature), or a client asking for the
// newest state could be shown a stale one. The size is therefore made durable before the signature
// is released.
type signedSizes struct {
	file  string // if empty, nothing is persisted
	rules *ledger.Rules

	mu     sync.Mutex // held while signing
	read   bool
	logs   map[ledger.Origin]uint64
	others int // logs whose origin is not a named party
}

type lastFile struct {
	Logs map[ledger.Origin]uint64 `json:"logs"`
}

// sign records size and calls sign, unless a larger checkpoint of the log has already been signed.
func (l *signedSizes) sign(o ledger.Origin, size uint64, sign func() error) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if err := l.load(); err != nil {
		return err
	}
	had, known := l.logs[o]
	switch {
	case size < had:
		return fmt.Errorf("this node has signed a checkpoint of %d entries of that log and will not sign an older one of %d", had, size)
	case !known && !l.rules.Names(o) && l.others == maxLast:
		return fmt.Errorf("this node has signed checkpoints for %d logs of unnamed origins and cannot track more", maxLast)
	case size > had:
		l.logs[o] = size
		if err := l.save(); err != nil {
			l.logs[o] = had // the size may have reached the disk, which errs on the side of refusing
			return err
		}
		if !known && !l.rules.Names(o) {
			l.others++
		}
	}
	return sign()
}

// load reads the file on first use. Nothing is signed while it is unreadable.
func (l *signedSizes) load() error {
	if l.read {
		return nil
	}
	var file lastFile
	if l.file != "" {
		if _, err := jsonfile.Read(l.file, maxLastFile, &file); err != nil {
			return fmt.Errorf("the list of checkpoints that this node has signed cannot be read: %w", err)
		}
	}
	if l.logs = file.Logs; l.logs == nil {
		l.logs = map[ledger.Origin]uint64{}
	}
	for o := range l.logs {
		if !l.rules.Names(o) {
			l.others++
		}
	}
	l.read = true
	return nil
}

func (l *signedSizes) save() error {
	if l.file == "" {
		return nil
	}
	if err := jsonfile.WriteIndented(l.file, lastFile{l.logs}, 0o600); err != nil {
		return fmt.Errorf("the checkpoint that this node signs cannot be recorded: %w", err)
	}
	return nil
}
