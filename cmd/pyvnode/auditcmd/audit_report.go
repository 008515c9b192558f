package auditcmd

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/ledger"
	"pyvnode/ledger/audit"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
	"pyvnode/node/services/recount"
)

// auditResult is everything that "audit" and "check" print.
type auditResult struct {
	path         string
	knownNetwork bool
	report       *audit.Report
	checks       health.Checks

	cli.Lineage
	Final   *bool           `json:"final,omitempty"` // see isFinal
	Recount *recount.Report `json:"recount,omitempty"`
	Verdict *health.Verdict `json:"verdict"`
	Check   *health.Check   `json:"check,omitempty"` // set by "check"
}

func (res *auditResult) print(a *cli.App) error {
	if a.JSON() {
		return res.printJSON(a.Stdout)
	}
	return a.Buffered(res.printText)
}

// printJSON prints the report and the exported fields as one object. Embedding cannot do that,
// because the report has its own MarshalJSON method.
func (res *auditResult) printJSON(w io.Writer) error {
	head, err := json.Marshal(res.report)
	if err != nil {
		return err
	}
	tail, err := json.Marshal(res)
	if err != nil {
		return err
	}
	return terminal.PrintJSON(w, json.RawMessage(slices.Concat(head[:len(head)-1], []byte(","), tail[1:])))
}

// printText prints the report for people. Its last line is the verdict.
func (res *auditResult) printText(w io.Writer) error {
	r := res.report
	err := terminal.Pairs(w, res.rows()...)

	for _, f := range res.Verdict.Forks {
		err = errors.Join(err, printFork(w, f))
	}
	for _, f := range r.Findings {
		err = errors.Join(err, terminal.PrintLine(w, "finding: %s", findingText(f, r.Parties)))
	}
	if more := r.FindingsAll - uint64(len(r.Findings)); more > 0 {
		err = errors.Join(err, terminal.PrintLine(w, "and %d more", more))
	}
	if res.Recount != nil {
		err = errors.Join(err, printRecount(w, res.Recount))
	}

	for _, text := range res.Verdict.NotChecked {
		err = errors.Join(err, terminal.PrintLine(w, "not checked: %s", text))
	}
	if res.Check != nil {
		return errors.Join(err, printCheck(w, res.Check))
	}
	return errors.Join(err, terminal.PrintLine(w, "%s", res.Verdict.Summary))
}

// findingText describes a finding, with the name of the party in whose log it is.
func findingText(f audit.Finding, parties ledger.Parties) string {
	if f.Origin == nil {
		return f.String()
	}
	return strings.Replace(f.String(), f.Origin.String(), cli.Party(parties, *f.Origin), 1)
}

func accused(f audit.Fork) string { return cli.Party(ledger.Parties{f.Origin: f.Name}, f.Origin) }

func printFork(w io.Writer, f health.JudgedFork) error {
	var notes []string
	switch {
	case f.Severity == health.SeverityFailure:
		notes = []string{"FAILED: " + f.Message, f.Remedy}
	case f.Severity == health.SeverityWarning:
		notes = []string{"WARNING: " + f.Message, f.Remedy}
	case !f.Acknowledged.IsZero():
		notes = []string{"acknowledged on " + f.Acknowledged.Format(time.DateOnly)}
	}

	what := fmt.Sprintf("%s is frozen at entry %d%s: it %s", accused(f.Fork), f.Seq, cli.InNetwork(f.Ended), f.What)
	if f.Kind == health.KindTwoSuccessors {
		what = f.Name + " signed two successors" + cli.InNetwork(f.Ended)
	}

	err := terminal.PrintLine(w, "evidence: %s (%s)", what, f.ID.Short())
	for _, text := range notes {
		err = errors.Join(err, terminal.Indented(w, text))
	}
	return err
}

// rows describes the ledger and the extent of the audit.
func (res *auditResult) rows() [][2]string {
	r := res.report
	read, entries := r.Entries, fmt.Sprint(r.Entries)
	if r.Incremental != nil {
		read -= r.Incremental.Skipped
		entries += fmt.Sprintf(", of which this audit read %d; earlier audits checked the rest", read)
	}
	rate := float64(read) / max(r.Duration.Seconds(), 1e-6)
	rows := [][2]string{{"audited", res.path}, {"source", r.Source}}
	if r.Name != "" {
		rows = append(rows, [2]string{"network", fmt.Sprintf("%s (%s)", r.Name, r.Network)})
		whence := "self-declared; verify it with --network"
		if res.knownNetwork {
			whence = "matches --network"
		}
		rows = append(append(rows, [2]string{"", whence}), res.Rows()...)
	}
	rows = append(rows, coverageRows(r.Networks)...)
	rows = append(rows,
		[2]string{"entries", entries},
		[2]string{"records", fmt.Sprintf("%d sound", r.Records)},
		[2]string{"signatures", fmt.Sprintf("%d checked", r.Signatures)},
	)
	if r.IndexRows > 0 {
		rows = append(rows, [2]string{"index rows", fmt.Sprintf("%d compared", r.IndexRows)})
	}
	if c := r.Counted; c != nil {
		confirmed := cli.ConfirmedText(c.Events, c.Quorum, c.Cosigners)
		if len(r.Networks) > 1 {
			confirmed = "in the newest network, " + confirmed
		}
		rows = append(rows, [2]string{"confirmed", confirmed})
		for _, alarm := range c.Alarms {
			rows = append(rows, [2]string{"ALARM", alarm.Describe(r.Parties)})
		}
	}
	if len(r.Evidence) > 0 {
		rows = append(rows, [2]string{"disputed", problem.Plural(r.Disputed, "entry", "entries")})
	}
	if r.Digest != nil {
		rows = append(rows, [2]string{"digest", r.Digest.String()})
	}
	if res.Final != nil && *res.Final {
		rows = append(rows, [2]string{"", "this is the final ledger that the successor network names"})
	} else if res.Final != nil {
		rows = append(rows, [2]string{"", "this is NOT the final ledger that the successor network names"})
	}
	rows = append(rows, [2]string{"time", fmt.Sprintf("%v (%.0f entries/s)", r.Duration.Round(time.Millisecond), rate)})
	for _, warning := range r.Warnings {
		rows = append(rows, [2]string{"WARNING", warning.Message})
	}
	return rows
}

// coverageRows lists the networks and handovers that an audit covered.
func coverageRows(networks []audit.Network) (rows [][2]string) {
	switch len(networks) {
	case 0:
		return nil
	case 1:
		return [][2]string{{"covered", "1 network, which has no predecessor"}}
	}

	audited := 0
	for _, n := range networks {
		text := "NOT audited"
		if n.Audited {
			audited++
			text = problem.Plural(n.Entries, "entry", "entries") + ", " + problem.Plural(n.Findings, "finding", "findings")
		}
		rows = append(rows, [2]string{"ledger", strings.TrimSpace(n.ID.Short()+" "+n.Name) + ": " + text})
		if n.Handover != nil {
			rows = append(rows, [2]string{"handover", handoverText(n.Handover)})
		}
	}
	return slices.Insert(rows, 0, [2]string{"covered", fmt.Sprintf("%d of %d networks, oldest first", audited, len(networks))})
}

func handoverText(h *audit.Handover) string {
	text := "NOT signed by a quorum"
	if h.Certified {
		text = fmt.Sprintf("signed by %s (%d needed)", problem.Plural(h.Signed, "party", "parties"), h.Quorum)
	}
	if h.Final {
		return text + "; the ledger matches"
	}
	return text + "; NO matching ledger"
}
