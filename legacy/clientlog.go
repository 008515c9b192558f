package legacy

import (
	"context"
	"log/slog"
	"sync"
	"time"
	"unicode/utf8"
)

// Log messages for client events: connecting, logging in, failing to log in and leaving. Each line
// has the address and, once known, the user. Passwords and codes are never logged. Names sent by
// unauthenticated clients are truncated, and quoted by the log handler.
//
// Unauthenticated clients can trigger these events at will, so each message is limited to a burst
// of logBurst lines and then one per logPeriod. The next line reports how many were suppressed.
// Lines for authenticated users are never suppressed, since each required a password.
const (
	connected   = "client connected"
	refused     = "client refused"
	left        = "client left"
	failedLogin = "login failed"
	lockedOut   = "login limited"
)

const (
	logBurst  = 100
	logPeriod = time.Second
	maxShown  = 64 // characters logged of a client-supplied name
)

// logLimiter rate-limits log lines about unauthenticated clients.
type logLimiter struct {
	mu     sync.Mutex
	bySort map[string]*visit
}

type visit struct {
	full    time.Time // when the bucket will be full again
	leftOut int       // lines suppressed since the last one logged
}

// take reports whether a line may be logged, and how many were suppressed before it.
func (v *logLimiter) take(sort string, now time.Time) (leftOut int, ok bool) {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.bySort == nil {
		v.bySort = map[string]*visit{}
	}
	b := v.bySort[sort]
	if b == nil {
		b = new(visit)
		v.bySort[sort] = b
	}
	if b.full.Before(now) {
		b.full = now
	}
	if b.full.Sub(now) > (logBurst-1)*logPeriod {
		b.leftOut++
		return 0, false
	}
	b.full = b.full.Add(logPeriod)
	leftOut, b.leftOut = b.leftOut, 0
	return leftOut, true
}

// logAnonymous logs a line about an unauthenticated client. sort must be one of the constants
// above, since each value gets its own bucket.
func (s *session) logAnonymous(level slog.Level, sort string, args ...any) {
	if !s.log.Enabled(context.Background(), level) {
		return
	}
	leftOut, ok := s.server.visits.take(sort, time.Now())
	if !ok {
		return
	}
	if leftOut > 0 {
		args = append(args, "left_out", leftOut)
	}
	s.log.Log(context.Background(), level, sort, args...)
}

// truncateName shortens a client-supplied name for logging.
func truncateName(name string) string {
	if utf8.RuneCountInString(name) <= maxShown {
		return name
	}
	return string([]rune(name)[:maxShown-1]) + "…"
}

// logDisconnect logs the end of a connection.
func (s *session) logDisconnect(reason string) {
	if s.state >= statePassword {
		s.log.Info(left, "user", s.account.Name, "reason", reason)
		return
	}
	s.logAnonymous(slog.LevelInfo, left, "reason", reason)
}
