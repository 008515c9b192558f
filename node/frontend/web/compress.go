package web

import (
	"compress/gzip"
	"encoding/json"
	"io"
	"strconv"
	"strings"
	"sync"
)

// compressors are reused because each holds about a megabyte.
var compressors = sync.Pool{New: func() any { return gzip.NewWriter(io.Discard) }}

// takesGzip reports whether the client names gzip in Accept-Encoding, with a weight above zero (RFC 9110,
// section 12.5.3).
func (x *Exchange) takesGzip() bool {
	accepted := strings.ToLower(strings.Join(x.Header.Values("Accept-Encoding"), ","))
	for item := range strings.SplitSeq(accepted, ",") {
		coding, parameter, weighted := strings.Cut(item, ";")
		if coding = strings.TrimSpace(coding); coding != "gzip" && coding != "x-gzip" {
			continue
		}

		weight, err := strconv.ParseFloat(strings.TrimPrefix(strings.TrimSpace(parameter), "q="), 64)
		return !weighted || (err == nil && weight > 0)
	}
	return false
}

// SendPublicJSON is like [Exchange.SendJSON], but compresses the response if the client accepts
// gzip. The value must hold no secret, because the compressed size can reveal one (BREACH). Shared
// routes are compressed already and use SendJSON.
func (x *Exchange) SendPublicJSON(value any) error {
	h := x.Answer.Header()
	h.Set("Vary", "Accept-Encoding")
	if !x.takesGzip() {
		return x.SendJSON(value)
	}
	raw, err := json.Marshal(value)
	if err != nil {
		return err
	}
	h.Set("Content-Type", "application/json")
	h.Set("Content-Encoding", "gzip")
	z := compressors.Get().(*gzip.Writer)
	defer compressors.Put(z)
	z.Reset(x.Answer)
	defer z.Reset(io.Discard)
	_, _ = z.Write(raw) // the client may be gone
	_ = z.Close()
	return nil
}
