package feed

import (
	"context"
	"log/slog"
	"strconv"
	"strings"
	"sync"
	"time"
	"unicode"

	"pyvnode/node/base/settings"
	"pyvnode/node/frontend/web"
)

// LogLine is a line of the system log.
type LogLine struct {
	Time    time.Time `json:"time"`
	Level   string    `json:"level"` // debug, info, warn or error
	Part    string    `json:"part"`  // the part of the node, as named in its log levels
	Message string    `json:"message"`
	Details string    `json:"details,omitempty"` // NAME=VALUE …
}

// LogTail keeps the newest lines of the log for administrators. It is safe for concurrent use.
type LogTail struct {
	mu       sync.Mutex
	n        uint64 // lines so far
	lines    [logTailLines]LogLine
	watchers map[chan struct{}]bool
}

// NewLogTail returns an empty tail.
func NewLogTail() *LogTail { return &LogTail{watchers: map[chan struct{}]bool{}} }

// Logger returns a logger that also writes to the tail. to may be nil.
func (t *LogTail) Logger(to *slog.Logger) *slog.Logger {
	if to == nil {
		to = slog.New(slog.DiscardHandler)
	}
	return slog.New(&tailHandler{Handler: to.Handler(), tail: t, part: settings.PartNode})
}

// watch returns a channel that signals new lines.
func (t *LogTail) watch() (changed <-chan struct{}, stop func()) {
	c := make(chan struct{}, 1)
	t.mu.Lock()
	defer t.mu.Unlock()
	t.watchers[c] = true
	return c, func() {
		t.mu.Lock()
		defer t.mu.Unlock()
		delete(t.watchers, c)
	}
}

// LinesAfter returns up to most lines after the first n, newest first. others is the number
// omitted, and now is the total number of lines so far.
func (t *LogTail) LinesAfter(n uint64, most int) (lines []LogLine, others, now uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for i := t.n; i > n && t.n-i < logTailLines && len(lines) < most; i-- {
		lines = append(lines, t.lines[(i-1)%logTailLines])
	}
	return lines, t.n - min(n, t.n) - uint64(len(lines)), t.n
}

func (t *LogTail) add(l LogLine) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.lines[t.n%logTailLines] = l
	t.n++
	for c := range t.watchers {
		select {
		case c <- struct{}{}:
		default:
		}
	}
}

type tailHandler struct {
	slog.Handler
	tail    *LogTail
	part    string
	group   string // prefix for attribute names, ending in a dot
	details string
}

func (h *tailHandler) Handle(ctx context.Context, r slog.Record) error {
	var details strings.Builder
	details.WriteString(h.details)
	r.Attrs(func(a slog.Attr) bool {
		writeDetail(&details, h.group, a)
		return details.Len() < web.MaxText
	})
	h.tail.add(LogLine{
		Time: r.Time.UTC().Truncate(time.Millisecond), Level: strings.ToLower(r.Level.String()), Part: h.part,
		Message: web.Shorten(r.Message), Details: web.Shorten(strings.TrimPrefix(details.String(), " ")),
	})
	return h.Handler.Handle(ctx, r)
}

func (h *tailHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	next := *h
	next.Handler = h.Handler.WithAttrs(attrs)
	var details strings.Builder
	for _, a := range attrs {
		if a.Key == settings.PartKey && h.group == "" {
			next.part = a.Value.String()
		} else {
			writeDetail(&details, h.group, a)
		}
	}
	next.details += details.String()
	return &next
}

func (h *tailHandler) WithGroup(name string) slog.Handler {
	next := *h
	next.Handler = h.Handler.WithGroup(name)
	if name != "" {
		next.group += name + "."
	}
	return &next
}

// writeDetail writes an attribute as " NAME=VALUE", and a group as one for each of its attributes.
func writeDetail(to *strings.Builder, group string, a slog.Attr) {
	value := a.Value.Resolve()
	if value.Kind() == slog.KindGroup {
		if a.Key != "" {
			group += a.Key + "."
		}
		for _, in := range value.Group() {
			writeDetail(to, group, in)
		}
		return
	}
	if a.Equal(slog.Attr{}) {
		return
	}
	text := web.Shorten(value.String())
	if text == "" || strings.ContainsFunc(text, func(r rune) bool { return unicode.IsSpace(r) || r == '"' || r == '=' }) {
		text = strconv.Quote(text)
	}
	to.WriteString(" " + group + a.Key + "=" + text)
}
