// Package terminal handles the command line's input and output: results, prompts, progress, help
// and usage errors.
//
// This package is internal to pyvnode, and can change with every release.
//
// Untrusted text, such as names, payloads and messages from peers, must pass through [Printable]
// before it reaches a terminal. [Pairs], [Columns] and [PrintLine] do that themselves.
//
// Results go to standard output, and informational messages to standard error.
package terminal

import (
	"io"
	"io/fs"
	"log/slog"
	"os"

	"golang.org/x/term"

	"pyvnode/node/base/settings"
)

// Terminal holds a command's input and output streams.
type Terminal struct {
	Stdin          io.Reader
	Stdout, Stderr io.Writer
	Journal        bool // standard error is systemd's journal
	Quiet          bool // print only results and errors
	Log            *slog.Logger

	// Format is the output format of results and errors, from the setting "format".
	Format string
}

// JSON reports whether the output format is JSON.
func (t *Terminal) JSON() bool { return t.Format == settings.FormatJSON }

// CanAsk reports whether a command may ask for a confirmation: a person is at the terminal, and the
// output is not JSON for a program.
func (t *Terminal) CanAsk() bool { return !t.JSON() && IsTerminal(t.Stdin) && IsTerminal(t.Stderr) }

// Fail prints an error and returns its exit code.
func (t *Terminal) Fail(f *Failure, asJSON bool) int {
	to := t.Stderr
	if t.Journal {
		to = prioritised{to, priorityError}
	}
	if asJSON {
		_ = PrintJSON(to, map[string]*Failure{"error": f}) // nowhere to report a write error
		return f.Code
	}
	_ = PrintLine(to, "pyvnode: %s", f.Message)
	if f.Hint != "" {
		_ = PrintLine(to, "hint: %s", f.Hint)
	}
	return f.Code
}

// IsTerminal reports whether stream is an interactive terminal.
func IsTerminal(stream any) bool {
	if r, ok := stream.(results); ok {
		return IsTerminal(r.Writer)
	}
	f, ok := stream.(*os.File)
	return ok && term.IsTerminal(int(f.Fd()))
}

// IsPipe reports whether a stream is a pipe or a socket, which loses what its reader has not read.
func IsPipe(stream any) bool {
	if r, ok := stream.(results); ok {
		return IsPipe(r.Writer)
	}
	f, ok := stream.(*os.File)
	if !ok {
		return false
	}
	info, err := f.Stat()
	return err == nil && info.Mode()&(fs.ModeNamedPipe|fs.ModeSocket) != 0
}

// WithFile opens a file for reading, calls do and closes the file.
func WithFile(name string, do func(*os.File) error) error {
	f, err := os.Open(name)
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }()
	return do(f)
}

// WithInput calls do with the named file, or with standard input for "-".
func (t *Terminal) WithInput(name string, do func(io.Reader) error) error {
	if name == "-" {
		return do(t.Stdin)
	}
	return WithFile(name, func(f *os.File) error { return do(f) })
}

// EachJSON prints each value as one line of JSON.
func EachJSON[T any](w io.Writer, values []T) error {
	for _, v := range values {
		if err := PrintJSON(w, v); err != nil {
			return err
		}
	}
	return nil
}
