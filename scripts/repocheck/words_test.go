package repocheck

import (
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// Verifiers ask for the network's fingerprint, and reject a good receipt if they get any other value.
func TestOnlyTheNetworkHasAFingerprint(t *testing.T) {
	t.Parallel()
	allowed := []string{
		"files.hand-over-help", "invite.network-hash", "invited.number", "invited.join", "invited.change", "minutes.network",
		"verify.network", "verify.compared", "verify.not-compared", "verify.bad-told", "verify.number",
	}
	text := regexp.MustCompile(`(?im)^\s*"([a-z-]+)": ".*fingerprint`)

	root := os.DirFS("../../node")
	err := fs.WalkDir(root, ".", func(path string, d fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".en.json") {
			return err
		}
		raw, err := fs.ReadFile(root, path)
		for _, found := range text.FindAllSubmatch(raw, -1) {
			key := strings.TrimSuffix(d.Name(), "en.json") + string(found[1])
			if !slices.Contains(allowed, key) {
				t.Errorf("%s: call any hash but the network's ID a checksum", key)
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}
