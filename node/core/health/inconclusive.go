package health

import (
	"fmt"
	"strings"

	"pyvnode/ledger/audit"
	"pyvnode/ledger/oserror"
)

// CheckConclusive returns an error if the audit of a data directory could not open one of its files.
// Its findings then prove no damage, because the entries in that file look missing.
//
// It goes by the text of the findings, because the errors of a running node's reads arrive as text.
func CheckConclusive(r *audit.Report) error {
	for _, f := range r.Findings {
		for _, errno := range oserror.CannotOpen() {
			if before, _, found := strings.Cut(f.Detail, ": "+errno.Error()); found {
				return fmt.Errorf("the audit could not read every file: %s: %w", before, errno)
			}
		}
	}
	return nil
}
