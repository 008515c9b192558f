package problem

import (
	"log"
	"log/slog"
	"strings"
)

// BugMessage is logged when a handler panics, or a page cannot be rendered. Tests fail if a node logs it.
const BugMessage = "a request hit a bug"

// HTTPErrorLog returns the ErrorLog of an HTTP server. It logs a handler's panic as an error, and the
// rest at debug level, because any client can cause those messages.
func HTTPErrorLog(l *slog.Logger) *log.Logger { return log.New(httpLog{l}, "", 0) }

type httpLog struct{ log *slog.Logger }

func (w httpLog) Write(line []byte) (int, error) {
	text := strings.TrimSpace(string(line))
	if strings.HasPrefix(text, "http: panic serving") || strings.HasPrefix(text, "http2: panic serving") {
		w.log.Error(BugMessage, "error", text)
	} else {
		w.log.Debug(text)
	}
	return len(line), nil
}
