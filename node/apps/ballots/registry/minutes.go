package registry

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/google/uuid"

	"pyvnode/node/apps/ballots"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

// ParticularsDocument is the name of the vault document with a meeting's [ballots.Particulars].
const ParticularsDocument = "(names for the minutes)"

// Particulars returns the place and the names for a meeting's minutes.
func (r *Registry) Particulars(ctx context.Context, meeting string) (*ballots.Particulars, error) {
	of, _, err := r.loadParticulars(ctx, meeting)
	return of, err
}

// loadParticulars also returns the ID under which the vault keeps them.
func (r *Registry) loadParticulars(ctx context.Context, meeting string) (*ballots.Particulars, string, error) {
	if r.Vault == nil {
		return nil, "", vault.ErrLocked
	}
	m, err := ballots.MeetingsOf(r.Elections).State(ctx, ballots.MeetingQuestion{Meeting: meeting}, nil)
	if err != nil {
		return nil, "", err
	}
	id, of := m.First().String(), new(ballots.Particulars)
	versions, err := vault.Documents[ballots.Particulars](r.Vault, ParticularsDocument, id)
	if len(versions) > 0 {
		of = &versions[len(versions)-1]
	}
	if of.Items == nil {
		of.Items = map[string]ballots.ItemParticulars{}
	}
	return of, id, err
}

// EditParticulars changes the place and the names for a meeting's minutes, and erases the old ones.
func (r *Registry) EditParticulars(ctx context.Context, meeting string, edit func(*ballots.Particulars)) error {
	of, id, err := r.loadParticulars(ctx, meeting)
	if err != nil {
		return err
	}
	edit(of)
	maps.DeleteFunc(of.Items, func(_ string, item ballots.ItemParticulars) bool { return item == ballots.ItemParticulars{} })
	if err := of.Validate(); err != nil {
		return err
	}

	var old []uuid.UUID
	for e, err := range r.Vault.Named(ParticularsDocument, id) {
		if err != nil {
			return err
		}
		old = append(old, e.ID)
	}
	if err := r.Vault.PutDocument(ctx, id, ParticularsDocument, of); err != nil || len(old) == 0 {
		return err
	}
	_, err = r.Vault.Forget(ctx, old...)
	return err
}

// MeetingNames returns the particulars of a meeting, its agenda and its attendance list.
func (r *Registry) MeetingNames(ctx context.Context, meeting string, p problem.Progress) (*ballots.MeetingNames, error) {
	particulars, err := r.Particulars(ctx, meeting)
	if err != nil {
		return nil, err
	}
	attendees, err := ballots.MeetingsOf(r.Elections).Attendees(ctx, ballots.AttendeesQuestion{Meeting: meeting}, p)
	if err != nil {
		return nil, err
	}
	status, err := ballots.MeetingsOf(r.Elections).Meeting(ctx, ballots.MeetingQuestion{Meeting: meeting}, p)
	if err != nil {
		return nil, err
	}
	entries, err := r.byCommitment()
	if err != nil {
		return nil, err
	}
	people := map[string]vault.Person{}
	for _, a := range attendees {
		if e := entries[a.Commit]; e != nil {
			people[a.VoterID] = e.Person
		}
	}

	names := &ballots.MeetingNames{Particulars: *particulars, Agenda: status.Agenda}
	for _, a := range attendees {
		switch person, known := people[a.VoterID]; {
		case !a.Came && a.RepresentedBy == "":
		case !known:
			names.Unnamed++
		default:
			row := ballots.NamedAttendee{Name: person.Name, Number: person.Number, InPerson: a.Came}
			for _, holder := range a.Holders {
				row.Holders = append(row.Holders, cmp.Or(people[holder].Name, "?"))
			}
			names.Attended = append(names.Attended, row)
		}
	}
	slices.SortFunc(names.Attended, func(a, b ballots.NamedAttendee) int {
		return cmp.Or(cmp.Compare(strings.ToLower(a.Name), strings.ToLower(b.Name)), cmp.Compare(a.Number, b.Number))
	})
	return names, nil
}
