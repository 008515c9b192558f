package electioncmd

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/election"
	"pyvnode/ledger/handover"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/base/problem"
)

// certificateCheck is a run of "election certificate --check".
type certificateCheck struct {
	*cli.App
	source    cli.Source
	chain     *handover.Chain
	genesis   *ledger.Genesis // of the network that the certificate names
	lineage   cli.Lineage
	recounted bool // a ledger gave the same result
}

// checkCertificate verifies a certificate, recounts it if there is a ledger, and prints its contents.
func checkCertificate(ctx context.Context, a *cli.App, file string, s cli.Source) error {
	chain, err := a.ReadChain(s.Genesis)
	if err != nil {
		return err
	}
	raw, _ := durable.ReadFile(file, election.MaxCertificate) // the check below reports a failure
	g := cli.GenesisFor(chain, raw)
	k := &certificateCheck{App: a, source: s, chain: chain, genesis: g, lineage: cli.LineageOf(chain, g.Network())}

	summary, err := ballots.CheckSummaryCertificate(g, file)
	if err != nil {
		return err
	}
	if summary != nil {
		return k.checkSummary(ctx, summary)
	}

	result, err := ballots.CheckCertificate(g, file)
	if err != nil {
		return err
	}
	return k.checkResult(ctx, result)
}

func (k *certificateCheck) checkSummary(ctx context.Context, c *ballots.CheckedSummary) error {
	var contradiction error
	unread := k.withLedger(ctx, func(e ballots.Elections) error {
		k.recounted, contradiction = ballots.RecountSummaryCertificate(ctx, e, c)
		return nil
	})
	if contradiction != nil {
		return contradiction
	}
	c.NotChecked = append(c.NotChecked, k.limits(unread)...)

	if k.JSON() {
		return terminal.PrintJSON(k.Stdout, struct {
			*ballots.CheckedSummary
			cli.Lineage
			Recounted bool `json:"recounted"`
		}{c, k.lineage, k.recounted})
	}
	rows := slices.Concat(
		ballots.DescribeSummary(c.Document, k.genesis.Parties),
		cli.LabelledRows("warning", c.Warnings),
		cli.NotCheckedRows(c.NotChecked),
	)
	quorum := k.quorumText()
	if ballots.OneParty(&k.genesis.Rules) {
		quorum = "none: this is the word of the office, the only party"
	}
	return k.print(rows, c.Signed, quorum)
}

func (k *certificateCheck) checkResult(ctx context.Context, c *ballots.CheckedCertificate) error {
	var contradiction error
	unread := k.withLedger(ctx, func(e ballots.Elections) error {
		now, err := e.Status(ctx, ballots.BallotQuestion{Ballot: c.Document.Ballot.String()}, nil)
		if err != nil {
			return err
		}
		if k.recounted, contradiction = ballots.RecountCertificate(ctx, e, c); contradiction == nil {
			c.SetDefinition(now.Definition)
			c.Warnings = ballots.MergeWarnings(c.Warnings, now.Warnings)
		}
		return nil
	})
	if contradiction != nil {
		return contradiction
	}
	if unread != nil && k.source.In != "" { // the user asked for the labels in that ledger
		return unread
	}
	c.NotChecked = append(c.NotChecked, k.limits(unread)...)

	if k.JSON() {
		return terminal.PrintJSON(k.Stdout, struct {
			*ballots.CheckedCertificate
			cli.Lineage
			Recounted bool `json:"recounted"`
		}{c, k.lineage, k.recounted})
	}
	rows := [][2]string{{"ballot", c.Document.Ballot.String()}}
	if c.Document.Test == 1 {
		rows = append(rows, [2]string{"test", "this was a rehearsal"})
	}
	rows = slices.Concat(rows, c.Results(), cli.NotCheckedRows(c.NotChecked))
	if c.Definition == nil {
		rows = append(rows, [2]string{"names", "not held here; with --in EXPORT it says whom the IDs stand for"})
	}
	return k.print(rows, c.Signed, k.quorumText())
}

// withLedger calls do with the ledger of --in, or with this node's if it belongs to the chain. If
// there is neither, it does nothing.
func (k *certificateCheck) withLedger(ctx context.Context, do func(ballots.Elections) error) error {
	if k.source.In != "" {
		return k.WithElections(ctx, k.source, do)
	}
	if here, err := k.OwnGenesis(); err == nil && k.chain.Index(here.Network()) >= 0 {
		return k.WithElections(ctx, cli.Source{}, do)
	}
	return nil
}

// limits lists the things that the command's inputs leave open. unread is the error of withLedger.
func (k *certificateCheck) limits(unread error) (limits []string) {
	if unread != nil {
		where := cmp.Or(k.source.In, k.Config.Data())
		limits = append(limits, "the ledger in "+where+": "+problem.MessageOf(unread))
	}
	if k.source.Genesis != "" {
		limits = append(limits, cli.UncheckedNetwork)
	}
	return limits
}

func (k *certificateCheck) quorumText() string {
	return fmt.Sprintf("%d of %d cosigners", k.genesis.Quorum, len(k.genesis.Cosigners))
}

// print prints the contents of a certificate between the verdict and the signers.
func (k *certificateCheck) print(contents [][2]string, signed []ledger.Origin, quorum string) error {
	g := k.genesis
	rows := [][2]string{{"certificate", "holds"}, {"network", g.Name + ", " + g.Network().String()}}
	rows = append(rows, k.lineage.Rows()...)
	if k.recounted {
		rows = append(rows, [2]string{"recounted", "the ledger gives the same result"})
	}

	rows = append(rows, contents...)
	for _, o := range signed {
		rows = append(rows, [2]string{"signed by", g.Parties.Of(o)})
	}
	return terminal.Pairs(k.Stdout, append(rows, [2]string{"quorum", quorum})...)
}
