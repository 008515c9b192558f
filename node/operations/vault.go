package operations

import (
	"cmp"
	"context"
	"errors"
	"strings"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/node/access/users"
	"pyvnode/node/ballots/registry"
	"pyvnode/node/books/treasury"
	"pyvnode/node/mail"
	"pyvnode/node/problem"
	"pyvnode/node/problem/explain"
	"pyvnode/node/vault"
)

// Inputs and outputs of the operations on the vault.
type (
	// People are new vault entries for a ballot or book.
	People struct {
		Ballot string
		People []vault.Person
	}
	// EntryName names a vault entry by its ID, or by a commitment if that is not zero.
	EntryName struct {
		ID     uuid.UUID
		Commit ledger.Hash
	}
	// Erasure lists the entries to erase. Ballot is set if they are all those of a ballot or book.
	Erasure struct {
		Ballot string
		IDs    []uuid.UUID
	}
	// VaultQuery searches for people.
	VaultQuery struct {
		Text, Ballot string
		Aliases      []string // the other IDs of that ballot or book
		Limit        int
	}
	// Matches are the entries found, and the number of those beyond the limit.
	Matches struct {
		Entries []vault.Entry
		More    int
	}
	// EarlierVault is the vault in the directory of an earlier network.
	EarlierVault struct {
		Network, Data string
		Key           vault.Key
	}
)

// The operations on the vault's files. Their service is the data directory.
var (
	CreateVault = action(changes("vault init", VaultUsers), func(ctx context.Context, _ *call, data string, key vault.Key) error {
		return registry.CreateVault(ctx, data, key)
	})
	AdoptVault = define(changes("vault import", VaultUsers),
		func(ctx context.Context, c *call, data string, in EarlierVault) (added int, err error) {
			c.On = in.Network
			return treasury.AdoptVault(ctx, data, in.Data, in.Key)
		})
	CopyVault = define(changes("vault copied", VaultUsers), func(ctx context.Context, _ *call, data string, _ None) ([]byte, error) {
		return vault.ReadCopy(ctx, data)
	})
)

// The operations on the console's vault, [Caller.Vault]. The outbox is encrypted with its key.
var (
	UnlockVault = action(changes("vault unlocked", VaultUsers), unlockVault)

	LockVault = action(changes("vault locked", VaultUsers), func(_ context.Context, _ *call, k *vault.Keeper, _ None) error {
		return k.Lock()
	})
	DestroyVault = action(changes("vault destroyed", users.Officer), func(ctx context.Context, c *call, d PersonalData, _ None) error {
		return d.Mail.Discard(func() error { return errors.Join(c.Vault.Lock(), d.Node.ErasePersonalData(ctx)) })
	})
)

// Eraser destroys a node's locked vault, and all files that were made from it.
type Eraser interface {
	ErasePersonalData(context.Context) error
}

// PersonalData holds everything that [DestroyVault] erases.
type PersonalData struct {
	Mail *mail.Service
	Node Eraser
}

// The operations on an open vault.
var (
	RotateVault = define(changes("vault rotate", VaultUsers),
		func(ctx context.Context, _ *call, v *vault.Vault, next vault.Key) (overwritten bool, err error) {
			return v.Rotate(ctx, next)
		})
	PutPeople = define(changes("vault put", users.Officer),
		func(ctx context.Context, c *call, v *vault.Vault, in People) ([]registry.Kept, error) {
			c.On = in.Ballot
			c.Detail = problem.Plural(len(in.People), "entry", "entries")
			return registry.PutPeople(ctx, v, in.Ballot, in.People)
		})
	ForgetPeople = define(changes("vault forget", users.Officer),
		func(ctx context.Context, c *call, v *vault.Vault, in Erasure) (overwritten bool, err error) {
			c.On = cmp.Or(in.Ballot, strings.Join(uuid.UUIDs(in.IDs).Strings(), " "))
			c.Detail = problem.Plural(len(in.IDs), "entry", "entries")
			return v.Forget(ctx, in.IDs...)
		})
	SearchVault = define(exports("vault search", users.Officer),
		func(_ context.Context, c *call, v *vault.Vault, q VaultQuery) (m Matches, err error) {
			c.On = q.Ballot
			m.Entries, m.More, err = vault.SearchIn(v, q.Text, q.Limit, append([]string{q.Ballot}, q.Aliases...)...)
			return m, err
		})
	GetPerson    = define(exports("vault get", users.Officer), findEntry)
	RevealPerson = define(changes("vault reveal", users.Officer), revealPerson)
)

func unlockVault(ctx context.Context, c *call, m *mail.Service, passphrase string) error {
	key, err := vault.Passphrase(passphrase)
	if err != nil {
		return vault.ErrWrongKey // no vault can have this passphrase
	}
	err = c.Vault.Unlock(ctx, func(ctx context.Context) (*vault.Vault, error) { return registry.OpenVault(ctx, c.Data, key) })
	if err != nil {
		return err
	}
	TendOutbox(ctx, c.Caller, m)
	// Release 0.2.0 kept no copy of the readings in the vault.
	if err := c.Vault.Use(func(v *vault.Vault) error { return treasury.CopyReadings(ctx, v) }); err != nil {
		c.Log.Warn("cannot copy the readings of bank statements to the vault", "error", explain.Error(err).Message)
	}
	return nil
}

// TendOutbox continues sending with the console's vault, and drops the mail of erased people.
func TendOutbox(ctx context.Context, c Caller, m *mail.Service) {
	if err := c.Vault.Use(func(v *vault.Vault) error { return m.Resume(ctx, v) }); err != nil {
		c.Log.Warn("the outbox cannot be opened", "error", explain.Error(err).Message)
	}
}

func findEntry(_ context.Context, c *call, v *vault.Vault, name EntryName) (e vault.Entry, err error) {
	if name.Commit.IsZero() {
		e, err = v.Get(name.ID)
	} else {
		e, err = v.ByCommitment(name.Commit)
	}
	if err == nil {
		c.On = e.ID.String()
	}
	return e, err
}

func revealPerson(ctx context.Context, c *call, v *vault.Vault, name EntryName) (vault.Revelation, error) {
	e, err := findEntry(ctx, c, v, name)
	switch {
	case err != nil:
		return vault.Revelation{}, err
	case name.Commit.IsZero():
		return e.Reveal(v.Network()), nil
	}
	return v.Reveal(name.Commit)
}
