package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"regexp"
	"slices"

	"github.com/spf13/cobra"

	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/proof"
	"pyvnode/node"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/health"
	"pyvnode/node/core/records"
	"pyvnode/node/frontend/localapi"
)

// ReadChain returns the chain of handovers in file, which may also be a genesis document or an entry
// file. If file is empty, it returns the chain of the data directory.
func (a *App) ReadChain(file string) (*handover.Chain, error) {
	return a.ReadChainWithHint(file, GenesisHint)
}

// GenesisHint tells a user without a ledger how to give the genesis document.
const GenesisHint = "name the genesis document of the network with --genesis"

// ReadChainWithHint is like [App.ReadChain], but gives this hint if the data directory has no ledger.
func (a *App) ReadChainWithHint(file, hint string) (*handover.Chain, error) {
	if file != "" {
		return records.ReadChain(file)
	}
	if err := a.Config.DataError(); err != nil {
		return nil, err
	}
	chain, err := datadir.ReadChain(a.Config.Data())
	if errors.Is(err, fs.ErrNotExist) {
		return nil, terminal.UsageError(err.Error(), hint)
	}
	return chain, err
}

// ChainAt returns the chain of a data directory or an entry file, or nil if it cannot be read.
// Opening or auditing the ledger reports why.
func ChainAt(path string) *handover.Chain {
	read := datadir.ReadChain
	if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() {
		read = records.ReadChain
	}
	chain, _ := read(path)
	return chain
}

// networkField matches the network ID in a certificate, which is canonical JSON.
var networkField = regexp.MustCompile(`"network":"([0-9a-f]{64})"`)

// WarnOfMissingSightings names the cosigners of which a new receipt has no sighting.
func (a *App) WarnOfMissingSightings(e *proof.Existence) {
	for _, missing := range e.NotShown {
		a.Talk("warning: found no sighting by %s, so the receipt may prove only a later time. Keep any earlier receipt", missing.Party)
	}
}

// GenesisFor returns the document of the network that a receipt or a certificate names. If the chain
// lacks it, it returns the newest, against which the file then fails its check.
func GenesisFor(chain *handover.Chain, raw []byte) *ledger.Genesis {
	var network ledger.Hash
	if r, err := proof.ParseReceipt(raw); err == nil {
		network = r.Entry.Header.Network
	} else if found := networkField.FindSubmatch(raw); found != nil {
		network, _ = ledger.ParseHash(string(found[1])) // the pattern admits only hashes
	}
	return cmp.Or(chain.Find(network), chain.Last())
}

// Lineage tells the reader of a verified file which network ID to compare.
type Lineage struct {
	// First is the earliest network from which only certified handovers lead to the file's network.
	// It is zero if that is the file's network itself.
	First ledger.Hash `json:"first_network,omitzero"`
	// Uncertified is set if the chain has an uncertified link before First.
	Uncertified bool `json:"uncertified,omitempty"`

	root *ledger.Genesis
}

// LineageOf returns the lineage of a network in a chain.
func LineageOf(chain *handover.Chain, network ledger.Hash) Lineage {
	i := chain.Index(network)
	if i < 0 {
		return Lineage{}
	}
	l := Lineage{root: chain.Root(i)}
	if l.Uncertified = l.root != chain.First; l.root.Network() != network {
		l.First = l.root.Network()
	}
	return l
}

// Rows returns the lineage as rows for [terminal.Pairs].
func (l Lineage) Rows() (rows [][2]string) {
	if !l.First.IsZero() {
		rows = append(rows, [2]string{"first network", l.First.String()}, [2]string{"", l.root.Name + "; its parties approved each change since"})
	}
	if l.Uncertified {
		rows = append(rows, [2]string{"WARNING", fmt.Sprintf("not approved by the earlier parties: %q replaced their network without their signatures", l.root.Name)})
	}
	return rows
}

// InNetwork returns a phrase that names an earlier network, or nothing for the current one.
func InNetwork(ended ledger.Hash) string {
	if ended.IsZero() {
		return ""
	}
	return " in the earlier network " + ended.Short()
}

// WithChainReader is like [App.WithFileReader] for commands that cover all networks. If network is
// not empty, it reads that network alone.
func (a *App) WithChainReader(ctx context.Context, file, network string, do func(*records.Reader) error) error {
	return a.WithFileReader(ctx, file, func(r *records.Reader) (err error) {
		if network == "" {
			return do(r)
		}
		if network != "current" {
			if r, err = r.FindNetwork(ctx, network); err != nil {
				return err
			}
		}
		return do(records.Alone(r))
	})
}

// qualify marks all later JSON results as incomplete if r lacks an earlier ledger. It checks r only
// when a result is printed, since an import can complete the chain. Call the returned function
// before closing r.
func (a *App) qualify(r *records.Reader) (warn func()) {
	if r.Genesis().Predecessor != nil {
		a.MarkResults(func() bool { return len(datadir.MissingWarnings(r)) > 0 })
	}
	return func() { a.warnIncomplete(datadir.MissingWarnings(r)) }
}

// qualifyRunning is like [App.qualify] for the node that runs on data.
func (a *App) qualifyRunning(ctx context.Context, c *localapi.Client, data string) (warn func()) {
	a.warnMayLack(health.ReadRestoreState(data).DoubtWarning())
	warnings := a.chainWarnings(ctx, c, data)
	if slices.ContainsFunc(warnings, func(w health.Warning) bool { return w.Reason == problem.EarlierMissing }) {
		a.MarkResults(func() bool { return true })
	}
	return func() { a.warnIncomplete(warnings) }
}

// warnIncomplete prints the warning of a missing earlier ledger, if warnings has one. It does so once
// per command, and even with --quiet, because the warning qualifies the result.
func (a *App) warnIncomplete(warnings []health.Warning) {
	for _, w := range warnings {
		if w.Reason != problem.EarlierMissing || a.warnedIncomplete {
			continue
		}
		a.warnedIncomplete = true
		a.PrintWarning(w)
	}
}

// PrintWarning prints a warning on standard error, even with --quiet.
func (a *App) PrintWarning(w health.Warning) {
	if a.JSON() {
		a.Log.Warn(w.Message, "reason", w.Reason, "hint", w.Hint)
		return
	}

	rows := [][2]string{{"WARNING", w.Message}}
	if w.Hint != "" {
		rows = append(rows, [2]string{"", w.Hint})
	}
	_ = terminal.Pairs(a.Stderr, rows...) // nowhere to report a failure
}

// WarnOfSuspension warns if the node refuses readers that its access records admit.
func (a *App) WarnOfSuspension() {
	for _, w := range health.SuspendedWarnings(a.Config.Data()) {
		a.PrintWarning(w)
	}
}

// ReadableCopy returns the directory from which to read the records of a data directory. If that is
// its [datadir.Dir.KeptCopy], it warns that results are incomplete.
func (a *App) ReadableCopy(ctx context.Context, data string) string {
	kept := node.DataDir(data).KeptCopy(ctx)
	if kept == "" {
		return data
	}

	w := health.Warning{
		Reason:  problem.EarlierMissing,
		Message: "newer records are left out: this node is following a change of parties, so this is its last copy, " + kept,
		Hint:    "sync while a party is online",
	}
	if health.HasMarker(data, health.RefusedFile) {
		w.Reason = "not-admitted"
		w.Message = "newer records are left out: the parties refuse this node, so this is its last copy, " + kept
		w.Hint = health.AdmissionHint
	}
	a.PrintWarning(w)
	return kept
}

// chainWarnings returns the warnings of the node that runs on data, if its network has a predecessor.
func (a *App) chainWarnings(ctx context.Context, c *localapi.Client, data string) []health.Warning {
	if g, err := records.OwnGenesis(data); err == nil && g.Predecessor == nil {
		return nil
	}
	s, err := c.Status(ctx)
	if err != nil {
		a.Log.Warn("cannot check that the node has all earlier ledgers", "error", err)
		return nil
	}
	return s.Warnings
}

// AddNetworkFlag adds --network, for [App.WithChainReader].
func AddNetworkFlag(cmd *cobra.Command, network *string) {
	cmd.Flags().StringVar(network, "network", "", `only one network of the chain: its ID, or "current"`)
}

// ReadGenesis reads the genesis document from file, or from the data directory if file is empty.
func (a *App) ReadGenesis(file string) (*ledger.Genesis, error) {
	chain, err := a.ReadChain(file)
	if err != nil {
		return nil, err
	}
	return chain.Last(), nil
}

// OwnGenesis returns the genesis document of the data directory.
func (a *App) OwnGenesis() (*ledger.Genesis, error) {
	if err := a.Config.DataError(); err != nil {
		return nil, err
	}
	return records.OwnGenesis(a.Config.Data())
}
