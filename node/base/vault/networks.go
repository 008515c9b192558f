package vault

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/handover"

	"github.com/google/uuid"
)

// earlierNetworks returns the IDs of the networks before the given one, from the node's chain of
// handovers. A vault stays in place when the parties change, and each commitment is made for the
// network in which it is published.
func earlierNetworks(data string, network ledger.Hash) (all []ledger.Hash, err error) {
	// The directory of an earlier network lies two levels below the node's, and is named after it.
	if filepath.Base(data) == network.Short() {
		data = filepath.Dir(filepath.Dir(filepath.Clean(data)))
	}
	file := filepath.Join(data, handover.ChainFile)
	raw, err := durable.ReadFile(file, handover.MaxChain)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	chain, err := handover.ParseChain(raw)
	if err != nil {
		return nil, &durable.DamageError{Path: file, Detail: err.Error()}
	}
	for i := range max(0, chain.Index(network)) {
		all = append(all, chain.At(i).Network())
	}
	return all, nil
}

// belongs reports whether a vault that was created in a network may be opened as v.
func (v *Vault) belongs(network ledger.Hash) bool {
	return network == v.network || slices.Contains(v.earlier, network)
}

// bindToNetwork checks the network of a vault that was read with anyNetwork set, and clears the flag.
//
// A node that is not set up yet runs in a provisional network, which the set-up replaces. A vault from
// that time holds only the member list, so its header is rewritten to name the node's network. Other
// entries may have published commitments, which depend on the network, so they give [ErrNetwork].
func (v *Vault) bindToNetwork(ctx context.Context) error {
	defer func() { v.anyNetwork = false }()
	if v.belongs(v.file.Network) {
		return nil
	}

	return v.update(ctx, func() error {
		if slices.ContainsFunc(v.order, func(h *memEntry) bool { return h.ballot != MemberList }) {
			return ErrNetwork
		}
		next := v.file.header
		next.Network = v.network
		if _, err := v.rewrite(next, v.wrapping, v.storedExcept(nil)); err != nil {
			return fmt.Errorf("move the vault to this network: %w", err)
		}
		return nil
	})
}

// Commitments returns an entry's commitment in the vault's network, and then in each earlier one.
func (v *Vault) Commitments(e *Entry) []ledger.Hash {
	return v.commitments(e.ID, e.Salt, e.Person.Canonical())
}

func (v *Vault) commitments(id uuid.UUID, salt Salt, person []byte) []ledger.Hash {
	all := []ledger.Hash{commitment(v.network, id, salt, person)}
	for _, network := range v.earlier {
		all = append(all, commitment(network, id, salt, person))
	}
	return all
}

// Reveal returns the opening of a commitment that was published in this or an earlier network, or
// [ErrNoEntry].
func (v *Vault) Reveal(commit ledger.Hash) (Revelation, error) {
	e, err := v.ByCommitment(commit)
	if err != nil {
		return Revelation{}, err
	}
	for _, network := range v.earlier {
		if r := e.Reveal(network); r.Commit == commit {
			return r, nil
		}
	}
	return e.Reveal(v.network), nil
}
