// Package legacycmd implements "pyvnode legacy", the commands for the original server, PyvServer,
// and its clients. Some talk to servers or inspect their files and need no node. The others access
// this node through an [App].
//
// This package is internal to pyvnode, and can change with every release.
package legacycmd

import (
	"context"

	"pyvnode/cmd/pyvnode/terminal"
	"pyvnode/node"
	"pyvnode/node/access/users"
	"pyvnode/node/localapi"
	"pyvnode/node/records/intake"
	"pyvnode/node/settings"
)

// App provides the services that these commands need from the main program. None of its functions
// is called before a command runs.
type App struct {
	*terminal.Terminal
	Config func() *settings.Config // the resolved settings

	// These functions open the node in the data directory, or connect to it if it is running.
	Reading  func(ctx context.Context, do func(*node.Node) error) error
	Writing  func(ctx context.Context, do func(*intake.Writer) error) error
	Running  func(ctx context.Context, do func(*localapi.Client) error) error
	Accounts func(do func(*users.Accounts) error) error

	// Audit runs an action on behalf of the party and records it in the node's journal.
	Audit func(ctx context.Context, what, on, detail string, do func() error) error
	// Explain converts an error to a message for the user.
	Explain func(error) *terminal.Failure
	// Memory sets the garbage collection target percentage, like GOGC.
	Memory func(percent int)
}
