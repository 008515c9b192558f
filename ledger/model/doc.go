// Package model checks the claims of the protocol by visiting every state of small networks. Only
// tests use it. docs/design/confirmed.md#models-of-the-protocol lists the claims and the bounds.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with explore.go, the search. There are four models. [Confirmation] and [Ballot] build on the
// entry graph in history.go, while [Handover] and [Signing] stand alone.
//
// A model is only useful if it resembles the code and can find a bug. So the tests replay its traces on
// real stores and parties, and each model has switches that plant bugs, which the search must find.
package model
