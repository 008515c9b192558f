package statements

import (
	"slices"
	"testing"

	"pyvnode/node/apps/books/bank"
)

func TestMappingOffersEverything(t *testing.T) {
	t.Parallel()
	var d bankData
	for _, c := range bank.Columns {
		if !slices.Contains(d.ColumnRoles(), "mapping.role-"+mappingOption(c)) {
			t.Errorf("the role %s is missing", c)
		}
	}
	for _, kind := range bank.Kinds {
		if !slices.Contains(d.RowKinds(), "mapping.kind-"+mappingOption(kind)) {
			t.Errorf("the kind %s is missing", kind)
		}
	}
}
