package cosign

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"sync"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/record"
)

// maxLast is of how many logs it is remembered how long they were when this node signed, besides those
// of named parties. maxLastFile bounds the file in bytes.
const (
	maxLast     = 4096
	maxLastFile = 1 << 20
)

// last is how many entries each log had in the newest checkpoint of it that this node signed for
// others. A cosigner signs no older one afterwards (C2SP tlog-cosignature): who asks several for the
// newest state could be shown an old one. So it is on the disk before a signature leaves.
type last struct {
	file  string // empty remembers for this run only
	rules *ledger.Rules

	mu     sync.Mutex // held until a signature is made
	read   bool
	logs   map[ledger.Origin]uint64
	others int // of them not named
}

type lastFile struct {
	Logs map[ledger.Origin]uint64 `json:"logs"`
}

// sign calls what signs a checkpoint of a log with so many entries, unless a longer one was signed.
func (l *last) sign(o ledger.Origin, size uint64, sign func() error) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if err := l.load(); err != nil {
		return err
	}
	had, known := l.logs[o]
	switch {
	case size < had:
		return fmt.Errorf("this node has signed a checkpoint of %d entries of that log, and signs none of %d any more", had, size)
	case !known && !l.rules.Names(o) && l.others == maxLast:
		return fmt.Errorf("this node has signed checkpoints of %d logs of origins that nobody named, and keeps account of no more", maxLast)
	case size > had:
		l.logs[o] = size
		if err := l.save(); err != nil {
			l.logs[o] = had // it may be on the disk: then less is signed than could be
			return err
		}
		if !known && !l.rules.Names(o) {
			l.others++
		}
	}
	return sign()
}

// load reads the file once. While it cannot be read, nothing is signed.
func (l *last) load() error {
	if l.read {
		return nil
	}
	var file lastFile
	if l.file != "" {
		raw, err := durable.ReadFile(l.file, maxLastFile)
		if err == nil {
			if err = json.Unmarshal(raw, &file); err != nil {
				err = errors.New(record.ExplainJSON(raw, err))
			}
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("the list of checkpoints that this node has signed cannot be read: %s: %w", l.file, err)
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

func (l *last) save() error {
	if l.file == "" {
		return nil
	}
	raw, err := json.MarshalIndent(lastFile{l.logs}, "", "  ")
	if err == nil {
		err = durable.WriteFile(l.file, append(raw, '\n'), 0o600)
	}
	if err != nil {
		return fmt.Errorf("the checkpoint that this node signs cannot be recorded: %w", err)
	}
	return nil
}
