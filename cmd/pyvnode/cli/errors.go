package cli

import (
	"errors"
	"fmt"
	"io/fs"
	"regexp"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/oserror"
	"pyvnode/legacy"
	"pyvnode/legacy/dataroot"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/listen"
	"pyvnode/node/core/original"
	"pyvnode/node/core/records"
)

// FailureOf converts an error to the failure shown to the user. Listen errors and errors in an
// original server's files get hints that name this program's flags; package explain handles the
// rest.
func FailureOf(err error) *terminal.Failure {
	if f, ok := errors.AsType[*terminal.Failure](err); ok {
		return f
	}
	set := func(code int, reason, hint string) *terminal.Failure {
		return &terminal.Failure{Code: code, Reason: reason, Message: problem.MessageOf(err), Hint: hint}
	}
	if listen, ok := errors.AsType[*listen.Error](err); ok {
		return explainListening(listen, set)
	}
	if f := explainLegacy(err, set); f != nil {
		return f
	}
	p := explain.Error(err)
	if p.Hint == records.HintNoLedger {
		p.Hint = "name the node's directory with --data; a new node has to join a network first"
	}
	f := terminal.FailureOf(p.With(CommandOf))
	f.Hint = namedOption.ReplaceAllString(f.Hint, "${1} --${2}")
	return f
}

// namedOption matches an option in a hint. Hints are shared with the API, so they name it without dashes.
var namedOption = regexp.MustCompile(`\b(with|use) the option ([a-z-]+)`)

// CommandFailure is like [FailureOf], and adds the hints that depend on which command failed.
func CommandFailure(cmd *cobra.Command, err error) *terminal.Failure {
	f := FailureOf(err)
	if f.Code == terminal.ExitUsage && f.Hint == "" {
		f.Hint = terminal.HelpHint(cmd)
	}

	needsNode, ok := errors.AsType[*problem.NeedsNodeError](err)
	if !ok || cmd.Flags().Lookup(settings.Alone) == nil {
		return f
	}
	if datadir.IsShortLogRefusal(err) { // --alone is refused too
		return f
	}
	if needsNode.Restored {
		f.Hint = "--alone would fork the log for good if any other node has newer entries of it; to be safe, " + f.Hint
	} else {
		f.Hint = "if this directory is the only copy and the newest, give --alone; otherwise " + f.Hint
	}
	return f
}

// explainListening explains a listen error and names the flag that changes the address.
func explainListening(e *listen.Error, set terminal.Setter) *terminal.Failure {
	flag := settings.Setting{Name: e.Setting}.Flag()
	other := fmt.Sprintf("choose another port with --%s, or port 0 for any free one", flag)
	switch e.Setting {
	case settings.LegacyListen:
		other += "; --" + flag + " off serves no original clients"
	case settings.WebListen:
		other += "; --" + flag + " off serves no console"
	case settings.WebPublicListen, settings.WebCastListen:
		other += "; --" + flag + " off serves no such pages"
	}
	switch {
	case oserror.IsAddressInUse(e):
		return set(terminal.ExitFailure, "address-in-use", "another program listens there, perhaps another node: "+other)
	case errors.Is(e, fs.ErrPermission):
		return set(terminal.ExitDenied, "permission", "ports below 1024 need special privileges: "+other)
	}
	return set(terminal.ExitFailure, "no-such-address", fmt.Sprintf("give an address of this machine with --%s", flag))
}

// explainLegacy adds an exit code and a hint to errors about the adapter's files. It returns nil for
// other errors.
func explainLegacy(err error, set terminal.Setter) *terminal.Failure {
	var file *legacy.KeyFileError
	switch {
	case errors.As(err, new(*original.LocksOutError)):
		return set(terminal.ExitFailure, "locks-out", "make an administrator there with --admin NAME --password-file FILE, or leave these users out with --administrators-only: then its first client makes the first user (uini), who adds them")
	case errors.As(err, new(*dataroot.NotEmptyError)):
		return set(terminal.ExitFailure, "not-empty", "name a directory that does not exist yet")
	case errors.As(err, new(*dataroot.NotDataRootError)):
		return set(terminal.ExitNotFound, "no-data-root", "name the directory that the original server was started with (-r); its default is pyvserver in the home directory")
	case errors.Is(err, legacy.ErrTooManyKeys):
		return set(terminal.ExitFailure, "too-many-keys", "remove old ones: the .pem and the .pub file of the same name")
	case !errors.As(err, &file):
		return nil
	case errors.Is(err, legacy.ErrKeyReadable):
		return set(terminal.ExitDenied, "permissions-too-wide", "chmod 600 "+file.Path)
	}
	return set(terminal.ExitFailure, "bad-key", "restore the file from a backup, or remove it; clients do not depend on a particular key")
}
