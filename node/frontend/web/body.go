package web

import (
	"cmp"
	"context"
	"errors"
	"io"
	"net/http"
	"net/url"
	"os"
	"strings"
	"time"

	"pyvnode/node/base/inflight"
	"pyvnode/node/base/problem"
)

// errMalformed reports a request body that cannot be read. It is not logged: anybody can cause it.
var errMalformed = &Refusal{Status: http.StatusBadRequest, Reason: "malformed", Text: "error.malformed"}

// errSlowBody reports a body that did not arrive in time.
var errSlowBody = &StatusError{
	Status: http.StatusRequestTimeout,
	Err: problem.Refuse(problem.ClassFailure, "request-timeout", "send it again, or in smaller parts; nothing was done",
		"the request's body took too long to arrive"),
}

// readBody prepares the body for the handler. The caller must call done, even after an error.
//
// It reads the whole body first, so that a slow client blocks nothing. The body stays in memory,
// because private data must not reach the disk. Streamed routes read it themselves.
func (x *Exchange) readBody() (done func(), err error) {
	done = func() {}
	limit := cmp.Or(x.route.MaxBody, maxBody)
	upload := limit >= MaxUpload
	if upload {
		x.allowUploadTime()
	}
	if err := x.receive(limit); err != nil {
		return done, err
	}

	// A small file can expand to a large list, so uploads are handled one at a time. Streamed uploads
	// depend on their clients' speed, and so have a queue of their own.
	if upload && !x.route.Parallel {
		queue := x.server.uploading
		if x.route.Streamed {
			queue = x.server.streaming
		}
		select {
		case queue <- struct{}{}:
		case <-x.Context().Done():
			return done, errMalformed
		}
		done = func() { <-queue }
		x.allowUploadTime()
	}

	if x.route.Streamed {
		return done, nil
	}
	return done, x.parseBody(limit)
}

func (x *Exchange) allowUploadTime() {
	deadline := time.Now().Add(uploadTimeout)
	control := http.NewResponseController(x.Answer)
	_ = control.SetWriteDeadline(deadline.Add(writeTimeout)) // on failure the shorter deadlines stay
	if x.received == nil {
		_ = control.SetReadDeadline(deadline)
	}
}

// receive reads the body into the node's budget, unless the route is streamed.
func (x *Exchange) receive(limit int64) (err error) {
	body := x.Body
	x.Body = http.MaxBytesReader(x.Answer, body, limit)
	switch {
	case x.ContentLength > limit && strings.EqualFold(x.Header.Get("Expect"), "100-continue"):
		return &http.MaxBytesError{Limit: limit} // any read would make the client send the body
	case x.ContentLength > limit:
		err = &http.MaxBytesError{Limit: limit}
	case !x.route.Streamed:
		control := http.NewResponseController(x.Answer)
		x.received, err = x.server.o.Budget.Receive(x.Body, func() { _ = control.SetReadDeadline(time.Now()) })
	}

	switch {
	case err == nil:
		return nil
	case errors.As(err, new(*http.MaxBytesError)), errors.Is(err, inflight.ErrBusy):
		_, _ = io.CopyN(io.Discard, body, limit+drained) // browsers read the answer only after they have sent everything
		return err
	case errors.Is(err, os.ErrDeadlineExceeded) && x.isAPI():
		return errSlowBody
	}
	return errMalformed
}

// parseBody waits for the request's turn, and parses a page's form.
func (x *Exchange) parseBody(limit int64) (err error) {
	ctx, cancel := context.WithTimeout(x.Context(), turnTimeout)
	defer cancel()
	if x.body, err = x.received.AwaitTurn(ctx); err != nil {
		return err
	}

	// Without a MaxBytesReader, ParseForm would apply its own limit of 10 MB.
	x.bodyReader.Reset(x.body)
	x.Body = http.MaxBytesReader(x.Answer, io.NopCloser(&x.bodyReader), limit)
	if x.Method == http.MethodGet || x.Method == http.MethodHead || x.isAPI() { // "curl -d" labels JSON as a form
		return nil
	}

	if err = x.ParseForm(); err == nil {
		err = x.ParseMultipartForm(limit)
	}
	if err != nil && !errors.Is(err, http.ErrNotMultipart) {
		return errMalformed
	}
	return nil
}

// ReleaseBody frees the request's body, and its share of the node's budget. A handler calls it before a
// long wait. A request that may have to be repeated keeps its body, but lets others be processed.
func (x *Exchange) ReleaseBody() {
	if a, ok := x.Context().Value(attemptKey{}).(*attempt); ok && a.repeatable() {
		x.received.EndTurn()
		return
	}
	x.body = nil
	x.bodyReader.Reset(nil)
	x.received.Release()
}

// ReceiveFile reads the form of a [Route] that is Streamed. If the field has a file, it passes the
// content to save as it arrives. The other fields are in PostForm afterwards. The caller must remove
// what save wrote if there is an error, even if save itself succeeded.
func (x *Exchange) ReceiveFile(field string, save func(io.Reader) error) (received bool, err error) {
	return x.ReceiveNamedFile(field, func(_ string, content io.Reader) error { return save(content) })
}

// ReceiveNamedFile is like [Exchange.ReceiveFile], but also passes the file's untrusted name. While save
// runs, PostForm has the fields that came before the file.
func (x *Exchange) ReceiveNamedFile(field string, save func(name string, content io.Reader) error) (received bool, err error) {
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
			if received, err = true, save(part.FileName(), content); err != nil || content.err != nil {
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

// LongBody returns a reader for a part of a streamed body that may take any time, unless the client stalls.
func (x *Exchange) LongBody(body io.Reader) io.Reader {
	return steadyReader{body, http.NewResponseController(x.Answer)}
}

// ReceiveBody passes the raw body of a Streamed route to save. If that fails, ReceiveBody discards up to limit
// bytes of the rest, because many clients and proxies read the answer only after they have sent everything.
func (x *Exchange) ReceiveBody(limit int64, save func(content io.Reader) error) error {
	body := &errorRecorder{Reader: x.LongBody(x.Body)}
	err := save(body)
	if body.err != nil {
		return BadRequest("send it again", "the request's body was cut off, so nothing was stored")
	}

	awaitsConsent := !body.wasRead && strings.EqualFold(x.Header.Get("Expect"), "100-continue")
	if err != nil && !awaitsConsent {
		_, _ = io.CopyN(io.Discard, body, limit)
	}
	return err
}

// steadyReader renews the deadlines of a connection before each read.
type steadyReader struct {
	body    io.Reader
	control *http.ResponseController
}

func (r steadyReader) Read(p []byte) (int, error) {
	deadline := time.Now().Add(stallTimeout)
	_ = r.control.SetReadDeadline(deadline) // on failure the old deadlines stay
	_ = r.control.SetWriteDeadline(deadline.Add(writeTimeout))
	return r.body.Read(p)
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
	err     error
	wasRead bool
}

func (r *errorRecorder) Read(p []byte) (int, error) {
	r.wasRead = true
	n, err := r.Reader.Read(p)
	if err != nil && err != io.EOF {
		r.err = err
	}
	return n, err
}
