package vault

import (
	"context"
	"errors"
	"sync"
	"time"
)

// IdleTime is the default period of inactivity after which a node locks an open vault.
const IdleTime = 10 * time.Minute

// Keeper holds a vault open for a long-running process, such as a node that serves pages, and locks
// it after a period of inactivity. It is safe for concurrent use. The zero Keeper is locked.
type Keeper struct {
	// Idle is the inactivity timeout. Zero means [IdleTime]. Set it before use.
	Idle time.Duration
	// AfterOpen, if set, is called by [Keeper.Unlock] before others can use the vault. Set it before use.
	AfterOpen func(context.Context, *Vault)
	// AfterUse, if set, is called at the end of each [Keeper.Use]. Set it before use.
	AfterUse func(*Vault)

	mu    sync.Mutex
	vault *Vault
	timer *time.Timer
	uses  int       // calls to Use in progress
	used  time.Time // when the last use ended
}

// Unlock opens the vault by calling open, replacing any open one. If open fails, as it does for a
// wrong key, an already open vault stays open.
func (k *Keeper) Unlock(ctx context.Context, open func(context.Context) (*Vault, error)) error {
	v, err := open(ctx)
	if err != nil {
		return err
	}
	if k.AfterOpen != nil {
		k.AfterOpen(ctx, v)
	}

	k.mu.Lock()
	defer k.mu.Unlock()
	err = k.lock()
	k.vault, k.used = v, time.Now()
	k.timer = time.AfterFunc(k.idle(), func() { k.expire(v) })
	return err
}

// expire locks v when its timer fires, unless it has been used in the meantime.
func (k *Keeper) expire(v *Vault) {
	k.mu.Lock()
	defer k.mu.Unlock()
	switch rest := k.idle() - time.Since(k.used); {
	case k.vault != v:
	case k.uses > 0: // background use does not extend the idle timeout
		k.timer.Reset(min(k.idle(), time.Second))
	case rest > 0:
		k.timer.Reset(rest)
	default:
		_ = k.lock() // no caller to report to, and no data is at risk
	}
}

func (k *Keeper) idle() time.Duration {
	if k.Idle > 0 {
		return k.Idle
	}
	return IdleTime
}

// Lock locks the vault immediately. Uses in progress get [ErrLocked] from then on.
func (k *Keeper) Lock() error {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.lock()
}

func (k *Keeper) lock() error {
	if k.vault == nil {
		return nil
	}
	k.timer.Stop()
	v := k.vault
	k.vault = nil
	return v.Close()
}

// Locked reports whether the vault is locked.
func (k *Keeper) Locked() bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.vault == nil
}

// Touch restarts the idle timer, as a use does.
func (k *Keeper) Touch() {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.used = time.Now()
}

// Use calls do with the vault and restarts the idle timer afterwards. Uses may overlap. It returns
// [ErrLocked] if the vault is locked, and locks the vault if another process has changed its key.
func (k *Keeper) Use(do func(*Vault) error) error { return k.use(do, true) }

// UseInBackground is like [Keeper.Use], but lets the idle timer run on, so that a page that updates
// itself cannot keep the vault unlocked.
func (k *Keeper) UseInBackground(do func(*Vault) error) error { return k.use(do, false) }

func (k *Keeper) use(do func(*Vault) error, byPerson bool) (err error) {
	k.mu.Lock()
	v := k.vault
	if v == nil {
		k.mu.Unlock()
		return ErrLocked
	}
	k.uses++
	k.mu.Unlock()
	defer func() {
		k.mu.Lock()
		defer k.mu.Unlock()
		k.uses--
		if byPerson {
			k.used = time.Now()
		}
		if errors.Is(err, ErrWrongKey) {
			err = errors.Join(ErrLocked, err)
			if k.vault == v {
				err = errors.Join(err, k.lock())
			}
		}
	}()
	if k.AfterUse != nil {
		defer k.AfterUse(v)
	}
	return do(v)
}
