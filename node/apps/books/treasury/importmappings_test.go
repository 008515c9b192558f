package treasury_test

import (
	"reflect"
	"strings"
	"testing"

	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/bookstores"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/core/privacy"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/treasurytest"
)

func TestAdoptedVaultBringsItsReadings(t *testing.T) {
	t.Parallel()
	y := newImporter(t)
	y.addCatchAlls()
	in := treasury.Importing{BookQuestion: relief, Account: "Cash"}
	file := strings.NewReader(statementHeadings + "2025-03-01,Kim King,,20\n")
	_, err := y.Treasury.ImportAndRemember(t.Context(), in, file, bank.Mapping{Out: "-"}, &y.deriver, nil)
	nodetest.Must(t, err)
	want, err := bank.Mappings(y.Vault.DataDir())
	nodetest.Must(t, err)

	heir := treasurytest.New(t).Vault
	for _, isFirst := range []bool{true, false} {
		added, err := privacy.Apps{bookstores.InVault}.Adopt(t.Context(), heir, y.Vault)
		if err != nil || (added > 0) != isFirst {
			t.Fatalf("first time %v: %d entries were new, %v", isFirst, added, err)
		}
	}

	got, err := bank.Mappings(heir.DataDir())
	if err != nil || len(got) != 1 || !reflect.DeepEqual(got, want) {
		t.Errorf("the heir reads statements with %+v (%v), want %+v", got, err, want)
	}
}
