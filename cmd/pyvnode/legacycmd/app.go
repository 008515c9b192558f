// Package legacycmd holds the commands for the original server, PyvServer, and its clients: "pyvnode
// legacy" and what is below it. Some talk to servers or look at their files and need no node. The
// others work on this node, by way of an [App].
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

// App is what these commands need of the program that they are part of. They call nothing of it
// before they run.
type App struct {
	*terminal.Terminal
	Config func() *settings.Config // what the program was told

	// These open the node of the data directory, or go through the one that runs on it.
	Reading  func(ctx context.Context, do func(*node.Node) error) error
	Writing  func(ctx context.Context, do func(*intake.Writer) error) error
	Running  func(ctx context.Context, do func(*localapi.Client) error) error
	Accounts func(do func(*users.Accounts) error) error

	// Noted does something in the party's name and notes it in the node's journal.
	Noted func(ctx context.Context, what, on, detail string, do func() error) error
	// Explain says what an error means to whoever gave the command.
	Explain func(error) *terminal.Failure
	// Memory sets by how many percent the heap grows before garbage is collected.
	Memory func(percent int)
}
