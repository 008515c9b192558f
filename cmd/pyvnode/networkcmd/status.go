package networkcmd

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/network/change"
	"pyvnode/node/core/operations"
	"pyvnode/node/frontend/localapi"
)

func newNetworkStatusCmd(a *cli.App) *cobra.Command {
	return &cobra.Command{
		Use:   "status",
		Short: "Show the history of the parties, and pending changes",
		Long: `Shows who the network's parties were over time and who approved each change, followed by this node's invitations and
the pending proposals and what each one still needs. The node must be running.`,
		Example: `  pyvnode network status`,
		Args:    terminal.Arguments(cobra.NoArgs),
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.WithClient(cmd.Context(), func(c *localapi.Client) error {
				s, err := localapi.Call(cmd.Context(), c, operations.ShowChange, operations.None{}, nil)
				if err != nil {
					return err
				}
				if a.JSON() {
					return terminal.PrintJSON(a.Stdout, s)
				}
				return a.Buffered(func(w io.Writer) error { return printChangeStatus(w, s) })
			})
		},
	}
}

func printChangeStatus(w io.Writer, s *change.Status) error {
	blocks := [][][2]string{{{"first network", s.First.String()}, {"state", string(s.State)}}}
	for _, warning := range s.Warnings {
		hint := problem.Commands(cli.CommandOf).Hint(warning.Hint, warning.ToDo)
		// The suggested task is this very command.
		if warning.ToDo != nil && warning.ToDo.Task == problem.ShowChange {
			hint = warning.Hint + " (details below)"
		}
		blocks[0] = append(blocks[0], [2]string{"warning", warning.Message}, [2]string{"hint", hint})
	}
	for _, period := range s.History {
		rows := [][2]string{{"network", period.Network.String()}}
		if period.Certified != nil {
			rows = append(rows, approvalRow(period))
		}
		blocks = append(blocks, append(rows, outcomeRows(period.Outcome)...))
	}
	var invited [][2]string
	for _, i := range s.Invited {
		text := i.Party + " has not answered yet"
		if i.Key != nil {
			text = fmt.Sprintf("%s answered with the key %v", i.Party, i.Key)
		}
		if i.Contested {
			text += "; another node also tried to answer"
		}
		invited = append(invited, [2]string{"invited", text})
	}
	if s.Answered != nil {
		invited = append(invited, answerRows(s.Answered)...)
	}
	if len(invited) > 0 {
		blocks = append(blocks, invited)
	}
	for _, p := range s.Proposals {
		blocks = append(blocks, proposalRows(p))
	}
	var rows [][2]string
	for _, block := range blocks {
		rows = append(append(rows, [2]string{}), block...)
	}
	return terminal.Pairs(w, rows[1:]...)
}

func approvalRow(p change.Period) [2]string {
	if p.Unapproved() {
		return [2]string{"warning", "not approved by the earlier parties"}
	}
	return [2]string{"signed by", strings.Join(p.SignedBy, ", ")}
}

func outcomeRows(o change.Outcome) [][2]string {
	rows := [][2]string{{"name", o.Name}}
	for _, p := range o.Parties {
		text := p.Key.String()
		if p.Name != text {
			text = p.Name + ": " + text
		}
		if p.Was != "" {
			text += " (formerly " + p.Was + ")"
		}
		if p.Party != "" && p.Party != p.Name {
			text += " (programs see it as " + p.Party + ")"
		}
		if !p.Cosigner && o.Cosigners > 0 && p.Change != change.Removed {
			text += " (not a cosigner)"
		}
		rows = append(rows, [2]string{strings.ReplaceAll(cmp.Or(p.Change, "party"), "-", " "), text})
	}
	if o.Cosigners > 0 {
		rows = append(rows, [2]string{"quorum", fmt.Sprintf("%d of %s", o.Quorum, problem.Plural(o.Cosigners, "cosigner", "cosigners"))})
	}
	return rows
}

func proposalRows(p *change.Proposal) (rows [][2]string) {
	add := func(name string, texts ...string) {
		for _, text := range texts {
			rows = append(rows, [2]string{name, text})
		}
	}
	progress := func(name string, by []string) {
		if len(by) > 0 {
			add(name, fmt.Sprintf("%s (%d of %d needed)", strings.Join(by, ", "), len(by), p.Needed))
		}
	}
	if !p.ID.IsZero() {
		add("proposal", p.ID.String())
	}
	if add("proposer", p.Proposer); p.Withdrawn {
		return append(rows, [2]string{"state", "withdrawn"})
	}
	rows = append(rows, outcomeRows(p.Outcome)...)
	add("vouching", p.Vouching.Words)
	add("rule", p.Rules...)
	for _, b := range p.Books {
		add("book", b.String())
	}
	for _, party := range p.Abandon {
		add("abandons", "any unfinished ballots of "+party)
	}
	progress("approved by", p.ApprovedBy)
	progress("sealed by", p.SealedBy)
	progress("signed by", p.SignedBy)
	add("waiting", p.Waiting...)
	if add("loose end", p.LooseEnds...); len(p.LooseEnds) > 0 {
		add("hint", "nobody can complete these after the change: do it first, or have the proposer run \"pyvnode network finish\"")
	}
	add("warning", p.Warnings...)
	if p.Stalled {
		add("stalled", p.Next)
	} else if p.Next != "" {
		add("waiting", p.Next)
	}
	if p.TakeOver != "" {
		add("hint", "pyvnode network finish --by "+cli.ShellQuote(p.TakeOver))
	}
	return rows
}

func printProposal(a *cli.App, p *change.Proposal) error {
	return a.Show(p, proposalRows(p)...)
}

// confirmProposal proposes or approves a change. On a terminal, it first shows the change and asks.
func confirmProposal(ctx context.Context, a *cli.App, question string, dryRun bool, act func(_ *localapi.Client, dryRun bool) (*change.Proposal, error)) error {
	return a.WithClient(ctx, func(c *localapi.Client) error {
		p, err := act(c, true)
		if err != nil {
			return err
		}
		if dryRun {
			return printProposal(a, p)
		}
		if a.CanAsk() {
			if err := terminal.Pairs(a.Stderr, proposalRows(p)...); err != nil {
				return err
			}
			if sure, err := a.Asker().Yes(ctx, question); err != nil || !sure {
				return err
			}
		}
		p, err = act(c, false)
		if err != nil {
			return err
		}
		return printProposal(a, p)
	})
}
