// Package notary defines how a ledger commits to files without containing them.
//
// This package is internal to pyvnode, and can change with every release.
//
// An object is a [Header] line followed by a file's bytes. The header has a random salt, so the
// object's SHA-256 reveals nothing about a guessable file once all copies of the object are erased.
//
// A [Statement] is a JSON document in a record of [Kind]. It adds a file, or claims that a party has
// received, erased or kept one. A statement carries its own signature, because a node signs the entries of
// all its users, and most of them must not speak for it about files. Any other record of that kind is
// an ordinary record, so the validity rules know nothing of this package.
//
// A private record has the application's kind, and a statement in place of its document. The document is an
// object like a file, and its ID is the record's content ID.
//
// docs/design/formats/files.md specifies these formats.
package notary

// Kind is the kind of the records that hold statements.
const Kind = "pyvnode.file"

// version begins an object, and the signed bytes of a statement.
const version = "pyvnode/file/1"

// The limits of one file.
const (
	MaxSize       = 256 << 20 // bytes of content
	MaxName       = 255       // bytes
	MaxRecipients = 64

	// MaxHeader is an upper bound on the length of a header line, including its newline.
	MaxHeader = 512
)
