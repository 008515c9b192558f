package electioncmd

import (
	"bytes"
	"cmp"
	"errors"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots/ballotops"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/problem"
)

func newElectionVotersCmd(a *cli.App) *cobra.Command {
	var r rollRegistry
	var of registry.OfVoters
	var anonymous bool
	var output, query string
	cmd := &cobra.Command{
		Use:   "voters BALLOT",
		Short: "List the voters of a ballot, and who has not voted yet",
		Long: `Lists a ballot's voters by name, with their card or desk and whether they have voted. Names come from
the vault, and unconfirmed records are included. --query-file filters the list like "pyvnode vault search".

Keep the list private: it lets anyone look up these people's votes. --ids omits names, and needs no vault. --output
writes a spreadsheet that includes phone numbers and email addresses.`,
		Example: `  pyvnode election voters 4f1d22 --not-voted
  pyvnode election voters 4f1d22 --desk "Town hall" --name "Town hall=12D3KooW…"
  pyvnode election voters 4f1d22 --not-voted --output to-call.csv`,
		Args: terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			if query != "" {
				if anonymous {
					return terminal.UsageError("--query-file cannot be used with --ids", "voters' names are in the vault")
				}
				err := cli.CheckOneStdin(query, r.key.Passphrase.File)
				if err == nil {
					of.Find, err = a.ReadQuery(cmd.Context(), query)
				}
				if err != nil {
					return err
				}
			}
			of.Ballot = args[0]
			return r.open(cmd.Context(), a, !anonymous, readOpener(cmd.Context(), a), func(office *registry.Registry) error {
				p := a.ShowProgress()
				voters, err := ballotops.ExportVoters.Run(cmd.Context(), a.Caller().Showing(p.Show), office, of)
				p.Stop()
				if err != nil {
					return err
				}
				if output == "" {
					return printVoters(a, voters)
				}
				var table bytes.Buffer
				if err := errors.Join(registry.WriteVoters(&table, voters), durable.WriteFile(output, table.Bytes(), 0o600)); err != nil {
					return err
				}
				a.Talk("%s written to %s.", problem.Plural(len(voters), "voter", "voters"), output)
				return nil
			})
		},
	}
	cmd.Flags().BoolVar(&of.NotVoted, "not-voted", false, "only eligible voters without a counted vote")
	cmd.Flags().StringVar(&of.Desk, "desk", "", "only voters at this desk, given by name or peer ID, or card for card voters")
	cmd.Flags().StringVar(&query, "query-file", "", "read a name, phone number, email address or number to look for from this file; - is standard input")
	cmd.Flags().BoolVar(&anonymous, "ids", false, "leave out names")
	cmd.Flags().StringVar(&output, "output", "", "write the list to this file as CSV; an existing one is replaced")
	r.addFlags(cmd.Flags())
	return cmd
}

// standsText labels a voter's effective action.
var standsText = map[election.Action]string{
	"": "-", election.ActionCast: "voted", election.ActionUncast: "taken back", election.ActionWithdraw: "withdrawn",
}

// shownID is the width of a voter's ID in a list.
const shownID = 12

// shortID returns a name for the voter that every command accepts: the voter ID if it is short,
// otherwise a prefix of the registration's content ID.
func shortID(v *registry.NamedVoter) string {
	if len(v.VoterID) <= shownID {
		return v.VoterID
	}
	return v.Reg.String()[:shownID]
}

func printVoters(a *cli.App, voters []registry.NamedVoter) error {
	names := map[string]string{} // by voter ID
	for i := range voters {
		names[voters[i].VoterID] = voters[i].Name()
	}

	return cli.Table[registry.NamedVoter]{
		Heads:  []string{"VOTER", "VOTES BY", "VOTE", "NAME"},
		Widths: []int{shownID, 16, 10, 0},
		Row: func(v registry.NamedVoter) (cells, details []string) {
			name := "(not in the vault)"
			if v.Person != nil {
				name = v.Person.Name
			}
			if v.Proxy != "" {
				name += ", for whom " + cmp.Or(names[v.Proxy], v.Proxy) + " votes"
			}
			if v.Contested {
				name += " (contested)"
			}
			return []string{shortID(&v), cutTo(v.By, 16), standsText[v.Stands], name}, nil
		},
	}.Print(a, voters)
}
