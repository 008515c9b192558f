package vault

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
)

// vaultWithOutbox returns a vault whose outbox has the given records.
func vaultWithOutbox(t *testing.T, records ...string) (data string, key Key, v *Vault, o *Outbox) {
	t.Helper()
	data, key = t.TempDir(), Key{file: bytes.Repeat([]byte{1}, keySize)}
	if err := Create(t.Context(), data, ledger.Hash{1}, key); err != nil {
		t.Fatal(err)
	}
	v, o, _ = reopenOutbox(t, data, key)
	for _, record := range records {
		if err := o.Append([]byte(record)); err != nil {
			t.Fatal(err)
		}
	}
	return data, key, v, o
}

func reopenOutbox(t *testing.T, data string, key Key) (v *Vault, o *Outbox, records []string) {
	t.Helper()
	v, err := Open(t.Context(), data, ledger.Hash{1}, key)
	if err == nil {
		o, err = v.OpenOutbox(t.Context(), func(record []byte) error {
			records = append(records, string(record))
			return nil
		})
	}
	if err != nil {
		t.Fatal(err)
	}
	return v, o, records
}

func wantOutbox(t *testing.T, data string, key Key, want ...string) *Outbox {
	t.Helper()
	_, o, got := reopenOutbox(t, data, key)
	if !slices.Equal(got, want) {
		t.Fatalf("the outbox has %q, want %q", got, want)
	}
	return o
}

func TestOutboxOutlivesLockAndRotation(t *testing.T) {
	t.Parallel()
	data, key, v, o := vaultWithOutbox(t, "one")
	next := Key{file: bytes.Repeat([]byte{2}, keySize)}
	crash := errors.New("crash")
	if err := outboxKey.rewrap(v, bytes.Repeat([]byte{3}, keySize), func() error { return crash }); err != crash {
		t.Fatal(err)
	}
	wantOutbox(t, data, key, "one")
	_, err := v.Rotate(t.Context(), next)
	if err := errors.Join(err, v.Close(), o.Append([]byte("two"))); err != nil {
		t.Fatal(err)
	}
	wantOutbox(t, data, next, "one", "two")
}

func TestOutboxAfterCrashOrDamage(t *testing.T) {
	t.Parallel()
	data, key, v, _ := vaultWithOutbox(t, "one", "two")
	file := filepath.Join(data, Dir, outboxFile)
	whole, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	write := func(raw []byte) {
		if err := os.WriteFile(file, raw, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, cut := range []int{1, frameUnit, frameUnit + frameExtra + 2} {
		write(whole[:len(whole)-cut])
		if err := wantOutbox(t, data, key, "one").Append([]byte("three")); err != nil {
			t.Fatal(err)
		}
		wantOutbox(t, data, key, "one", "three")
	}
	whole[len(outboxHeader)+100] ^= 1
	write(whole)
	if _, err := v.OpenOutbox(t.Context(), func([]byte) error { return nil }); !errors.As(err, new(*durable.DamageError)) {
		t.Errorf("a damaged record gives %v", err)
	}
}

func TestOutboxReplaceOverwritesTheOldFile(t *testing.T) {
	t.Parallel()
	data, key, _, o := vaultWithOutbox(t, "one")
	link := filepath.Join(data, "link")
	if err := os.Link(filepath.Join(data, Dir, outboxFile), link); err != nil {
		t.Fatal(err)
	}
	if err := o.Replace(slices.Values([][]byte{[]byte("two")})); err != nil {
		t.Fatal(err)
	}
	wantOutbox(t, data, key, "two")
	if old, err := os.ReadFile(link); err != nil || len(bytes.Trim(old, "\x00")) > 0 {
		t.Errorf("the old file was not overwritten: %v", err)
	}
}
