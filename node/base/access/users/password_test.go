package users

import "testing"

// productionWork is initialised before TestMain lowers the cost.
var productionWork = todaysWork

func TestProductionHashCost(t *testing.T) {
	if want := (work{memory: 19456, time: 2, threads: 1}); productionWork != want {
		t.Errorf("passwords are hashed with %+v, want OWASP's %+v", productionWork, want)
	}
}
