package nodecmd

import (
	"cmp"
	"fmt"
	"io"
	"slices"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
)

// syncReport is the result of "sync".
type syncReport struct {
	Synced   bool        `json:"synced"` // at least one peer has the same ledger
	Network  ledger.Hash `json:"network"`
	Name     string      `json:"name"`
	Entries  uint64      `json:"entries"`
	Digest   ledger.Hash `json:"digest"`
	Agreeing int         `json:"agreeing"` // peers with that digest, including those that are not parties
	// Parties lists the other parties.
	Parties  []health.PartySync `json:"parties"`
	Warnings []health.Warning   `json:"warnings"`
}

// syncReasons are the reason codes of the node's warnings that matter for a sync.
var syncReasons = []string{
	"frozen-log", "alarm", health.KindTwoSuccessors, health.RecordsDropped, "not-admitted", "other-network", "upgrade", "old-release",
}

// reportSync prints the result of a sync, and returns the reason why it failed.
func reportSync(a *cli.App, result *cli.SyncResult) error {
	state, status, stalled := result.State, result.Status, result.Stalled
	report := &syncReport{
		Synced:   stalled == nil,
		Network:  status.Network,
		Name:     status.Name,
		Entries:  state.Entries,
		Digest:   state.Digest,
		Agreeing: state.Agreeing,
		Parties:  append([]health.PartySync{}, state.Parties...),
		Warnings: []health.Warning{},
	}
	if report.Synced {
		report.Warnings = append(report.Warnings, state.Warnings()...)
		for _, w := range state.Files.Warnings {
			w.Hint = problem.Commands(cli.CommandOf).Hint(w.Hint, w.ToDo)
			report.Warnings = append(report.Warnings, w)
		}
	}
	for _, w := range status.With(cli.CommandOf).Warnings {
		if slices.Contains(syncReasons, w.Reason) {
			report.Warnings = append(report.Warnings, w)
		}
	}

	if a.JSON() {
		return cmp.Or(terminal.PrintJSON(a.Stdout, report), stalled)
	}
	err := a.Buffered(func(w io.Writer) error { return report.print(w, status.Parties) })
	for _, w := range report.Warnings {
		a.PrintWarning(w)
	}
	return cmp.Or(err, stalled)
}

func (r *syncReport) print(w io.Writer, names ledger.Parties) error {
	rows := [][2]string{
		{"network", fmt.Sprintf("%s (%s)", r.Name, r.Network.Short())},
		{"entries", fmt.Sprintf("%d in this network", r.Entries)},
		{"digest", r.Digest.String()},
	}

	same := 0
	for _, p := range r.Parties {
		label := "NOT reached"
		switch {
		case p.Same:
			label = "reached"
			same++
		case p.Reached && p.Result == health.ResultRefused:
			label = "REFUSES"
		case p.Reached:
			label = "DIFFERS"
		}
		rows = append(rows, [2]string{label, cli.Party(names, p.Origin)}, [2]string{"", p.Describe()})
	}
	if err := terminal.Pairs(w, rows...); err != nil || !r.Synced {
		return err
	}

	with := fmt.Sprintf("%d of %s", same, problem.Plural(len(r.Parties), "party", "parties"))
	switch others := r.Agreeing - same; {
	case len(r.Parties) == 0:
		with = problem.Plural(others, "peer", "peers")
	case others > 0:
		with += " and " + problem.Plural(others, "other peer", "other peers")
	}
	return terminal.PrintLine(w, "%s: this node has the same ledger as %s.", syncHeadline(r.Parties), with)
}

// syncHeadline begins the last line of a completed sync. Another observer's copy may be as stale as this
// node's, so it does not justify "Synced".
func syncHeadline(parties []health.PartySync) string {
	switch {
	case len(parties) == 0, slices.ContainsFunc(parties, func(p health.PartySync) bool { return p.Same }):
		return "Synced"
	case slices.ContainsFunc(parties, func(p health.PartySync) bool { return p.Reached }):
		return "No party agrees"
	}
	return "No party answered"
}

// blameDisk replaces the error of a stalled sync if the cause is this node's disk, and not its peers.
func blameDisk(stalled error, status *health.Status) error {
	disk := status.DiskWarning()
	if stalled == nil || disk == nil {
		return stalled
	}
	return problem.Refuse(problem.ClassUnreachable, "not-synced", "check the disk and run the command again; it resumes",
		"the sync has stalled: %s", disk.Message)
}
