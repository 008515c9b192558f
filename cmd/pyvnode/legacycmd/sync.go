package legacycmd

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/legacy/client"
	"pyvnode/legacy/replicate"
	"pyvnode/node/base/problem"
)

// syncKinds are the kinds copied by default, since servers cannot list theirs. Voter records are
// deliberately excluded.
var syncKinds = []string{"vote", "ballot", "charity"}

// syncOptions holds the flags of legacy sync.
type syncOptions struct {
	source, target serverLogin
	kinds          []string
	from, to       string
	by             string
	dryRun         bool
	timeout        time.Duration
}

func newSyncCmd(a *cli.App) *cobra.Command {
	var o syncOptions
	cmd := &cobra.Command{
		Use:   "sync SOURCE TARGET",
		Short: "Copy the records that another server lacks",
		Long: `Copies the source's records that the target lacks, comparing them by header. Each side is an original
server or a node, as HOST:PORT. You can interrupt and repeat the command; records already on the target count as held.

It reports which of two methods it used. By time, it lists headers in time windows and reads only missing records. If
that finds too few, because timestamps are missing or too many are equal, it falls back to position. By position, it
reads all records on both sides, which is much faster for original servers but transfers more data.

Skipped records are listed with the reason; --dry-run lists those that would be copied. The exit code is 4 if the target
rejects a record or has a different one with the same header, or if the source cannot supply one.
A dry run offers no record to the target, and exits with 0 even if records are missing: test "missing" in its summary.

Servers do not list their kinds, so without --kind it copies ` + strings.Join(syncKinds, ", ") + `. Name any others, such as voter. A target node's private kinds are not copied.

Copying increments a record's Replicated count, and applies no limit to it.

A target node refuses votes with names or birth dates, unless "pyvnode legacy personal-votes yes" was run there.

Passwords and codes are prompted for, never given as arguments.`,
		Example: `  pyvnode legacy sync --source-user admin --target-user anna old.example:6666 localhost:6666
  pyvnode legacy sync --source-user admin --source-password-file admin.txt \
      --target-user anna --target-password-file anna.txt --kind vote --from 2026-11-01 --dry-run old.example:6666 localhost:6666`,
		Args: terminal.Arguments(cobra.ExactArgs(2)),
		RunE: func(cmd *cobra.Command, args []string) error {
			return explainSync(syncServers(cmd.Context(), a, o, args[0], args[1]))
		},
	}
	flags := cmd.Flags()
	o.source.addFlags(flags, "source")
	o.target.addFlags(flags, "target")
	flags.StringSliceVar(&o.kinds, "kind", nil, "copy records of this kind; repeat for more (default "+strings.Join(syncKinds, ",")+")")
	flags.StringVar(&o.from, "from", "", "only records with a header time at or after this: a date, or a time such as 2026-11-22T08:00:00Z")
	flags.StringVar(&o.to, "to", "", "only records with a header time before this; a date is included")
	flags.StringVar(&o.by, "by", string(replicate.SyncAuto), "how to find records: auto, time or position")
	flags.BoolVar(&o.dryRun, "dry-run", false, "only print what is missing")
	flags.DurationVar(&o.timeout, "timeout", client.DefaultTimeout, "how long to wait for a server each time")
	return cmd
}

// plan validates the flags and returns the options shared by all kinds.
func (o *syncOptions) plan() (plan replicate.SyncOptions, err error) {
	plan = replicate.SyncOptions{By: replicate.SyncMethod(o.by), DryRun: o.dryRun}
	piped := 0
	for _, l := range []serverLogin{o.source, o.target} {
		if l.user == "" {
			return plan, terminal.UsageError("--"+l.flag("user")+" is missing: servers require a login to read or store records", "see: pyvnode legacy sync --help")
		}
		for _, file := range []string{l.password, l.code} {
			if file == "-" {
				piped++
			}
		}
	}
	for _, kind := range o.kinds {
		if err := ledger.CheckKind(kind); err != nil {
			return plan, terminal.UsageError(err.Error(), "")
		}
	}
	for _, moment := range []struct {
		flag, text string
		at         *time.Time
	}{{"from", o.from, &plan.From}, {"to", o.to, &plan.To}} {
		if moment.text == "" {
			continue
		}
		if *moment.at, err = problem.ParseMoment(moment.text, moment.flag == "to"); err != nil {
			return plan, terminal.UsageError(fmt.Sprintf("--%s: %v", moment.flag, err), "")
		}
	}
	switch {
	case piped > 1:
		return plan, terminal.UsageError("standard input can be used for only one thing", "put passwords and codes into files")
	case !slices.Contains([]replicate.SyncMethod{replicate.SyncAuto, replicate.SyncByTime, replicate.SyncByPosition}, plan.By):
		return plan, terminal.UsageError(fmt.Sprintf("--by is %q; auto, time and position are allowed", o.by), "")
	case !plan.To.IsZero() && !plan.From.Before(plan.To):
		return plan, terminal.UsageError("--from is not before --to", "")
	case o.timeout < time.Second:
		return plan, terminal.UsageError("--timeout is less than a second", "")
	}
	return plan, nil
}

func syncServers(ctx context.Context, a *cli.App, o syncOptions, source, target string) error {
	plan, err := o.plan()
	if err != nil {
		return err
	}
	stdin := bufio.NewReader(a.Stdin)
	from, err := syncSide(ctx, a, stdin, source, o.source, o.timeout, false)
	if err != nil {
		return err
	}
	defer func() { _ = from.Close() }()
	to, err := syncSide(ctx, a, stdin, target, o.target, o.timeout, !o.dryRun)
	if err != nil {
		return err
	}
	defer func() { _ = to.Close() }()
	kinds := o.kinds
	if len(kinds) == 0 {
		kinds = syncKinds
	}
	return a.Buffered(func(w io.Writer) error {
		var problems []error
		found := false
		for _, kind := range kinds {
			plan.Kind = kind
			err := syncKind(ctx, a, w, from, to, plan)
			found = found || !errors.Is(err, replicate.ErrNoKind)
			switch {
			case errors.Is(err, replicate.ErrNoKind) && len(o.kinds) == 0:
			case errors.Is(err, replicate.ErrNoKind), errors.Is(err, replicate.ErrPrivate), errors.As(err, new(*terminal.Failure)):
				problems = append(problems, err) // continue with the other kinds
			case err != nil:
				return err
			}
		}
		if !found && len(problems) == 0 {
			a.Talk("The source has no records of the kinds %s; name others with --kind.", strings.Join(kinds, ", "))
		}
		return errors.Join(problems...)
	})
}

// syncSide connects and logs in.
func syncSide(ctx context.Context, a *cli.App, stdin *bufio.Reader, addr string, l serverLogin, timeout time.Duration, askCode bool) (*client.Conn, error) {
	conn, err := client.Dial(ctx, addr, client.Options{Timeout: timeout})
	if err != nil {
		return nil, err
	}
	if err = conn.StartSession(ctx); err == nil {
		err = logIn(ctx, a, conn, stdin, l, askCode)
	}
	if err != nil {
		_ = conn.Close() // only the first error is reported
		return nil, err
	}
	return conn, nil
}

// syncKind copies the records of one kind. If some could not be copied, the error is a
// [*terminal.Failure].
func syncKind(ctx context.Context, a *cli.App, w io.Writer, source, target replicate.Caller, plan replicate.SyncOptions) error {
	p := a.Progress("comparing "+plan.Kind, "records", 0)
	defer p.Stop()
	plan.Progress = p.Tell
	plan.Report = func(r replicate.SyncRecord) error { return printSyncRecord(a, w, r) }
	sum, err := replicate.Sync(ctx, source, target, plan)
	p.Stop()
	if errors.Is(err, replicate.ErrNoKind) {
		return err
	}
	if err := printSyncSummary(a, w, sum, plan.DryRun); err != nil {
		return err
	}
	if bad := sum.Conflicts + sum.Refused + sum.Unreadable; err == nil && bad > 0 {
		return &terminal.Failure{Code: terminal.ExitBad, Reason: "not-all-brought", Message: fmt.Sprintf("%s of kind %s could not be copied", problem.Plural(bad, "record", "records"), plan.Kind),
			Hint: "the list above gives the reasons; the other records were copied"}
	}
	return err
}

func printSyncRecord(a *cli.App, w io.Writer, r replicate.SyncRecord) error {
	if a.JSON() {
		return terminal.PrintJSON(w, r)
	}
	name := r.Header
	if r.At != nil {
		name = fmt.Sprintf("at position %d", *r.At)
	}
	text := fmt.Sprintf("%s %s %s", r.Status, r.Kind, name)
	if r.Because != "" {
		text += ": " + r.Because
	}
	_, err := fmt.Fprintln(w, terminal.Printable(strings.ReplaceAll(text, "\n", "; ")))
	return err
}

func printSyncSummary(a *cli.App, w io.Writer, sum replicate.SyncSummary, dryRun bool) error {
	if a.JSON() {
		return terminal.PrintJSON(w, map[string]replicate.SyncSummary{"summary": sum})
	}
	text := fmt.Sprintf("%s: looked at %d of %d by %s", sum.Kind, sum.Seen, sum.Source, sum.By)
	if sum.Why != "" {
		text += " (" + sum.Why + ")"
	}
	text += fmt.Sprintf(": %d held, %d stored", sum.Held, sum.Stored)
	if dryRun {
		text = fmt.Sprintf("%s, %d missing", strings.TrimSuffix(text, fmt.Sprintf(", %d stored", sum.Stored)), sum.Missing)
	}
	for _, part := range []struct {
		n    uint64
		what string
	}{{sum.Conflicts, "conflicts"}, {sum.Refused, "refused"}, {sum.Unreadable, "unreadable"}, {sum.Gone, "positions without a record"}} {
		if part.n > 0 {
			text += fmt.Sprintf(", %d %s", part.n, part.what)
		}
	}
	if !sum.Complete {
		text += "; not complete"
	}
	_, err := fmt.Fprintln(w, terminal.Printable(text))
	return err
}

// explainSync adds an exit code and a hint to an error from a sync.
func explainSync(err error) error {
	set := func(code int, reason, hint string) error {
		return &terminal.Failure{Code: code, Reason: reason, Message: err.Error(), Hint: hint}
	}
	switch {
	case errors.Is(err, replicate.ErrNoKind):
		return set(terminal.ExitNotFound, "not-found", "check the kind's name; a server knows a kind once there is a record of it")
	case errors.Is(err, replicate.ErrNotProven):
		return set(terminal.ExitDenied, "code-needed", "give the code of the second factor: --target-code-file FILE; or log in as a node's account for replicators")
	case errors.Is(err, replicate.ErrPrivate):
		return set(terminal.ExitDenied, "private-kind", "one record was offered and refused, and no others were sent; leave out this kind")
	case errors.Is(err, replicate.ErrTooMany):
		return set(terminal.ExitFailure, "too-many-records", "copy them in parts: --from and --to")
	}
	return explainServer(err)
}
