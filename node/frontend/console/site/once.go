package site

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"sync"

	"pyvnode/node/frontend/web"
)

// OnceField is the hidden field that tells a double click from the same values in a fresh form.
const OnceField = "once"

// NewOnceForm returns an empty form for a [Once].
func NewOnceForm() *web.Form { return web.NewForm(OnceField, rand.Text()) }

// Once gives the second click on a form's button the outcome of the first. It remembers only the last
// form that succeeded. The zero value is ready to use.
type Once[T any] struct {
	mu      sync.Mutex
	form    [sha256.Size]byte // a digest, because forms have personal data
	outcome T
}

// Do calls do, unless the request repeats the last form. Calls do not overlap. Only the node's stop
// cancels do's context, because a browser drops the first request at the second click.
func (o *Once[T]) Do(s *Site, x *web.Exchange, do func(context.Context) (T, error)) (T, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	form := sha256.Sum256([]byte(x.URL.Path + "?" + x.PostForm.Encode()))
	if x.PostFormValue(OnceField) != "" && form == o.form {
		return o.outcome, nil
	}

	ctx, cancel := context.WithCancel(context.WithoutCancel(x.Context()))
	defer cancel()
	defer context.AfterFunc(s.Stopping(), cancel)()
	outcome, err := do(ctx)
	if err == nil {
		o.form = form
		o.outcome = outcome
	}
	return outcome, err
}
