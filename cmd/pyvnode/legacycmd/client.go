package legacycmd

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/record"
	"pyvnode/legacy/client"
	"pyvnode/legacy/replicate"
	"pyvnode/legacy/wire"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// clientOptions holds the connection and login flags of legacy client.
type clientOptions struct {
	serverLogin
	plain   bool
	timeout time.Duration
}

func newClientCmd(a *cli.App) *cobra.Command {
	var o clientOptions
	cmd := &cobra.Command{
		Use:   "client HOST:PORT [COMMAND ARG…]",
		Short: "Talk to an original server, or to a node as its clients do",
		Long: `Connects to a server of the original protocol, starts a session, logs in if --user is given, and sends
one command. Without a command it starts a shell with history and completion; leave it with quit or Ctrl-D. From a file
or pipe it reads one command per line, and stops at the first that fails.

"help" lists the server's commands, "help COMMAND" explains one. These commands run in the client:

  put FILE [AS]      upload a file
  get NAME [TO]      download a file; TO must not exist yet, - is standard output
  rput KIND FILE     put records, one per line, as mint and export print them; - is standard input
  rget KIND HEADER…  print records as put and import read them; rabs KIND POSITION… likewise
  qr FILE            save the image of the second factor's secret

Passwords and codes are read from a prompt or from standard input, one per line, never from arguments. They are sent
only in sessions. A session's encryption is weak; use it on this machine or through a tunnel.`,
		Example: `  pyvnode legacy client localhost:6666
  pyvnode legacy client localhost:6666 --user anna --password-file anna.txt ls
  pyvnode legacy client localhost:6666 --user anna rput vote votes.ndjson
  pyvnode legacy client localhost:6666 --user anna -- rabs vote -1`,
		Args: terminal.Arguments(cobra.MinimumNArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			switch {
			case o.plain && o.user != "":
				return terminal.UsageError("--plain cannot be used with --user: passwords are never sent in clear text", "leave out --plain")
			case o.user == "" && (o.password != "" || o.code != ""):
				return terminal.UsageError("--password-file and --code-file need --user", terminal.HelpHint(cmd))
			case o.password == "-" && (o.code == "-" || len(args) == 1):
				return terminal.UsageError("standard input can be used for only one thing", "put the password into a file")
			case o.timeout < time.Second:
				return terminal.UsageError("--timeout is less than a second", "")
			}
			return explainServer(runClient(cmd.Context(), a, o, args[0], args[1:]))
		},
	}
	flags := cmd.Flags()
	o.addFlags(flags, "")
	flags.BoolVar(&o.plain, "plain", false, "no session and no login: everything in clear text, for debugging")
	flags.DurationVar(&o.timeout, "timeout", client.DefaultTimeout, "how long to wait for the server each time")
	return cmd
}

// session is a client connection with its input and output.
type session struct {
	*cli.App
	conn   *client.Conn
	stdin  *bufio.Reader // non-interactive input
	editor *editor       // interactive input; nil outside the shell
	ended  bool          // set by quit
}

func runClient(ctx context.Context, a *cli.App, o clientOptions, addr string, command []string) error {
	conn, err := client.Dial(ctx, addr, client.Options{Timeout: o.timeout})
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }() // all replies have been received by then
	c := &session{App: a, conn: conn, stdin: bufio.NewReader(a.Stdin)}
	if !o.plain {
		if err := conn.StartSession(ctx); err != nil {
			return err
		}
	}
	if o.user != "" {
		if err := logIn(ctx, a, conn, c.stdin, o.serverLogin, true); err != nil {
			return err
		}
	}
	if len(command) > 0 {
		return c.do(ctx, command)
	}
	return c.shell(ctx)
}

// secrets lists the commands that end in secret arguments, with the number of ordinary arguments
// before them.
var secrets = map[string]struct {
	others int
	names  []string
}{
	"pass":   {0, []string{"password"}},
	"twofa":  {0, []string{"code"}},
	"uini":   {1, []string{"password"}},
	"uadd":   {1, []string{"password"}},
	"aadd":   {1, []string{"password"}},
	"chpass": {1, []string{"old password", "new password"}},
}

// local maps the commands handled on the client side to their usage.
var local = map[string]string{
	"put":  "put FILE [AS] -- upload a file",
	"get":  "get NAME [TO] -- download a file; TO must not exist yet, - is standard output",
	"rput": "rput KIND FILE -- put records, one per line, as mint and export print them; - is standard input",
	"rget": "rget KIND HEADER… -- print records",
	"rabs": "rabs KIND POSITION… -- print records by their positions, from 0; -1 is the last",
	"qr":   "qr FILE -- save the image of the second factor's secret",
	"sess": "sess -- start a new session",
}

// do runs one command.
func (c *session) do(ctx context.Context, command []string) error {
	name, args := command[0], command[1:]
	usage := func(least, most int) error {
		if len(args) < least || len(args) > most {
			return terminal.UsageError("usage: "+local[name], "")
		}
		return nil
	}
	switch name {
	case "fput":
		name = "put"
	case "fget":
		name = "get"
	case "file", "data":
		return terminal.UsageError(name+" is for programs", "upload with: put FILE [AS]")
	}
	if needed, ok := secrets[name]; ok {
		return c.doSecret(ctx, name, args, needed.others, needed.names)
	}
	switch name {
	case "put":
		return ifNone(usage(1, 2), func() error { return c.put(ctx, args[0], last(args)) })
	case "get":
		return ifNone(usage(1, 2), func() error { return c.get(ctx, args[0], last(args)) })
	case "rput":
		return ifNone(usage(2, 2), func() error { return c.rput(ctx, args[0], args[1]) })
	case "rget", "rabs":
		return ifNone(usage(2, 1<<10), func() error { return c.records(ctx, name, args) })
	case "qr":
		return ifNone(usage(1, 1), func() error { return c.qr(ctx, args[0]) })
	case "sess":
		if err := c.conn.StartSession(ctx); err != nil {
			return err
		}
		return c.say(name, "started a new session")
	case "help":
		if len(args) == 1 && local[args[0]] != "" {
			return c.say(name, local[args[0]])
		}
	case "tout":
		if len(args) == 0 {
			break
		}
		if _, err := strconv.Atoi(args[0]); err != nil {
			return terminal.UsageError(fmt.Sprintf("%q is not a number of seconds", args[0]), "")
		}
	}
	sent := []any{name}
	for i, arg := range args {
		var value any = arg
		if (name == "rlist" || name == "rcount") && i > 0 {
			moment, err := unixTime(arg, i == 2)
			if err != nil {
				return err
			}
			value = moment
		}
		sent = append(sent, value)
	}
	reply, err := c.conn.Do(ctx, sent...)
	if err != nil {
		return err
	}
	c.ended = name == "quit" || name == "exit"
	return c.show(name, reply)
}

func ifNone(err error, do func() error) error {
	if err != nil {
		return err
	}
	return do()
}

func last(args []string) string { return args[len(args)-1] }

// unixTime parses Unix seconds or any time that "pyvnode list" accepts.
func unixTime(text string, end bool) (float64, error) {
	if seconds, err := strconv.ParseFloat(text, 64); err == nil {
		return seconds, nil
	}
	t, err := problem.ParseMoment(text, end)
	if err != nil {
		return 0, terminal.UsageError(fmt.Sprintf("%q is not a time: %v", text, err), "give seconds since 1970, or a time such as 2026-11-22 or 2026-11-22T08:00:00Z")
	}
	return float64(t.UnixMilli()) / 1000, nil
}

// doSecret runs a command, prompting for its secret arguments.
func (c *session) doSecret(ctx context.Context, name string, args []string, others int, secrets []string) error {
	if !c.conn.Encrypted() {
		return terminal.UsageError(name+" is not sent in clear text", "leave out --plain")
	}
	if len(args) != others {
		return terminal.UsageError(fmt.Sprintf("%s takes %s, and then asks for the %s, which is never an argument", name, problem.Plural(others, "argument", "arguments"), strings.Join(secrets, " and the ")), "")
	}
	sent := []any{name}
	for _, arg := range args {
		sent = append(sent, arg)
	}
	for _, what := range secrets {
		secret, err := c.askOrRead(ctx, what)
		if err != nil {
			return err
		}
		sent = append(sent, client.Secret(secret))
	}
	reply, err := c.conn.Do(ctx, sent...)
	if err != nil {
		return err
	}
	return c.show(name, reply)
}

// askOrRead prompts for a secret on the terminal, or reads the next line of input.
func (c *session) askOrRead(ctx context.Context, what string) (string, error) {
	switch {
	case c.editor != nil:
		return c.editor.readSecret(what + ": ")
	case terminal.IsTerminal(c.App.Stdin):
		return c.Ask(ctx, what+": ")
	}
	line, err := c.readLine()
	if err == io.EOF {
		return "", terminal.UsageError("no "+what+" on standard input", "give it there, as a line by itself")
	}
	return line, err
}

// say prints text as if it were the command's reply.
func (c *session) say(name, text string) error {
	return c.show(name, record.List{record.Text("OK"), record.Text(text)})
}

// show prints an OK reply on one line, except that list elements get a line each.
func (c *session) show(name string, reply record.Value) error {
	if c.JSON() {
		raw, err := record.AppendJSON(nil, reply)
		if err != nil {
			return err
		}
		return terminal.PrintJSON(c.Stdout, struct {
			Command string          `json:"command"`
			Reply   json.RawMessage `json:"reply"`
		}{name, raw})
	}
	items := client.Items(reply)[1:]
	if name == "stat" && len(items) == len(statNames) {
		return c.showStat(items)
	}
	separate := slices.Contains([]string{"ls", "dir", "lsd", "ulist"}, name) || (name == "help" && len(items) > 1)
	var b strings.Builder
	for i, item := range items {
		inner := client.Items(item)
		switch {
		case inner != nil:
			for _, item := range inner {
				b.WriteString(terminal.Printable(record.PythonStr(item)) + "\n")
			}
		case separate || i == len(items)-1:
			b.WriteString(terminal.Printable(record.PythonStr(item)) + "\n")
		default:
			b.WriteString(terminal.Printable(record.PythonStr(item)) + " ")
		}
	}
	_, err := io.WriteString(c.Stdout, b.String())
	return err
}

// statNames labels the fields of a stat reply (docs/design/original-protocol.md §7).
var statNames = []string{"name", "mode", "inode", "device", "links", "user", "group", "size", "accessed", "modified", "changed"}

func (c *session) showStat(items []record.Value) error {
	var rows [][2]string
	for i, name := range statNames {
		text := record.PythonStr(items[i])
		number, err := strconv.ParseInt(text, 10, 64)
		switch {
		case err != nil || i == 0:
		case name == "mode":
			text = fmt.Sprintf("%o", number)
		case i >= 8:
			text = terminal.UTC(time.Unix(number, 0))
		}
		rows = append(rows, [2]string{name, terminal.Printable(text)})
	}
	return terminal.Pairs(c.Stdout, rows...)
}

// progressCounter counts the bytes read or written and updates a progress display.
type progressCounter struct {
	io.Reader
	io.Writer
	n uint64
	p *terminal.Progress
}

func (c *progressCounter) Read(b []byte) (int, error) {
	n, err := c.Reader.Read(b)
	c.n += uint64(n)
	c.p.Set(c.n)
	return n, err
}

func (c *progressCounter) Write(b []byte) (int, error) {
	n, err := c.Writer.Write(b)
	c.n += uint64(n)
	c.p.Set(c.n)
	return n, err
}

// put uploads a file. The remote name defaults to the file's base name.
func (c *session) put(ctx context.Context, file, as string) error {
	if as == file {
		as = filepath.Base(file)
	}
	return terminal.WithFile(file, func(f *os.File) error {
		info, err := f.Stat()
		if err != nil {
			return err
		}
		if !info.Mode().IsRegular() {
			return terminal.UsageError(file+" is not a regular file", "only files can be uploaded")
		}
		p := c.Progress("uploading "+terminal.Printable(as), "bytes", uint64(info.Size()))
		defer p.Stop()
		in := &progressCounter{Reader: f, p: p}
		if err := c.conn.Upload(ctx, as, in); err != nil {
			return err
		}
		p.Stop()
		return c.moved("put", "uploaded", as, in.n)
	})
}

// get downloads a file, which appears under its name only once it is complete.
func (c *session) get(ctx context.Context, name, to string) error {
	if to == name {
		to = filepath.Base(filepath.FromSlash(name))
	}
	p := c.Progress("downloading "+terminal.Printable(name), "bytes", 0)
	defer p.Stop()
	if to == "-" {
		_, err := c.conn.Download(ctx, name, c.Stdout)
		return err
	}
	if err := checkAbsent(to); err != nil {
		return err
	}
	f, err := durable.Create(to, durable.Readable)
	if err != nil {
		return err
	}
	defer func() { _ = f.Abort() }()
	out := &progressCounter{Writer: f, p: p}
	if _, err := c.conn.Download(ctx, name, out); err != nil {
		return err
	}
	p.Stop()
	if err := f.Commit(); err != nil {
		return err
	}
	return c.moved("get", "downloaded", to, out.n)
}

// checkAbsent returns an error if the file exists.
func checkAbsent(file string) error {
	if _, err := os.Lstat(file); err == nil {
		return &terminal.Failure{Code: terminal.ExitFailure, Reason: "file-exists", Message: file + " exists", Hint: "it is not overwritten; give another name after the file's name"}
	}
	return nil
}

func (c *session) moved(command, done, file string, size uint64) error {
	if c.JSON() {
		return terminal.PrintJSON(c.Stdout, struct {
			Command string `json:"command"`
			File    string `json:"file"`
			Bytes   uint64 `json:"bytes"`
		}{command, file, size})
	}
	_, err := fmt.Fprintf(c.Stdout, "%s %s, %s\n", done, terminal.Printable(file), problem.Plural(size, "byte", "bytes"))
	return err
}

// rput submits the records in a file, one per line. It stops at the first refusal other than a
// duplicate.
func (c *session) rput(ctx context.Context, kind, file string) error {
	if err := ledger.CheckKind(kind); err != nil {
		return terminal.UsageError(err.Error(), "")
	}
	put := func(in io.Reader) error {
		for input, err := range records.Lines(in, kind) {
			if err != nil {
				return err
			}
			_, r, err := input.Record()
			if err != nil {
				return fmt.Errorf("line %d: %w", input.Line, err)
			}
			if err := c.rputOne(ctx, kind, r); err != nil {
				return err
			}
		}
		return nil
	}
	if file == "-" {
		return put(c.stdin)
	}
	return terminal.WithFile(file, func(f *os.File) error { return put(f) })
}

func (c *session) rputOne(ctx context.Context, kind string, r *record.Record) error {
	header, err := r.Header()
	if err != nil {
		return err
	}
	if _, ok := r.Get(record.KeyReplicated); !ok {
		r.Set(record.KeyReplicated, record.NewInt(0)) // the original server increments this field
	}
	fate := records.Stored
	err = replicate.Put(ctx, c.conn, kind, r.Dict())
	if duplicate(err) {
		fate, err = records.Duplicate, nil
	}
	if err != nil {
		return fmt.Errorf("record %v: %w", header, err)
	}
	if c.JSON() {
		return terminal.PrintJSON(c.Stdout, struct {
			Fate   records.Fate `json:"status"`
			Kind   string       `json:"kind"`
			Header string       `json:"header"`
		}{fate, kind, header.String()})
	}
	_, err = fmt.Fprintf(c.Stdout, "%s %v\n", fate, header)
	return err
}

// duplicate reports whether the server refused a record as a duplicate rather than as a header
// conflict. The original server reports both as duplicates.
func duplicate(err error) bool {
	var refused *client.RefusedError
	return errors.As(err, &refused) && strings.Contains(refused.Error(), "Duplicate block")
}

// records fetches and validates records and prints them as JSON lines.
func (c *session) records(ctx context.Context, name string, args []string) error {
	kind := args[0]
	if err := ledger.CheckKind(kind); err != nil {
		return terminal.UsageError(err.Error(), "")
	}
	sent := []any{name, kind}
	if name == "rget" {
		sent = append(sent, args[1:])
	} else {
		for _, position := range args[1:] {
			sent = append(sent, position)
		}
	}
	reply, err := c.conn.Do(ctx, sent...)
	if err != nil {
		return err
	}
	items := client.Items(reply)
	if len(items) < 4 {
		return fmt.Errorf("%w: %s without records", client.ErrReply, name)
	}
	return c.Buffered(func(w io.Writer) error {
		for _, item := range client.Items(items[3]) {
			pair := client.Items(item)
			if len(pair) != 2 {
				return fmt.Errorf("%w: a record of %d parts", client.ErrReply, len(pair))
			}
			packed, ok := pair[1].(record.Bytes)
			if !ok {
				return fmt.Errorf("%w: a record that is not bytes", client.ErrReply)
			}
			r, err := record.Parse([]byte(packed))
			if err != nil {
				return err
			}
			if _, _, err := record.Check([]byte(packed), 0); err != nil {
				return err
			}
			line, err := ledger.AppendJSONLine(nil, &ledger.JSONLine{Kind: kind, Record: r})
			if err != nil {
				return err
			}
			if _, err := w.Write(line); err != nil {
				return err
			}
		}
		return nil
	})
}

// qr saves the QR code of the TOTP secret in a file that only its owner can read.
func (c *session) qr(ctx context.Context, file string) error {
	if err := checkAbsent(file); err != nil {
		return err
	}
	reply, err := c.conn.Do(ctx, "qr")
	if err != nil {
		return err
	}
	items := client.Items(reply)
	if len(items) < 2 {
		return fmt.Errorf("%w: qr without an image", client.ErrReply)
	}
	image, ok := items[1].(record.Bytes)
	if !ok {
		return fmt.Errorf("%w: an image that is not bytes", client.ErrReply)
	}
	if err := durable.WriteFile(file, []byte(image), 0o600); err != nil {
		return err
	}
	return c.moved("qr", "saved", file, uint64(len(image)))
}

// explainServer adds an exit code and a hint to an error from a server of the original protocol.
func explainServer(err error) error {
	set := func(code int, reason, hint string) error {
		return &terminal.Failure{Code: code, Reason: reason, Message: err.Error(), Hint: hint}
	}
	if refused, ok := errors.AsType[*client.RefusedError](err); ok {
		text := strings.ToLower(refused.Error())
		says := func(words ...string) bool {
			return slices.ContainsFunc(words, func(w string) bool { return strings.Contains(text, w) })
		}
		switch {
		case says("out of sequence"):
			return set(terminal.ExitDenied, "login-needed", "log in with --user NAME; in production mode, give the code of the second factor too: --code-file FILE")
		case refused.Command == "pass" || refused.Command == "user" || refused.Command == "twofa":
			return set(terminal.ExitDenied, "login-refused", "")
		case says("only admin", "no access", "cannot use this command"):
			return set(terminal.ExitDenied, "not-allowed", "")
		case says("not found", "no such", "does not exist"):
			return set(terminal.ExitNotFound, "not-found", "")
		case says("duplicate header"):
			return set(terminal.ExitFailure, "header-conflict", "the server holds another record with this header: rget KIND HEADER")
		}
		return set(terminal.ExitFailure, "refused", "")
	}
	switch {
	case err == nil, errors.As(err, new(*terminal.Failure)), errors.Is(err, context.Canceled):
		return err
	case errors.Is(err, client.ErrClearText):
		return set(terminal.ExitUsage, "usage", "leave out --plain")
	case errors.Is(err, client.ErrReply), errors.Is(err, wire.ErrMessage), errors.Is(err, wire.ErrKey):
		return set(terminal.ExitBad, "not-a-server", "check the address: either it is not a server of the original protocol, or its reply was corrupted in transit")
	case errors.As(err, new(*net.OpError)), errors.Is(err, context.DeadlineExceeded), errors.Is(err, io.EOF), errors.Is(err, net.ErrClosed):
		return set(terminal.ExitUnreachable, "unreachable", "check the address, that the server is running, and that it has not closed an idle connection")
	}
	return err
}
