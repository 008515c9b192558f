package vault

import (
	"context"
	"fmt"
	"slices"
)

// Entered is the result of [Vault.Enter] for one person.
type Entered struct {
	Entry
	New bool // false if the entry already existed
}

// Enter adds people for one ballot or book, or for none, and returns their entries in the same
// order. It is idempotent: a person who already has an entry for that ballot with identical data
// keeps it, so an interrupted call can be repeated. Several people with identical data get one
// entry each.
//
// Up to [MaxBatch] people are added atomically; more take several writes. Errors are as for
// [Vault.Put].
func (v *Vault) Enter(ctx context.Context, ballot string, people ...Person) ([]Entered, error) {
	return v.EnterWith(ctx, ballot, people, make([]Details, len(people)))
}

// EnterWith is like [Vault.Enter], and stores details[i] with a new entry for people[i].
func (v *Vault) EnterWith(ctx context.Context, ballot string, people []Person, details []Details) ([]Entered, error) {
	if err := CheckBallot(ballot); err != nil {
		return nil, err
	}
	wanted := make(map[string][]int, len(people)) // indexes of people without an entry yet, by canonical bytes
	for i := range people {
		if err := people[i].Check(); err != nil {
			return nil, fmt.Errorf("entry %d: %w", i+1, err)
		}
		person := string(people[i].Canonical())
		wanted[person] = append(wanted[person], i)
	}
	entered := make([]Entered, len(people))
	err := v.update(ctx, func() error {
		for i := range people {
			entered[i] = Entered{NewEntry(ballot, people[i]), true}
			entered[i].Details = details[i]
		}
		for _, h := range v.order {
			if same := wanted[string(h.person)]; h.ballot == ballot && len(same) > 0 {
				entered[same[0]] = Entered{Entry{h.id, ballot, h.salt, people[same[0]], h.Details}, false}
				wanted[string(h.person)] = same[1:]
			}
		}
		var fresh []storedEntry
		for _, e := range entered {
			if e.New {
				fresh = append(fresh, e.stored())
			}
		}
		if len(v.order)+len(fresh) > MaxEntries {
			return ErrTooMany
		}
		for some := range slices.Chunk(fresh, MaxBatch) {
			if err := v.append(some); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return entered, nil
}
