package public

import (
	"strings"
	"testing"

	"pyvnode/node/services/audience"
)

// TestEveryPageIsCached checks that visitors cannot make the node render a page for each request.
// The login page is exempt, because it reads nothing from the ledger, and so is the answer to a
// result link's secret.
func TestEveryPageIsCached(t *testing.T) {
	t.Parallel()
	for _, route := range append(Routes(), CastingRoutes()...) {
		exempt := strings.HasSuffix(route.Pattern, audience.LinkPath) || route.Pattern == "POST /results/{ballot}"
		if route.Localized && !route.Shared && !exempt {
			t.Errorf("%s is not cached", route.Pattern)
		}
	}
}
