package vault

import (
	"fmt"
	"path/filepath"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/node/base/problem"
)

// Errors that callers handle. No error from this package reveals vault content, a passphrase or a
// key.
var (
	// ErrNoVault indicates that there is no vault.
	ErrNoVault = problem.New(problem.ClassNotFound, "no-vault", "there is no vault", "create one", problem.Do(problem.CreateVault))
	// ErrExists indicates that a vault already exists.
	ErrExists = problem.New(problem.ClassFailure, "vault-exists", "there is a vault already", "a vault is never overwritten, but its key can be changed", problem.Do(problem.RotateVault))
	// ErrWrongKey indicates a wrong passphrase or key file.
	ErrWrongKey = problem.New(problem.ClassDenied, "wrong-key", "this key does not open the vault", "try again. If the key was changed, the old one opens only older copies, such as a restored backup. If the key is lost, use the recovery key", problem.Do(problem.RecoverVault))
	// ErrKeyKind indicates a key file for a passphrase vault, or the reverse.
	ErrKeyKind = problem.New(problem.ClassUsage, "key-kind", "wrong type of key", "use the type of key that the vault was created with: a passphrase or a key file")
	// ErrPassphrase indicates a passphrase that is too short or too long.
	ErrPassphrase = problem.New(problem.ClassUsage, "bad-passphrase", fmt.Sprintf("a vault passphrase must have %d to %d characters", MinPassphrase, MaxPassphrase),
		"use several unrelated words")
	// ErrKeyFile indicates a key file that is malformed or in a forbidden location.
	ErrKeyFile = problem.New(problem.ClassUsage, "bad-key-file", "not a key file", "")
	// ErrLocked indicates that the vault has been locked since it was last used.
	ErrLocked = problem.New(problem.ClassDenied, "vault-locked", "the vault is locked", "unlock it again")
	// ErrNoEntry indicates that no entry has the given ID or commitment.
	ErrNoEntry = problem.New(problem.ClassNotFound, "no-such-entry", "no such entry in the vault", "search the vault for it", problem.Do(problem.SearchVault))
	// ErrOther indicates that an ID belongs to a different entry.
	ErrOther = problem.New(problem.ClassFailure, "entry-exists", "the vault has a different entry with that ID", "entries never change; add a new one")
	// ErrTooMany indicates that the vault is full.
	ErrTooMany = problem.New(problem.ClassFailure, "vault-full", fmt.Sprintf("a vault holds at most %d entries", MaxEntries),
		"remove the people of a ballot that is over", problem.Do(problem.ForgetPeople))
	// ErrNetwork indicates that a vault belongs to another network.
	ErrNetwork = problem.New(problem.ClassBad, string(ledger.ReasonNetwork), "this vault belongs to another network", "use the data directory of the network that it belongs to")
	// ErrCopy indicates that a file is not a copy of a vault.
	ErrCopy = problem.New(problem.ClassBad, "no-vault-copy", "this file is not a copy of a vault", "use the file vault/sealed from the data directory of the node that kept the vault")
	// ErrMismatch indicates that revealed data does not match its commitment.
	ErrMismatch = problem.New(problem.ClassBad, "commitment-mismatch", "the revealed data does not match the commitment", "it was altered or belongs to someone else; ask for it again")
)

// RollbackError reports that a vault lacks acknowledged writes, because it is an older copy or
// truncated.
type RollbackError struct {
	Path        string
	Has, Wanted uint64 // number of writes
}

func (e *RollbackError) Error() string {
	return fmt.Sprintf("%s is an older copy or truncated: it has %d writes, but %d were acknowledged", e.Path, e.Has, e.Wanted)
}

// Explain implements [problem.Explained].
func (e *RollbackError) Explain() *problem.Problem {
	return problem.Because(problem.ClassBad, "rollback", "restore the newest copy of the vault. If there is none, move its "+Mark+
		" away: entries added since are lost, and entries forgotten since come back")
}

// damagedFileError is a [*durable.DamageError] with advice specific to the vault.
type damagedFileError struct{ durable.DamageError }

func (e *damagedFileError) Error() string { return e.DamageError.Error() }

func (e *damagedFileError) Unwrap() error { return &e.DamageError }

// Explain implements [problem.Explained].
func (e *damagedFileError) Explain() *problem.Problem {
	hint := "restore the newest intact copy of the vault"
	switch filepath.Base(e.Path) {
	case outboxFile, outboxKeyFile:
		hint = "move the files whose names begin with outbox away; the record of emails and their codes is lost, but the links that were sent still work"
	case codesDir, codesKeyFile:
		hint = "move codes and codes.key away; cards cannot be printed again, but those that were handed out still work"
	case Mark:
		hint = "move it away, if there is no newer copy of the vault; a new one is made at the next write"
	}
	return problem.Because(problem.ClassBad, "damaged-file", hint)
}

// FieldError reports an invalid field of a person without revealing its value.
type FieldError struct {
	Field  string
	Detail string
}

func (e *FieldError) Error() string { return fmt.Sprintf("field %s: %s", e.Field, e.Detail) }

// Explain implements [problem.Explained].
func (e *FieldError) Explain() *problem.Problem {
	return problem.Because(problem.ClassUsage, "bad-person", "")
}
