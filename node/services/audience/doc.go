// Package audience decides what a visitor may read in a private network.
//
// This package is internal to pyvnode, and can change with every release.
//
// Each vote, meeting and book is a subject, which is for members or for everyone. A card opens its own
// subject, and any party's member link opens everything. Their public keys are in the ledger, so a
// visitor signs a challenge, and gets a pass: a bearer token that ends when its card or link does.
package audience
