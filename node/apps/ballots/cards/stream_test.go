package cards

import (
	"strings"
	"testing"
)

func TestLongRowIsRejectedBeforeTheFileIsRead(t *testing.T) {
	t.Parallel()
	file := strings.NewReader("code,voter,ballot,entry\n" + strings.Repeat("x", 8<<20))
	if _, err := ReadFrom(file); err == nil || !strings.Contains(err.Error(), "1 MB") || file.Len() < 4<<20 {
		t.Errorf("got %v with %d bytes unread, want the limit and most of the file", err, file.Len())
	}
}
