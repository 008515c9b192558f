package users

import "time"

// Limits on the file's contents and on concurrent requests.
const (
	// MaxUsers is the maximum number of users.
	MaxUsers = 100_000
	// MaxFile is the maximum file size in bytes, about 640 per user.
	MaxFile = 64 << 20
	// MaxName is the maximum length of a user name in characters.
	MaxName = 64
	// MaxPassword is the maximum length of a password in bytes. The minimum is 1, because users of
	// the original server have short passwords.
	MaxPassword = 1024
	// MinWebPassword is the minimum length of a password for web logins, in characters.
	MinWebPassword = 12
	// MaxTokens is the maximum number of tokens per user.
	MaxTokens = 64
	// MaxPrefixes is the maximum number of address prefixes per replicator.
	MaxPrefixes = 64

	// MaxHashing is the number of passwords hashed concurrently. Each hash uses 19 MiB.
	MaxHashing = 2
	// MaxWaiting is the length of the hashing queue; further requests get [ErrBusy]. A waiting
	// request costs a few KiB.
	MaxWaiting = 4096
)

// Rate limits on failed attempts. Each allows a burst of failures, and then one attempt per period.
const (
	// AddressBurst and AddressPeriod limit failures from one address, across all user names.
	AddressBurst  = 20
	AddressPeriod = 3 * time.Second
	// AttemptBurst and AttemptPeriod limit wrong passwords for one user. Each of the user's known
	// addresses has its own bucket, and all other addresses share one.
	AttemptBurst  = 15
	AttemptPeriod = 30 * time.Second
	// CodeBurst and CodePeriod limit wrong codes for one user. Trying a code requires the password,
	// so strangers cannot cause a lockout and the limit can be strict. Three in a million codes are
	// valid at any time.
	CodeBurst  = 10
	CodePeriod = 5 * time.Minute

	// maxLimited is the number of buckets in each [limiter].
	maxLimited = 1 << 14
	// maxKnown is the number of known addresses kept per user.
	maxKnown = 4
)
