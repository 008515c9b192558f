package client

import (
	"context"
	"crypto/tls"
	"errors"
	"net/http"
	"strconv"
	"time"
)

// Error is a node's refusal of a request or a record.
type Error struct {
	Reason  string `json:"reason"` // a stable code, such as "header-conflict"
	Message string `json:"message"`
	Hint    string `json:"hint,omitempty"`

	status int // of the HTTP response; 0 for one record of a batch

	retryAfter time.Duration // 0 unless the response had a Retry-After header

	earlierMissing bool // the record was not found, but may be in an earlier ledger that the node lacks
}

func (e *Error) Error() string {
	if e.Hint == "" {
		return e.Message
	}
	return e.Message + " (" + e.Hint + ")"
}

// parseRetryAfter parses a Retry-After header, which has either seconds or a date (RFC 9110,
// §10.2.3).
func parseRetryAfter(text string) time.Duration {
	if seconds, err := strconv.ParseUint(text, 10, 32); err == nil {
		return time.Duration(seconds) * time.Second
	}
	if at, err := http.ParseTime(text); err == nil {
		return max(0, time.Until(at))
	}
	return 0
}

// transportError means that no complete response arrived. The request may have had its effect.
type transportError struct{ error }

func (e transportError) Unwrap() error { return e.error }

// Temporary reports whether repeating a call may succeed, for example because the node was restarting.
// It is false once the call's context has ended.
// Repeat a [Client.Put] only if its records have keys, since they may have been stored.
func Temporary(err error) bool {
	if errors.As(err, new(transportError)) {
		misconfigured := errors.Is(err, http.ErrSchemeMismatch) || errors.As(err, new(*tls.CertificateVerificationError))
		return !errors.Is(err, context.Canceled) && !misconfigured
	}
	e, ok := errors.AsType[*Error](err)
	if !ok || e == nil {
		return false
	}

	switch e.Reason {
	case "not-ready", "not-confirmed", "not-cosigned", "not-admitted", "batch-timeout", "earlier-missing":
		return true
	case "not-found":
		return e.earlierMissing
	}
	return e.status == http.StatusRequestTimeout || e.status == http.StatusTooManyRequests || e.status >= http.StatusInternalServerError
}
