package vault

import (
	"errors"
	"testing"

	"pyvnode/ledger"
)

// TestVaultFollowsTheSetUp checks that a vault from a provisional network opens in the network that
// replaces it, with the passphrase or the recovery key, while it holds only the member list.
func TestVaultFollowsTheSetUp(t *testing.T) {
	t.Parallel()
	provisional := ledger.Hash{1}
	chosen := ledger.Hash{2}
	for _, recovered := range []bool{false, true} {
		ctx := t.Context()
		data := t.TempDir()
		key := passphrase(t, first)
		must(t, Create(ctx, data, provisional, key))
		v, err := Open(ctx, data, provisional, key)
		must(t, err)
		member := NewEntry(MemberList, Person{Name: "Ann"})
		_, err = v.Put(ctx, member)
		must(t, err)
		secret, err := v.NewRecoveryKey(ctx)
		must(t, errors.Join(err, v.Close()))

		if recovered {
			key = passphrase(t, second)
			must(t, Recover(ctx, data, chosen, secret, key))
		}
		v, err = Open(ctx, data, chosen, key)
		must(t, err)
		if got, err := v.ByCommitment(member.Commitment(chosen)); err != nil || got.ID != member.ID {
			t.Errorf("recovered %v: the member is lost: %v", recovered, err)
		}
		if !recovered && !HasRecoveryKey(data) {
			t.Error("the recovery key was revoked")
		}
		_, err = v.Put(ctx, NewEntry("", Person{Name: "Ann"}))
		must(t, errors.Join(err, v.Close()))

		if _, err := Open(ctx, data, provisional, key); !errors.Is(err, ErrNetwork) {
			t.Errorf("recovered %v: a vault with another entry, in another network: %v", recovered, err)
		}
		v, err = Open(ctx, data, chosen, key)
		must(t, err)
		must(t, v.Close())
	}
}
