package vault

import (
	"errors"
	"os"
	"strings"
	"testing"

	"pyvnode/ledger/record"
)

func TestRecoveryKeyReplacesThePassphraseOnce(t *testing.T) {
	t.Parallel()
	v, data, entries := made(t, "Ana", "Ben")
	ctx, ballot := t.Context(), record.ContentID{1}
	try := func(secret string, want error) {
		t.Helper()
		if err := Recover(ctx, data, network, secret, passphrase(t, second)); !errors.Is(err, want) {
			t.Fatalf("got %v, want %v", err, want)
		}
	}
	try(NewSecret(), ErrNoRecoveryKey)

	must(t, v.UpdateCodes(ctx, ballot, func([]byte) ([]byte, error) { return []byte("codes"), nil }))
	replaced, err := v.NewRecoveryKey(ctx)
	must(t, err)
	secret, err := v.NewRecoveryKey(ctx)
	must(t, err)
	_, err = v.Forget(ctx, entries[1].ID)
	must(t, err)
	try(replaced, ErrWrongRecoveryKey)
	holds(t, opened(t, data, first), entries[:1])

	snapshot, err := Inspect(ctx, v.dir)
	must(t, err)
	backedUp, err := snapshot.Files[recoveryFile]()
	must(t, err)
	try(strings.NewReplacer("-", " ", "0", "o", "1", "l").Replace(strings.ToLower(secret)), nil)
	v = opened(t, data, second)
	holds(t, v, entries[:1])
	if codes, err := v.ReadCodes(ballot); string(codes) != "codes" {
		t.Errorf("codes after the recovery: %q, %v", codes, err)
	}
	try(secret, ErrNoRecoveryKey)

	// A crash, or a rotation by an earlier release, leaves the revoked file.
	must(t, os.WriteFile(v.path(recoveryFile), backedUp, 0o600))
	if HasRecoveryKey(data) {
		t.Error("a revoked recovery key is reported as valid")
	}
}
