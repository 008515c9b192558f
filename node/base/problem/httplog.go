package problem

import (
	"log"
	"log/slog"
	"strings"
)

// HTTPErrorLog returns the ErrorLog of an HTTP server. It logs a handler's panic as an error, and the
// rest at debug level, because any client can cause those messages.
func HTTPErrorLog(l *slog.Logger) *log.Logger { return log.New(httpLog{l}, "", 0) }

type httpLog struct{ log *slog.Logger }

func (w httpLog) Write(line []byte) (int, error) {
	text := strings.TrimSpace(string(line))
	if strings.HasPrefix(text, "http: panic serving") || strings.HasPrefix(text, "http2: panic serving") {
		w.log.Error("an HTTP handler panicked", "error", text)
	} else {
		w.log.Debug(text)
	}
	return len(line), nil
}
