package explain

import (
	"context"
	"errors"
	"io/fs"
	"path/filepath"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/notary"
	"pyvnode/ledger/oserror"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/pebbledb"
	"pyvnode/ledger/store/raw"
	"pyvnode/ledger/upgrade"
	"pyvnode/legacy/chainfile"
	"pyvnode/node/base/access/authority"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/sandbox"
	"pyvnode/node/base/settings"
	"pyvnode/p2p/netstatus"
)

// Error converts any error to a problem.
func Error(err error) *problem.Problem {
	var p *problem.Problem
	if errors.As(err, &p) {
		return p
	}

	p = classify(err)
	if cause := sandbox.Cause(err); cause != "" { // the usual advice about the file would mislead
		p.Hint = cause
		p.ToDo = nil
	}
	return p
}

// classify returns a new problem for an error that is not one itself.
func classify(err error) *problem.Problem {
	for _, explain := range []func(error) *problem.Problem{
		explainItself, explainReceipts, explainInput, explainNode, explainAccounts, explainRunning, explainRegistered, explainStore, explainSystem,
	} {
		if p := explain(err); p != nil {
			if p.Message == "" {
				p.Message = problem.MessageOf(err)
			}
			return p
		}
	}
	return &problem.Problem{Reason: "failure", Message: problem.MessageOf(err)}
}

// Why formats an error about one record as "reason: detail", without repeating the reason.
func Why(err error) string {
	p := Error(err)
	if bad, ok := errors.AsType[*record.Error](err); ok {
		return p.Reason + ": " + bad.Detail
	}
	return p.Reason + ": " + p.Message
}

func explainItself(err error) *problem.Problem {
	if explained, ok := errors.AsType[problem.Explained](err); ok {
		return explained.Explain()
	}
	return nil
}

// explainReceipts maps errors about receipts.
func explainReceipts(err error) *problem.Problem {
	var bad *proof.ReceiptError
	switch {
	case errors.As(err, &bad):
		hint := "ask any node of the network for a new one"
		switch bad.Reason {
		case notary.ReasonFile: // an ordinary receipt lacks the salt, which only the file's holders know
			return problem.Because(problem.ClassBad, "receipt-"+string(bad.Reason),
				"ask a party that has the file for the file's own receipt").Try(problem.SaveFileReceipt)
		case notary.ReasonContent:
			hint = "check that this is the right file, and that it was not edited or saved again"
		case proof.ReasonNetwork:
			hint = "if the parties have changed, give handovers.json as the genesis document; " +
				"otherwise use that of the receipt's own network, if you trust that network"
		}
		return problem.Because(problem.ClassBad, "receipt-"+string(bad.Reason), hint)
	case errors.As(err, new(*proof.CosignersError)):
		return problem.Because(problem.ClassPending, "not-cosigned", "try again when the writer and enough cosigners are online; "+
			"otherwise an export of the ledger lets anyone verify the record").Try(problem.ExportEntries)
	}
	return nil
}

// explainInput maps errors about records and entries.
func explainInput(err error) *problem.Problem {
	var (
		denied  *authority.DeniedError
		bad     *record.Error
		invalid *ledger.InvalidError
	)
	switch {
	case errors.As(err, &denied) && denied.NodeOnly:
		return problem.Because(problem.ClassDenied, "node-only", "only the node itself writes such records, when its rules require it")
	case errors.As(err, &denied):
		return problem.Because(problem.ClassDenied, "role-needed", "the operator can store it, or give the user the role").Try(problem.SetRoles)
	case errors.As(err, &bad):
		return explainRecord(bad.Reason)
	case errors.As(err, &invalid):
		return problem.Because(problem.ClassBad, string(invalid.Reason), "get the file again, or ask its sender; what came before it is kept")
	case errors.Is(err, ledger.ErrEntryFile), errors.Is(err, chainfile.ErrDamaged):
		return problem.Because(problem.ClassBad, "damaged-file", "get the file again; what came before the damage is kept")
	}
	return nil
}

func explainRecord(reason record.Reason) *problem.Problem {
	p := problem.Because(problem.ClassBad, string(reason), "")
	switch reason {
	case record.WeakProof:
		p.Hint = "make the record again with the proof of work that this network requires"
		return p.Try(problem.MakeRecordHard)
	case record.HashMismatch, record.ProofMismatch, record.LinkMismatch, record.MissingHash, record.MissingProof:
		p.Hint = "the record was changed after it was made, or is incomplete; ask its author for it again"
	}
	return p
}

// explainNode maps errors about the configuration, key and data directory.
func explainNode(err error) *problem.Problem {
	var (
		config     *settings.Error
		permission *durable.PermissionError
	)
	switch {
	case errors.As(err, &config):
		return problem.Because(problem.ClassUsage, "bad-config", config.Hint)
	case errors.As(err, &permission):
		return problem.Because(problem.ClassDenied, "permissions-too-wide", "chmod 600 "+permission.Path)
	}
	return nil
}

// explainAccounts maps errors about users.
func explainAccounts(err error) *problem.Problem {
	var file *users.FileError
	switch {
	case errors.As(err, &file):
		return problem.Because(problem.ClassBad, "bad-accounts", "restore an intact copy, or move the file away and add the users again")
	case errors.Is(err, users.ErrNoUser):
		return problem.Because(problem.ClassNotFound, "no-such-user", "list the users").Try(problem.ListUsers)
	case errors.Is(err, users.ErrUserExists):
		return problem.Because(problem.ClassFailure, "user-exists", "give the user a new password instead").Try(problem.SetPassword)
	case errors.Is(err, users.ErrAdministered):
		return problem.Because(problem.ClassDenied, "administered", "ask an administrator to add you")
	case errors.Is(err, users.ErrUserName):
		return problem.Because(problem.ClassUsage, "bad-user-name", "")
	case errors.Is(err, users.ErrPassword):
		return problem.Because(problem.ClassUsage, "bad-password", "")
	case errors.Is(err, users.ErrFlags), errors.Is(err, users.ErrNoSecondFactor):
		return problem.Because(problem.ClassUsage, "user-kind", "")
	case errors.Is(err, users.ErrRoles):
		return problem.Because(problem.ClassUsage, "user-roles", "")
	case errors.Is(err, users.ErrInitialUser):
		return problem.Because(problem.ClassDenied, "initial-user", "disable the user instead").Try(problem.DisableUser)
	case errors.Is(err, users.ErrDisabled):
		return problem.Because(problem.ClassDenied, "user-disabled", "let the user log in again").Try(problem.AllowUser)
	case errors.Is(err, users.ErrNotEnrolled):
		return problem.Because(problem.ClassDenied, "no-second-factor", "set one up for the user").Try(problem.EnrolUser)
	case errors.Is(err, users.ErrImportedPassword):
		return problem.Because(problem.ClassDenied, "old-password", "give the user a new one").Try(problem.SetPassword)
	case errors.Is(err, users.ErrShortPassword):
		return problem.Because(problem.ClassUsage, "bad-password", "")
	case errors.Is(err, users.ErrBadCode):
		return problem.Because(problem.ClassDenied, "bad-code", "try the next code; the clocks of this machine and of the phone must be right")
	case errors.As(err, new(*users.LimitedError)):
		return problem.Because(problem.ClassDenied, "too-many-attempts", "wait before trying again")
	case errors.Is(err, users.ErrBusy):
		return problem.Because(problem.ClassFailure, "busy", "try again in a moment")
	case errors.Is(err, users.ErrNoToken):
		return problem.Because(problem.ClassNotFound, "no-such-token", "list the tokens").Try(problem.ListTokens)
	case errors.Is(err, users.ErrTooManyTokens):
		return problem.Because(problem.ClassFailure, "too-many-tokens", "revoke those that are no longer needed").Try(problem.RevokeToken)
	case errors.Is(err, users.ErrTooMany):
		return problem.Because(problem.ClassFailure, "too-many-users", "delete users who are no longer needed")
	}
	return nil
}

// explainRunning maps errors about a running node, its network and its peers.
func explainRunning(err error) *problem.Problem {
	var (
		notReady    *netstatus.NotReadyError
		unreachable *netstatus.UnreachableError
		level       *settings.LevelError
	)
	switch {
	case errors.As(err, &unreachable):
		return problem.Because(problem.ClassUnreachable, "unreachable", "check the address, and that a node runs there. Its operator can see where it listens").Try(problem.ShowStatusThere)
	case errors.As(err, &notReady):
		return explainSigning(notReady)
	case errors.As(err, &level):
		return problem.Because(problem.ClassUsage, "usage", "")
	}
	return nil
}

// explainSigning maps the reasons why a node may not sign.
func explainSigning(e *netstatus.NotReadyError) *problem.Problem {
	switch e.State {
	case netstatus.SigningNever:
		return (&problem.NotMemberError{}).Explain()
	case netstatus.SigningSealed:
		return problem.Because(problem.ClassFailure, "not-ready", "try again in a minute, when the change is complete").Try(problem.ShowChange)
	case netstatus.SigningInvited:
		return problem.Because(problem.ClassFailure, "not-ready", problem.HintInvited).Try(problem.WithdrawAnswer)
	case netstatus.SigningStopped:
		return problem.Because(problem.ClassDisagree, "own-log-forked", "before anything else, find out who else has this node's key").Try(problem.ShowStatus)
	}
	if e.AwaitsRestart {
		return problem.Because(problem.ClassFailure, "not-ready", problem.HintAwaitRestart)
	}
	if e.Contradicted && !e.Twin {
		return problem.Because(problem.ClassFailure, "not-ready", problem.HintContradicted)
	}
	if e.AwaitsRival {
		return problem.Because(problem.ClassFailure, "not-ready", problem.HintAwaitRival)
	}
	if e.OwnMissing > 0 {
		return problem.Because(problem.ClassFailure, "not-ready", problem.HintShortLog).Try(problem.RebuildLedger)
	}
	if e.Twin { // confirming would let both nodes sign
		return problem.Because(problem.ClassFailure, "not-ready", "stop the other node with this key, and wait").Try(problem.ShowStatus)
	}
	if e.Confirmable && e.SoleParty {
		return problem.Because(problem.ClassFailure, "not-ready", problem.HintSoleParty).Try(problem.ConfirmOnlyCopy)
	}
	if e.Confirmable && e.Paused != "" {
		return problem.Because(problem.ClassFailure, "not-ready",
			"wait for any party that has not answered. If no other node can have newer records, confirm that this is the only copy").Try(problem.ConfirmOnlyCopy)
	}
	if e.State == netstatus.SigningWaiting && netstatus.MayLackOwnEntries(e.Paused) {
		return problem.Because(problem.ClassFailure, "not-ready", problem.HintPaused).Try(problem.ShowPeers)
	}
	if e.Confirmable {
		return problem.Because(problem.ClassFailure, "not-ready",
			"start another node of this network or, to work without one, confirm that this is the only copy of this node").Try(problem.ConfirmOnlyCopy)
	}
	return problem.Because(problem.ClassFailure, "not-ready", "the node can write once its peers have reported how far its log goes; see who is connected").Try(problem.ShowPeers)
}

// registered holds the functions given to [Register].
var registered []func(error) *problem.Problem

// Register adds an application's errors to those that [Error] explains. The function returns nil for
// an error that it does not know. Call Register only from an init function.
func Register(explain func(error) *problem.Problem) { registered = append(registered, explain) }

func explainRegistered(err error) *problem.Problem {
	for _, explain := range registered {
		if p := explain(err); p != nil {
			return p
		}
	}
	return nil
}

// needsRebuild explains damage to the ledger.
func needsRebuild(reason string) *problem.Problem {
	return problem.Because(problem.ClassBad, reason, problem.HintRebuild).Try(problem.RebuildLedger)
}

// explainStore maps errors from the on-disk ledger.
func explainStore(err error) *problem.Problem {
	var (
		duplicate *store.DuplicateError
		conflict  *store.ConflictError
		missing   *store.MissingError
		fork      *store.ForkError
		double    *store.DoubleCitationError
		must      *store.MustCiteError
		frozen    *store.FrozenError
		damage    *raw.DamageError
		rollback  *store.RollbackError
		lost      *store.LostEvidenceError
		log       *pebbledb.LogDamageError
		file      *durable.DamageError
	)
	switch {
	case errors.As(err, new(*durable.NewerError)):
		const hint = "use the newest pyvnode that this directory was ever used with, " +
			"or restore a backup from before the upgrade. The manual says how"
		return problem.Because(problem.ClassBad, "newer-release", hint).Try(problem.ReadManual, "upgrading")
	case errors.As(err, new(*upgrade.SpaceError)):
		return problem.Because(problem.ClassBad, "no-room-to-upgrade", "free up disk space, then start again; the release that wrote the ledger can still use it")
	case errors.As(err, new(*upgrade.AuditError)):
		return problem.Because(problem.ClassBad, "damaged-ledger", "the release that wrote it can still open it; or "+problem.HintRebuild).Try(problem.RebuildLedger)
	case errors.As(err, &log):
		return needsRebuild("damaged-ledger")
	case errors.As(err, &file):
		return explainDamage(filepath.Base(file.Path))
	case errors.As(err, &duplicate):
		return problem.Because(problem.ClassFailure, "duplicate", "nothing needs to be done; see the record that is there").Try(problem.ShowRecord, duplicate.Ref.String())
	case errors.As(err, &conflict):
		const hint = "a retry with the same key or header must have the same content, and a new record needs another time; see the other record"
		return problem.Because(problem.ClassFailure, "header-conflict", hint).Try(problem.ShowRecord, conflict.Ref.String())
	case errors.As(err, &fork):
		return problem.Because(problem.ClassBad, "fork", "keep both files: together they prove that this origin signed two histories")
	case errors.As(err, &double):
		return problem.Because(problem.ClassBad, "double-citation", "keep the file: it proves that this origin vouched for two histories of another")
	case errors.As(err, &must):
		return problem.Because(problem.ClassFailure, "must-cite", "see how much of that log this node holds").Try(problem.ShowHeld)
	case errors.As(err, &frozen):
		return problem.Because(problem.ClassDisagree, "frozen-log", "see what that party signed").Try(problem.ShowEvidenceList)
	case errors.As(err, &missing):
		return problem.Because(problem.ClassBad, "missing-entry", "import a file that holds the missing entry first, or let a running node fetch it from others")
	case errors.As(err, &rollback):
		return needsRebuild("rollback")
	case errors.As(err, &lost):
		return needsRebuild("lost-evidence")
	case errors.As(err, &damage):
		return needsRebuild("damaged-ledger")
	case errors.Is(err, store.ErrLedgerExists):
		return problem.Because(problem.ClassFailure, "ledger-exists", "a ledger is never overwritten. To connect to more nodes, list them in its "+settings.BootstrapFile+"; for a new ledger, take another directory").Try(problem.GiveOption, "data")
	case errors.Is(err, pebbledb.ErrNoDatabase):
		return needsRebuild("lost-ledger")
	case errors.Is(err, durable.ErrLocked):
		return problem.Because(problem.ClassDenied, "locked", "stop the other pyvnode that uses this directory, or wait for it")
	case errors.Is(err, store.ErrOtherNetwork):
		return problem.Because(problem.ClassBad, string(ledger.ReasonNetwork), "use the data directory of the network that it belongs to")
	case errors.Is(err, store.ErrNotFound):
		return problem.Because(problem.ClassNotFound, "not-found", "")
	case errors.Is(err, store.ErrReadOnly):
		return problem.Because(problem.ClassDenied, "read-only", "")
	case errors.Is(err, store.ErrFailed):
		return problem.Because(problem.ClassFailure, "write-failed", "free up space if the disk is full, or repair it if it is damaged, and restart the node if one runs. "+
			"Then run the command again: everything reported as stored is safe and will be recognised")
	case errors.As(err, new(*store.SpaceError)):
		return problem.Because(problem.ClassFailure, "disk-full", "free up space, then run the command again; the setting "+settings.MinFree+" says how much of the disk stays free")
	case oserror.IsDiskFull(err):
		return problem.Because(problem.ClassFailure, "disk-full", "free up space, then run the command again; everything reported as stored is safe")
	case oserror.IsReadOnly(err):
		return problem.Because(problem.ClassDenied, "read-only", "commands that only read the ledger still work, such as an audit or an export")
	case isLedgerFault(err):
		return problem.Because(problem.ClassFailure, "failure",
			"check the disk, which may be failing. If the error remains, "+problem.HintRebuild).Try(problem.RebuildLedger)
	}
	return nil
}

// isLedgerFault reports whether err says that the disk failed to read or write a file of a ledger.
func isLedgerFault(err error) bool {
	file, ok := errors.AsType[*fs.PathError](err)
	return ok && oserror.IsDeviceFault(file) && filepath.Base(filepath.Dir(file.Path)) == store.LedgerDir
}

// explainDamage returns the advice for a damaged file in the data directory.
func explainDamage(name string) *problem.Problem {
	p := problem.Because(problem.ClassBad, "damaged-file", "restore an intact copy")
	switch name {
	case store.GenesisFile:
		p.Hint = "restore it exactly as it was, from another party or a backup; the ledger has a copy of it, too"
		return p.Try(problem.SaveGenesis)
	case store.WatermarkFile, pebbledb.AcknowledgedFile:
		p.Hint = "if there is no newer copy of this directory, and an audit finds nothing else, move the file away; a new one is made"
		return p.Try(problem.Audit)
	case handover.ChainFile:
		p.Hint = "copy it from another node, or restore it from a backup"
		return p.Try(problem.RestoreStore, "", name)
	case "api.json": // written by package localapi
		p.Hint = "if no node runs on this directory, remove it"
	}
	return p
}

// explainSystem maps operating system errors and cancellation.
func explainSystem(err error) *problem.Problem {
	switch {
	case errors.Is(err, context.Canceled):
		p := problem.Because(problem.ClassFailure, "interrupted", "everything reported as stored is safe; run the same command again to continue")
		p.Message = "interrupted"
		return p
	case errors.Is(err, fs.ErrPermission):
		return problem.Because(problem.ClassDenied, "permission", "run as the user who owns the files, or give that user access")
	case errors.Is(err, fs.ErrNotExist):
		return problem.Because(problem.ClassNotFound, "no-such-file", "")
	}
	return nil
}
