package recordcmd

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/node/base/problem"
	"pyvnode/node/client"
	"pyvnode/node/core/operations"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
	"pyvnode/node/frontend/localapi"
)

// documentFlags implements "put --json".
type documentFlags struct {
	json, key, time string
	ifAbsent        bool
	ifNewest        string
	replaces        string
	to              []string
	public          bool
}

func (d *documentFlags) addFlags(flags *pflag.FlagSet) {
	flags.StringVar(&d.json, "json", "", "store this JSON document, which can be any value")
	flags.StringVar(&d.key, "key", "", "with --json: the name of the thing that the record is about; needs --replaces or --time")
	flags.StringVar(&d.time, "time", "", "with --json: the event's own time, the same on every retry (default: now)")
	flags.StringVar(&d.replaces, "replaces", "", `with --key: the content IDs of its current records, separated by commas; or "none", or "current"`)
	flags.StringArrayVar(&d.to, "to", nil, "with --json: keep the document off the ledger, and give it only to this party, or to all; repeat for more")
	flags.BoolVar(&d.public, "public", false, "with --key: publish the document although it replaces a private record")
	flags.BoolVar(&d.ifAbsent, "if-absent", false, "with --key: store it only if this party has no record with the key yet")
	flags.StringVar(&d.ifNewest, "if-newest", "", "with --key: store it only if this party's newest record with the key is this content ID or NETWORK/ORIGIN/SEQ")
}

// check rejects flags that would have no effect.
func (d *documentFlags) check(cmd *cobra.Command, args []string) error {
	given := cmd.Flags().Changed
	hasOtherInput := len(args) > 0 || given("payload") || given("file") || given("stdin")
	switch {
	case given("json") && hasOtherInput:
		return terminal.UsageError("give one of: --json, key=value arguments, --payload, --file, --stdin", terminal.HelpHint(cmd))
	case !given("json") && (given("key") || given("time")):
		return terminal.UsageError("--key and --time require --json", terminal.HelpHint(cmd))
	case !given("json") && (given("to") || given("public")):
		return terminal.UsageError("--to and --public require --json", "with --batch, give to or public on each line")
	case given("to") && (len(d.to) == 0 || slices.Contains(d.to, "")):
		return terminal.UsageError("--to is empty", "name a party, or this one to keep the document on this node")
	case !utf8.ValidString(d.key) && given("to"):
		return terminal.UsageError("the key of a private record must be valid UTF-8", "")
	case given("key") && d.key == "":
		return terminal.UsageError("--key is empty", "")
	case (d.ifAbsent || given("if-newest")) && !given("key"):
		return terminal.UsageError("--if-absent and --if-newest require --key", "with --batch, give if_absent or if_newest on each line")
	case given("replaces") && !given("key"):
		return terminal.UsageError("--replaces requires --key", "with --batch, give replaces on each line")
	case given("replaces") && d.replaces == "":
		return terminal.UsageError("--replaces is empty", `for a new key, give "none"`)
	case given("if-newest") && d.ifNewest == "":
		return terminal.UsageError("--if-newest is empty", "to require that there is no record yet, give --if-absent")
	case given("batch") && !given("file") && !given("stdin"):
		return terminal.UsageError("--batch requires --file or --stdin", terminal.HelpHint(cmd))
	}
	return nil
}

// replaced returns the value of --replaces, or nil if it was not given.
func (d *documentFlags) replaced() *client.Replaced {
	switch d.replaces {
	case "":
		return nil
	case "none":
		return client.Replacing()
	case "current":
		return &client.Replaced{Current: true}
	}
	return client.Replacing(strings.Split(d.replaces, ",")...)
}

func (d *documentFlags) put(ctx context.Context, a *cli.App, kind string, waiting *cli.WaitFlags) (err error) {
	if kind == "" {
		return errNoKind
	}
	req := intake.PutRequest{
		Kind:     kind,
		JSON:     []byte(d.json),
		Key:      d.key,
		IfAbsent: d.ifAbsent,
		Replaces: d.replaced(),
		To:       d.to,
		Public:   d.public,
	}
	if d.ifNewest != "" {
		req.IfNewest = &d.ifNewest
	}
	if d.time != "" {
		if req.Time, err = problem.ParseMoment(d.time, false); err != nil {
			return terminal.UsageError("--time: "+err.Error(), "")
		}
	}

	put := func(w *intake.Writer) error {
		out, err := operations.PutRecord.Run(ctx, a.Caller(), w, req)
		if err != nil {
			return err
		}
		waiting.Add(out)
		return printDocumentPut(a, w.Genesis().Network(), "", out)
	}
	return localapi.AcrossSwitch(ctx, a.Config.Data(), func() error { return a.WithWriter(ctx, put) })
}

// printDocumentPut is like printPut, but its JSON also has the reference that the HTTP API returns.
func printDocumentPut(a *cli.App, network ledger.Hash, file string, out records.Outcome) error {
	if !a.JSON() {
		return printPut(a, a.Stdout, file, out)
	}

	result := putResultOf(out.Result(file))
	result.Newest = intake.NewestOf(out.Err)
	result.Current = intake.CurrentOf(out.Err)
	switch out.Fate {
	case records.Stored:
		result.Ref = records.PlaceRef(network, out.Ack.Ref)
	case records.Duplicate:
		result.Ref = records.PlaceRef(cmp.Or(out.Ended, network), out.Held)
	}
	return terminal.PrintJSON(a.Stdout, result)
}
