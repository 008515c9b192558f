package auditcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
	"pyvnode/node/core/operations"
	"pyvnode/node/core/records"
)

type checkFlags struct {
	trust       cli.TrustFlags
	maxAge      string
	fullEvery   string
	parties     int
	acknowledge []string
}

func newCheckCmd(a *cli.App, sync cli.SyncFunc) *cobra.Command {
	var f checkFlags
	cmd := &cobra.Command{
		Use:   "check",
		Short: "Sync, audit and recount, and give one verdict with a date",
		Long: `Runs an auditor's whole routine, whether or not a node is running: it syncs with the parties, audits this node's copy,
and recounts every ballot and book. The first time, give a peer list with --peers to join its network.

The last line is the verdict, with its date:

  PASSED           exit code 0: the copy is clean, and enough parties have it too
  WRONG            exit code 4: the copy is damaged, a party signed two histories, or a result is false
  COULD NOT CHECK  exit code 6: too few parties answered, or a part of the ledger could not be checked

It needs answers from one more party than the network tolerates as dishonest, or from one if there are no cosigners.
A party's own ledger is no answer, so its node needs that number or all other parties, whichever is fewer.
Only answers that arrive after the command has begun count, unless --max-age allows older ones. An older answer
counts only if this copy has not changed since.

A ballot or book whose rules are newer than this release cannot be counted. Upgrade, or accept that once with
--acknowledge and the ID that the report shows.

With --full-every, it audits only the entries that are new since the last check, as long as a check has audited
everything within that time and found no damage. The verdict then has the date of that full audit too. Forks are still
judged, and everything is still recounted. A rebuild, restore, import, upgrade, change of parties, new evidence or sign
of damage causes a full audit.

If another check or sync is running on the data directory, this one waits up to ten minutes for it.

With --quiet, a check that passes prints only its warnings, so cron sends no mail unless there is a problem. To end a
warning about a ballot or book that you have looked into, run the check once with --acknowledge and the warning's ID.`,
		Example: `  pyvnode check --peers bootstrap.json
  pyvnode check
  pyvnode check --max-age 7d
  pyvnode check --quiet --full-every 1d`,
		Args:    terminal.Arguments(cobra.NoArgs),
		PreRunE: a.RequireData,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if cmd.Flags().Changed("parties") && f.parties < 1 {
				return terminal.UsageError("--parties must be at least 1", "to check only this copy: pyvnode audit --recount")
			}
			return runCheck(cmd.Context(), a, sync, f)
		},
	}
	flags := cmd.Flags()
	cli.AddSyncFlags(flags, &f.trust)
	flags.StringVar(&f.maxAge, "max-age", "0", "also count answers from this long before the command began, such as 36h or 7d")
	flags.StringVar(&f.fullEvery, "full-every", "0", "audit only new entries until the last full audit is this old, such as 1d; 0 audits everything")
	flags.IntVar(&f.parties, "parties", 0, "how many parties must have the same ledger (default: one more than may be dishonest)")
	flags.StringSliceVar(&f.acknowledge, "acknowledge", nil, "from now on, accept the uncounted ballot or book, or the warning, with this ID")
	return cmd
}

func runCheck(ctx context.Context, a *cli.App, sync cli.SyncFunc, f checkFlags) error {
	maxAge, err := parseAge("--max-age", f.maxAge)
	if err != nil {
		return err
	}
	fullEvery, err := parseAge("--full-every", f.fullEvery)
	if err != nil {
		return err
	}
	network, err := f.trust.Expected(nil)
	if err != nil {
		return err
	}

	endTurn, err := a.AwaitSyncTurn(ctx)
	if err != nil {
		return abandonCheck(ctx, a, err)
	}
	defer endTurn()

	answers := health.Answers{Needed: f.parties, Oldest: time.Now().Add(-maxAge)}
	if err := collectAnswers(ctx, a, sync, f.trust, &answers); err != nil {
		return abandonCheck(ctx, a, err)
	}

	flags := auditFlags{recount: true, keepBaseline: true, fullEvery: fullEvery}
	if network != nil {
		flags.network = network.String()
	}
	res, err := checkLedger(ctx, a, a.Config.Data(), flags)
	if err != nil {
		return abandonCheck(ctx, a, err)
	}
	if err := storeAcknowledgements(ctx, a, res, f.acknowledge); err != nil {
		return err
	}

	if res.report.Digest != nil {
		answers.Digest = *res.report.Digest
	}
	if g, err := a.OwnGenesis(); err == nil { // the audit reports an unreadable document
		answers.Rules = &g.Rules
	}
	res.checks.Compared = answers.Matching() > 0
	res.checks.Unanimous = answers.Unanimous()
	res.checks.Grew = answers.CopyGrew()
	res.judge(a)

	res.Check = health.Conclude(res.Verdict, answers, time.Now())
	warnings := res.Check.Alerts()
	if silent := a.Quiet && !a.JSON() && res.Check.Result == health.CheckPassed; !silent {
		if err := res.print(a); err != nil {
			return err
		}
		warnings = res.Check.WarningsAfterReport()
	}
	for _, w := range warnings {
		w.Hint = problem.Commands(cli.CommandOf).Hint(w.Hint, w.ToDo)
		a.PrintWarning(w)
	}
	return res.Check.Err(a.Config.Data())
}

// abandonCheck prints a dated verdict for a check that ended with an error. If the user caused the
// error, such as by cancelling or by a usage mistake, it only returns the error.
func abandonCheck(ctx context.Context, a *cli.App, cause error) error {
	p := *explain.Error(cause)
	if ctx.Err() != nil || p.Class == problem.ClassUsage || errors.As(cause, new(*terminal.Failure)) {
		return cause
	}

	c := health.Abandon(&p, time.Now())
	if c.Result == health.CheckUnchecked {
		p.Class = problem.ClassUnreachable
	}
	if a.JSON() {
		return cmp.Or[error](terminal.PrintJSON(a.Stdout, map[string]any{"check": c}), &p)
	}
	return cmp.Or[error](printCheck(a.Stdout, c), &p)
}

// parseAge parses the value of a flag as a duration, which may also be a number of days.
func parseAge(flag, text string) (time.Duration, error) {
	const mostDays = int(math.MaxInt64 / (24 * time.Hour))

	age, err := time.ParseDuration(text)
	if number, ok := strings.CutSuffix(text, "d"); ok {
		if days, err := strconv.Atoi(number); err == nil && days >= 0 && days <= mostDays {
			return time.Duration(days) * 24 * time.Hour, nil
		}
	}
	if err != nil || age < 0 {
		return 0, terminal.UsageError(fmt.Sprintf("%s %q is not a length of time", flag, text),
			"give whole days, such as 7d, or hours and minutes, such as 36h or 90m")
	}
	return age, nil
}

// collectAnswers syncs, and fills in the parties' answers. A failed sync is no error if the node has a
// ledger, because an audit may still find that ledger wrong.
func collectAnswers(ctx context.Context, a *cli.App, sync cli.SyncFunc, trust cli.TrustFlags, answers *health.Answers) error {
	if isSoleParty(a) { // a sync would wait for peers whose answers do not count
		answers.Parties = []health.PartySync{}
		answers.Needed = cmp.Or(answers.Needed, 1)
		return nil
	}

	// In quiet mode, discard the node's log, because cron would mail its warnings about offline
	// parties. The verdict says whether an offline party matters.
	log := a.Log
	if a.Quiet {
		a.Log = slog.New(slog.DiscardHandler)
	}
	result, failed := sync(ctx, a, trust)
	a.Log = log

	g, err := a.OwnGenesis()
	switch {
	case err != nil:
		return cmp.Or(failed, err)
	case failed == nil:
		answers.Parties = append([]health.PartySync{}, result.State.Parties...)
		answers.Withholding = result.State.WithholdingWarning()
		answers.Files = result.State.Files.Warnings
		answers.Self = result.Status.ID
		answers.Disk = result.Status.DiskWarning()
	case ctx.Err() != nil, errors.As(failed, new(*records.WrongGenesisError)), errors.As(failed, new(*terminal.Failure)):
		return failed
	default:
		answers.Failure = explain.Error(failed)
		answers.Parties, _ = a.StoredAnswers() // an unreadable record has no answers
	}

	answers.Needed = cmp.Or(answers.Needed, health.AnswersNeeded(&g.Rules, len(answers.Parties)))
	return nil
}

// isSoleParty reports whether the node is the only party of its network.
func isSoleParty(a *cli.App) bool {
	g, err := a.OwnGenesis()
	others, _ := a.StoredAnswers() // an unreadable record still lists the parties
	return err == nil && len(g.Named()) == 1 && len(others) == 0
}

// storeAcknowledgements acknowledges the uncounted ballots and books, and the recount's warnings, with
// the given IDs.
func storeAcknowledgements(ctx context.Context, a *cli.App, res *auditResult, ids []string) error {
	if res.Recount.Skipped != "" {
		return nil // the verdict says why the IDs cannot be looked up
	}

	var known []ledger.Hash
	for _, u := range res.Recount.Uncounted {
		known = append(known, u.ID)
	}
	for _, text := range res.checks.Recount.Warnings {
		known = append(known, health.RecountWarningID(text))
	}

	for _, id := range ids {
		i := slices.IndexFunc(known, func(h ledger.Hash) bool { return records.Abbreviates(id, h) })
		if i < 0 {
			return problem.Refuse(problem.ClassNotFound, "not-found",
				`give the ID from a line marked UNCOUNTED, or from a quiet check; for a fork, use "pyvnode evidence acknowledge"`,
				"no uncounted ballot or book has the ID %q", id)
		}
		if err := operations.AcknowledgeUncounted.Do(ctx, a.Caller(), a.Config.Data(), known[i]); err != nil {
			return err
		}
	}
	return nil
}

func printCheck(w io.Writer, c *health.Check) (err error) {
	for _, p := range c.Parties {
		line := "reached: " + p.Sentence()
		if !p.Reached {
			line = "NOT " + line
		}
		if !p.Reached && !p.Answered.IsZero() {
			line += ", but did not answer this time"
		}
		err = errors.Join(err, terminal.PrintLine(w, "%s", line))
	}
	return errors.Join(err, terminal.PrintLine(w, "%s", c.Summary))
}
