package vaultcmd

import (
	"context"
	"errors"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/vault"
	"pyvnode/node/services/serviceops"
)

func newVaultPutCmd(a *cli.App) *cobra.Command {
	var key cli.KeySource
	var ballot string
	cmd := &cobra.Command{
		Use:   "put [FILE]",
		Short: "Store people in the vault",
		Long: `Stores people in the vault, each under a random ID, all or none, and prints the IDs with the commitments
that may be published. The file has one JSON object per line, whose values are texts, or is the original server's
voters.pydb; - is standard input. Without a file, the fields are asked for on the terminal. Only the name is required:

  name, nick            the name, and a nickname
  dob, lob              date and place of birth; a date is YYYY-MM-DD
  addr1, addr2, zip,
  city, terr, country   the address
  phone, phone2         phone numbers
  email, email2         email addresses
  number                the membership number
  language              the language of letters, such as de
  uuid                  the voter ID, if the person has one already
  notes                 anything else

A person gets another vault entry for each ballot, so that ballots cannot be linked. Entries never change, because their
commitments are public: somebody who has moved gets a new one. Anyone already stored with the same data for the same
ballot keeps their entry, so you can repeat an interrupted command.`,
		Example: `  pyvnode vault put
  pyvnode vault put people.ndjson --ballot 2b3c5d…`,
		Args: terminal.Arguments(cobra.MaximumNArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			file := strings.Join(args, "")
			if err := errors.Join(cli.CheckOneStdin(file, key.Passphrase.File), vault.CheckBallot(ballot)); err != nil {
				return err
			}
			if file == "" && !terminal.IsTerminal(a.Stdin) {
				return terminal.UsageError("there is no terminal to ask for a person's details", "name a file with people, or - for standard input")
			}
			ballot = keptUnder(cmd.Context(), a, ballot)
			return a.WithVault(cmd.Context(), &key, func(v *vault.Vault) error {
				people, err := readPeople(cmd.Context(), a, file)
				if err != nil {
					return err
				}
				return putPeople(cmd.Context(), a, v, ballot, people)
			})
		},
	}
	key.AddFlags(cmd.Flags())
	cmd.Flags().StringVar(&ballot, "ballot", "", "content ID of the ballot or book that they are stored for")
	return cmd
}

// readPeople reads people from a file or standard input, or prompts for one if file is empty.
func readPeople(ctx context.Context, a *cli.App, file string) (people []vault.Person, err error) {
	if file == "" {
		p, err := askPerson(ctx, a)
		return []vault.Person{p}, err
	}
	err = a.WithInput(file, func(in io.Reader) (err error) {
		people, err = registry.ReadPeople(in)
		return err
	})
	return people, err
}

// askPerson prompts for each field of a person.
func askPerson(ctx context.Context, a *cli.App) (vault.Person, error) {
	var p vault.Person
	a.Talk("Enter leaves a field empty.")
	fields := map[string]*string{}
	for _, f := range p.Fields() {
		fields[f.Name] = f.Text
	}
	for _, name := range []string{"name", "nick", "dob", "lob", "number", "uuid", "phone", "phone2", "email", "email2", "addr1", "addr2", "zip", "city", "terr", "country", "language", "notes"} {
		for {
			text, err := a.AskShown(ctx, name+": ")
			if err != nil {
				return p, err
			}
			*fields[name] = vault.Clean(text)
			if err := vault.CheckField(name, *fields[name]); err == nil {
				break
			} else if err := terminal.PrintLine(a.Stderr, "%v", err); err != nil {
				return p, err
			}
		}
	}
	return p, nil
}

func putPeople(ctx context.Context, a *cli.App, v *vault.Vault, ballot string, people []vault.Person) error {
	kept, err := serviceops.PutPeople.Run(ctx, a.Caller(), v, serviceops.People{Ballot: ballot, People: people})
	if err != nil {
		return err
	}
	return a.Buffered(func(w io.Writer) error {
		if a.JSON() {
			return terminal.EachJSON(w, kept)
		}
		for _, k := range kept {
			if err := terminal.PrintLine(w, "%v %v", k.ID, k.Commit); err != nil {
				return err
			}
		}
		return nil
	})
}
