package sheet

import (
	"bytes"
	"strings"
	"testing"
)

func TestTextIsLimitedByItsDecodedSize(t *testing.T) {
	t.Parallel()
	euros := bytes.Repeat([]byte{0x80}, 1<<20)
	if text, err := decode(euros, "windows-1252", 3<<20); err != nil || text != strings.Repeat("€", 1<<20) {
		t.Errorf("at the limit: %d bytes, %v", len(text), err)
	}
	if _, err := decode(euros, "windows-1252", 2<<20); err == nil || !strings.Contains(err.Error(), "2 MB") {
		t.Errorf("past the limit: %v, want an error that names it", err)
	}
}
