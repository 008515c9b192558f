package web

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"net/http"
	"net/url"
	"time"
)

// errMalformed reports a request body that cannot be read. It is not logged: anybody can cause it.
var errMalformed = &Refusal{Status: http.StatusBadRequest, Reason: "malformed", Text: "error.malformed"}

// awaitUpload waits until no other upload is being handled, so that the memory they need does not
// add up. Only users who are logged in can upload. The caller must call done.
func (x *Exchange) awaitUpload() (done func(), err error) {
	if x.route.MaxBody < MaxUpload {
		return func() {}, nil
	}
	select {
	case x.server.uploading <- struct{}{}:
	case <-x.Context().Done():
		return nil, errMalformed
	}
	deadline, control := time.Now().Add(uploadTimeout), http.NewResponseController(x.Answer)
	_ = control.SetReadDeadline(deadline) // on failure the shorter deadlines stay
	_ = control.SetWriteDeadline(deadline.Add(writeTimeout))
	return func() { <-x.server.uploading }, nil
}

// readBody reads the whole body before the handler runs, so that a slow client blocks nothing. It
// stays in memory, because private data must not reach the disk. Streamed routes read it themselves.
func (x *Exchange) readBody() error {
	body, limit := x.Body, cmp.Or(x.route.MaxBody, maxBody)
	x.Body = http.MaxBytesReader(x.Answer, body, limit)
	var raw []byte
	var err error
	switch {
	case x.ContentLength > limit:
		err = &http.MaxBytesError{Limit: limit}
	case x.route.Streamed:
		return nil
	default:
		raw, err = io.ReadAll(x.Body)
	}
	if errors.As(err, new(*http.MaxBytesError)) {
		_, _ = io.CopyN(io.Discard, body, limit+drained) // browsers read the answer only after they have sent everything
		return err
	}
	x.body = raw
	// Without a MaxBytesReader, ParseForm would apply its own limit of 10 MB.
	x.Body = http.MaxBytesReader(x.Answer, io.NopCloser(bytes.NewReader(raw)), limit)
	if err == nil && x.Method != http.MethodGet && x.Method != http.MethodHead {
		if err = x.ParseForm(); err == nil {
			err = x.ParseMultipartForm(limit)
		}
		if errors.Is(err, http.ErrNotMultipart) {
			err = nil
		}
	}
	if err != nil {
		return errMalformed
	}
	if x.isAPI() { // "curl -d" labels JSON as a form, which ParseForm has then consumed
		x.Body = io.NopCloser(bytes.NewReader(raw))
	}
	return nil
}

// ReceiveFile reads the form of a [Route] that is Streamed. If the field has a file, it passes the
// content to save as it arrives. The other fields are in PostForm afterwards. The caller must remove
// what save wrote if there is an error, even if save itself succeeded.
func (x *Exchange) ReceiveFile(field string, save func(io.Reader) error) (received bool, err error) {
	defer func() { _, _ = io.Copy(io.Discard, x.Body) }() // so that the browser reads the answer
	parts, err := x.MultipartReader()
	if err != nil {
		x.Body = http.MaxBytesReader(x.Answer, x.Body, maxBody)
		return false, bodyError(x.ParseForm())
	}
	x.PostForm, x.Form = url.Values{}, x.URL.Query()
	for left := int64(maxBody); ; {
		part, err := parts.NextPart()
		if err == io.EOF { // a wrapped one means that the body was cut off
			return received, nil
		}
		if err != nil {
			return received, bodyError(err)
		}
		if part.FormName() == field && part.FileName() != "" && !received {
			content := &errorRecorder{Reader: part}
			if received, err = true, save(content); err != nil || content.err != nil {
				return true, cmp.Or(bodyError(content.err), err)
			}
			continue
		}
		value, err := io.ReadAll(io.LimitReader(part, left+1))
		if left -= int64(len(part.FormName())+len(value)) + 1; left < 0 {
			err = &http.MaxBytesError{Limit: maxBody}
		}
		if err != nil {
			return received, bodyError(err)
		}
		x.PostForm.Add(part.FormName(), string(value))
	}
}

// bodyError returns the refusal for an error in reading a body, or nil.
func bodyError(err error) error {
	if err == nil || errors.As(err, new(*http.MaxBytesError)) {
		return err
	}
	return errMalformed
}

// errorRecorder remembers a read error, which tells a broken upload from a failure to store it.
type errorRecorder struct {
	io.Reader
	err error
}

func (r *errorRecorder) Read(p []byte) (int, error) {
	n, err := r.Reader.Read(p)
	if err != nil && err != io.EOF {
		r.err = err
	}
	return n, err
}
