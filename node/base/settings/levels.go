package settings

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"

	"pyvnode/ledger/record"
)

// PartKey is the log attribute that names the part of the node from which a record comes.
const PartKey = "part"

// The parts of a node that log.
const (
	PartP2P    = "p2p"
	PartStore  = "store"
	PartNode   = "node"
	PartAPI    = "api"
	PartCast   = "cast"   // votes by card
	PartWeb    = "web"    // the console
	PartLegacy = "legacy" // the original protocol
)

// LogParts returns the parts of a node that log. Records without a part count as "node".
func LogParts() []string {
	return []string{PartP2P, PartStore, PartNode, PartAPI, PartCast, PartWeb, PartLegacy}
}

// logLevels are the level names, most verbose first.
var logLevels = []string{"debug", "info", "warn", "error"}

// Levels holds the minimum log level of each part of a node. The levels can be changed at run time.
type Levels struct{ parts map[string]*slog.LevelVar }

// NewLevels returns Levels with every part set to level.
func NewLevels(level slog.Level) *Levels {
	l := &Levels{parts: map[string]*slog.LevelVar{}}
	for _, part := range LogParts() {
		l.parts[part] = new(slog.LevelVar)
		l.parts[part].Set(level)
	}
	return l
}

// LevelError reports an invalid PART=LEVEL specification.
type LevelError struct{ Detail string }

func (e *LevelError) Error() string { return e.Detail }

// parseLevel parses PART=LEVEL, or a bare LEVEL for all parts.
func parseLevel(text string) (parts []string, level slog.Level, err error) {
	part, name, ok := strings.Cut(text, "=")
	parts = []string{part}
	if !ok {
		parts, name = LogParts(), text
	}
	switch {
	case ok && !slices.Contains(LogParts(), part):
		return nil, 0, &LevelError{fmt.Sprintf("%q is not a part that logs: want %s", record.Shorten(part), strings.Join(LogParts(), ", "))}
	case !slices.Contains(logLevels, name):
		return nil, 0, &LevelError{fmt.Sprintf("%q is not a level: want %s", record.Shorten(name), strings.Join(logLevels, ", "))}
	}
	err = level.UnmarshalText([]byte(name))
	return parts, level, err
}

// checkLevel validates a PART=LEVEL specification.
func checkLevel(text string) error {
	if !strings.Contains(text, "=") {
		return &LevelError{"missing ="}
	}
	_, _, err := parseLevel(text)
	return err
}

// Set sets levels, each given as PART=LEVEL or as LEVEL for all parts. If any is invalid, it
// returns a [*LevelError] and changes nothing.
func (l *Levels) Set(texts ...string) error {
	for _, text := range texts {
		if _, _, err := parseLevel(text); err != nil {
			return err
		}
	}
	for _, text := range texts {
		parts, level, _ := parseLevel(text)
		for _, part := range parts {
			l.parts[part].Set(level)
		}
	}
	return nil
}

// Levels returns the level of each part by name.
func (l *Levels) Levels() map[string]string {
	levels := map[string]string{}
	for part, v := range l.parts {
		levels[part] = strings.ToLower(v.Level().String())
	}
	return levels
}

// Handler returns a handler that filters records by level and passes the rest to to. A logger's
// part is its [PartKey] attribute, set with [slog.Logger.With].
func (l *Levels) Handler(to slog.Handler) slog.Handler {
	return &levelHandler{Handler: to, levels: l, level: l.parts[PartNode]}
}

type levelHandler struct {
	slog.Handler
	levels  *Levels
	level   *slog.LevelVar // level of the logger's part
	grouped bool           // inside a group, "part" is an ordinary attribute
}

func (h *levelHandler) Enabled(ctx context.Context, level slog.Level) bool {
	return level >= h.level.Level() && h.Handler.Enabled(ctx, level)
}

func (h *levelHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	next := *h
	next.Handler = h.Handler.WithAttrs(attrs)
	for _, a := range attrs {
		if level, ok := h.levels.parts[a.Value.String()]; ok && a.Key == PartKey && !h.grouped {
			next.level = level
		}
	}
	return &next
}

func (h *levelHandler) WithGroup(name string) slog.Handler {
	next := *h
	next.Handler = h.Handler.WithGroup(name)
	next.grouped = next.grouped || name != ""
	return &next
}

// PartLogger returns the logger for a part of the node. If l is nil, it discards everything.
func PartLogger(l *slog.Logger, part string) *slog.Logger {
	if l == nil {
		l = slog.New(slog.DiscardHandler)
	}
	return l.With(PartKey, part)
}
