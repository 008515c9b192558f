package health_test

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/audit"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/proof"
	"pyvnode/node/core/health"
	"pyvnode/node/nodetest"
)

// forkIn returns two first entries of mallory as evidence.
func forkIn(t *testing.T, g *ledger.Genesis) *proof.Evidence {
	t.Helper()
	sign := func(n int) *ledger.Entry {
		return ledgertest.Sign(t, g, "mallory", &ledger.Log{Origin: ledgertest.Origin("mallory")}, n)
	}
	ev, err := proof.Fork(g, sign(1), sign(2))
	nodetest.Must(t, err)
	return ev
}

// severityIn returns the severity of a fork, and checks that the audit and the warnings agree on it.
func severityIn(t *testing.T, data string, f audit.Fork) health.Severity {
	t.Helper()
	acknowledged, _ := health.ReadAcknowledgements(data)
	report := &audit.Report{Network: ledger.Hash{1}, Entries: 1, Signatures: 1, Forks: []audit.Fork{f}}
	v := health.Judge(health.Checks{Report: report, Acknowledged: acknowledged})
	warnings := health.ForkWarnings(data, report.Forks)

	severity := v.Forks[0].Severity
	fails := severity == health.SeverityFailure
	if (v.Err("copy") != nil) != fails {
		t.Errorf("severity %s, but the audit ends with %v", severity, v.Err("copy"))
	}
	if (len(warnings) == 0) != (severity == health.SeveritySettled) || (len(warnings) > 0 && warnings[0].Grave != fails) {
		t.Errorf("severity %s, but the warnings are %+v", severity, warnings)
	}
	return severity
}

func TestSeverityOfForks(t *testing.T) {
	t.Parallel()
	const failure, warning, settled = health.SeverityFailure, health.SeverityWarning, health.SeveritySettled
	mallory := ledgertest.Origin("mallory")
	several, sole := ledgertest.Cosigned(ledgertest.Doc("alice", "bob", "mallory")), ledgertest.Doc("mallory")
	open := ledgertest.Cosigned(ledgertest.Doc("alice", "bob"))
	open.Open = true
	open.Members = nil

	for _, c := range []struct {
		name                   string
		doc                    ledger.GenesisDoc
		revoked, cited, backed bool
		current, earlier       health.Severity
	}{
		{name: "party", doc: several, current: failure, earlier: warning},
		{name: "two backed branches", doc: several, backed: true, current: failure, earlier: failure},
		{name: "sole writer", doc: sole, current: failure, earlier: failure},
		{name: "stranger", doc: open, current: warning, earlier: warning},
		{name: "stranger with two backed branches", doc: open, backed: true, current: failure, earlier: failure},
		{name: "revocation", doc: several, revoked: true, current: warning, earlier: settled},
		{name: "backdated revocation", doc: several, revoked: true, cited: true, current: failure, earlier: warning},
		{name: "sole writer's revocation", doc: sole, revoked: true, current: failure, earlier: failure},
	} {
		t.Run(c.name, func(t *testing.T) {
			g := ledgertest.Genesis(t, c.doc)
			ev := forkIn(t, g)
			if c.revoked {
				var err error
				ev, err = proof.Revoke(g, ledgertest.Key("mallory"), 0)
				nodetest.Must(t, err)
			}
			row := ledger.Row{Citation: ledger.Citation{Origin: mallory}, Frozen: new(ledger.Freeze)}
			if c.cited {
				row.Frozen.Cited = ledger.Hash{1}
			}
			alarms := []audit.Alarm{{Origin: ledgertest.Origin("bob")}}
			if c.backed {
				alarms = append(alarms, audit.Alarm{Origin: mallory})
			}

			f := audit.ForkOf(ev, g, ledger.Frontier{row}, alarms)
			if got := severityIn(t, t.TempDir(), f); got != c.current {
				t.Errorf("in the current network: %s, want %s", got, c.current)
			}
			f.Ended = g.Network()
			if got := severityIn(t, t.TempDir(), f); got != c.earlier {
				t.Errorf("in an earlier network: %s, want %s", got, c.earlier)
			}
		})
	}
}

func TestLaterContradictionAlertsAgain(t *testing.T) {
	t.Parallel()
	data := t.TempDir()
	g := ledgertest.Genesis(t, ledgertest.Cosigned(ledgertest.Doc("alice", "bob", "mallory")))
	fork := audit.ForkOf(forkIn(t, g), g, nil, nil)
	nodetest.Must(t, health.Acknowledge(data, fork, time.Now()))

	for name, c := range map[string]struct {
		change func(*audit.Fork)
		want   health.Severity
	}{
		"no change":         {func(*audit.Fork) {}, health.SeveritySettled},
		"change of parties": {func(f *audit.Fork) { f.Ended = g.Network() }, health.SeveritySettled},
		"new evidence":      {func(f *audit.Fork) { f.ID[0]++ }, health.SeverityFailure},
		"both backed":       {func(f *audit.Fork) { f.Alarms = []string{"alarm"} }, health.SeverityFailure},
	} {
		later := fork
		c.change(&later)
		if got := severityIn(t, data, later); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}

	nodetest.Must(t, os.WriteFile(filepath.Join(data, health.AcknowledgedFile), []byte("{"), 0o600))
	if got := severityIn(t, data, fork); got != health.SeverityFailure {
		t.Errorf("with a damaged file: %s, want a failure", got)
	}
}
