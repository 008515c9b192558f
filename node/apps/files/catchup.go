package files

import (
	"context"
	"fmt"
	"slices"

	"pyvnode/ledger"
	"pyvnode/node/core/records/logindex"
)

// batchSize is the number of files that are read at once. It bounds how long other users of the index wait.
const batchSize = 64

// progress says which of a log's statements the summaries reflect. Each field is the last one's row, without
// [newsPrefix].
type progress struct {
	Seen      string `json:"seen"`
	Confirmed string `json:"confirmed"`
}

// catchUp brings the summaries up to date with the ledger. The caller must not hold l.adding.
func (l *library) catchUp(ctx context.Context) (err error) {
	for more := true; more; {
		if more, err = l.step(ctx); err != nil {
			return err
		}
	}
	return l.sweep(ctx, false)
}

// step updates the summaries for a batch of each log's new statements, so that no party's flood delays another's
// files. It reports whether some may be left.
func (l *library) step(ctx context.Context) (more bool, err error) {
	err = l.read(ctx, func(v *logindex.View) error {
		for _, in := range l.copied.Ledgers(ctx) {
			writers := in.Genesis().Named()
			if !in.Genesis().Names(l.own) {
				writers = append(slices.Clip(writers), l.own)
			}
			for _, writer := range writers {
				read, err := l.advance(ctx, v, newsPrefix(in.Genesis().Network(), writer))
				if err != nil {
					return err
				}
				more = more || read == batchSize
			}
		}
		return nil
	})
	return more, err
}

// advance updates the summaries for a log's next statements that are newly confirmed, or new. It returns their
// number.
func (l *library) advance(ctx context.Context, v *logindex.View, news string) (read int, err error) {
	var p progress
	row := "/p" + news + "progress"
	if err := v.Get(ctx, row, &p); err != nil {
		return 0, err
	}

	var ids []ledger.Hash
	wasSeen := p.Seen
	follow := func(last *string, onlyConfirmed bool) error {
		rows := logindex.Forward(news)
		if *last != "" {
			rows.Skip(news + *last)
		}
		return v.Walk(ctx, rows, func(at logindex.Row, rest *logindex.Span) error {
			confirmed, err := v.IsConfirmed(ctx, at.Match)
			if err != nil || read == batchSize || (onlyConfirmed && !confirmed) {
				rest.Stop()
				return err
			}
			read++
			*last = at.Prefix[len(news):]
			if isReceived := at.Prefix[len(at.Prefix)-2*ledger.HashSize-1] == markReceived; isReceived && *last <= wasSeen {
				return nil
			}
			id, err := idAtEnd(at.Prefix)
			ids = append(ids, id)
			return err
		})
	}
	if err := follow(&p.Confirmed, true); err != nil {
		return 0, err
	}
	p.Seen = max(p.Seen, p.Confirmed)
	if err := follow(&p.Seen, false); err != nil || read == 0 {
		return 0, err
	}

	for _, id := range ids {
		if _, err := l.itemIn(ctx, v, id); err != nil {
			return 0, fmt.Errorf("file %s: %w", id.Short(), err)
		}
	}
	return read, v.Write(ctx, map[string]any{row: p})
}
