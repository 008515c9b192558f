package serviceops

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strings"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/backup"
	"pyvnode/node/core/operations"
	"pyvnode/node/core/privacy"
	"pyvnode/node/core/records"
	"pyvnode/node/services/mail"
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
	// Erasure selects private details to erase. Without Mail, the caller sweeps the outbox.
	Erasure struct {
		privacy.Request
		Mail *mail.Service
	}
	// Eraser is an operation that erases. They differ in their role, and in their name in the journal.
	Eraser = operations.Operation[*vault.Vault, Erasure, privacy.Report]
	// BookCopy asks for the private details of some books, encrypted with Key.
	BookCopy struct {
		Index privacy.Index
		Books []string // content IDs
		Key   vault.Key
		To    io.Writer
	}
	// Copied counts the entries of a copy, and the receipts that the node lacked.
	Copied struct{ Entries, Missing int }
	// KeyChange gives a new key to the vault, and to the older vaults among Stores.
	KeyChange struct {
		Next   vault.Key
		Stores []privacy.Store
	}
	// Recovery replaces a vault's lost key.
	Recovery struct {
		Secret string
		Next   vault.Key
	}
	// VaultQuery searches for people.
	VaultQuery struct {
		Apps         privacy.Apps
		Text, Ballot string
		Aliases      []string // the other IDs of that ballot or book
		Limit        int
	}
	// Matches are the entries found, and the number of those beyond the limit.
	Matches struct {
		Entries []vault.Entry
		More    int
	}
	// EarlierVault is a copy of a vault or, if Copy is nil, the vault in an earlier network's directory.
	EarlierVault struct {
		Apps          privacy.Apps
		Network, Data string
		Copy          io.Reader
		Key           vault.Key
		// Into is the node's own vault. If it is nil, Key opens that too, or creates it.
		Into *vault.Vault
		// Keep leaves the copy in Data, if the key of the node's own vault opens it, as erasures need.
		Keep bool
	}
)

// The operations on the vault's files. Their service is the data directory.
var (
	CreateVault = operations.Action(&Table, operations.Changing("vault init", operations.VaultUsers),
		func(ctx context.Context, _ *operations.Call, data string, key vault.Key) error {
			return registry.CreateVault(ctx, data, key)
		})
	AdoptVault = operations.Define(&Table, operations.Changing("vault import", operations.VaultUsers), adoptVault)

	RecoverVault = operations.Action(&Table, operations.Changing("vault recovered", operations.VaultUsers),
		func(ctx context.Context, _ *operations.Call, data string, in Recovery) error {
			g, err := records.OwnGenesis(data)
			if err != nil {
				return err
			}
			return vault.Recover(ctx, data, g.Network(), in.Secret, in.Next)
		})
)

// The operations on the console's vault, [operations.Caller.Vault]. The outbox is encrypted with its key.
var (
	UnlockVault = operations.Action(&Table, operations.Changing("vault unlocked", operations.VaultUsers), unlockVault)

	LockVault = operations.Action(&Table, operations.Changing("vault locked", operations.VaultUsers),
		func(_ context.Context, _ *operations.Call, k *vault.Keeper, _ operations.None) error {
			return k.Lock()
		})
	// SetVaultAside returns the vault's new path. Its service is nil if the node is stopped.
	SetVaultAside = operations.Define(&Table, operations.Changing("vault set aside", users.Admin), setVaultAside)
)

// The operations on an open vault.
var (
	RotateVault = operations.Define(&Table, operations.Changing("vault rotate", operations.VaultUsers),
		func(ctx context.Context, _ *operations.Call, v *vault.Vault, in KeyChange) (privacy.Rotation, error) {
			return privacy.Rotate(ctx, v, in.Next, in.Stores)
		})
	PutPeople = operations.Define(&Table, operations.Changing("vault put", users.Officer),
		func(ctx context.Context, c *operations.Call, v *vault.Vault, in People) ([]registry.Kept, error) {
			c.On = in.Ballot
			c.Detail = problem.Plural(len(in.People), "entry", "entries")
			return registry.PutPeople(ctx, v, in.Ballot, in.People)
		})
	ForgetPeople = operations.Define(&Table, operations.Changing("vault forget", operations.VaultUsers), erase)
	RemoveMember = operations.Define(&Table, operations.Changing("member removed", users.Officer), erase)
	EraseReceipt = operations.Define(&Table, operations.Changing("receipt erased", users.Treasurer), erase)

	MakeRecoveryKey = operations.Define(&Table, operations.Changing("vault recovery key", operations.VaultUsers),
		func(ctx context.Context, _ *operations.Call, v *vault.Vault, _ operations.None) (string, error) {
			return v.NewRecoveryKey(ctx)
		})
	CopyBooks = operations.Define(&Table, operations.Changing("vault copied", users.Treasurer),
		func(_ context.Context, c *operations.Call, v *vault.Vault, in BookCopy) (out Copied, err error) {
			c.Detail = problem.Plural(len(in.Books), "book", "books")
			out.Entries, out.Missing, err = v.Export(in.To, in.Key, in.Index.ForTreasurer(in.Books))
			return out, err
		})
	SearchVault = operations.Define(&Table, operations.Exporting("vault search", users.Officer),
		func(_ context.Context, c *operations.Call, v *vault.Vault, q VaultQuery) (m Matches, err error) {
			c.On = q.Ballot
			m.Entries, m.More, err = q.Apps.SearchIn(v, q.Text, q.Limit, append([]string{q.Ballot}, q.Aliases...)...)
			return m, err
		})
	GetPerson    = operations.Define(&Table, operations.Exporting("vault get", users.Officer), findEntry)
	RevealPerson = operations.Define(&Table, operations.Changing("vault reveal", operations.VaultUsers), revealPerson)
)

func unlockVault(ctx context.Context, c *operations.Call, m *mail.Service, passphrase string) error {
	key, err := vault.Passphrase(passphrase)
	if err != nil {
		return vault.ErrWrongKey // no vault can have this passphrase
	}
	err = c.Vault.Unlock(ctx, func(ctx context.Context) (*vault.Vault, error) { return registry.OpenVault(ctx, c.Data, key) })
	if err != nil {
		return err
	}
	// This continues sending, and drops the mail of erased people.
	if err := c.Vault.Use(func(v *vault.Vault) error { return m.Resume(ctx, v) }); err != nil {
		c.Log.Warn("the outbox cannot be opened", "error", explain.Error(err).Message)
	}
	return nil
}

func findEntry(_ context.Context, c *operations.Call, v *vault.Vault, name EntryName) (e vault.Entry, err error) {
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

func revealPerson(ctx context.Context, c *operations.Call, v *vault.Vault, name EntryName) (vault.Revelation, error) {
	e, err := findEntry(ctx, c, v, name)
	switch {
	case err != nil:
		return vault.Revelation{}, err
	case name.Commit.IsZero():
		return e.Reveal(v.Network()), nil
	}
	return v.Reveal(name.Commit)
}

func erase(ctx context.Context, c *operations.Call, v *vault.Vault, in Erasure) (privacy.Report, error) {
	c.On = cmp.Or(in.Tag, strings.Join(uuid.UUIDs(in.IDs).Strings(), " "))
	report, err := privacy.Erase(ctx, v, c.Roles, in.Request)
	c.Detail = problem.Plural(max(report.Entries, len(in.IDs)), "entry", "entries")
	if err != nil || in.DryRun || in.Mail == nil {
		return report, err
	}
	if err := in.Mail.Resume(ctx, v); err != nil {
		return report, fmt.Errorf("the details are erased, except from the record of emails: %w", err)
	}
	return report, nil
}

func adoptVault(ctx context.Context, c *operations.Call, data string, in EarlierVault) (added int, err error) {
	c.On = in.Network
	adopt := func(other *vault.Vault) (err error) {
		own := in.Into
		if own == nil {
			if err := registry.CreateVault(ctx, data, in.Key); err != nil && !errors.Is(err, vault.ErrExists) {
				return err
			}
			if own, err = registry.OpenVault(ctx, data, in.Key); err != nil {
				return fmt.Errorf("this node's own vault: %w", err)
			}
			defer func() { err = errors.Join(err, own.Close()) }()
		}
		added, err = in.Apps.Adopt(ctx, own, other)
		if err == nil && in.Keep && in.Into == nil {
			err = other.KeepCopy(in.Data)
		}
		return err
	}

	if in.Copy != nil {
		g, err := records.OwnGenesis(data)
		if err != nil {
			return 0, err
		}
		networks := []ledger.Hash{g.Network()}
		if g.Predecessor != nil {
			networks = append(networks, g.Predecessor.Network)
		}
		err = vault.WithCopy(ctx, data, networks, in.Copy, in.Key, adopt)
		return added, err
	}
	other, err := registry.OpenVault(ctx, in.Data, in.Key)
	if err == nil {
		err = errors.Join(adopt(other), other.Close())
	}
	return added, err
}

func setVaultAside(_ context.Context, c *operations.Call, m *mail.Service, _ operations.None) (aside string, err error) {
	if !vault.Exists(c.Data) {
		return "", vault.ErrNoVault
	}
	move := func() (err error) {
		if aside, err = backup.SetAside(filepath.Join(c.Data, vault.Dir)); err != nil {
			return err
		}
		// The checks of the bank statements list lines that only the old vault has.
		_, err = backup.SetAside(filepath.Join(c.Data, books.StatementChecksDir))
		return err
	}
	if m == nil {
		err = move()
	} else {
		err = m.Discard(func() error { return errors.Join(c.Vault.Lock(), move()) })
	}
	return aside, err
}
