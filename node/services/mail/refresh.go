package mail

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"

	"pyvnode/node/base/text/locale"
	"pyvnode/node/base/vault"
)

// Messages are sent while the vault is locked, so each has a copy of the private facts that it needs.
// Those change only while the vault is open, which is when the copies are refreshed.

// VaultUsed updates the queued messages and the summaries if the vault has changed. It is cheap otherwise.
func (s *Service) VaultUsed(v *vault.Vault) {
	p, hasCards := s.progress.Load(), len(s.config.Load().Traces) > 0
	if p.queued == 0 && !hasCards {
		return
	}
	version := s.vaultVersion()
	last := s.counted.Swap(&version)
	queueIsCurrent := sameVersion(p.refreshed, version)
	summariesAreCurrent := last != nil && sameVersion(*last, version)
	if queueIsCurrent || (p.queued == 0 && summariesAreCurrent) {
		return
	}
	if err := s.Resume(context.Background(), v); err != nil {
		s.o.Log.Warn("cannot update the waiting emails", "error", err)
	}
}

// vaultVersion describes the vault's file, which every change appends to or replaces.
func (s *Service) vaultVersion() fs.FileInfo {
	info, _ := os.Stat(filepath.Join(s.o.Data, vault.Dir, vault.Sealed)) // nil counts as changed
	return info
}

func sameVersion(a, b fs.FileInfo) bool {
	return a != nil && b != nil && a.Size() == b.Size() && a.ModTime().Equal(b.ModTime())
}

// refresh updates the queued messages from the vault. It also converts the finished letters that
// release 0.2.0 queued.
func (s *Service) refresh(ctx context.Context, v *vault.Vault, o *outbox) (err error) {
	version := s.vaultVersion()
	if !sameVersion(version, o.refreshed) {
		o.streak.refused = nil // their addresses may be outdated, so only a new mailing queues them again
	}

	mailings := map[Mailing][]*delivery{}
	for _, key := range o.queue {
		d := o.deliveries[key]
		m := Mailing{Kind: d.Kind, Of: d.Subject.String(), Period: d.Message.Period, Language: d.Message.Language, DryRun: true}
		if d.Message.Voter == nil && d.Message.Gifts == nil {
			m.Language = d.Message.Letter.Language
		}
		if _, invalid := m.check(); invalid == nil { // not a notice, or a statement of 0.2.0, which has no period
			mailings[m] = append(mailings[m], d)
		}
	}

	before := o.superseded
	for m, queued := range mailings {
		a, failed := s.audience(ctx, v, o, &m, locale.Spoken(m.Language), false)
		if failed == nil {
			a.refresh(o, &m, queued)
		} else if !isNotFound(failed) {
			err = errors.Join(err, failed)
		}
	}
	if o.superseded > before {
		err = errors.Join(err, o.compact())
	}
	if err == nil {
		o.refreshed = version
	}
	return err
}

func (a *audience) refresh(o *outbox, m *Mailing, queued []*delivery) {
	targets := make(map[string]*target, len(a.targets))
	for _, t := range a.targets {
		targets[t.ID] = t
	}
	for _, d := range queued {
		t := targets[d.Recipient]
		switch {
		case t == nil && a.Kind.ForDonors():
			o.set(d.ended(Cancelled, giftsChanged))
		case t == nil || t.compose == nil: // the ledger decides; see sweep and compose
		case t.Obstacle != "":
			o.set(d.ended(Cancelled, t.Obstacle.Describe()))
		case t.outdated:
			o.set(d.ended(Cancelled, "the address has changed, and the card may have reached the old one"))
		case t.Shared && a.Kind.private() && !sameAddress(t.Address, d.Address):
			o.set(d.ended(Cancelled, "the corrected address is shared"))
		default:
			next := a.newDelivery(o, m, t)
			next.deliveryKey = d.deliveryKey
			next.At = d.At
			next.Message.Note = d.Message.Note
			next.Message.MemberLink = d.Message.MemberLink
			if next.Address == d.Address {
				next.Reply = d.Reply
				next.Message.attempts = d.Message.attempts
			}
			if !reflect.DeepEqual(next, d) {
				o.amend(next)
			}
		}
	}
}
