package backup

import (
	"strings"
	"testing"
)

func TestTypedKeyMayBeInLowerCase(t *testing.T) {
	t.Parallel()
	key, err := NewIdentity()
	must(t, err)

	keys, err := UnlockWith(" " + strings.ToLower(key.String()) + " ")(false)
	if err != nil || len(keys) != 1 {
		t.Errorf("got %d keys and %v, want 1 key", len(keys), err)
	}
}
