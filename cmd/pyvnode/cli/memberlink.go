package cli

import (
	"context"

	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node/core/health"
	"pyvnode/node/services/mail"
)

// ConfirmNewMemberLink warns that a new member link ends the emailed result links, and reports whether
// to go on. It asks only a person at a terminal who has not said yes already, so scripts keep working.
func (a *App) ConfirmNewMemberLink(ctx context.Context, yes bool) (bool, error) {
	a.PrintWarning(health.Warning{Reason: "ends-result-links", Message: mail.ResultLinksWarning})
	if yes || a.JSON() || !terminal.IsTerminal(a.Stdin) {
		return true, nil
	}

	sure, err := a.Confirm(ctx, "Make a new member link?")
	if err == nil && !sure {
		a.Talk("Nothing was changed.")
	}
	return sure, err
}
