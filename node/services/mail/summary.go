package mail

import (
	"cmp"
	"maps"

	"github.com/google/uuid"

	"pyvnode/ledger/record"
	"pyvnode/node/base/vault"
)

// Summary counts the messages of one mailing. It names nobody, so it is kept outside the vault and
// is included in backups.
type Summary struct {
	Queued   int `json:"queued,omitempty"`
	Accepted int `json:"accepted,omitempty"`
	Refused  int `json:"refused,omitempty"`
	// Tied counts the accepted results that announced a tie which was not settled.
	Tied int `json:"tied,omitempty"`
	// Moved counts the voters whose address has changed since their card was emailed.
	Moved int `json:"moved,omitempty"`
	// LeftOut counts the voters whose card could not be emailed, or was held back for a shared address,
	// when the recipients were last listed. Voters who were added since are not in any count.
	LeftOut int `json:"left_out,omitempty"`
	// Unrecorded counts the messages that were sent or queued before the node was restored from a
	// backup. Backups have no outbox, so their recipients are unknown.
	Unrecorded int `json:"unrecorded,omitempty"`
}

// withoutOutbox returns the counts that remain true once the outbox is lost.
func (s Summary) withoutOutbox() Summary {
	return Summary{Unrecorded: s.Unrecorded + s.Queued + s.Accepted}
}

func summaryKey(kind Kind, subject record.ContentID) string {
	return string(kind) + "/" + subject.String()
}

// Summary returns the counts of a mailing. It needs no vault and does not block. A ballot is
// identified by its ID before any amendment.
func (s *Service) Summary(kind Kind, subject record.ContentID) Summary {
	key := summaryKey(kind, subject)
	stored := s.config.Load().Summaries[key]
	if live, ok := s.progress.Load().summaries[key]; ok {
		live.Unrecorded = stored.Unrecorded
		live.LeftOut = stored.LeftOut
		return live
	}
	if stored.Queued > 0 && !vault.HasOutbox(s.o.Data) { // a restored node, before its vault is unlocked
		return stored.withoutOutbox()
	}
	return stored
}

// count adds n to the summary that a delivery belongs to.
func (o *outbox) count(d *delivery, n int) {
	key := summaryKey(d.Kind, d.Subject)
	sum := o.summaries[key]
	switch d.State {
	case Queued:
		sum.Queued += n
	case Accepted:
		sum.Accepted += n
	case Refused:
		sum.Refused += n
	}
	if d.Tied {
		sum.Tied += n
	}
	o.summaries[key] = sum
}

// countMoved updates [Summary.Moved], the one count that depends on the vault.
func (o *outbox) countMoved(v *vault.Vault) error {
	var sent []*delivery
	var entries []uuid.UUID
	for _, d := range o.deliveries {
		if d.Kind != Card || d.Card == nil || d.Undelivered {
			continue
		}
		sent = append(sent, d)
		entries = append(entries, d.Entry)
	}
	addresses, err := readAddresses(v, entries)
	if err != nil {
		return err
	}

	moved := map[string]int{}
	for _, d := range sent {
		a := addresses[d.Entry] // empty for an erased voter
		if a.listed != "" && a.listed != *cmp.Or(d.Listed, &a.registered) && !sameAddress(a.listed, d.Address) {
			moved[summaryKey(Card, d.Subject)]++
		}
	}
	for key, sum := range o.summaries {
		sum.Moved = moved[key]
		o.summaries[key] = sum
	}
	return nil
}

// saveLeftOut updates [Summary.LeftOut] of a mailing of cards that has begun. The caller must hold mu.
func (s *Service) saveLeftOut(o *outbox, a *audience) error {
	key := summaryKey(a.Kind, a.subjects[0])
	if _, begun := o.summaries[key]; !begun || a.Kind != Card {
		return nil
	}

	leftOut := 0
	for _, t := range a.targets {
		if t.NeedsAttention() && t.State != Refused {
			leftOut++
		}
	}
	return s.changeSummaries(func(all map[string]Summary) {
		sum := all[key]
		sum.LeftOut = leftOut
		all[key] = sum
	})
}

// changeSummaries applies change to a copy of the stored summaries, and stores it if it differs.
func (s *Service) changeSummaries(change func(map[string]Summary)) error {
	old, next := s.config.Load().Summaries, map[string]Summary{}
	maps.Copy(next, old)
	if change(next); maps.Equal(old, next) {
		return nil
	}
	return s.updateConfig(func(c *config) error {
		c.Summaries = next
		return nil
	})
}

// saveSummaries stores the outbox's counts. The caller must hold mu.
func (s *Service) saveSummaries() error {
	return s.changeSummaries(func(all map[string]Summary) {
		for key, sum := range s.outbox.summaries {
			sum.Unrecorded = all[key].Unrecorded
			sum.LeftOut = all[key].LeftOut
			all[key] = sum
		}
	})
}

// markUnrecorded is for a node that has summaries but no outbox. The caller must hold mu.
func (s *Service) markUnrecorded() error {
	old := s.config.Load()
	if len(old.Summaries) == 0 {
		return nil
	}

	summaries := map[string]Summary{}
	restored := map[string]bool{}
	maps.Copy(restored, old.Restored)
	for key, sum := range old.Summaries {
		summaries[key] = sum.withoutOutbox()
		restored[key] = true
	}
	return s.updateConfig(func(c *config) error {
		c.Summaries = summaries
		c.Restored = restored
		return nil
	})
}
