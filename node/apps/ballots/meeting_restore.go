package ballots

import (
	"context"
	"fmt"
	"path"
	"strings"
	"time"

	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/record"
	"pyvnode/node/core/health"
)

// lastRestore returns the time of the last rollback that may have undone changes to a meeting's agenda
// file, or zero if there was none since the meeting was defined. A moved or copied data directory
// counts as a rollback until the node knows that nothing was lost.
func (o *OfficeReader) lastRestore(ctx context.Context, m *sitting, b *livetally.Ballot) (time.Time, error) {
	if !m.isOffice() || m.closing != nil {
		return time.Time{}, nil
	}

	gap := o.unsignedGap() // read before the history, so that a gap that moves there meanwhile is not missed
	gap = gap.Union(o.meetings.pastGap())
	gap = gap.Union(health.Gap{Until: o.tallies.Gaps(b.ID)[m.own].Until})
	if gap.IsZero() {
		return time.Time{}, nil
	}

	defined, err := o.firstDefined(ctx, b)
	if err != nil || defined.After(gap.Until) {
		return time.Time{}, err
	}
	return gap.Until, nil
}

// pastGap returns one period that covers the gaps of all restores in the node's restore history. An
// unreadable history is treated as empty, so that it cannot stop a meeting. If the meeting had
// members, a notice in the ledger records the gap too.
func (v *meetingCache) pastGap() (gap health.Gap) {
	if v.data == "" {
		return gap
	}

	history, _ := health.ReadRestoreHistory(v.data)
	for _, r := range history {
		gap = gap.Union(r.Gap)
	}
	return gap
}

// staffOnly reports whether only staff can check members in. A restore may have reverted that setting,
// and a check-in cannot be undone, so after a restore it is true until the chair chooses again.
func (m *sitting) staffOnly() bool { return m.agenda.Door || m.doorOutdated() }

// doorOutdated reports whether this node was restored after the chair last set staff-only check-in on
// or off.
func (m *sitting) doorOutdated() bool { return m.restored.After(m.agenda.DoorAfter) }

// restoreWarnings returns warnings for the chair about the agenda items and the check-in setting that
// a restore may have reverted in an unfinished meeting.
func (m *sitting) restoreWarnings() []string {
	if m.restored.IsZero() {
		return nil
	}

	all := []string{"agenda items that are not in the ledger yet are as of the backup or copy: " +
		"before you open an item, check its wording, majority and secrecy, and repeat later additions, removals and amendments"}
	if m.doorOutdated() && !m.agenda.Door {
		all = append(all, "only staff can check members in, because the backup or copy may lack a change of that setting. "+
			"If you let members check in themselves again, that includes those who have already tried")
	}
	return all
}

// SetStaffOnly turns on staff-only check-in in the named agenda file. No node may be using the data
// directory. Call it after restoring only that file: such a restore records no [health.Gap], so the
// node would not notice it.
func SetStaffOnly(data, name string) error {
	meeting, err := record.ParseContentID(strings.TrimSuffix(path.Base(name), ".json"))
	if err != nil {
		return fmt.Errorf("%s is not named after a meeting: %w", name, err)
	}

	v := NewVenue(data)
	a, err := v.read(meeting)
	if err != nil {
		return err
	}
	a.Door = true
	return v.save(meeting, a)
}
