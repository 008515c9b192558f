package public

import (
	"strings"
	"testing"

	"pyvnode/node/services/audience"
)

// TestEveryPageIsCached checks that visitors cannot make the node render a page for each request.
// The login page is exempt, because it reads nothing from the ledger.
func TestEveryPageIsCached(t *testing.T) {
	t.Parallel()
	for _, route := range append(Routes(), CastingRoutes()...) {
		if route.Localized && !route.Shared && !strings.HasSuffix(route.Pattern, audience.LinkPath) {
			t.Errorf("%s is not cached", route.Pattern)
		}
	}
}
