package terminal

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"log/slog"
)

// Priorities of lines in the systemd journal; see sd-daemon(3).
const (
	priorityError   = 3
	priorityWarning = 4
	priorityInfo    = 6
	priorityDebug   = 7
)

// prioritised prefixes each line with a systemd journal priority.
type prioritised struct {
	to       io.Writer
	priority int
}

// Write implements [io.Writer] for whole lines.
func (p prioritised) Write(lines []byte) (int, error) {
	var out bytes.Buffer
	for line := range bytes.Lines(lines) {
		fmt.Fprintf(&out, "<%d>%s", p.priority, line)
	}
	if _, err := p.to.Write(out.Bytes()); err != nil {
		return 0, err
	}
	return len(lines), nil
}

// journalHandler dispatches each record to the handler for its priority.
type journalHandler map[int]slog.Handler

// JournalHandler returns a handler for the systemd journal. form creates the handlers that format
// the records.
func JournalHandler(to io.Writer, form func(io.Writer) slog.Handler) slog.Handler {
	h := journalHandler{}
	for _, priority := range []int{priorityError, priorityWarning, priorityInfo, priorityDebug} {
		h[priority] = form(prioritised{to, priority})
	}
	return h
}

func (h journalHandler) of(level slog.Level) slog.Handler {
	switch {
	case level >= slog.LevelError:
		return h[priorityError]
	case level >= slog.LevelWarn:
		return h[priorityWarning]
	case level >= slog.LevelInfo:
		return h[priorityInfo]
	}
	return h[priorityDebug]
}

func (h journalHandler) with(change func(slog.Handler) slog.Handler) slog.Handler {
	next := journalHandler{}
	for priority, one := range h {
		next[priority] = change(one)
	}
	return next
}

// Enabled implements [slog.Handler].
func (h journalHandler) Enabled(ctx context.Context, level slog.Level) bool {
	return h.of(level).Enabled(ctx, level)
}

func (h journalHandler) Handle(ctx context.Context, r slog.Record) error {
	return h.of(r.Level).Handle(ctx, r)
}

func (h journalHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return h.with(func(one slog.Handler) slog.Handler { return one.WithAttrs(attrs) })
}

func (h journalHandler) WithGroup(name string) slog.Handler {
	return h.with(func(one slog.Handler) slog.Handler { return one.WithGroup(name) })
}
