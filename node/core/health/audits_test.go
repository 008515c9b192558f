package health

import (
	"os"
	"path/filepath"
	"testing"

	"pyvnode/ledger/audit"
)

func TestOnlyAFullAuditEndsTheWarningOfDamage(t *testing.T) {
	t.Parallel()
	data := t.TempDir()
	keep := func(r audit.Report) func() error {
		return func() error { return NewAudits(data).Keep(&r) }
	}
	garble := func() error { return os.WriteFile(filepath.Join(data, AuditFile), []byte("{"), 0o600) }
	full := keep(audit.Report{Entries: 2, Signatures: 2})

	for _, step := range []struct {
		name string
		do   func() error
		want string
	}{
		{"a full audit", full, ""},
		{"an audit with a finding", keep(audit.Report{Entries: 2, Signatures: 2, FindingsAll: 1}), "audit-findings"},
		{"an audit without signatures", keep(audit.Report{Entries: 2}), "audit-findings"},
		{"damage to the result", garble, "old-audit"},
		{"another full audit", full, ""},
	} {
		if err := step.do(); err != nil {
			t.Fatalf("%s: %v", step.name, err)
		}

		got := ""
		for _, w := range DamageWarnings(NewAudits(data)) {
			got += w.Reason
		}
		if got != step.want {
			t.Errorf("after %s: got the warning %q, want %q", step.name, got, step.want)
		}
	}
}
