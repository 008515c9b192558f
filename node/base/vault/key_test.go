package vault

import "testing"

// productionDerivation is initialised before TestMain lowers the cost.
var productionDerivation = defaultDerivation

func TestProductionDerivationCost(t *testing.T) {
	if want := (derivation{Way: "argon2id", Memory: 65536, Time: 3, Threads: 4}); productionDerivation != want {
		t.Errorf("vault keys are derived with %+v, want RFC 9106's %+v", productionDerivation, want)
	}
}
