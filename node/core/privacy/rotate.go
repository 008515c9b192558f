package privacy

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"pyvnode/node/base/vault"
	"pyvnode/node/core/health"
)

// Rotation is the result of [Rotate].
type Rotation struct {
	Overwritten bool     // see [vault.Vault.Forget]
	Remaining   []string // a warning for each older vault that keeps its key
}

// Rotate changes the key of v, and of the older vaults among stores that have the same key. Otherwise
// the old key would still open those, and erasures could not.
func Rotate(ctx context.Context, v *vault.Vault, next vault.Key, stores []Store) (r Rotation, err error) {
	dirs := olderVaults(v.DataDir(), stores)
	opened := map[string]*vault.Vault{}
	for _, dir := range dirs {
		if other, err := vault.OpenBeside(ctx, v, dir); err == nil {
			defer func() { _ = other.Close() }() // it only clears memory
			opened[dir] = other
		}
	}

	// Callers discard the new key after an error, so v comes first, and later failures are warnings.
	if r.Overwritten, err = v.Rotate(ctx, next); err != nil {
		return r, err
	}
	for _, dir := range dirs {
		if other := opened[dir]; other != nil {
			if overwritten, err := other.Rotate(context.WithoutCancel(ctx), next); err == nil {
				r.Overwritten = r.Overwritten && overwritten
				continue
			}
		}
		r.Remaining = append(r.Remaining, oldKeyWarning(dir))
	}
	return r, nil
}

// Unrecovered returns a warning for each older vault, since a recovery key opens only the node's own
// vault. If the node has backups, it adds a warning about them.
func Unrecovered(data string, stores []Store) (warnings []string) {
	for _, dir := range olderVaults(data, stores) {
		warnings = append(warnings, oldKeyWarning(dir))
	}
	if log, _ := health.ReadBackupLog(data); log.Last() != nil { // the node's status reports damage
		warnings = append(warnings, "Make a new backup now. In your existing backups, the private details open only with the "+
			"lost passphrase or the recovery key that you have just used, so keep that key until then.")
	}
	return warnings
}

func oldKeyWarning(dir string) string {
	return fmt.Sprintf("The copy in %s keeps its old passphrase or key. Delete it if you no longer need it.", dir)
}

// olderVaults returns the directories of the vaults among stores, except the node's own.
func olderVaults(data string, stores []Store) (dirs []string) {
	own, _ := os.Stat(filepath.Join(data, vault.Dir, vault.Sealed)) // nil is the same as no file
	for _, s := range stores {
		if file, err := os.Stat(filepath.Join(s.Path, vault.Sealed)); err == nil && !os.SameFile(file, own) {
			dirs = append(dirs, s.Path)
		}
	}
	return dirs
}
