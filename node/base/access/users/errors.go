package users

import (
	"errors"
	"fmt"
	"time"
)

// Errors that callers can test for. No error from this package contains a password, code or secret.
var (
	// ErrNoUser means that no user has that name.
	ErrNoUser = errors.New("no such user")
	// ErrBadPassword means that the password is wrong.
	ErrBadPassword = errors.New("wrong password")
	// ErrDisabled means that the account is disabled.
	ErrDisabled = errors.New("this user is disabled")
	// ErrAddress means that a replicator tried to log in from an unlisted address.
	ErrAddress = errors.New("this user may not log in from this address")
	// ErrHasInitial means that the initial user cannot be created, because users exist.
	ErrHasInitial = errors.New("there are users already")
	// ErrInitialUser is returned for an attempt to delete the initial user.
	ErrInitialUser = errors.New("the initial user cannot be deleted")
	// ErrLastAdministrator means that the change would leave no administrator.
	ErrLastAdministrator = errors.New("this is the only administrator")
	// ErrUserExists means that the name is taken.
	ErrUserExists = errors.New("a user with that name already exists")
	// ErrImported wraps ErrUserExists for a user already imported with the same password.
	ErrImported = fmt.Errorf("%w, imported before", ErrUserExists)
	// ErrUserName means that a user name is invalid.
	ErrUserName = errors.New("not a user name")
	// ErrPassword means that a password is empty or too long.
	ErrPassword = fmt.Errorf("a password has 1 to %d bytes", MaxPassword)
	// ErrFlags means that a combination of flags or address prefixes is invalid.
	ErrFlags = errors.New("invalid account type")
	// ErrRoles means that a role is unknown or a combination of roles is invalid.
	ErrRoles = errors.New("invalid roles")
	// ErrTooMany means that the user database is full.
	ErrTooMany = errors.New("there are too many users")
	// ErrBadCode means that a TOTP code is wrong, expired or already used.
	ErrBadCode = errors.New("wrong or already used code")
	// ErrNotEnrolled means that the user has no second factor.
	ErrNotEnrolled = errors.New("this user has no second factor")
	// ErrNoSecondFactor is returned for a replicator, which cannot have a second factor.
	ErrNoSecondFactor = errors.New("a replicator has no second factor")
	// ErrAlreadyShown means that the QR code was already shown once, and now requires a valid code.
	ErrAlreadyShown = errors.New("the image was shown already")
	// ErrImportedPassword means that the user still has a password from an original server, which
	// is too weak for web logins.
	ErrImportedPassword = errors.New("this user still has the password of an original server")
	// ErrShortPassword means that a password is too short for web logins.
	ErrShortPassword = fmt.Errorf("a password for the web has %d characters or more", MinWebPassword)
	// ErrNoToken means that a token is unknown or has expired.
	ErrNoToken = errors.New("no such token, or it is no longer valid")
	// ErrTooManyTokens means that the user has [MaxTokens] tokens.
	ErrTooManyTokens = fmt.Errorf("a user has at most %d tokens", MaxTokens)
	// ErrBusy means that the queue for password hashing is full.
	ErrBusy = errors.New("too many people are logging in at once")
)

// LimitedError reports too many failed attempts, and when to retry.
type LimitedError struct {
	RetryAfter time.Duration // always positive
}

func (e *LimitedError) Error() string {
	return fmt.Sprintf("too many failed attempts; try again in %v", max(time.Second, e.RetryAfter.Round(time.Second)))
}

// FileError reports a malformed user file. It never quotes the file's contents.
type FileError struct {
	Path   string
	Detail string
}

func (e *FileError) Error() string { return fmt.Sprintf("%s cannot be used: %s", e.Path, e.Detail) }
