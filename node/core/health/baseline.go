package health

import (
	"errors"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/audit"
)

// TrustedBaseline returns the full audit that an incremental audit of a data directory may continue. It
// must be by the same auditor, and no older than oldest. The error says why there is none.
func TrustedBaseline(data string, network ledger.Hash, auditor string, oldest time.Time) (audit.Baseline, error) {
	last, ok := audit.ReadBaseline(data, network)
	switch {
	case SeenDamageWarnings(data) != nil, DamageWarnings(NewAudits(data)) != nil:
		return last, errors.New("there has been a sign of damage since the last clean audit")
	case !ok:
		return last, errors.New("no check has done so since pyvnode was upgraded, " +
			"or since this ledger was created, rebuilt, restored or imported into")
	case last.Auditor != auditor:
		return last, errors.New("the last full audit was by another release")
	case !isSince(last.Time, oldest):
		return last, errors.New("the last full audit was on " + dateAndTime(last.Time))
	}
	return last, nil
}
