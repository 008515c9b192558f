package users

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"
	"time"
)

func TestReadOnlyBelongsToTheAccount(t *testing.T) {
	t.Parallel()
	for _, fromOlderRelease := range []bool{false, true} {
		for _, readOnly := range []bool{false, true} {
			dir := t.TempDir()
			a, _ := open(t, dir)
			first, _, err := AddProgram(t.Context(), a, "stock", 0, time.Hour, readOnly)
			must(t, err)
			if fromOlderRelease {
				file := filepath.Join(dir, File)
				text, err := os.ReadFile(file)
				must(t, err)
				older := regexp.MustCompile(`\],"read_only":\w+`).ReplaceAll(text, []byte("]"))
				if len(older) == len(text) {
					t.Fatal("the account has no field to remove")
				}
				must(t, os.WriteFile(file, older, 0o600))
				a, _ = open(t, dir)
			}

			// The tokens that remain say nothing about the account.
			_, err = a.RevokeToken(t.Context(), first.ID)
			must(t, err)
			_, _, err = a.AddToken(t.Context(), "stock", time.Hour, true)
			must(t, err)

			a, _ = open(t, dir)
			renewed, _, err := a.AddToken(t.Context(), "stock", time.Hour, false)
			must(t, err)
			if renewed.ReadOnly != readOnly {
				t.Errorf("older release %v, read-only account %v: the new token is %+v", fromOlderRelease, readOnly, renewed)
			}
		}
	}
}
