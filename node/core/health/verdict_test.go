package health

import (
	"testing"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/audit"
)

// cleanChecks returns the evidence that a passed check needs from the audit and the recount.
func cleanChecks() Checks {
	return Checks{
		Report:       &audit.Report{Network: ledger.Hash{1}, Entries: 1, Signatures: 1},
		KnownNetwork: true,
		Recount:      new(RecountSummary),
	}
}

func addWarning(reason string) func(*Checks) {
	return func(c *Checks) { c.Report.Warnings = []audit.Warning{{Reason: reason, Message: reason}} }
}

func TestAuditAndCheckNeedAllTheirEvidence(t *testing.T) {
	t.Parallel()
	const unqualified = "nothing found: everything that was checked is as it must be"
	now := time.Now()
	answers := Answers{
		Parties: []PartySync{{Same: true, Comparison: Comparison{}.With(ResultSame, now)}},
		Needed:  1,
	}

	for name, c := range map[string]struct {
		change    func(*Checks)
		outcome   Outcome
		qualified bool // the summary must differ from the plain "nothing found" text
		check     string
	}{
		"all evidence":       {func(*Checks) {}, OutcomePassed, false, CheckPassed},
		"a finding":          {func(c *Checks) { c.Report.FindingsAll = 1 }, OutcomeDamaged, true, CheckWrong},
		"a false result":     {func(c *Checks) { c.Recount.Failures = 1 }, OutcomeRecountFailed, true, CheckWrong},
		"unknown rules":      {func(c *Checks) { c.Recount.Uncounted = []Uncounted{{}} }, OutcomeUncounted, true, CheckUnchecked},
		"no entries":         {func(c *Checks) { c.Report = new(audit.Report) }, OutcomeEmpty, true, CheckUnchecked},
		"no recount":         {func(c *Checks) { c.Recount = nil }, OutcomePassed, false, CheckUnchecked},
		"no signatures":      {func(c *Checks) { c.Report.Signatures = 0 }, OutcomePassed, true, CheckUnchecked},
		"unfetched ledger":   {addWarning(warnIncomplete), OutcomeIncomplete, true, CheckUnchecked},
		"unaudited ledger":   {addWarning(audit.WarnNotAudited), OutcomePassed, true, CheckUnchecked},
		"short log":          {addWarning(warnShortLog), OutcomePassed, true, CheckUnchecked},
		"refused by parties": {addWarning(audit.WarnNotAdmitted), OutcomePassed, true, CheckUnchecked},
	} {
		checks := cleanChecks()
		c.change(&checks)

		v := Judge(checks)
		if v.Outcome != c.outcome || (v.Summary != unqualified) != c.qualified {
			t.Errorf("%s: the audit is %s: %s", name, v.Outcome, v.Summary)
		}
		check := Conclude(v, answers, now)
		if check.Result != c.check || (check.Err("copy") == nil) != (c.check == CheckPassed) {
			t.Errorf("%s: the check is %s, with error %v", name, check.Summary, check.Err("copy"))
		}
	}
}

func TestNoOtherRemarkHidesTheWarningsFromTheSummary(t *testing.T) {
	t.Parallel()
	acknowledgeFork := func(c *Checks) {
		var fork audit.Fork
		c.Report.Forks = []audit.Fork{fork}
		c.Acknowledged = Acknowledgements{fork.ID: {Time: time.Now(), Grave: true}}
	}
	skipSignatures := func(c *Checks) { c.Report.Signatures = 0 }

	for want, change := range map[string]func(*Checks){
		"nothing found in this copy, but see the 1 warning and the acknowledged evidence above": acknowledgeFork,
		"nothing found in this copy, but see the 1 warning above; signatures were not checked":  skipSignatures,
	} {
		checks := cleanChecks()
		checks.Recount.Warnings = []string{"overdrawn"}
		change(&checks)

		if got := Judge(checks).Summary; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestZeroValuesAssureNothing(t *testing.T) {
	t.Parallel()
	if new(Verdict).Err("copy") == nil {
		t.Error("a zero verdict passes")
	}
	if new(Check).Err("copy") == nil {
		t.Error("a zero check passes")
	}
	if c := Conclude(Judge(cleanChecks()), Answers{}, time.Now()); c.Result != CheckUnchecked {
		t.Errorf("without answers: %s", c.Summary)
	}
	if (SyncState{}).Complete() {
		t.Error("a zero sync is complete")
	}
	if mood, text := new(Status).Sentence(); mood != None {
		t.Errorf("a zero status is %s: %s", mood, text)
	}
}
