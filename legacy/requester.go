package legacy

import (
	"context"
	"net/netip"
)

// Requester identifies the client that issued a command, or the server from which a record is
// fetched.
type Requester struct {
	User   User // empty before login, and for a server
	From   netip.Addr
	Server bool // the record is being fetched from an original server at From
}

type requesterKey struct{}

// WithRequester returns a context that carries c.
func WithRequester(ctx context.Context, c Requester) context.Context {
	return context.WithValue(ctx, requesterKey{}, c)
}

// RequesterOf returns the client on whose behalf a [Ledger] or [Accounts] method is called. It is
// set for every command and for records fetched from an original server. Otherwise ok is false.
func RequesterOf(ctx context.Context) (c Requester, ok bool) {
	c, ok = ctx.Value(requesterKey{}).(Requester)
	return c, ok
}
