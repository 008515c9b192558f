package site

import (
	"errors"
	"io"
	"math"
	"net/http"
	"strconv"
	"strings"

	"pyvnode/node/frontend/web"
)

// MaxBackupUpload is the size limit of an uploaded backup or copy, which is streamed to disk.
// Larger backups are read from a directory.
const MaxBackupUpload = 256 << 20

// LazyResponse calls Begin before its first write.
type LazyResponse struct {
	Exchange *web.Exchange
	Begin    func()
	Started  bool
}

func (r *LazyResponse) Write(part []byte) (int, error) {
	if !r.Started {
		r.Started = true
		r.Begin()
	}
	return r.Exchange.LongAnswer().Write(part)
}

// ProveFactor checks the field of the part "second-factor".
func ProveFactor(x *web.Exchange) error { return x.VerifyUser(x.PostFormValue("code")) }

// SendPrintable responds with a printable document. Its policy allows inline styles but no scripts.
func SendPrintable(x *web.Exchange, document []byte) error {
	h := x.Answer.Header()
	h.Set("Content-Security-Policy", "default-src 'none'; style-src 'unsafe-inline'; img-src data:; form-action 'none'; frame-ancestors 'none'; base-uri 'none'; sandbox")
	h.Set("Content-Type", "text/html; charset=utf-8")
	_, _ = x.Answer.Write(document) // the client may be gone
	return nil
}

// PageStart returns the number of rows that the parameter "after" skips.
func PageStart(x *web.Exchange) int {
	after, _ := strconv.Atoi(x.FormValue("after"))
	return max(0, min(after, math.MaxInt-web.DefaultRows))
}

// PageOf returns the rows that the parameter "after" selects, and where the next page begins, or 0.
func PageOf[T any](x *web.Exchange, all []T) (rows []T, next int) {
	after := min(PageStart(x), len(all))
	if end := after + web.DefaultRows; end < len(all) {
		return all[after:end], end
	}
	return all[after:], 0
}

// ReadUpload returns an uploaded file.
func ReadUpload(x *web.Exchange, name string) ([]byte, error) {
	f, header, err := x.FormFile(name)
	if errors.Is(err, http.ErrMissingFile) || errors.Is(err, http.ErrNotMultipart) {
		return nil, web.BadRequest("choose the file, and send the form again", "there is no file")
	}
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }() // it is in memory
	raw := make([]byte, header.Size)
	_, err = io.ReadFull(f, raw)
	return raw, err
}

// FileName replaces characters that some systems forbid in file names.
func FileName(text string) string {
	return strings.Map(func(r rune) rune {
		if strings.ContainsRune(`/\:*?"<>|`, r) {
			return '-'
		}
		return r
	}, text)
}
