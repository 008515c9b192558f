package health

import (
	"errors"
	"io/fs"
	"syscall"
	"testing"

	"pyvnode/ledger/audit"
)

func TestAuditThatCannotOpenAFileGivesNoVerdict(t *testing.T) {
	for errno, conclusive := range map[syscall.Errno]bool{
		syscall.EACCES: false,
		syscall.EMFILE: false,
		syscall.ENOENT: true,
		syscall.EIO:    true,
	} {
		cause := &fs.PathError{Op: "open", Path: "ledger/000004.sst", Err: errno}
		report := &audit.Report{
			Findings:    []audit.Finding{{Reason: audit.ReasonUnreadable, Detail: cause.Error()}},
			FindingsAll: 1,
		}

		err := CompleteAudit(t.Context(), t.TempDir(), report, audit.Options{})
		if (conclusive && err != nil) || (!conclusive && !errors.Is(err, errno)) {
			t.Errorf("after %v: %v", cause, err)
		}
	}
}
