package cli

import (
	"pyvnode/node/base/access/journal"
	"pyvnode/node/core/operations"
)

// Caller returns the user of the command line as the caller of an operation.
func (a *App) Caller() operations.Caller {
	return operations.Operator(journal.SystemUser(), journal.Command, a.Config.Data(), a.Log)
}
