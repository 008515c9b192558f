package recount

import (
	"errors"

	"pyvnode/ledger"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/record"
)

// frozenLog determines which entries of a log with evidence against it are sound (rule C3). An audit
// accepts unsound disputed entries, because other logs may cite them.
type frozenLog struct {
	freeze     uint64 // the first disputed position
	checker    ledger.Checker
	undisputed ledger.Log
	records    map[recordKey]bool // of the undisputed entries
	soundness  *ledger.Soundness  // nil before the first disputed entry
}

type recordKey struct {
	kind    string
	content record.ContentID
}

// addEvidence freezes a log. An entry file has all its evidence before its entries.
func (n *network) addEvidence(raw []byte) error {
	evidence, err := proof.ParseEvidence(raw)
	if err != nil {
		return err
	}
	switch err := evidence.Verify(n.genesis); {
	case errors.Is(err, proof.ErrTwoKinds): // the audit skips it too
		return nil
	case err != nil:
		return err
	}

	n.frozen[evidence.Origin()] = &frozenLog{
		freeze:     evidence.Seq(),
		checker:    ledger.Checker{Genesis: n.genesis},
		undisputed: ledger.Log{Origin: evidence.Origin()},
		records:    map[recordKey]bool{},
	}
	return nil
}

// add reports whether an entry is sound. Its predecessor must have been added.
func (l *frozenLog) add(e *ledger.Entry) (sound bool, err error) {
	if e.Header.Seq < l.freeze {
		facts, err := l.checker.Check(e)
		if err != nil {
			return false, err
		}
		l.records[recordKey{e.Header.Kind, facts.ContentID}] = true
		l.undisputed.Advance(e)
		return true, nil
	}

	if l.soundness == nil {
		l.soundness = ledger.NewSoundness(l.checker.Genesis, &l.undisputed, func(kind string, id record.ContentID) (bool, error) {
			return l.records[recordKey{kind, id}], nil
		})
	}
	err = l.soundness.Check(e)
	if errors.As(err, new(*ledger.InvalidError)) {
		return false, nil
	}
	return err == nil, err
}
