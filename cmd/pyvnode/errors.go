package main

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"pyvnode/cmd/pyvnode/legacycmd"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/oserror"
	"pyvnode/node"
	"pyvnode/node/problem"
	"pyvnode/node/problem/explain"
	"pyvnode/node/records"
	"pyvnode/node/settings"
)

// wantsJSON reports whether errors are printed as JSON. If the configuration failed to load, it
// checks the command line and the environment.
func (a *app) wantsJSON(args []string) bool {
	if a.cfg != nil {
		return a.cfg.Format() == settings.FormatJSON
	}
	for i, arg := range args {
		if value, ok := strings.CutPrefix(arg, "--format="); ok {
			return value == settings.FormatJSON
		}
		if arg == "--format" && i+1 < len(args) {
			return args[i+1] == settings.FormatJSON
		}
	}
	return slices.Contains(a.environ, settings.EnvPrefix+"FORMAT="+settings.FormatJSON)
}

// failureOf converts an error to the failure shown to the user. Listen errors and errors in an
// original server's files get hints that name this program's flags; package explain handles the
// rest.
func failureOf(err error) *terminal.Failure {
	var f *terminal.Failure
	if errors.As(err, &f) {
		return f
	}
	set := func(code int, reason, hint string) *terminal.Failure {
		return &terminal.Failure{Code: code, Reason: reason, Message: problem.MessageOf(err), Hint: hint}
	}
	var listen *node.ListenError
	if errors.As(err, &listen) {
		return explainListening(listen, set)
	}
	if f := legacycmd.Explain(err, set); f != nil {
		return f
	}
	p := explain.Error(err)
	switch { // add hints that name flags
	case errors.As(err, new(*problem.NeedsNodeError)):
		p.Hint = "if this directory is the only copy and the newest, give --alone; otherwise " + p.Hint
	case errors.As(err, new(*records.NoLedgerError)):
		p.Hint = "name the node's directory with --data; a new node has to join a network first"
	}
	return terminal.FailureOf(p.With(commandOf))
}

// explainListening explains a listen error and names the flag that changes the address.
func explainListening(e *node.ListenError, set terminal.Setter) *terminal.Failure {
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
