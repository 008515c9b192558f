package electioncmd

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/ballotops"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/apps/ballots/roll"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/operations"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/services/logo"
)

// rollRegistry holds the flags shared by the election office's commands.
type rollRegistry struct {
	key   cli.KeySource
	names []string
	nodes []string
	page  string
	// ownPage reports that the page field holds the running node's public address.
	ownPage bool
	// language is the language of letters to voters for whom the list gives none.
	language string
}

func (r *rollRegistry) addFlags(flags *pflag.FlagSet) {
	r.key.AddFlags(flags)
	flags.StringArrayVar(&r.names, "name", nil, "name of a desk or party that the genesis document does not name, as NAME=PEERID; repeat for more")
}

// addCardFlags adds the flags for the text printed on cards.
func (r *rollRegistry) addCardFlags(flags *pflag.FlagSet) {
	flags.StringArrayVar(&r.nodes, "node", nil, "for the cards: multiaddr of a node that accepts votes, with its peer ID; repeat for more, up to 8")
	flags.StringVar(&r.page, "page", "", "for the cards: address of a page where voters can vote (default: that of the node running here)")
	cli.AddLanguageFlag(flags, &r.language, "cards and letters", ofBallot)
}

// ofBallot describes the default of --language.
const ofBallot = " (default: that of the ballot)"

// findPage points cards at the running node's voting page, unless --node or --page is given.
func (r *rollRegistry) findPage(ctx context.Context, a *cli.App) {
	if !r.nowhere() {
		return
	}
	_ = a.WithClient(ctx, func(c *localapi.Client) error { // without a running node there is no page
		s, err := c.Status(ctx)
		if err == nil && s.CastPage != "" {
			r.page, r.ownPage = s.CastPage+"/", true
		}
		return err
	})
}

// nowhere reports whether cards would have no address to vote at.
func (r *rollRegistry) nowhere() bool { return len(r.nodes) == 0 && r.page == "" }

// open calls do with a registry. It opens the vault first, so that the ledger is not locked while
// the user types a passphrase.
func (r *rollRegistry) open(ctx context.Context, a *cli.App, withVault bool, elections func(func(ballots.Elections) error) error, do func(*registry.Registry) error) error {
	g, err := a.OwnGenesis()
	if err != nil {
		return err
	}
	office := &registry.Registry{Genesis: g, Nodes: r.nodes, Page: r.page, ShortLinks: r.ownPage, Commands: cli.CommandOf}
	if office.Language, err = cli.ParseLanguage(r.language); err != nil {
		return err
	}
	if office.Names, err = registry.NameOrigins(r.names); err != nil {
		return err
	}
	if office.Logo, err = logo.Read(a.Config.Data()); err != nil {
		return err
	}
	if err := office.Check(); err != nil {
		return err
	}
	if r.ownPage {
		office.VerifyPage = func(ctx context.Context) error { return verifyAddress(ctx, a) }
	}
	run := func(v *vault.Vault) error {
		office.Vault = v
		return elections(func(e ballots.Elections) error {
			office.Elections = e
			return do(office)
		})
	}
	if !withVault {
		return run(nil)
	}
	if !vault.Exists(a.Config.Data()) { // check before prompting for a passphrase
		return vault.ErrNoVault
	}
	return a.WithVault(ctx, &r.key, run)
}

// verifyAddress tests the running node's public address.
func verifyAddress(ctx context.Context, a *cli.App) error {
	err := a.WithClient(ctx, func(c *localapi.Client) error {
		_, err := localapi.Call(ctx, c, operations.VerifyAddress, operations.None{}, nil)
		return err
	})
	if refusal, ok := errors.AsType[*problem.RefusedError](err); ok {
		refusal.Hint += "; or give an address with --page, which is not tested"
		return refusal
	}
	return err
}

// readOpener returns a function that opens the ballots read-only; [writeOpener] is the writing
// counterpart.
func readOpener(ctx context.Context, a *cli.App) func(func(ballots.Elections) error) error {
	return func(do func(ballots.Elections) error) error { return a.WithElections(ctx, cli.Source{}, do) }
}

func writeOpener(ctx context.Context, a *cli.App) func(func(ballots.Elections) error) error {
	return func(do func(ballots.Elections) error) error { return writingElections(ctx, a, do) }
}

func newElectionRollCmd(a *cli.App) *cobra.Command {
	var r rollRegistry
	var ask registry.EnterRoll
	var list cli.ListFlags
	var fromMembers bool
	cmd := &cobra.Command{
		Use:   "roll FILE --ballot BALLOT --cards DIR",
		Short: "Register all voters of a list, and make their cards",
		Long: `Registers voters from a spreadsheet (CSV, XLSX or ODS) or, with --members, from the member list. This
node must be the ballot's registrar. --columns lists the known headings, such as name, date of birth, number, address,
e-mail, weight and card. Every row is checked before anything is written, and problems are listed by line. Use --dry-run
first: it shows how the list is read, and any cases that need --agree, such as two people in one row.

Personal data goes into this node's vault, never into the ledger. These columns control voting:

  card      a card, or a desk by its party, peer ID or --name. Without this column, everyone gets a card if the ballot has no desks, and otherwise --otherwise applies
  key       the public key of a card that the voter created with "pyvnode card"
  language  the language of the voter's letter and voting page (default: --language)
  proxy     the name or number of the voter's proxy, if the ballot allows proxies

Voter IDs are permanently public beside the votes, and are random by default. A column of IDs is published only with
--agree or --map "Voter ID=uuid"; --map "Voter ID=ignore" skips it.

Cards are written to a directory that only you can read: cards.csv for a mail merge, and sheets-001.html onwards with
one card or letter per page. Only these files hold the codes, and anyone who reads them can vote as any voter. Delete
them once the cards are delivered.

Rerun the command to resume after an interruption, or to add voters from a longer list. Existing voters and cards are
unchanged. Somebody who was removed from the ballot is left out and named, unless you give --readmit.`,
		Example: `  pyvnode election roll members.csv --ballot 4f1d22 --dry-run
  pyvnode election roll members.csv --ballot 4f1d22 --cards cards --page https://vote.example.org/
  pyvnode election roll members.csv --ballot 4f1d22 --cards cards --name "Town hall=12D3KooW…" --map "Wo=card"`,
		Args: terminal.Arguments(cobra.MaximumNArgs(1)),
		RunE: func(cmd *cobra.Command, args []string) error {
			if columns, _ := cmd.Flags().GetBool("columns"); columns {
				return a.Buffered(func(w io.Writer) (err error) {
					for _, column := range roll.Columns() {
						err = errors.Join(err, terminal.PrintLine(w, "%s", column))
					}
					return err
				})
			}
			file := strings.Join(args, "")
			if (file == "" && !fromMembers) || ask.Ballot == "" {
				return terminal.UsageError("a voter list and --ballot are required", terminal.HelpHint(cmd))
			}
			if file != "" && fromMembers {
				return terminal.UsageError("--members cannot be used with a file", "give one of them")
			}
			err := cli.CheckOneStdin(file, r.key.Passphrase.File)
			if err == nil {
				ask.Read, err = list.Options()
			}
			if err != nil {
				return err
			}
			return enterRoll(cmd.Context(), a, &r, file, ask)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&ask.Ballot, "ballot", "", "ID prefix or title of the ballot")
	flags.StringVar(&ask.Cards, "cards", "", "directory for cards and letters; created if it is missing")
	flags.BoolVar(&ask.DryRun, "dry-run", false, "write nothing; show what was found, and how the first rows are understood")
	flags.StringVar(&ask.Agreed, "agree", "", "confirm the list's open questions; --dry-run shows them, and the word to give")
	flags.BoolVar(&ask.BesideOthers, "beside-others", false, "register the list although the roll has voters who are not in the vault; none of them may be on the list")
	flags.StringArrayVar(&ask.Readmit, "readmit", nil, "name, number or voter ID of a removed voter to add again; repeat for more")
	flags.BoolVar(&fromMembers, "members", false, "register the member list instead of a file")
	flags.StringVar(&list.Read.Otherwise, "otherwise", "", "how voters vote if the list does not say: card, or a desk by its name, its peer ID, or this for this node")
	list.AddFlags(flags)
	flags.Bool("columns", false, "list the known columns")
	r.addCardFlags(flags)
	r.addFlags(flags)
	terminal.AddSettings(flags, terminal.OfWriting)
	return cmd
}

// enterRoll registers the voters of a file, or the member list if file is empty.
func enterRoll(ctx context.Context, a *cli.App, r *rollRegistry, file string, ask registry.EnterRoll) error {
	a.LimitBulkMemory()
	in := io.NopCloser(a.Stdin)
	if file != "-" && file != "" {
		f, err := os.Open(file)
		if err != nil {
			return err
		}
		in = f
	}
	defer func() { _ = in.Close() }() // opened for reading only
	withVault, elections := true, writeOpener(ctx, a)
	if ask.DryRun {
		// A dry run reads the vault too, so that it can report voters who are already registered.
		withVault, elections = vault.Exists(a.Config.Data()), readOpener(ctx, a)
	}
	r.findPage(ctx, a)
	return r.open(ctx, a, withVault, elections, func(office *registry.Registry) error {
		p := a.ShowProgress()
		list := ballotops.Roll{EnterRoll: ask}
		if file != "" {
			list.File = in
		}
		entered, err := ballotops.EnterRoll.Run(ctx, a.Caller().Showing(p.Show), office, list)
		p.Stop()
		switch {
		case entered == nil:
			return err
		case entered.Status == "begun":
			a.Talk("The roll is not complete. Run the same command again to continue.")
			return err
		case err != nil && entered.Wrong == 0 && entered.Asked == 0:
			return err
		}
		err = errors.Join(printEntered(a, entered), err)
		if entered.Cards != "" && r.nowhere() {
			a.Talk("The cards do not say where to vote. The same command with --node or --page writes them again, with the same codes.")
		}
		return err
	})
}

func printEntered(a *cli.App, e *registry.Entered) error {
	if a.JSON() {
		return terminal.PrintJSON(a.Stdout, e)
	}
	return a.Buffered(func(w io.Writer) error {
		err := cli.PrintFindings(w, e.Findings)
		if len(e.Preview) > 0 {
			err = errors.Join(err, printPreview(w, e), terminal.PrintLine(w, ""))
		}
		rows := [][2]string{cli.BallotRow(e.Ballot),
			{"list", fmt.Sprintf("%s: %d wrong, %d doubtful", problem.Plural(e.Rows, "row", "rows"), e.Wrong, e.Doubtful)}}
		if len(e.Preview) > 0 {
			rows = append(rows, [2]string{"columns", columnsOf(e)})
		}
		if e.Agree != "" && e.Wrong == 0 {
			rows = append(rows, cli.AgreeRow(e.Agree))
		}
		switch {
		case e.Wrong > 0, e.Status == "checked" && e.Asked > 0 && e.Agree == "":
			return errors.Join(err, terminal.Pairs(w, rows...))
		case e.Status == "checked":
			rows = append(rows, [2]string{"dry run", "nothing was written"}, [2]string{"would add", problem.Plural(e.New, "voter", "voters")})
		default:
			rows = append(rows, [2]string{"new", problem.Plural(e.New, "voter", "voters")})
		}
		for _, p := range e.Places {
			text := fmt.Sprintf("%s: %d", p.By, p.Voters.Number)
			if p.Voters.Weight != p.Voters.Number {
				text += fmt.Sprintf(", with the weight %d", p.Voters.Weight)
			}
			rows = append(rows, [2]string{"  voting by", text})
		}
		if e.Proxies > 0 {
			rows = append(rows, [2]string{"  by proxy", problem.Plural(e.Proxies, "voter", "voters") + ", who vote by proxy"})
		}
		if e.Held > 0 {
			rows = append(rows, [2]string{"unchanged", problem.Plural(e.Held, "voter", "voters")})
		}
		for _, name := range e.Removed {
			rows = append(rows, [2]string{"left out", name + " was removed from this vote; --readmit adds them again"})
		}
		if e.Unlisted > 0 {
			rows = append(rows, [2]string{"warning", problem.Plural(e.Unlisted, "voter is", "voters are") + " no longer on the member list, and can still vote"})
		}
		if e.Early != "" {
			rows = append(rows, [2]string{"warning", e.Early})
		}
		rows = append(rows, cli.LabelledRows("warning", e.Warnings)...)
		rows = append(rows, cardRows(e.Cards, e.Sheets)...)
		if e.Missing > 0 {
			rows = append(rows, [2]string{"cards elsewhere", fmt.Sprintf("%d of the unchanged voters; if one is lost: pyvnode election reissue", e.Missing)})
		}
		if e.Last != nil {
			rows = append(rows, [2]string{"last entry", cli.PlaceText(e.Last.Origin, e.Last.Seq)})
		}
		if e.Status != "checked" && !e.Open {
			rows = append(rows, [2]string{"next", "pyvnode election open " + e.Ballot.Short() + ", when the roll is complete"})
		}
		return errors.Join(err, terminal.Pairs(w, rows...))
	})
}

// columnsOf describes how each column was interpreted.
func columnsOf(e *registry.Entered) string {
	var all []string
	for i, column := range e.Columns {
		if column != "" && column != roll.Ignore {
			all = append(all, roll.Letter(i)+" "+string(column))
		}
	}
	return strings.Join(all, ", ")
}

// printPreview shows how the first rows were interpreted.
func printPreview(w io.Writer, e *registry.Entered) error {
	var rows [][]string
	for _, p := range e.Preview {
		by := p.By
		if p.Held {
			by += " *"
		}
		name := p.Person.Name
		if p.Holder != "" {
			name += ", for whom " + p.Holder + " votes"
		}
		rows = append(rows, []string{fmt.Sprintf("%4d", p.Line), fmt.Sprintf("%6d", p.Weight), p.Person.Born, p.Person.Number, cutTo(by, 12), name})
	}
	return terminal.RowsOrNone(w, []int{4, 6, 10, 10, 12, 0}, []string{"LINE", "WEIGHT", "BORN", "NUMBER", "VOTES BY", "NAME"}, rows)
}

// cutTo truncates text to the given width, with an ellipsis.
func cutTo(text string, columns int) string {
	r := []rune(text)
	for terminal.ColumnsOf(string(r)) > columns {
		r = append(r[:len(r)-2], '…')
	}
	return string(r)
}
