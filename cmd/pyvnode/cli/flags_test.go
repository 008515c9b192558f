package cli

import (
	"strings"
	"testing"
)

func TestParseNetworkTakesAPrintedID(t *testing.T) {
	t.Parallel()
	want := strings.Repeat("0123abcd", 8)
	for _, typed := range []string{want, strings.ToUpper(want), strings.Repeat("0123abcd ", 8), strings.Repeat("0123abcd 0123abcd\n", 4)} {
		if id, err := ParseNetwork(typed); err != nil || id.String() != want {
			t.Errorf("%q gives %v, %v", typed, id, err)
		}
	}
	for _, typed := range []string{"", " ", strings.Repeat("0123abcd ", 7)} {
		if id, err := ParseNetwork(typed); err == nil {
			t.Errorf("%q gives %v", typed, id)
		}
	}
}
