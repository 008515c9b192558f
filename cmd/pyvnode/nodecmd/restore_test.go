package nodecmd

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pyvnode/node/core/backup"
)

func TestKeyFilesAreReadWithoutQuotingTheKey(t *testing.T) {
	t.Parallel()
	identity, err := backup.NewIdentity()
	if err != nil {
		t.Fatal(err)
	}
	key := identity.String()
	file := filepath.Join(t.TempDir(), "key.txt")

	for text, valid := range map[string]bool{
		"\ufeff" + key + "\r\n": true,
		"\xff\xfe" + strings.Join(strings.Split(key, ""), "\x00") + "\x00": true,
		"my key: " + key: false,
	} {
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		_, err := readIdentities([]string{file})
		if (err == nil) != valid || (err != nil && strings.Contains(err.Error(), key)) {
			t.Errorf("%q: got %v, want valid = %v and no key in the error", text, err, valid)
		}
	}
}
