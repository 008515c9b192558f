package vault

import (
	"fmt"
	"path/filepath"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/node/problem"
)

// Errors by which callers decide what to do. None of them, nor any other error of this package, says
// anything of what is in a vault, nor a passphrase or a key.
var (
	// ErrNoVault says that there is no vault.
	ErrNoVault = problem.New(problem.ClassNotFound, "no-vault", "there is no vault", "create one", problem.Do(problem.CreateVault))
	// ErrExists says that there is a vault already.
	ErrExists = problem.New(problem.ClassFailure, "vault-exists", "there is a vault already", "a vault is never overwritten, but its key can be changed", problem.Do(problem.RotateVault))
	// ErrWrongKey says that a passphrase or key file is not this vault's.
	ErrWrongKey = problem.New(problem.ClassDenied, "wrong-key", "this key does not open the vault", "try again. If the key was changed, the old one opens older copies only; without its key nobody can open it")
	// ErrKeyKind says that a vault wants a passphrase and was given a key file, or the reverse.
	ErrKeyKind = problem.New(problem.ClassUsage, "key-kind", "wrong type of key", "a vault opens with what it was made with: a passphrase, or a key file")
	// ErrPassphrase says that a passphrase is too short or too long.
	ErrPassphrase = problem.New(problem.ClassUsage, "bad-passphrase", fmt.Sprintf("a passphrase of a vault has %d to %d characters", MinPassphrase, MaxPassphrase),
		"take several words that have nothing to do with each other")
	// ErrKeyFile says that a file is no key file, or must not be one.
	ErrKeyFile = problem.New(problem.ClassUsage, "bad-key-file", "not a key file", "")
	// ErrLocked says that the vault has been locked since it was last used.
	ErrLocked = problem.New(problem.ClassDenied, "vault-locked", "the vault is locked", "unlock it again")
	// ErrNoEntry says that no entry has that ID or commitment.
	ErrNoEntry = problem.New(problem.ClassNotFound, "no-such-entry", "no such entry in the vault", "search the vault for it", problem.Do(problem.SearchVault))
	// ErrOther says that an ID is another entry's.
	ErrOther = problem.New(problem.ClassFailure, "entry-exists", "the vault has another entry of that ID", "entries never change; put another one")
	// ErrTooMany says that there is no room for more entries.
	ErrTooMany = problem.New(problem.ClassFailure, "vault-full", fmt.Sprintf("a vault holds at most %d entries", MaxEntries),
		"remove the people of a ballot that is over", problem.Do(problem.ForgetPeople))
	// ErrNetwork says that a vault is of another network.
	ErrNetwork = problem.New(problem.ClassBad, string(ledger.ReasonNetwork), "this vault is of another network", "networks never mix; use the data directory of the right one")
	// ErrCopy says that a file is no copy of a vault.
	ErrCopy = problem.New(problem.ClassBad, "no-vault-copy", "this file is not a copy of a vault", "take the file as the node that kept the vault offers it: the file vault/sealed in its data directory")
	// ErrMismatch says that what is revealed is not what was committed to.
	ErrMismatch = problem.New(problem.ClassBad, "commitment-mismatch", "this is not what was committed to", "it was changed, or is of somebody else; ask for it again")
)

// RollbackError says that a vault lacks writes that were acknowledged: it is an older copy, or cut
// off.
type RollbackError struct {
	Path        string
	Has, Wanted uint64 // writes
}

func (e *RollbackError) Error() string {
	return fmt.Sprintf("%s is an older copy or cut off: it has %d writes, and %d were acknowledged", e.Path, e.Has, e.Wanted)
}

// Explain implements [problem.Explained].
func (e *RollbackError) Explain() *problem.Problem {
	return problem.Because(problem.ClassBad, "rollback", "put the newest copy of the vault back. If there is none, move its "+Mark+
		" away: what was put since is lost, and what was forgotten since is there again")
}

// damagedFileError is a damaged file of the vault: it also is a [*durable.DamageError].
type damagedFileError struct{ durable.DamageError }

func (e *damagedFileError) Error() string { return e.DamageError.Error() }

func (e *damagedFileError) Unwrap() error { return &e.DamageError }

// Explain implements [problem.Explained].
func (e *damagedFileError) Explain() *problem.Problem {
	hint := "put the newest sound copy of the vault back"
	if filepath.Base(e.Path) == Mark {
		hint = "move it away, if there is no newer copy of the vault; a new one is made at the next write"
	}
	return problem.Because(problem.ClassBad, "damaged-file", hint)
}

// FieldError says what is wrong with a field of a person, without its text.
type FieldError struct {
	Field  string
	Detail string
}

func (e *FieldError) Error() string { return fmt.Sprintf("field %s: %s", e.Field, e.Detail) }

// Explain implements [problem.Explained].
func (e *FieldError) Explain() *problem.Problem {
	return problem.Because(problem.ClassUsage, "bad-person", "")
}
