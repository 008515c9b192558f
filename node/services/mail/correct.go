package mail

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"github.com/google/uuid"

	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

// voterAddresses holds the address that a voter was registered with, and the current one.
type voterAddresses struct{ registered, listed string }

// readAddresses returns the addresses of the voters with the given vault entries. The member list
// overrides a voter's entry.
func readAddresses(v *vault.Vault, entries []uuid.UUID) (map[uuid.UUID]voterAddresses, error) {
	if len(entries) == 0 {
		return nil, nil
	}
	members := map[uuid.UUID]string{}
	for member, err := range v.Of(vault.MemberList) {
		if err != nil {
			return nil, err
		}
		members[member.ID] = member.Person.Email
	}

	all := map[uuid.UUID]voterAddresses{}
	for voter, err := range v.GetAll(entries...) {
		if err != nil {
			return nil, err
		}
		listed, ok := members[voter.Member]
		if !ok {
			listed = cmp.Or(voter.CorrectedEmail, voter.Person.Email)
		}
		all[voter.ID] = voterAddresses{voter.Person.Email, listed}
	}
	return all, nil
}

// saveAddress stores the address chosen for a card in the voter's entry and the member list, where
// later ballots and backups find it. A dry run only reports the change.
func (a *audience) saveAddress(ctx context.Context, v *vault.Vault, m *Mailing) error {
	if m.Address == "" && !m.Replace {
		return nil
	}

	t := a.find(m.Only)
	// Only the voter's own address is stored, and only if the vault still has their entry.
	if t.entry == uuid.Nil || t.proxy != "" {
		return nil
	}
	voter, err := v.Get(t.entry)
	if err != nil {
		return err
	}

	var ids []uuid.UUID
	var entries []vault.Entry
	if cmp.Or(voter.CorrectedEmail, voter.Person.Email) != t.Address {
		voter.CorrectedEmail = t.Address
		ids, entries = append(ids, voter.ID), append(entries, voter)
	}
	switch member, err := v.Get(voter.Member); {
	case errors.Is(err, vault.ErrNoEntry):
		a.Warnings = append(a.Warnings, "this voter is not on the member list, so the address applies only to this ballot")
	case err != nil:
		return err
	case member.Person.Email != t.Address:
		member.Person.Email = t.Address
		ids, entries = append(ids, member.ID), append(entries, member)
		a.Changes = append(a.Changes, "the address in the member list becomes "+t.Address)
	}

	t.listed = t.Address
	if m.DryRun || len(ids) == 0 {
		return nil
	}
	_, err = v.Replace(ctx, ids, entries)
	return err
}

// checkShared warns if a card's address is also another voter's. Moving a card there by replacing
// it cannot be undone, so that needs [Mailing.Shared].
func (a *audience) checkShared(m *Mailing, t *target, address string) error {
	t.Shared = slices.ContainsFunc(a.targets, func(other *target) bool {
		return other.person != t.person && (sameAddress(other.Address, address) || sameAddress(other.NewAddress, address))
	})
	if !t.Shared {
		return nil
	}
	const risk = "another voter has this address, and could use both cards"
	if m.Replace && !m.Shared && !sameAddress(address, t.reached) {
		return problem.Refuse(problem.ClassDenied, "shared-address", "check the address, or allow shared addresses", risk)
	}
	a.Warnings = append(a.Warnings, risk)
	return nil
}
