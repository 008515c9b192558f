package terminal

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/pflag"
	"golang.org/x/term"

	"pyvnode/ledger/record"
	"pyvnode/node/base/access/users"
)

// PasswordSource reads a password from a file or a prompt.
type PasswordSource struct {
	File string
	Word string // name used in prompts, such as "passphrase"; "password" if empty
}

func (p *PasswordSource) word() string { return cmp.Or(p.Word, "password") }

// Flag returns the name of its flag.
func (p *PasswordSource) Flag() string { return strings.ReplaceAll(p.word(), " ", "-") + "-file" }

// AddFlag adds --password-file.
func (p *PasswordSource) AddFlag(flags *pflag.FlagSet) {
	flags.StringVar(&p.File, p.Flag(), "", "read the "+p.word()+" from this file, which contains nothing else; - is standard input")
}

// Read reads a new password from the file, or asks for it twice on the terminal.
func (p *PasswordSource) Read(ctx context.Context, t *Terminal) (string, error) {
	return p.read(ctx, t, t.AskTwice)
}

// ReadOnce is like Read for an existing password: it prompts only once.
func (p *PasswordSource) ReadOnce(ctx context.Context, t *Terminal) (string, error) {
	return p.read(ctx, t, func(ctx context.Context, word string) (string, error) { return t.Ask(ctx, word+": ") })
}

func (p *PasswordSource) read(ctx context.Context, t *Terminal, ask func(ctx context.Context, word string) (string, error)) (string, error) {
	switch {
	case p.File == "-":
		return ReadPassword(t.Stdin)
	case p.File != "":
		f, err := os.Open(p.File)
		if err != nil {
			return "", err
		}
		defer func() { _ = f.Close() }()
		return ReadPassword(f)
	case IsTerminal(t.Stdin):
		return ask(ctx, p.word())
	}
	return "", UsageError("there is no terminal to ask for a "+p.word(),
		fmt.Sprintf("give a file that holds it: --%s FILE, or - for standard input", p.Flag()))
}

// ReadPassword reads all of in as a password, ignoring a final newline.
func ReadPassword(in io.Reader) (string, error) {
	raw, err := io.ReadAll(io.LimitReader(in, users.MaxPassword+6))
	if err != nil {
		return "", fmt.Errorf("reading the password: %w", err)
	}
	if what, hint := record.ForeignForm(raw); what != "" {
		return "", UsageError("where the password should be is "+what, hint)
	}
	text := strings.TrimSuffix(strings.TrimSuffix(string(record.TrimMark(raw)), "\n"), "\r")
	if len(text) <= users.MaxPassword && strings.ContainsAny(text, "\r\n") {
		return "", UsageError("there is more than one line where the password should be", "put it into a file by itself")
	}
	return text, nil
}

// AskTwice prompts twice for a password, without echo. word names it in the prompt.
func (t *Terminal) AskTwice(ctx context.Context, word string) (string, error) {
	first, err := t.Ask(ctx, word+": ")
	if err != nil {
		return "", err
	}
	again, err := t.Ask(ctx, "the same again: ")
	if err != nil {
		return "", err
	}
	if first != again {
		return "", UsageError("the two "+word+"s differ; nothing was changed", "try again")
	}
	return first, nil
}

// Ask prompts for a line without echo. On an interrupt it restores the terminal's state.
func (t *Terminal) Ask(ctx context.Context, prompt string) (string, error) {
	return t.ask(ctx, prompt, func(in *os.File) (string, error) {
		defer func() { _, _ = io.WriteString(t.Stderr, "\n") }()
		text, err := term.ReadPassword(int(in.Fd()))
		return string(text), err
	})
}

// AskShown prompts for a line with echo.
func (t *Terminal) AskShown(ctx context.Context, prompt string) (string, error) {
	return t.ask(ctx, prompt, func(in *os.File) (string, error) { return ReadLine(in) })
}

// maxTyped is the maximum length of a typed line in bytes.
const maxTyped = 64 << 10

// ReadLine reads one line without reading ahead. The final newline is optional.
func ReadLine(in io.Reader) (string, error) {
	var line []byte
	for one := make([]byte, 1); len(line) < maxTyped; {
		n, err := in.Read(one)
		atNewline := n == 1 && one[0] == '\n'
		endsWithoutNewline := errors.Is(err, io.EOF) && len(line) > 0
		if atNewline || endsWithoutNewline {
			return strings.TrimSuffix(string(line), "\r"), nil
		}
		if err != nil {
			return "", err
		}
		line = append(line, one[:n]...)
	}
	return "", UsageError(fmt.Sprintf("the line is longer than %d bytes", maxTyped), "")
}

// ask prints prompt and calls read, returning early if ctx is done.
func (t *Terminal) ask(ctx context.Context, prompt string, read func(*os.File) (string, error)) (string, error) {
	in, ok := t.Stdin.(*os.File)
	if !ok {
		return "", errors.New("standard input is not a terminal")
	}
	fd := int(in.Fd())
	before, err := term.GetState(fd)
	if err != nil {
		return "", err
	}
	_, _ = io.WriteString(t.Stderr, prompt)
	type answer struct {
		text string
		err  error
	}
	answers := make(chan answer, 1)
	go func() { // the read cannot be interrupted, so this goroutine may live until exit
		text, err := read(in)
		answers <- answer{text, err}
	}()
	select {
	case got := <-answers:
		if errors.Is(got.err, io.EOF) {
			return "", UsageError("nothing was typed", "")
		}
		return got.text, got.err
	case <-ctx.Done():
		return "", errors.Join(ctx.Err(), term.Restore(fd, before))
	}
}
