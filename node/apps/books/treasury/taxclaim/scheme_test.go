package taxclaim_test

import (
	"strings"
	"testing"

	"pyvnode/node/apps/books/treasury/taxclaim"
)

func TestSchemes(t *testing.T) {
	t.Parallel()
	for _, name := range taxclaim.Schemes() {
		if _, err := taxclaim.SchemeNamed(name); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
	if _, err := taxclaim.ReadScheme(strings.NewReader(`{"name":"x","currency":"USD","date":"2006","columns":[["A","shoe size"]]}`)); err == nil || !strings.Contains(err.Error(), "shoe size") {
		t.Errorf("an unknown column: %v", err)
	}
}
