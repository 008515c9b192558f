// Package operations runs everything that changes a node or exports personal data, and the queries
// that the local socket and the HTTP API share. Commands, pages and both APIs only parse an input, run
// an entry of a table, and render its output. The entry checks the caller's role, validates the input,
// keeps names private and writes the journal.
//
// This package has the mechanism, and the [Table] of the core. Each application declares a table of its
// own, as package bookops does.
//
// This package is internal to pyvnode, and can change with every release.
package operations

import (
	"context"
	"io"
	"net/http"
	"reflect"
	"slices"

	"pyvnode/ledger/jsonlimit"
	"pyvnode/ledger/record"
	"pyvnode/node/base/access/users"
	"pyvnode/node/core/records/intake"
)

// defaultMaxBody is the default size limit of a request in bytes. A ballot draft is the largest.
const defaultMaxBody = 2 << 20

// smallBody is the size in bytes above which [Spec.LargeNeeds] applies. It is twice the largest record.
const smallBody = 2 * record.MaxRecord

// Effect says what an operation does, and so how it is journalled.
type Effect int

const (
	// Reads changes nothing, and is not journalled.
	Reads Effect = iota
	// Records writes to the ledger, whose writer journals each record that carries authority.
	Records
	// Changes alters the node or hands out a secret. It does not run unless it can be journalled.
	Changes
	// Exports hands out personal data. It is like Changes, but is always [Spec.Lenient], so that it
	// works on a read-only copy of the data directory.
	Exports
	// Creates can set up a data directory. It is like Changes, except that a command journals it
	// only after it has succeeded, since there may be no journal before.
	Creates
)

// Spec says what an operation does, who may call it, and where it is served.
type Spec struct {
	Effect Effect
	// Journal is the action's name in the journal. Inputs with DryRun set are not journalled.
	Journal string
	// Lenient lets the operator continue with a warning if the journal is not writable. Users of
	// the console and the API are still refused.
	Lenient bool
	// Needs lists roles of which the caller must have one; 0 admits every user. Writing a record
	// also needs that record's role, which package authority decides.
	Needs users.Roles
	// AnyUser confirms that an operation with an effect needs no role.
	AnyUser bool
	// MaxBody is the size limit of the encoded input in bytes; 0 means 2 MiB.
	MaxBody int64
	// LargeNeeds is like Needs, for inputs above 120 KiB. It protects an operation whose role depends
	// on its input, since decoding can take a hundred times the input's size.
	LargeNeeds users.Roles

	// Socket is the operation's path on the local socket, or empty if it is not served there.
	Socket string
	// Route is its method and path below /api/v1, or empty if it is not served over HTTP. POST and
	// PUT take the input as their body. Wildcards and query parameters set the input's fields of
	// the same JSON name.
	Route string
	// Query lists the route's query parameters, separated by spaces.
	Query string
	// Summary describes the route in the API's documentation.
	Summary string
}

// Entry is an operation without its static types.
type Entry struct {
	Spec
	Service, Input, Output reflect.Type
	// Streams is set if the operation has any number of outputs, instead of exactly one.
	Streams bool

	do body
}

// body does an operation's work, and passes its outputs to each. in is a pointer to the input.
type body func(ctx context.Context, c *Call, service, in any, each func(any) error) error

// None is the service, input or output of an operation that has none.
type None = struct{}

// Entries is a table of operations. Functions such as [Define] fill it while its package is initialised.
type Entries []*Entry

// Table has the operations of the core.
var Table Entries

// On returns a table's operations on the service T.
func On[T any](t Entries) Entries {
	return slices.DeleteFunc(slices.Clone(t), func(e *Entry) bool { return e.Service != reflect.TypeFor[T]() })
}

// NewInput returns a pointer to a zero input.
func (e *Entry) NewInput() any { return reflect.New(e.Input).Interface() }

// alteredText is the warning about an input that fails [intake.CheckUnicode].
const alteredText = "text that is not valid UTF-8, or has an unpaired surrogate such as half an emoji, was replaced with U+FFFD"

// Decode reads a caller's JSON input within the operation's limits. It rejects unknown and repeated
// fields, which would have no effect, and warns if decoding has altered any text.
func (e *Entry) Decode(c Caller, r io.ReadCloser, in any) (warnings []string, err error) {
	raw, err := io.ReadAll(http.MaxBytesReader(nil, r, e.MaxBody))
	if err != nil {
		return nil, err
	}
	if err := e.DecodeBytes(c, raw, in); err != nil {
		return nil, err
	}

	if intake.CheckUnicode(raw) != nil {
		warnings = append(warnings, alteredText)
	}
	return warnings, nil
}

// DecodeBytes is like Decode, for a body that was read within [Spec.MaxBody].
func (e *Entry) DecodeBytes(c Caller, raw []byte, in any) error {
	if len(raw) > smallBody {
		if err := c.Require(e.LargeNeeds); err != nil {
			return err
		}
	}

	if decoder, ok := in.(interface{ DecodeJSON([]byte) error }); ok { // DecodeJSON is equally strict, but faster
		return decoder.DecodeJSON(raw)
	}
	if err := jsonlimit.UnmarshalStrict(raw, in); err != nil {
		return err
	}
	// CheckJSON reads the raw text, so it can tell an empty field from an absent one.
	if checker, ok := in.(interface{ CheckJSON([]byte) error }); ok {
		return checker.CheckJSON(raw)
	}
	return nil
}

// Operation is a typed wrapper of an [Entry] that has one output. T is the service that it runs on.
//
// Go compiles every method again for each of the many operations. To keep the program small, the
// methods only convert types, they have pointer receivers, and the entry is not embedded.
type Operation[T, In, Out any] struct{ Entry *Entry }

// Run runs the operation. A failure may come with a partial output.
func (op *Operation[T, In, Out]) Run(ctx context.Context, c Caller, service T, in In) (Out, error) {
	item, err := op.Entry.runSingle(ctx, c, service, &in)
	// There is no output if the caller was refused.
	out, _ := item.(Out)
	return out, err
}

// Do is like Run, but discards the output.
func (op *Operation[T, In, Out]) Do(ctx context.Context, c Caller, service T, in In) error {
	_, err := op.Entry.runSingle(ctx, c, service, &in)
	return err
}

// Stream is like [Operation], for an entry with any number of outputs.
type Stream[T, In, Out any] struct{ Entry *Entry }

// Each runs the operation, and passes every output to each.
func (op *Stream[T, In, Out]) Each(ctx context.Context, c Caller, service T, in In, each func(Out) error) error {
	return op.Entry.run(ctx, c, service, &in, func(out any) error { return each(out.(Out)) })
}
