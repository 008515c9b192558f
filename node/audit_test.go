package node

import (
	"testing"
	"time"

	"pyvnode/ledger/ledgertest"
)

// TestAuditsItself: a node audits what it holds when it is time, and keeps the result.
func TestAuditsItself(t *testing.T) {
	t.Parallel()
	dir := founded(t)
	r, _ := running(t, RunOptions{Options: Options{Data: dir}, AuditEvery: 20 * time.Millisecond})
	_, err := r.host.Reader.Store().Append(t.Context(), ledgertest.Draft(t, r.host.Genesis(), "vote", 1))
	must(t, err)
	for {
		last, err := r.core.Audits().Last()
		must(t, err)
		if last != nil && last.Report.Entries == 1 {
			if !last.Report.Clean() {
				t.Errorf("it found %+v", last.Report.Findings)
			}
			return
		}
		time.Sleep(time.Millisecond)
	}
}
