package node

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"pyvnode/ledger/durable"
	"pyvnode/node/ballots"
)

// gapFile holds a [restoreGap] until the node has announced it in its unfinished ballots.
const gapFile = "restore-gap.json"

// restoreGap is the time between a backup and its restore.
type restoreGap struct {
	From  time.Time `json:"from"`
	Until time.Time `json:"until"`
}

func readGap(data string) (gap restoreGap, err error) {
	path := filepath.Join(data, gapFile)
	raw, err := os.ReadFile(path)
	if err != nil {
		return gap, err
	}
	if err := json.Unmarshal(raw, &gap); err != nil {
		return gap, fmt.Errorf("%s is damaged; tell the voters of open ballots about the restore, and delete it: %w", path, err)
	}
	return gap, nil
}

// noteGap records that a data directory was just restored from a backup made at the given time.
func noteGap(data string, backedUp time.Time) error {
	gap := restoreGap{From: backedUp, Until: time.Now()}
	if earlier, err := readGap(data); err == nil { // backed up before it was announced
		gap.From = earlier.From
	}
	raw, err := json.Marshal(gap)
	if err != nil {
		return err
	}
	return durable.WriteFile(filepath.Join(data, gapFile), raw, 0o600)
}

// announceGap publishes the recorded gap, if there is one.
func announceGap(ctx context.Context, data string, e ballots.Elections) error {
	gap, err := readGap(data)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	if err := ballots.AnnounceGap(ctx, e, gap.From, gap.Until); err != nil {
		return fmt.Errorf("announce the restore in unfinished ballots: %w", err)
	}
	return os.Remove(filepath.Join(data, gapFile))
}

// announceGapWhenReady calls announceGap as soon as the node may write, until it succeeds.
func (r *Running) announceGapWhenReady(ctx context.Context) {
	if _, err := readGap(r.o.Data); errors.Is(err, fs.ErrNotExist) {
		return
	}
	for {
		pause := 100 * time.Millisecond
		if r.mayWrite() == nil {
			r.acting.Lock() // no ballot closes meanwhile
			err := announceGap(ctx, r.o.Data, r.office(nil))
			r.acting.Unlock()
			if err == nil || ctx.Err() != nil {
				return
			}
			r.log.Error("voters have not been told of the restore", "error", err)
			pause = time.Minute
		}
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return
		}
	}
}
