package mail

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"strings"
	"time"

	"github.com/google/uuid"

	"pyvnode/ledger/record"
	"pyvnode/node/base/vault"
)

// The outbox holds voting codes, so it never leaves the node. The states of donors' letters are
// therefore copied to the vault, where a new treasurer finds them.

// sentNote names the vault's documents of type sentLetters. Later ones override earlier ones.
const sentNote = "letters to donors"

// sentLetters holds the states of a book's letters, by letterKey.
type sentLetters map[string]sentLetter

type sentLetter struct {
	State State     `json:"state"`
	At    time.Time `json:"at"`
}

// letterKey identifies a letter within its book. A statement's ID would show which gifts have the same
// donor, so it is hashed with the salt of the donor's entry, which erasing the donor destroys.
func letterKey(v *vault.Vault, kind Kind, recipient string, donor uuid.UUID) (string, error) {
	if kind == Statement && donor != uuid.Nil {
		e, err := v.Get(donor)
		if err != nil && !errors.Is(err, vault.ErrNoEntry) {
			return "", err
		}
		sum := sha256.Sum256(append(e.Salt[:], recipient...))
		recipient = fmt.Sprintf("%x", sum[:8])
	}
	return string(kind) + "/" + recipient, nil
}

func readSent(v *vault.Vault, book ...string) (sentLetters, error) {
	documents, err := vault.Documents[sentLetters](v, sentNote, book...)
	all := sentLetters{}
	for _, some := range documents {
		maps.Copy(all, some)
	}
	return all, err
}

// copySent stores the states that have changed since the last call in the vault.
func (o *outbox) copySent(ctx context.Context, v *vault.Vault) error {
	byBook := map[record.ContentID]sentLetters{}
	for _, d := range o.deliveries {
		if !d.Kind.ForDonors() {
			continue
		}
		key, err := letterKey(v, d.Kind, d.Recipient, d.Entry)
		if err != nil {
			return err
		}
		if byBook[d.Subject] == nil {
			byBook[d.Subject] = sentLetters{}
		}
		byBook[d.Subject][key] = sentLetter{d.State, d.At.Truncate(time.Second)}
	}

	for book, changed := range byBook {
		stored, err := readSent(v, book.String())
		if err != nil {
			return err
		}
		maps.DeleteFunc(changed, func(key string, l sentLetter) bool { return stored[key].State == l.State })
		if len(changed) == 0 {
			continue
		}
		if err := v.PutDocument(ctx, book.String(), sentNote, changed); err != nil {
			return err
		}
	}
	return nil
}

// inheritSent gives each target the delivery that the vault records for it.
func (a *audience) inheritSent(v *vault.Vault, book ...string) error {
	sent, err := readSent(v, book...)
	if len(sent) == 0 {
		return err
	}
	for key, l := range sent {
		if strings.HasPrefix(key, string(a.Kind)+"/") && (l.State == Queued || l.State == Accepted) {
			a.inVault++
		}
	}
	for _, t := range a.targets {
		key, err := letterKey(v, a.Kind, t.ID, t.entry)
		if err != nil {
			return err
		}
		switch l, ok := sent[key]; {
		case l.State == Queued: // the vault is usually locked by the time the server answers
			t.inherited = &delivery{State: Accepted, At: l.At, Reply: "presumed sent: it was queued before the vault was copied"}
		case ok:
			t.inherited = &delivery{State: l.State, At: l.At}
		}
	}
	return nil
}

// unrecorded counts the messages from before a restore whose recipients the vault does not know either.
func (s *Service) unrecorded(a *audience) int {
	lost := 0
	onlyInVault := a.inVault
	for _, subject := range a.subjects {
		sum := s.Summary(a.Kind, subject)
		lost += sum.Unrecorded
		onlyInVault -= sum.Queued + sum.Accepted
	}
	return max(0, lost-max(0, onlyInVault))
}
