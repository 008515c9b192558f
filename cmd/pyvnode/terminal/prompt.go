package terminal

import (
	"bufio"
	"context"
	"errors"
	"io"
	"strings"
)

// Asker prompts the user for lines of input.
type Asker struct {
	t     *Terminal
	lines chan string
	err   error // valid once lines is closed
}

// maxAnswer is the maximum length of an answer in bytes.
const maxAnswer = 4096

// Asker returns an Asker for this terminal, or nil if standard input is not a terminal. It reads
// ahead, so nothing else may read standard input afterwards.
func (t *Terminal) Asker() *Asker {
	if !IsTerminal(t.Stdin) {
		return nil
	}
	a := &Asker{t: t, lines: make(chan string)}
	go func() { // the read cannot be interrupted, so this goroutine may live until exit
		defer close(a.lines)
		in := bufio.NewScanner(t.Stdin)
		in.Buffer(nil, maxAnswer)
		for in.Scan() {
			a.lines <- strings.TrimSpace(in.Text())
		}
		if a.err = in.Err(); a.err == nil {
			a.err = io.EOF
		}
	}()
	return a
}

// Line prompts for a line. It returns an error at the end of input or when ctx is done.
func (a *Asker) Line(ctx context.Context, prompt string) (string, error) {
	_, _ = io.WriteString(a.t.Stderr, PrintableLines(prompt))
	select {
	case line, ok := <-a.lines:
		switch {
		case ok:
			return line, nil
		case errors.Is(a.err, io.EOF):
			return "", UsageError("no answer was given; nothing was done", "")
		}
		return "", a.err
	case <-ctx.Done():
		return "", context.Cause(ctx)
	}
}

// Yes asks a yes/no question. Any answer but "y" or "yes" means no.
func (a *Asker) Yes(ctx context.Context, question string) (bool, error) {
	line, err := a.Line(ctx, question+" [y/N] ")
	line = strings.ToLower(line)
	return line == "y" || line == "yes", err
}

// Confirm is like [Asker.Yes], but does not read ahead, so a password prompt may follow it.
func (t *Terminal) Confirm(ctx context.Context, question string) (bool, error) {
	line, err := t.AskShown(ctx, question+" [y/N] ")
	line = strings.ToLower(strings.TrimSpace(line))
	return line == "y" || line == "yes", err
}
