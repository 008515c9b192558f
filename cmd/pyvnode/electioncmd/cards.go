package electioncmd

import (
	"context"
	"strings"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/ballotops"
	"pyvnode/node/apps/ballots/cards"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/services/serviceops"
)

// reprintFlags are the flags of "election cards".
type reprintFlags struct {
	from       []string
	dir, voter string
	small      bool
}

func newElectionCardsCmd(a *cli.App) *cobra.Command {
	var r rollRegistry
	var f reprintFlags
	cmd := &cobra.Command{
		Use:   "cards BALLOT --output DIR",
		Short: "Print cards again, with the same codes and the current address",
		Long: `Writes the voters' cards and letters again, for example after the public address has changed. The codes
stay the same, nothing is written to the ledger, and no voter is flagged in the result. Cards that were replaced are
left out.

The codes come from the vault if the console made them, from emailed cards if the node is running, and from the files
given with --from: a cards.csv of "pyvnode election roll", or a sheet of "pyvnode election reissue". Anyone who can read
DIR can vote as those voters.`,
		Example: `  pyvnode election cards 4f1d22 --from cards/cards.csv --output again
  pyvnode election cards 4f1d22 --small --output hall`,
		Args: terminal.Arguments(cobra.ExactArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			if f.dir == "" {
				return terminal.UsageError("name a directory with --output", terminal.HelpHint(cmd))
			}
			ctx := cmd.Context()
			r.findPage(ctx, a)
			return r.open(ctx, a, true, readOpener(ctx, a), func(office *registry.Registry) error { return reprint(ctx, a, office, r.key.Used, args[0], &f) })
		},
	}
	flags := cmd.Flags()
	flags.StringVarP(&f.dir, "output", "o", "", "new directory for the cards")
	flags.StringArrayVar(&f.from, "from", nil, "file of cards with the codes; repeat for more")
	flags.StringVar(&f.voter, "voter", "", "only the card of this voter ID")
	flags.BoolVar(&f.small, "small", false, "eight cards to a sheet, instead of a letter for each voter")
	r.addCardFlags(flags)
	r.addFlags(flags)
	return cmd
}

func reprint(ctx context.Context, a *cli.App, office *registry.Registry, key vault.Key, ballot string, f *reprintFlags) error {
	p := a.ShowProgress()
	defer p.Stop()
	b, err := office.Elections.Status(ctx, ballots.BallotQuestion{Ballot: ballot}, p.Show)
	if err != nil {
		return err
	}
	held, err := registry.Codes(office.Vault, b.First())
	if err != nil {
		return err
	}
	if vault.HasOutbox(a.Config.Data()) {
		err := a.WithClient(ctx, func(c *localapi.Client) error {
			emailed, err := localapi.Call(ctx, c, serviceops.EmailedCards, serviceops.KeyedMailing{Ballot: b.First()}.Keyed(key), nil)
			if err != nil {
				return err
			}
			for _, card := range emailed {
				parsed, err := card.Held()
				if err != nil {
					return err
				}
				held = append(held, parsed)
			}
			return nil
		})
		if err != nil {
			a.Talk("Emailed cards are left out: %v", err)
		}
	}
	for _, file := range f.from {
		some, err := registry.ReadCodes(file)
		if err != nil {
			return err
		}
		held = append(held, some...)
	}
	out, err := office.Reprint(ctx, b.ID.String(), held, p.Show)
	if p.Stop(); err != nil {
		return err
	}
	if out.Keep(func(v *cards.Voter) bool { return f.voter == "" || v.VoterID == f.voter }); out.Cards == 0 {
		return problem.Refuse(problem.ClassNotFound, "not-found", "name the file of cards with --from; without it, a voter needs a new card", "there is no code of a registered card")
	}
	layout := cards.Letters
	if f.small {
		layout = cards.Small
	}
	err = ballotops.PrintCards.Do(ctx, a.Caller(), out, func() error {
		if err := out.Write(f.dir, layout); err != nil || !office.ShortLinks {
			return err
		}
		return registry.NoteCardPage(registry.CardFilesOf(a.Config.Data(), b.First()), registry.WrittenCards, out.Page, f.voter == "")
	})
	if err != nil {
		return err
	}
	if a.JSON() {
		return terminal.PrintJSON(a.Stdout, out)
	}
	rows := [][2]string{cli.BallotRow(out.Ballot), {"cards", problem.Plural(out.Cards, "card", "cards")}, {"files", strings.Join(out.Files, ", ")}}
	if out.Missing > 0 && f.voter == "" {
		rows = append(rows, [2]string{"left out", problem.Plural(out.Missing, "voter", "voters") + ", whose code is in none of the files"})
	}
	if doubt := office.Doubt(); doubt != "" {
		a.Talk("Warning: %s", doubt)
	}
	return terminal.Pairs(a.Stdout, rows...)
}
