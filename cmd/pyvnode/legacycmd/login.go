package legacycmd

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"strings"

	"github.com/spf13/pflag"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/record"
	"pyvnode/legacy/client"
	"pyvnode/node/base/access/users"
)

// serverLogin holds the user name for a server of the original protocol and the files that contain
// its secrets. Secrets are never passed as arguments.
type serverLogin struct {
	side     string // "source " or "target " in prompts, if there are two servers
	user     string
	password string // file; - is standard input
	code     string // file; - is standard input
}

// addFlags adds --user, --password-file and --code-file, prefixed with side if it is not empty.
func (l *serverLogin) addFlags(flags *pflag.FlagSet, side string) {
	at := ""
	if side != "" {
		l.side, at = side+" ", " at the "+side
	}
	flags.StringVar(&l.user, l.flag("user"), "", "log in as this user"+at)
	flags.StringVar(&l.password, l.flag("password-file"), "", "read the password"+at+" from this file, which contains nothing else; - is standard input")
	flags.StringVar(&l.code, l.flag("code-file"), "", "read the code of the second factor"+at+" from this file; - is standard input")
}

func (l *serverLogin) flag(name string) string { return strings.ReplaceAll(l.side, " ", "-") + name }

// logIn sends the password, and the TOTP code if the server requires one and it is available.
// askCode allows prompting for the code.
func logIn(ctx context.Context, a *cli.App, conn *client.Conn, stdin *bufio.Reader, l serverLogin, askCode bool) error {
	password, err := secret(ctx, a, stdin, l.password, fmt.Sprintf("%spassword of %s: ", l.side, terminal.Printable(l.user)), "--"+l.flag("password-file"))
	if err != nil {
		return err
	}
	if err := conn.Login(ctx, l.user, password); err != nil {
		return err
	}
	mode, err := conn.Do(ctx, "dmode")
	if err != nil {
		return err
	}
	production := len(client.Items(mode)) > 1 && record.PythonStr(client.Items(mode)[1]) == "0"
	if !production || (l.code == "" && !(askCode && terminal.IsTerminal(a.Stdin))) {
		return nil // no code is required or available; many commands work without one
	}
	code, err := secret(ctx, a, stdin, l.code, l.side+"code of the second factor (none: some commands will not work): ", "--"+l.flag("code-file"))
	if err != nil || code == "" {
		return err
	}
	_, err = conn.Do(ctx, "twofa", client.Secret(code))
	return err
}

// secret reads a secret from a file or prompts for it.
func secret(ctx context.Context, a *cli.App, stdin *bufio.Reader, file, prompt, flag string) (secret string, err error) {
	switch {
	case file == "-":
		secret, err = terminal.ReadPassword(stdin)
	case file != "":
		err = terminal.WithFile(file, func(f *os.File) (err error) {
			secret, err = terminal.ReadPassword(f)
			return err
		})
	case terminal.IsTerminal(a.Stdin):
		return a.Ask(ctx, prompt)
	default:
		return "", terminal.UsageError("no terminal to prompt for: "+strings.TrimSuffix(prompt, ": "), fmt.Sprintf("give a file that holds it: %s FILE, or - for standard input", flag))
	}
	if err == nil && len(secret) > users.MaxPassword {
		return "", terminal.UsageError(fmt.Sprintf("the file given to %s is longer than %d bytes", flag, users.MaxPassword), "put the secret into a file by itself")
	}
	return secret, err
}
