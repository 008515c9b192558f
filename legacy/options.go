package legacy

import (
	"context"
	"log/slog"
	"time"
)

// DefaultAddress uses the original server's port, where its clients expect it. It is on loopback
// because the protocol's encryption is weak.
const DefaultAddress = "127.0.0.1:6666"

// Version is the protocol version that the server reports in its greeting and in `ver`.
const Version = "1.2.0"

// The idle timeouts of a connection, unless [Options] or `tout` set one.
const (
	DefaultTimeout = 20 * time.Second
	// LoggedInTimeout is longer, because original clients compute their proof of work after logging in.
	LoggedInTimeout = 120 * time.Second
)

// Options configure [Start].
type Options struct {
	// Address is the "host:port" to listen on. Empty means [DefaultAddress]. Port 0 picks a free
	// port.
	Address string
	// Dir is the adapter directory, or data root. It holds user files (payload/<user>), the key
	// pool, the site ID, the site's QR image and the list of replication hosts. It is created if
	// necessary.
	Dir string
	// Production requires the second factor for `rput` and `rcheck`. Otherwise the server runs in
	// development mode, the original's default, and logs that.
	Production bool
	// Timeout is the idle timeout of a connection. Zero means [DefaultTimeout] or [LoggedInTimeout].
	Timeout time.Duration
	// ThrottleOff disables the greeting delay for addresses that connect often. Administrators can
	// change this at run time.
	ThrottleOff bool
	// Uini says when a client on this machine may create the first user.
	Uini UiniPolicy
	// Vacant reports whether the network is unnamed and has no records. Nil means that it is not.
	Vacant func() bool
	// ReplicationOff prevents replication hosts from being added.
	ReplicationOff bool
	// Private restricts the commands that read records to users who have a role.
	Private bool
	// Audit runs an administrator's change to the server by calling do, and records the action and
	// its target in the audit trail. If nil, the change is not recorded. The context identifies the
	// client ([RequesterOf]).
	Audit  func(ctx context.Context, what, on string, do func() error) error
	Limits Limits
	// Logger receives the server's log. If nil, nothing is logged.
	Logger *slog.Logger
}

// UiniPolicy says when `uini` may create the first user, who is an administrator.
type UiniPolicy int

// The policies for `uini`.
const (
	// UiniDefault allows it in a public network, and in a private one only while that is vacant.
	// Otherwise any local user could read a private ledger.
	UiniDefault UiniPolicy = iota
	// UiniOn always allows it.
	UiniOn
	// UiniOff leaves the first user to the operator. This matters behind a tunnel, where every client
	// appears to be local.
	UiniOff
)

func (o Options) allowsUini() bool {
	if o.Uini != UiniDefault {
		return o.Uini == UiniOn
	}
	return !o.Private || (o.Vacant != nil && o.Vacant())
}

func (o Options) withDefaults() Options {
	setDefault(&o.Address, DefaultAddress)
	o.Limits = o.Limits.withDefaults()
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	if o.Audit == nil {
		o.Audit = func(_ context.Context, _, _ string, do func() error) error { return do() }
	}
	return o
}
