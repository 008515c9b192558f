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

// lastRestore returns the time of the last rollback that may have undone changes to a meeting's
// agenda file, or zero if there was none since the meeting was defined. A move of the data directory
// counts only until it is known that nothing was lost.
func (o *OfficeReader) lastRestore(ctx context.Context, m *sitting, b *livetally.Ballot) (time.Time, error) {
	if !m.isOffice() || m.closing != nil {
		return time.Time{}, nil
	}

	gap := o.unsignedGap() // first, because a gap moves from the node's state to its history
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

// pastGap returns the period that covers the node's past restores. An unreadable history counts as
// empty, so that it cannot stop a meeting: one that had members also has a notice in the ledger.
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

// staffOnly reports whether only staff check members in. A check-in is permanent, so a setting that
// a restore may have reverted counts as on until the chair chooses it again.
func (m *sitting) staffOnly() bool { return m.agenda.Door || m.doorOutdated() }

// doorOutdated reports whether the office was restored after the chair last chose who checks in.
func (m *sitting) doorOutdated() bool { return m.restored.After(m.agenda.DoorAfter) }

// restoreWarnings tells the chair what a restore may have changed in an unfinished meeting.
func (m *sitting) restoreWarnings() []string {
	if m.restored.IsZero() {
		return nil
	}

	all := []string{"agenda items that are not in the ledger yet are as of the backup or copy: " +
		"before you open an item, check its wording, majority and secrecy, and repeat later additions, removals and amendments"}
	if m.doorOutdated() && !m.agenda.Door {
		all = append(all, fmt.Sprintf("only staff can check members in, because the backup or copy may lack a change of that setting. "+
			`To let members check in themselves, including those who have already tried, press "Let members check in" on the attendance page, `+
			`or run "pyvnode meeting door %s off"`, m.short()))
	}
	return all
}

// SetStaffOnly turns on staff-only check-in in the agenda file with the given name, in a data
// directory that no node is using. It is for an agenda that is restored by itself, which leaves no gap.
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
