package recordcmd

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/client"
	"pyvnode/node/core/operations"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
	"pyvnode/node/frontend/localapi"
)

// putResult is the output of "put" for one record.
type putResult struct {
	records.PutResult
	Ref string `json:"ref,omitempty"` // NETWORK/ORIGIN/SEQ, with --json and --batch
	// Newest is this party's newest record with the key. It is set only if a condition has failed.
	Newest string `json:"newest,omitempty"`
	// Current lists the key's current records. It is set only if replaces was out of date.
	Current *client.Replaced  `json:"current,omitempty"`
	Error   *terminal.Failure `json:"error,omitempty"` // includes the exit code
}

func putResultOf(r records.PutResult) putResult {
	out := putResult{PutResult: r}
	if r.Error != nil {
		out.Error = terminal.FailureOf(r.Error.With(cli.CommandOf))
	}
	return out
}

var errNoKind = terminal.UsageError("no kind given", "name the kind of the record with --kind")

// fileFlags says where and how "put" reads many records.
type fileFlags struct {
	files    []string // standard input if empty
	batch    bool
	failFast bool
}

func newPutCmd(a *cli.App) *cobra.Command {
	var (
		kind, payload string
		stdin         bool
		source        fileFlags
		document      documentFlags
		waiting       cli.WaitFlags
	)
	cmd := &cobra.Command{
		Use:   "put --kind KIND {KEY=VALUE … | --payload JSON | --json JSON} | put [--kind KIND] [--batch] {--file FILE … | --stdin}",
		Short: "Store records in this node's log",
		Long: `Stores records in this node's log. key=value arguments or --payload create one record; see "pyvnode
mint" for the syntax. --file and --stdin read one record per line: output of "pyvnode mint" or "pyvnode export", or,
with --kind, record objects or packed text. To notarise a PDF, a scan or any other file, use "pyvnode file add".

--json stores any JSON document. With --key and --time, repeating the command stores nothing new, on any node. With
--batch, each line of --file or --stdin is such a request: {"kind": …, "json": …, "key": …, "time": …}.

--replaces makes the document the current value of its key, which "pyvnode state" shows. Give the content IDs of the
key's current records, whichever parties wrote them, or "none" for a new key. If the key has changed meanwhile, the
command fails with "condition-failed", and names its current records. It needs no --time, and is safe to repeat.
"current" replaces whatever this node has, and needs --time. The key itself becomes readable in the ledger.

--to makes the record private: the ledger gets only a salted hash, and only the parties that you name get the document.
Every reader of the ledger still sees the writer, the recipients, the kind, the key, the time and the rough size. The
node must be running. --wait received waits until each recipient says that it has the document. A record without --to
replaces a private one only with --public. In a batch, the fields are to and public. See "pyvnode help private-records".

--if-absent stores the document only if this party has no record with its kind and key yet. --if-newest REF requires
that the one it stored last is REF, as "pyvnode history" shows it. Other parties' records do not count. Otherwise the
command fails with "condition-failed", and names the newest record. In a batch, the fields are if_absent and if_newest.

A record is reported as stored once it would survive a power cut. Storing it again changes nothing. A failed line does
not stop the others unless you give --fail-fast.

If the network has other writers, the node must be running, because it checks its log against its peers before signing.
--alone skips this, and forks the log unless this directory is the only and newest copy.

--wait waits until the cosigners vouch for the records. On a timeout they are still stored, and the exit code is 8.
--wait receipt also waits for the signatures that a ledger receipt needs. Other nodes can then give receipts for the
records while this one is offline.`,
		Example: `  pyvnode put --kind ballot choice=yes
  pyvnode put --kind delivery --json '{"intact": true}' --key order-17 --time 2026-11-22T18:00:00Z
  pyvnode put --kind order --json '{"status": "ordered"}' --key A1 --replaces none
  pyvnode put --kind invoice --json '{"eur": 900}' --key A1 --replaces none --to Buyer
  pyvnode put --file gifts.ndjson
  pyvnode mint --kind ballot choice=no | pyvnode put --stdin`,
		Args: terminal.Arguments(cobra.ArbitraryArgs),
		RunE: func(cmd *cobra.Command, args []string) error {
			if kind != "" {
				if err := ledger.CheckKind(kind); err != nil {
					return terminal.UsageError("--kind: "+err.Error(), "")
				}
			}
			if err := document.check(cmd, args); err != nil {
				return err
			}

			waiting.LikeAPI = waiting.Want == string(records.Confirmed) || source.batch || cmd.Flags().Changed("json")
			if cmd.Flags().Changed("json") {
				return a.PutAndWait(cmd.Context(), &waiting, func() error { return document.put(cmd.Context(), a, kind, &waiting) })
			}
			if len(source.files) == 0 && !stdin {
				return a.PutAndWait(cmd.Context(), &waiting, func() error { return putOne(a, cmd, kind, args, payload, &waiting) })
			}
			if cli.CountTrue(len(args) > 0, cmd.Flags().Changed("payload"), len(source.files) > 0, stdin) > 1 {
				return terminal.UsageError("give one of: key=value arguments, --payload, --file, --stdin", terminal.HelpHint(cmd))
			}
			return a.PutAndWait(cmd.Context(), &waiting, func() error {
				// Wait out any switch of networks first, because the input cannot be read again for
				// a retry.
				localapi.AwaitSwitch(cmd.Context(), a.Config.Data())
				return a.WithWriter(cmd.Context(), func(w *intake.Writer) error {
					return putFiles(cmd.Context(), a, w, kind, source, &waiting)
				})
			})
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&kind, "kind", "", "kind of the records")
	flags.StringVar(&payload, "payload", "", "make one record of this JSON object and store it")
	flags.StringArrayVar(&source.files, "file", nil, "store the records in this file; repeat for more")
	flags.BoolVar(&stdin, "stdin", false, "store the records on standard input")
	terminal.AddSettings(flags, terminal.OfWriting)
	flags.BoolVar(&source.failFast, "fail-fast", false, "stop at the first record that cannot be stored")
	flags.BoolVar(&source.batch, "batch", false, "each line is a request with a JSON document, as in the HTTP API's batches")
	document.addFlags(flags)
	waiting.AddFlags(flags)
	flags.Lookup("wait").Usage = "wait until the records are recorded, backed, confirmed or received, or have a receipt"
	return cmd
}

func putOne(a *cli.App, cmd *cobra.Command, kind string, args []string, payload string, waiting *cli.WaitFlags) error {
	dict, err := readPayload(cmd, args, payload)
	if err != nil {
		return err
	}
	if kind == "" {
		return errNoKind
	}
	ctx := cmd.Context()
	put := func(w *intake.Writer) error {
		if err := w.CheckWritable(kind); err != nil {
			return err
		}
		r, err := a.Mint(ctx, dict, w.Genesis().StrengthOf(kind))
		if err != nil {
			return err
		}
		normal, err := r.Normal()
		if err != nil {
			return err
		}
		out, err := operations.PutMinted.Run(ctx, a.Caller(), w, records.Input{Kind: kind, Text: normal})
		if err != nil {
			return err
		}
		waiting.Add(out)
		return printPut(a, a.Stdout, "", out)
	}
	return localapi.AcrossSwitch(ctx, a.Config.Data(), func() error { return a.WithWriter(ctx, put) })
}

// putFiles stores the records in files or on standard input.
func putFiles(ctx context.Context, a *cli.App, w *intake.Writer, kind string, source fileFlags, waiting *cli.WaitFlags) error {
	if kind != "" {
		if err := w.CheckWritable(kind); err != nil {
			return err
		}
	}
	var all records.Summary
	var empty []string
	var binary string // the name of a binary file, if there is one
	put := func(name string, in io.Reader) error {
		p := a.Progress("storing", "records", 0)
		defer p.Stop()

		var done uint64
		stream := operations.RecordStream{Inputs: records.Lines(in, kind), AreRequests: source.batch, FailFast: source.failFast}
		stream.Report = func(out records.Outcome) error {
			done++
			p.Set(done)
			waiting.Add(out)
			if source.batch {
				return printDocumentPut(a, w.Genesis().Network(), name, out)
			}
			return printPut(a, a.Stdout, name, out)
		}
		sum, err := operations.PutRecords.Run(ctx, a.Caller(), w, stream)
		all.Add(sum)
		if err == nil && sum.Total() == 0 {
			empty = append(empty, cmp.Or(name, standardInput))
		}
		return records.OfSource(cmp.Or(name, standardInput), err)
	}
	var err error
	if len(source.files) == 0 {
		err = put("", a.Stdin)
	}
	for _, name := range source.files {
		if err == nil && (!source.failFast || all.Bad() == 0) {
			err = terminal.WithFile(name, func(f *os.File) error {
				if isBinary(f) {
					binary = name
				}
				return put(name, f)
			})
		}
	}
	a.Talk("%s", terminal.SummaryText(all))
	if failure := cmp.Or(err, all.Err()); failure != nil && binary != "" && all.Bad() == all.Total() {
		return adviseFileAdd(binary, failure, err != nil)
	}
	if err != nil {
		return err
	}
	if err := all.Err(); err != nil || len(empty) == 0 {
		return err
	}
	return problem.Empty(problem.ClassBad, strings.Join(empty, ", "), "nothing was stored from it: it has no records")
}

// printPut prints one outcome unbuffered, so that a program piping in records can follow along.
func printPut(a *cli.App, w io.Writer, file string, out records.Outcome) error {
	if a.JSON() {
		return terminal.PrintJSON(w, putResultOf(out.Result(file)))
	}
	where := ""
	if out.Line > 0 {
		where = fmt.Sprintf("line %d", out.Line)
		if file != "" {
			where = file + " " + where
		}
	}
	if out.Warning != "" {
		a.Talk("warning: %s", terminal.Printable(out.Warning))
	}
	switch out.Fate {
	case records.Stored:
		if out.IsPrivate { // The commands for files take the content ID.
			return terminal.PrintLine(w, "stored %v %v private %v", out.Header, out.Ack.Ref, out.ContentID)
		}
		return terminal.PrintLine(w, "stored %v %v", out.Header, out.Ack.Ref)
	case records.Duplicate:
		return terminal.PrintLine(w, "duplicate %v of %v", out.Header, records.PlaceRef(out.Ended, out.Held))
	case records.Conflict:
		return terminal.PrintLine(w, "conflict %s: %v is held with other content as %v", where, out.Header, records.PlaceRef(out.Ended, out.Held))
	}
	return terminal.PrintLine(w, "%s %s: %s", out.Fate, where, explain.Why(out.Err))
}
