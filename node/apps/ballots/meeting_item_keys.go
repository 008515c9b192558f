package ballots

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/ledger/sealed/ceremony"
	"pyvnode/node/base/problem"
	"slices"
	"strings"
	"time"
)

const (
	// maxItemKeys limits the items of a meeting for which a trustee makes a key without its officer.
	maxItemKeys = 256
	// keyStall is how long key generation may make no progress before the office goes on without the
	// trustees that it waits for.
	keyStall = 5 * time.Second
)

// keyProgress records when the key generation of a meeting's prepared item last advanced.
type keyProgress struct {
	item    record.ContentID
	stage   ceremony.Stage
	awaited int
	since   time.Time
}

// stalled reports whether an item's key generation has not advanced for [keyStall].
func (v *meetingCache) stalled(item *election.Definition, key *ceremony.KeyState) bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	last := v.keys[*item.Item]
	if now := (keyProgress{item.ID, key.Stage, len(key.Waits), last.since}); now != last {
		now.since = time.Now()
		v.keys[*item.Item] = now
		return false
	}
	return time.Since(last.since) >= keyStall
}

// trusteesOf describes the trustees of a meeting.
func (o *OfficeReader) trusteesOf(m *sitting) []MeetingTrustee {
	all := []MeetingTrustee{}
	if m.Meeting.Sealed == nil {
		return all
	}
	for _, t := range m.Meeting.Sealed.Trustees {
		all = append(all, MeetingTrustee{
			Origin: t, Name: m.parties.Of(t), Own: t == m.own, Consented: o.tallies.Consented(m.ID, t),
			Reachable: t == m.own || (o.reachable != nil && o.reachable(t)),
		})
	}
	return all
}

// availableTrustees returns the trustees who can make a key now, and a refusal if they are too few.
func (o *OfficeReader) availableTrustees(m *sitting) (available []ledger.Origin, err error) {
	var missing []string
	for _, t := range o.trusteesOf(m) {
		switch {
		case !t.Consented:
			missing = append(missing, t.Name+" has not consented")
		case !t.Reachable:
			missing = append(missing, t.Name+" is offline")
		default:
			available = append(available, t.Origin)
		}
	}
	if needed := m.Meeting.Sealed.Threshold; len(available) < needed {
		err = problem.Refuse(problem.ClassFailure, "no-key", "each trustee's officer consents once, and keeps their node running",
			"a secret item needs %d trustees, but %s", needed, strings.Join(missing, ", and ")).Try(problem.ConsentMeeting, m.short())
	}
	return available, err
}

// newTrustees returns the trustees with which a secret item must be defined, or nil if its prepared
// definition, which may be nil, is still good. Key generation needs every listed trustee, so absent
// ones are omitted. The threshold is always kept.
func (o *OfficeReader) newTrustees(ctx context.Context, m *sitting, prepared *election.Definition) ([]ledger.Origin, error) {
	available, tooFew := o.availableTrustees(m)
	if prepared == nil {
		return available, tooFew
	}
	key, err := o.tallies.Key(ctx, prepared.ID)
	if err != nil {
		return nil, err
	}
	listed, needed := prepared.Sealed.Trustees, prepared.Sealed.Threshold
	without := func(all []ledger.Origin, numbers []int) []ledger.Origin {
		return slices.DeleteFunc(slices.Clone(all), func(t ledger.Origin) bool {
			return !slices.Contains(available, t) || (t != m.own && slices.Contains(numbers, prepared.Trustee(t)))
		})
	}
	own := prepared.Trustee(m.own)
	if offered := own > 0 && (key.Stage != ceremony.AwaitsOffers || !slices.Contains(key.Waits, own)); offered {
		if secret, _ := o.secret(prepared.ID); secret == nil { // lost, as by restoring a backup
			return available, tooFew
		}
	}
	var out []int
	switch {
	case key.Stage == ceremony.Made:
		if len(without(listed, nil)) >= needed {
			return nil, nil
		}
		return available, tooFew
	case key.Stage == ceremony.Failed:
		out = key.Guilty
	case o.meetings.stalled(prepared, key):
		out = key.Waits
	}
	for _, rest := range [][]ledger.Origin{without(listed, out), without(available, out)} {
		if len(rest) == len(listed) && slices.Equal(rest, listed) {
			break
		} else if len(rest) >= needed {
			return rest, nil
		}
	}
	return nil, tooFew
}

// lostKeyWarnings names the items of a running meeting that cannot be counted because this node has
// lost its key share, as by restoring a backup. The node never stops such an item by itself: a stop is
// final, and an officer may have a saved copy.
func (o *OfficeReader) lostKeyWarnings(ctx context.Context, m *sitting) ([]string, error) {
	if m.closing != nil {
		return nil, nil
	}

	var warnings []string
	for _, item := range m.items {
		d := item.Definition
		undecided := slices.ContainsFunc(m.rows, func(r AgendaItem) bool {
			return (r.Phase == ItemOpen || r.Phase == ItemCounting) && *r.Ballot == d.ID
		})
		if !undecided {
			continue
		}

		lacks, err := o.lacksNeededShare(ctx, d, d.Trustee(m.own))
		if err != nil {
			return nil, fmt.Errorf("check the key share of item %s: %w", d.Number, err)
		}
		if lacks {
			warnings = append(warnings, fmt.Sprintf("item %s cannot be counted, because this node has lost its key: "+
				"restore the saved key share of ballot %s, or stop the item and open it again", d.Number, nameOf(d).Short()))
		}
	}
	return warnings, nil
}

// lacksNeededShare reports whether an item needs a partial decryption from every trustee, and this node
// lost its key share before publishing one. own is this node's trustee number, or 0.
func (o *OfficeReader) lacksNeededShare(ctx context.Context, item *election.Definition, own int) (bool, error) {
	if own == 0 || o.readSecret == nil || len(item.Sealed.Trustees) > item.Sealed.Threshold {
		return false, nil
	}
	if secret, _ := o.secret(item.ID); secret != nil { // a damaged file counts as lost
		return false, nil
	}

	published, err := o.partialDecryptions(ctx, item.ID)
	if err != nil {
		return false, err
	}
	return !published[own], nil
}

// refuseItemKey refuses to make a key for an item, unless this node's officer consented to its meeting
// and the item is as secret as the meeting promises.
func (o *OfficeReader) refuseItemKey(ctx context.Context, item *election.Definition) error {
	var why error
	err := o.tallies.Meeting(ctx, *item.Item, func(log *election.MeetingLog) {
		i := slices.IndexFunc(log.Defined, func(d *election.Definition) bool { return d.ID == item.ID })
		if why = log.Definition.CheckItem(item); why != nil {
			return
		}
		isOpenVote := func(d *election.Definition) bool { return d.Sealed == nil }
		if i < 0 || log.Closing != nil {
			why = errors.New("its meeting has ended, or does not list it")
		} else if len(slices.DeleteFunc(slices.Clone(log.Defined[:i]), isOpenVote)) >= maxItemKeys {
			why = fmt.Errorf("its meeting has had %d keys, which is the limit", maxItemKeys)
		}
	})
	if why = cmp.Or(err, why); why != nil {
		return problem.Refuse(problem.ClassFailure, "void-item", "", "this node makes no key for the item: %v", why)
	}
	if own, _ := o.reader.Own(); !o.tallies.Consented(*item.Item, own) {
		return problem.Refuse(problem.ClassFailure, "no-consent", "consent to the whole meeting", "the ballot is an item of a meeting").
			Try(problem.ConsentMeeting, BallotName{ID: *item.Item}.Short())
	}
	return nil
}

// joinKey offers this node's part in the key of an item, if that is awaited. The caller holds acting.
func (o *Office) joinKey(ctx context.Context, item *election.Definition) error {
	own, _ := o.reader.Own()
	if item.Trustee(own) == 0 {
		return nil
	}
	key, err := o.tallies.Key(ctx, item.ID)
	if err != nil || key.Stage != ceremony.AwaitsOffers || !slices.Contains(key.Waits, item.Trustee(own)) {
		return err
	}
	_, err = o.perform(ctx, &Act{Action: election.ActionKeyOffer, Ballot: item.ID.String()}, nil)
	return err
}
