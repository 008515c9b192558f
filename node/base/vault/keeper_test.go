package vault

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

// TestKeeper locks a vault that nobody uses for ten minutes, and not earlier.
func TestKeeper(t *testing.T) {
	t.Parallel()
	_, data, entries := made(t, "Ana")
	synctest.Test(t, func(t *testing.T) {
		var k Keeper
		var last *Vault
		open := func(phrase string) func(context.Context) (*Vault, error) {
			return func(ctx context.Context) (*Vault, error) {
				v, err := Open(ctx, data, network, passphrase(t, phrase))
				last = v
				return v, err
			}
		}
		look := func() error {
			return k.Use(func(v *Vault) error { _, err := v.Get(entries[0].ID); return err })
		}
		if err := look(); !errors.Is(err, ErrLocked) || !k.Locked() {
			t.Errorf("before it is unlocked: %v", err)
		}
		must(t, k.Unlock(t.Context(), open(first)))
		for range 3 {
			time.Sleep(IdleTime - time.Second)
			k.Touch()
			time.Sleep(IdleTime - time.Second)
			synctest.Wait()
			must(t, look())
		}
		if err := k.Unlock(t.Context(), open(second)); !errors.Is(err, ErrWrongKey) || k.Locked() {
			t.Errorf("a wrong passphrase: %v, locked %v", err, k.Locked())
		}
		must(t, k.Unlock(t.Context(), open(first))) // a second time
		must(t, k.Use(func(v *Vault) error {        // a long use, with a short one in it
			time.Sleep(3 * IdleTime)
			synctest.Wait()
			must(t, look())
			_, err := v.Get(entries[0].ID)
			return err
		}))
		v := last
		time.Sleep(IdleTime + time.Second)
		synctest.Wait()
		if err := look(); !errors.Is(err, ErrLocked) || !k.Locked() {
			t.Errorf("idle for ten minutes: %v", err)
		}
		if _, err := v.Get(entries[0].ID); !errors.Is(err, ErrLocked) {
			t.Errorf("the vault itself: %v", err)
		}
		must(t, k.Unlock(t.Context(), open(first)))
		if err := k.Use(func(v *Vault) error {
			must(t, k.Lock())
			_, err := v.Get(entries[0].ID)
			return err
		}); !errors.Is(err, ErrLocked) {
			t.Errorf("locked while it is used: %v", err)
		}
		must(t, k.Lock())
		if err := look(); !errors.Is(err, ErrLocked) {
			t.Errorf("after Lock: %v", err)
		}
		must(t, k.Unlock(t.Context(), open(first)))
		other, err := Open(t.Context(), data, network, passphrase(t, first))
		must(t, err)
		_, err = other.Rotate(t.Context(), passphrase(t, second))
		must(t, err)
		if err := look(); !errors.Is(err, ErrLocked) || !errors.Is(err, ErrWrongKey) || !k.Locked() {
			t.Errorf("after another process gave it another key: %v", err)
		}
		must(t, other.Close())
	})
}

func TestMemoryIsCleared(t *testing.T) {
	t.Parallel()
	v, _, _ := made(t, "Ana")
	person, wrapping := v.order[0].person, v.wrapping
	must(t, v.Close())
	for _, b := range append(person, wrapping...) {
		if b != 0 {
			t.Fatal("what was read is still in memory")
		}
	}
}

func TestBackgroundUseLetsTheVaultLock(t *testing.T) {
	t.Parallel()
	_, data, _ := made(t, "Ana")
	synctest.Test(t, func(t *testing.T) {
		var k Keeper
		must(t, k.Unlock(t.Context(), func(ctx context.Context) (*Vault, error) {
			return Open(ctx, data, network, passphrase(t, first))
		}))
		must(t, k.UseInBackground(func(*Vault) error {
			time.Sleep(IdleTime + time.Minute)
			return nil
		}))

		time.Sleep(time.Minute)
		if !k.Locked() {
			t.Error("the vault is still unlocked")
		}
	})
}
