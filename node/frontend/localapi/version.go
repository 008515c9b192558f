package localapi

import (
	"context"

	"pyvnode/node/base/problem"
)

// versionHeader names the node's version in every response. Releases up to 0.9.0 omit it.
const versionHeader = "Pyvnode-Version"

// errOtherVersion reports a node that has kept running through an upgrade. Such a node could ignore a
// part of a request, or leave out a part of the answer.
var errOtherVersion = problem.New(problem.ClassFailure, "other-version", "the running node is another version of pyvnode than this command",
	"restart the node: stop it, and start this version. If the stop command fails, "+
		"press Ctrl-C in the node's window, stop its service, or restart the computer")

type versionKey struct{}

// RequireVersion returns a context for [Dial], whose client then sends no request to a node of another
// version.
func RequireVersion(ctx context.Context, version string) context.Context {
	return context.WithValue(ctx, versionKey{}, version)
}

// checkVersion returns an error if ctx requires another version than that of the running node.
func checkVersion(ctx context.Context, running string) error {
	if required, ok := ctx.Value(versionKey{}).(string); ok && running != required {
		return errOtherVersion
	}
	return nil
}
