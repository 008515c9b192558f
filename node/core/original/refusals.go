package original

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/google/uuid"

	"pyvnode/ledger/durable"
	"pyvnode/ledger/durable/jsonfile"
	"pyvnode/ledger/record"
	"pyvnode/legacy"
	"pyvnode/node/core/health"
)

// refusals is a persistent list of the refused records from original servers. No person sees the
// replies to those servers, whose replicator retries for a few days and then gives up, so the node
// reports them itself.
type refusals struct {
	file string
	log  *slog.Logger

	mu sync.Mutex
	health.NotTaken
}

const (
	refusalsFile = "refused.json"
	// maxRefusals is the maximum size of that file in bytes.
	maxRefusals = 1 << 20
	// maxWhy is the maximum stored length of a reason or header, in characters.
	maxWhy = 600
)

// openRefusals loads the list. A damaged file is replaced by an empty list, which loses nothing
// else.
func openRefusals(dir string, log *slog.Logger) (*refusals, error) {
	r := &refusals{file: filepath.Join(dir, refusalsFile), log: log}
	_, err := jsonfile.Read(r.file, maxRefusals, &r.NotTaken)
	damaged := errors.As(err, new(*durable.DamageError))
	if err != nil && !damaged {
		return nil, fmt.Errorf("list of refused records from original servers: %w", err)
	}
	if damaged || len(r.Last) > health.MaxNotTaken {
		log.Warn("the list of refused records of original servers cannot be read, so a new one is started", "file", r.file)
		r.NotTaken = health.NotTaken{}
	}
	return r, nil
}

// summary returns the refusals, or nil if there are none.
func (r *refusals) summary() *health.NotTaken {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.Total == 0 {
		return nil
	}
	return &health.NotTaken{Total: r.Total, Last: slices.Clone(r.Last)}
}

// fromServer reports whether a record comes from an original server, because it was fetched,
// forwarded, or sent with a replicator's account. Clients never forward records.
func fromServer(ctx context.Context, hops uint32) (from string, ok bool) {
	c, known := legacy.RequesterOf(ctx)
	if !known {
		return "", false
	}
	return c.From.String(), c.Server || hops > 0 || c.User.Is(legacy.Replicator)
}

// note records the outcome of a submitted record.
func (r *refusals) note(ctx context.Context, kind string, header uuid.UUID, packed []byte, hops uint32, err error) {
	from, ok := fromServer(ctx, hops)
	if r == nil || !ok {
		return
	}
	var refused *legacy.RefusedError
	why := ""
	switch {
	case err == nil, errors.Is(err, legacy.ErrDuplicate):
	case errors.Is(err, legacy.ErrConflict):
		why = "another record with this header is held already"
	case errors.As(err, new(*record.Error)):
		why = err.Error()
	case errors.As(err, &refused) && !refused.NotNow:
		why = refused.Reason
	default:
		return // temporary: the record will be retried, or the node is stopping
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if why == "" && len(r.Last) == 0 {
		return
	}
	named := header.String()
	if header == (uuid.UUID{}) { // rejected before the header was parsed
		named = headerOf(packed)
	}
	at := slices.IndexFunc(r.Last, func(o health.RefusedRecord) bool { return o.Kind == kind && o.Header == named && o.From == from })
	if why == "" {
		if at < 0 {
			return
		}
		r.Last = slices.Delete(r.Last, at, at+1)
		r.Total--
		r.save()
		return
	}
	now := time.Now().UTC().Truncate(time.Second)
	one := health.RefusedRecord{Kind: record.Shorten(kind), Header: named, From: from, Why: clipped(why), First: now, Last: now, Times: 1}
	known := at >= 0
	if known {
		old := r.Last[at]
		one.First, one.Times = old.First, old.Times+1
		known = old.Why == one.Why
		r.Last = slices.Delete(r.Last, at, at+1)
	} else {
		r.Total++
		r.log.Warn("a record of an original server was refused", "kind", kind, "header", named, "from", from, "reason", one.Why)
	}
	r.Last = slices.Insert(r.Last, 0, one)
	r.Last = r.Last[:min(len(r.Last), health.MaxNotTaken)]
	if !known { // a mere retry is not worth a disk write
		r.save()
	}
}

func (r *refusals) save() {
	if err := jsonfile.Write(r.file, &r.NotTaken, 0o600); err != nil {
		r.log.Error("cannot save the list of refused records from original servers", "error", err)
	}
}

// headerOf returns a record's header text, even if it is invalid.
func headerOf(packed []byte) string {
	r, err := record.Parse(packed)
	if err != nil {
		return ""
	}
	v, _ := r.Dict().Get(record.Text(record.KeyHeader))
	text, _ := v.(record.Text)
	return clipped(string(text))
}

func clipped(text string) string {
	if r := []rune(text); len(r) > maxWhy {
		return string(r[:maxWhy]) + "…"
	}
	return text
}
