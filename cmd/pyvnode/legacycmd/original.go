package legacycmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/legacy"
	"pyvnode/legacy/dataroot"
	"pyvnode/legacy/replicate"
	"pyvnode/legacy/wire"
	"pyvnode/node/localapi"
	"pyvnode/node/original"
	"pyvnode/node/problem"
	"pyvnode/node/records"
)

// NewCommand returns "pyvnode legacy", with all that is below it.
func NewCommand(a *App) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "legacy",
		Short: "Work with the original server, PyvServer, and its clients",
		Args:  terminal.SubcommandOnly,
		RunE:  func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(newCheckCmd(a), newClientCmd(a), newExportCmd(a), newImportCmd(a), newKeygenCmd(a), newReplicationCmd(a), newSyncCmd(a))
	return cmd
}

func newReplicationCmd(a *App) *cobra.Command {
	return &cobra.Command{
		Use:   "replication",
		Short: "Show replication between the running node and original servers",
		Long: `Lists the original servers that administrators named (ihost add), with the state of the node's records there: SENT, HELD
by the server already, BEHIND (not offered yet), REFUSED (offered again later, for four days) and given up. TAKEN are
records that the node fetched from the server.

STATE is good, new, unreachable, login (the server rejects the node's login), production (it requires a second factor,
which no replicator has) or off (the node has no password for it: setting legacy_password_file).`,
		Example: `  pyvnode legacy replication`,
		Args:    terminal.Arguments(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.Running(cmd.Context(), func(c *localapi.Client) error {
				hosts, err := c.Replication(cmd.Context())
				if err != nil {
					return err
				}
				return a.Buffered(func(w io.Writer) error { return a.printReplication(w, hosts) })
			})
		},
	}
}

func (a *App) printReplication(w io.Writer, hosts []replicate.HostInfo) error {
	if a.JSON() {
		return terminal.EachJSON(w, hosts)
	}
	var rows [][]string
	for _, h := range hosts {
		rows = append(rows, []string{terminal.Printable(h.Host), string(h.State), fmt.Sprint(h.Sent), fmt.Sprint(h.Held), fmt.Sprint(h.Behind),
			fmt.Sprint(h.Refused), fmt.Sprint(h.GivenUp), fmt.Sprint(h.Taken), terminal.Printable(h.Why)})
	}
	return terminal.RowsOrNone(w, []int{24, 11, 8, 8, 8, 8, 8, 8, 0}, []string{"HOST", "STATE", "SENT", "HELD", "BEHIND", "REFUSED", "GIVEN UP", "TAKEN", "NOTE"}, rows)
}

// keyPair is one that keygen made.
type keyPair struct {
	ID      string `json:"id"`
	Bits    int    `json:"bits"`
	Public  string `json:"public"` // path
	Private string `json:"private"`
}

func newKeygenCmd(a *App) *cobra.Command {
	var count, bits int
	var dir string
	cmd := &cobra.Command{
		Use:   "keygen",
		Short: "Make key pairs for sessions with clients of the original server",
		Long: fmt.Sprintf(`Makes key pairs for the sessions of the original protocol and adds them to the existing ones. A client that asks for a
key gets a random one of them, and encrypts its session key with it. A node without any makes one itself; a running node
uses new ones after a restart.

The files are keys/ID.pub and private/ID.pem, in the original server's format, at most %d pairs.

What they protect is weak, whatever their size: they exist because the original server's clients support nothing better.`, dataroot.MaxKeys),
		Example: `  pyvnode legacy keygen
  pyvnode legacy keygen --count 10 --bits 384`,
		Args: terminal.Arguments(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			if count < 1 || count > dataroot.MaxKeys {
				return terminal.UsageError(fmt.Sprintf("--count is %d; 1 to %d are allowed", count, dataroot.MaxKeys), "")
			}
			switch bits {
			case 256, 384, 521:
			default:
				return terminal.UsageError(fmt.Sprintf("--bits is %d; 256, 384 and 521 are allowed", bits), "")
			}
			if dir == "" {
				dir = filepath.Join(a.Config().Data(), legacy.DirName)
			}
			err := a.Buffered(func(w io.Writer) error {
				made := fmt.Sprintf("%s of %d bits", problem.Plural(count, "pair", "pairs"), bits)
				err := a.Noted(cmd.Context(), "legacy keygen", dir, made, func() error { return a.makeKeys(cmd.Context(), w, dir, count, bits) })
				if errors.As(err, new(*records.NoLedgerError)) { // there is no node yet
					err = a.makeKeys(cmd.Context(), w, dir, count, bits)
				}
				return err
			})
			if err == nil {
				a.Talk("Show the files under %s to nobody.", filepath.Join(dir, "private"))
			}
			return err
		},
	}
	flags := cmd.Flags()
	flags.IntVar(&count, "count", 1, "number of key pairs")
	flags.IntVar(&bits, "bits", wire.DefaultKeyBits, "size of the keys: 256, 384 or 521 (slow: some milliseconds for each session)")
	flags.StringVar(&dir, "dir", "", "directory that holds keys/ and private/ (default "+legacy.DirName+" in the data directory)")
	return cmd
}

// makeKeys makes key pairs in a directory, and prints each.
func (a *App) makeKeys(ctx context.Context, w io.Writer, dir string, count, bits int) error {
	for range count {
		if err := ctx.Err(); err != nil {
			return err
		}
		k, err := legacy.GenerateKey(dir, bits)
		if err != nil {
			return err
		}
		pair := keyPair{ID: k.ID().String(), Bits: k.Bits()}
		pair.Public, pair.Private = legacy.KeyFiles(dir, k.ID())
		if a.JSON() {
			err = terminal.PrintJSON(w, pair)
		} else {
			err = terminal.Columns(w, []int{16, 4, 0}, pair.ID, fmt.Sprint(pair.Bits), pair.Private)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// Explain knows what can be wrong with the adapter's files.
func Explain(err error, set terminal.Setter) *terminal.Failure {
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
	return set(terminal.ExitFailure, "bad-key", "put the file back from a backup, or remove it; clients do not depend on a particular key")
}
