package legacy

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"time"
)

// Accounts is the server's interface to a node's user database.
type Accounts interface {
	// Authenticate checks a password sent from the given address. The errors are [ErrNoUser],
	// [ErrBadPassword], [ErrDisabled], [ErrAddress] and *[LimitedError].
	Authenticate(ctx context.Context, name, password string, from netip.Addr) (User, error)
	// Initialise creates the first user, an administrator. It returns [ErrHasInitial] if users
	// exist, regardless of the arguments, and otherwise [ErrUserName] or [ErrPassword] for an
	// invalid or empty name or password.
	Initialise(ctx context.Context, name, password string) error
	// Add creates a user. The errors are [ErrUserExists], [ErrUserName] and [ErrPassword].
	Add(ctx context.Context, name, password string, flags Flags) error
	// Delete removes a user. The errors are [ErrNoUser], [ErrInitialUser] and
	// [ErrLastAdministrator].
	Delete(ctx context.Context, name string) error
	// SetDisabled disables or re-enables a user. The errors are [ErrNoUser], [ErrInitialUser] and
	// [ErrLastAdministrator].
	SetDisabled(ctx context.Context, name string, disabled bool) error
	// SetPassword changes a password. The errors are [ErrNoUser] and [ErrPassword].
	SetPassword(ctx context.Context, name, password string) error
	// ChangePassword changes the password of the logged-in user u and returns the updated user. It
	// returns [ErrNoUser] if the user's generation has changed since u was read.
	ChangePassword(ctx context.Context, u User, password string) (User, error)
	// User returns a user, or [ErrNoUser]. It is called before every command, so it must answer
	// from memory.
	User(ctx context.Context, name string) (User, error)
	// Users returns all users, sorted by name.
	Users(ctx context.Context) ([]User, error)
	// VerifyCode checks a TOTP code. The errors are [ErrBadCode], [ErrNotEnrolled] and
	// *[LimitedError].
	VerifyCode(ctx context.Context, name, code string, from netip.Addr) error
	// QRImage returns the user's TOTP secret as a QR code in PNG format. The errors are
	// [ErrNotEnrolled] and, unless verified is set because the user has just entered a valid code,
	// [ErrAlreadyShown].
	QRImage(ctx context.Context, name string, verified bool) ([]byte, error)
}

// Flags describe a user's role and status. The first three use the original server's bit values
// (docs/design/original-protocol.md §5).
type Flags uint8

const (
	// Initial marks the user created by `uini`, who cannot be deleted.
	Initial Flags = 1 << iota
	// Administrator may manage users and the server.
	Administrator
	// Disabled marks a user who may not log in.
	Disabled
	// Replicator marks the account of another server that pushes records. It may use only the
	// record commands, only from its allowed addresses, and has no second factor.
	Replicator
)

// User is a user of a node.
type User struct {
	Name     string
	Flags    Flags
	Enrolled bool // enrolled in TOTP
	HasRole  bool // has any role; see [Options.Private]
	// Generation changes whenever the user's password, second factor or flags change, or the user
	// is deleted and recreated. A change invalidates the user's sessions.
	Generation uint64
}

// Is reports whether the user has any of the flags in f.
func (u User) Is(f Flags) bool { return u.Flags&f != 0 }

// Errors returned by [Accounts].
var (
	ErrNoUser      = errors.New("no such user")
	ErrBadPassword = errors.New("wrong password")
	ErrDisabled    = errors.New("the user is disabled")
	ErrAddress     = errors.New("the user may not log in from this address")
	ErrHasInitial  = errors.New("users already exist")
	ErrUserExists  = errors.New("the user already exists")
	ErrUserName    = errors.New("invalid user name")
	ErrPassword    = errors.New("invalid password")
	ErrInitialUser = errors.New("the initial user cannot be deleted or disabled")
	ErrBadCode     = errors.New("wrong code")

	ErrLastAdministrator = errors.New("the only administrator cannot be deleted or disabled")
	ErrNotEnrolled       = errors.New("the user has no second factor")
	ErrAlreadyShown      = errors.New("the secret has already been shown")
)

// LimitedError reports that a user is locked out after too many failed attempts.
type LimitedError struct {
	Wait time.Duration // time until the next attempt is allowed
}

func (e *LimitedError) Error() string {
	return fmt.Sprintf("too many failed attempts; wait %s", e.Wait.Round(time.Second))
}
