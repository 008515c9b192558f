// Package users stores a node's user accounts and authenticates them: passwords, second factors
// (TOTP), API tokens, roles and login rate limits.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with accounts.go, and then login.go.
//
// # The file
//
// All users are in one JSON file, [File], in the data directory, one user per line. Only the file
// mode protects its password hashes and TOTP secrets, so a file that others can read is rejected.
// Several processes may use it concurrently, such as a command and a running node: every change
// locks [LockFile], rereads the file, and replaces it atomically and durably. Readers cache the
// file and check whether it has changed. A write takes time proportional to the number of users; a
// login does not.
//
// # Names
//
// A name has up to 64 characters in any script. It is normalised to NFC, so it is the same on any
// keyboard, and is case-sensitive, as on the original server. Control characters, '/', '\',
// invisible characters other than the joiners that some scripts need, and the names "." and ".."
// are rejected.
//
// # Roles
//
// A user's [Roles] determine what they may do in the name of the node's party. Roles are
// independent: none implies another, and most users have none. The original protocol's flags are
// unchanged, and two of them are also roles: admin and replicator. Package authority decides which
// role may write which record. Losing a role ends the user's sessions.
//
// # Passwords
//
// A password is stored as an argon2id hash (RFC 9106) in the PHC string format, which includes its
// parameters. A user imported from the original server keeps that server's salted SHA-256
// (docs/design/original-protocol.md §9) until the next successful login rehashes it; hashes with outdated
// parameters are upgraded in the same way. [MaxHashing] and [MaxWaiting] bound concurrent hashing,
// so a flood of logins costs time, not memory. An unknown user takes as long to reject as a wrong
// password. The original protocol reveals the difference ("No such user."), but other interfaces
// need not.
//
// # Second factor
//
// An enrolled user has a secret from which their phone derives a six-digit code every 30 seconds
// (TOTP, RFC 6238). A code is valid in its own time step and the two adjacent ones. It cannot be
// replayed: the last used step is stored before the code is accepted.
//
// # Rate limits
//
// Failed attempts are limited per address (an IPv4 address or an IPv6 /64) and per user; see
// [LimitedError]. An attacker must not be able to lock a user out by failing in their name.
// Attempts from an address where the user has logged in since the node started therefore have their
// own limit ([AttemptBurst] per user and address). An attacker with many addresses can still delay
// a login from a new address, for as long as the attack lasts, and one who shares a user's address
// can delay that user there. Attackers cannot reset their own limits: a success returns only the
// tokens of that attempt, and a full table evicts the entry with the fewest failures.
package users
