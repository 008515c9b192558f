package main

import (
	"crypto/rand"
	"errors"
	"io"
	"path/filepath"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/node"
)

func newIdentityCmd(a *app) *cobra.Command {
	var create, next bool
	cmd := &cobra.Command{
		Use:   "identity",
		Short: "Print this node's peer ID",
		Long: `Prints the peer ID of the key in the data directory: the name by which other nodes know this one, and by which a genesis
document lists it as a member. --create makes a key if there is none, so that a genesis document can list the node
before it joins the network.

--next makes the key that is to replace this one, and prints its peer ID instead. The node switches to it, and erases the
old key, once the parties have approved: see "pyvnode network propose".`,
		Example: `  pyvnode identity --create
  pyvnode identity --next`,
		Args: terminal.Arguments(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			key, err := node.ReadIdentity(a.cfg.Data())
			created, name := false, node.IdentityFile
			if next {
				name = node.NextIdentityFile
				key, created, err = node.CreateNextIdentity(a.cfg.Data())
			} else if create && errors.Is(err, node.ErrNoIdentity) {
				key, created, err = node.CreateIdentity(a.cfg.Data(), rand.Reader)
			}
			if err == nil && created {
				err = a.noteInJournalAfter(cmd.Context(), "key created", ledger.OriginOf(key).String(), "")
			}
			if err != nil {
				return err
			}
			own, file := ledger.OriginOf(key), filepath.Join(a.cfg.Data(), name)
			if a.JSON() {
				return terminal.PrintJSON(a.Stdout, struct {
					Origin  ledger.Origin `json:"origin"`
					File    string        `json:"file"`
					Created bool          `json:"created"`
				}{own, file, created})
			}
			if created {
				a.Talk("made %s; keep a copy in a safe place, show it to nobody", file)
			}
			_, err = io.WriteString(a.Stdout, own.String()+"\n")
			return err
		},
	}
	cmd.Flags().BoolVar(&create, "create", false, "make a key if there is none")
	cmd.Flags().BoolVar(&next, "next", false, "make the key that is to replace this one, if there is none")
	return cmd
}
