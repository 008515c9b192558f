package legacycmd

import (
	"bufio"
	"context"
	"errors"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/term"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/record"
	"pyvnode/legacy/client"
)

// maxLine is the maximum length in bytes of a command line read from a file.
const maxLine = 64 << 10

// idleSeconds is the idle timeout that the shell requests from the server.
const idleSeconds = "3600"

// shell runs commands line by line. On a terminal it prints errors and continues; otherwise it
// stops at the first error.
func (c *session) shell(ctx context.Context) error {
	if _, err := c.conn.Do(ctx, "tout", idleSeconds); err != nil && !errors.As(err, new(*client.RefusedError)) {
		return err
	}
	next, person := c.readLine, terminal.IsTerminal(c.App.Stdin)
	if person {
		names, err := c.commandNames(ctx)
		if err != nil {
			return err
		}
		c.Talk("Connected. \"help\" lists the commands; quit or Ctrl-D exits.")
		c.editor = c.newEditor(ctx, names)
		next = c.editor.readLine
	}
	for !c.ended {
		line, err := next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		words, err := splitWords(line)
		if err == nil && len(words) > 0 && !strings.HasPrefix(words[0], "#") {
			err = explainServer(c.do(ctx, words))
		}
		if err == nil {
			continue
		}
		lost := cli.FailureOf(err).Code == terminal.ExitUnreachable || ctx.Err() != nil
		if !person || lost {
			return err
		}
		c.Fail(cli.FailureOf(err), c.JSON())
	}
	return nil
}

// commandNames returns the names of the server's commands and the client-side ones.
func (c *session) commandNames(ctx context.Context) ([]string, error) {
	names := slices.Collect(maps.Keys(local))
	reply, err := c.conn.Do(ctx, "help")
	if err != nil {
		return nil, err
	}
	for _, item := range client.Items(reply)[1:] {
		if name, ok := item.(record.Text); ok && !slices.Contains([]string{"fput", "fget", "file", "data", "fields"}, string(name)) {
			names = append(names, string(name))
		}
	}
	slices.Sort(names)
	return slices.Compact(names), nil
}

// readLine reads a line of non-interactive input. It returns io.EOF at the end.
func (c *session) readLine() (string, error) {
	var line []byte
	for {
		part, err := c.stdin.ReadSlice('\n')
		line = append(line, part...)
		switch {
		case len(line) > maxLine:
			return "", terminal.UsageError("a line on standard input is too long", "")
		case err == nil, err == io.EOF && len(line) > 0:
			return strings.TrimRight(string(line), "\r\n"), nil
		case err != bufio.ErrBufferFull:
			return "", err
		}
	}
}

// splitWords splits a line at white space outside single or double quotes.
func splitWords(line string) ([]string, error) {
	var (
		words []string
		word  strings.Builder
		in    bool
		quote rune
	)
	for _, r := range line {
		switch {
		case quote != 0 && r == quote:
			quote = 0
		case quote == 0 && (r == '\'' || r == '"'):
			quote, in = r, true
		case quote == 0 && unicode.IsSpace(r):
			if in {
				words = append(words, word.String())
			}
			word.Reset()
			in = false
		default:
			word.WriteRune(r)
			in = true
		}
	}
	if quote != 0 {
		return nil, terminal.UsageError("unterminated quote", "")
	}
	if in {
		words = append(words, word.String())
	}
	return words, nil
}

// editor reads lines from a terminal, with history and completion. It writes to standard error, so
// that results can be redirected.
type editor struct {
	ctx   context.Context
	term  *term.Terminal
	fd    int
	names []string // command names
}

func (c *session) newEditor(ctx context.Context, names []string) *editor {
	in := c.App.Stdin.(*os.File)
	e := &editor{ctx: ctx, fd: int(in.Fd()), names: names}
	e.term = term.NewTerminal(struct {
		io.Reader
		io.Writer
	}{in, c.Stderr}, "> ")
	e.term.AutoCompleteCallback = e.complete
	return e
}

// readLine returns io.EOF at Ctrl-D or Ctrl-C.
func (e *editor) readLine() (string, error) { return e.read(e.term.ReadLine) }

// readSecret reads a line without echoing it or adding it to the history.
func (e *editor) readSecret(prompt string) (string, error) {
	return e.read(func() (string, error) { return e.term.ReadPassword(prompt) })
}

// read calls from with the terminal in raw mode, and restores the mode afterwards.
func (e *editor) read(from func() (string, error)) (string, error) {
	if width, height, err := term.GetSize(e.fd); err == nil && width > 0 {
		_ = e.term.SetSize(width, height) // only cosmetic
	}
	before, err := term.MakeRaw(e.fd)
	if err != nil {
		return "", err
	}
	type answer struct {
		line string
		err  error
	}
	answers := make(chan answer, 1)
	go func() { // the read cannot be cancelled, so this goroutine may last until the process exits
		line, err := from()
		answers <- answer{line, err}
	}()
	select {
	case got := <-answers:
		return got.line, errors.Join(got.err, term.Restore(e.fd, before))
	case <-e.ctx.Done():
		return "", errors.Join(e.ctx.Err(), term.Restore(e.fd, before))
	}
}

// complete is called for every key press. Tab completes command names, and local file names after
// put.
func (e *editor) complete(line string, pos int, key rune) (string, int, bool) {
	if key != '\t' {
		return "", 0, false
	}
	before := line[:pos]
	at := strings.LastIndex(before, " ") + 1
	found := e.candidates(before[:at], before[at:])
	if len(found) == 0 {
		return line, pos, true
	}
	completed := commonPrefix(found)
	switch {
	case len(found) == 1 && !strings.HasSuffix(completed, string(filepath.Separator)):
		completed += " "
	case len(found) > 1 && completed == before[at:]:
		_, _ = e.term.Write([]byte(strings.Join(found, "  ") + "\n"))
	}
	return before[:at] + completed + line[pos:], at + len(completed), true
}

// candidates returns the completions of word, given the text before it.
func (e *editor) candidates(before, word string) (found []string) {
	switch strings.TrimSpace(before) {
	case "", "help":
		for _, name := range e.names {
			if strings.HasPrefix(name, word) {
				found = append(found, name)
			}
		}
	case "put":
		dir, start := filepath.Split(word)
		entries, err := os.ReadDir(filepath.Clean("./" + dir))
		if filepath.IsAbs(dir) {
			entries, err = os.ReadDir(dir)
		}
		if err != nil {
			return nil
		}
		for _, entry := range entries {
			name := entry.Name()
			hidden := start == "" && strings.HasPrefix(name, ".") // Typing the dot reveals such a file.
			if !strings.HasPrefix(name, start) || hidden || strings.ContainsFunc(name, unicode.IsSpace) {
				continue
			}
			if entry.IsDir() {
				name += string(filepath.Separator)
			}
			found = append(found, dir+name)
		}
	}
	return found
}

// commonPrefix returns the longest common prefix of words.
func commonPrefix(words []string) string {
	prefix := words[0]
	for _, word := range words[1:] {
		for !strings.HasPrefix(word, prefix) {
			runes := []rune(prefix)
			prefix = string(runes[:len(runes)-1])
		}
	}
	return prefix
}
